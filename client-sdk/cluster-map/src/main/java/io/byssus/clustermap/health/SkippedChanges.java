package io.byssus.clustermap.health;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A period whose changes a definition may have skipped. If a part reports its {@link #warning},
 * {@code byssus status} lists it, and no limit on reports omits it.
 *
 * @param fromMs the start of the period; 0 if it is unknown
 * @param toMs the end of the period
 * @param reason the cause and the next step, on one line
 */
public record SkippedChanges(long fromMs, long toMs, String reason) {
  /** How long the warning is shown after the end of its period. */
  public static final Duration LIFETIME = Duration.ofDays(7);

  /** In the reason of a loss that can make any result wrong while its warning is shown. */
  public static final String MARKS_READS = "reads have the condition INPUT_LOST";

  /** Like {@link #MARKS_READS}, for a warning that lasts as long as its generation. */
  public static final String MARKS_READS_UNTIL_REBUILD = MARKS_READS + " until a rebuild";

  private static final String PREFIX = "changes may have been skipped ";
  private static final String LASTING = "results may be incomplete, because ";
  private static final Pattern WARNING =
      Pattern.compile(
          "(?:"
              + LASTING
              + ")?"
              + PREFIX
              + "(?:between (\\S+) and|before) (\\S+): (.*)\\. This warning ends .*");

  /** Whether a part's warning is a {@link #warning}. */
  public static boolean isWarning(String warning) {
    return warning.startsWith(PREFIX);
  }

  /** Reads a {@link #warning} or a {@link #lastingWarning}; empty for any other text. */
  public static Optional<SkippedChanges> parse(String warning) {
    return Optional.of(WARNING.matcher(warning))
        .filter(Matcher::matches)
        .map(
            parts ->
                new SkippedChanges(
                    parts.group(1) == null ? 0 : Instant.parse(parts.group(1)).toEpochMilli(),
                    Instant.parse(parts.group(2)).toEpochMilli(),
                    parts.group(3)));
  }

  /** Whether the warning is still shown. */
  public boolean isShown(long nowMs) {
    return needsRebuild() || nowMs < toMs + LIFETIME.toMillis();
  }

  private boolean needsRebuild() {
    return reason.contains(MARKS_READS_UNTIL_REBUILD);
  }

  /** The text for a part's warnings. */
  public String warning() {
    String end = needsRebuild() ? "with a rebuild" : "a week after that period";
    return summary() + ": " + reason + ". This warning ends " + end;
  }

  /** The text that follows the {@link #warning} while stored results lack the changes. */
  public String lastingWarning() {
    return LASTING + summary() + ": " + reason + ". This warning ends when those results expire";
  }

  /** The start of the warning, without the reason. The period is widened to whole seconds. */
  public String summary() {
    Instant to = Instant.ofEpochSecond((toMs + 999) / 1_000);
    String period =
        fromMs == 0
            ? "before " + to
            : "between " + Instant.ofEpochSecond(fromMs / 1_000) + " and " + to;
    return PREFIX + period;
  }
}
