package io.byssus.signals.remote;

import io.byssus.clustermap.health.SkippedChanges;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The warnings about one topic: the latest of each cause, with a count, so their size is bounded.
 */
final class CopyWarnings {
  enum Cause {
    EXPIRED,
    REPLACED,
    TRUNCATED,
    TOO_LARGE;

    private String key() {
      return "warning." + name().toLowerCase(Locale.ROOT);
    }
  }

  private record Warning(long count, SkippedChanges skipped) {}

  private final Map<Cause, Warning> warnings = new EnumMap<>(Cause.class);

  /** Reads what {@link #addTo} has written. */
  CopyWarnings(Map<String, Object> stored) {
    for (Cause cause : Cause.values()) {
      if (stored.get(cause.key()) instanceof String text) {
        String[] parts = text.split(" ", 4);
        var skipped =
            new SkippedChanges(Long.parseLong(parts[1]), Long.parseLong(parts[2]), parts[3]);
        warnings.put(cause, new Warning(Long.parseLong(parts[0]), skipped));
      }
    }
  }

  void addTo(Map<String, Object> stored) {
    warnings.forEach(
        (cause, one) ->
            stored.put(
                cause.key(),
                String.join(
                    " ",
                    String.valueOf(one.count),
                    String.valueOf(one.skipped.fromMs()),
                    String.valueOf(one.skipped.toMs()),
                    one.skipped.reason())));
  }

  void add(Cause cause, SkippedChanges next) {
    Warning last = warnings.get(cause);
    if (last == null || !last.skipped.isShown(next.toMs())) {
      warnings.put(cause, new Warning(1, next));
    } else {
      long count = last.count + 1;
      String reason = next.reason() + " (the last of " + count + " such cases)";
      warnings.put(
          cause,
          new Warning(count, new SkippedChanges(last.skipped.fromMs(), next.toMs(), reason)));
    }
  }

  List<String> shown(long nowMs) {
    return warnings.values().stream()
        .map(Warning::skipped)
        .filter(skipped -> skipped.isShown(nowMs))
        .map(SkippedChanges::warning)
        .toList();
  }
}
