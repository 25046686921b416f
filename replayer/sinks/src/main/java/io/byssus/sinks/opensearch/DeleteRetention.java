package io.byssus.sinks.opensearch;

import io.byssus.engine.feed.LateWriteGuard;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * How long the indexes of a sink remember deleted documents, each of which takes heap for that
 * long. Thread-safe.
 */
final class DeleteRetention {

  private static final String SETTING = "index.gc_deletes";
  private static final String RELEASED_DEFAULT = text(Duration.ofDays(7));
  private static final Pattern TIME = Pattern.compile("([0-9]{1,15})(ms|s|m|h|d)");
  private static final Map<String, Duration> UNITS =
      Map.of(
          "ms", Duration.ofMillis(1),
          "s", Duration.ofSeconds(1),
          "m", Duration.ofMinutes(1),
          "h", Duration.ofHours(1),
          "d", Duration.ofDays(1));

  private final Optional<Duration> configured;
  private final Set<String> examined = ConcurrentHashMap.newKeySet();

  /** {@code configured} is the sink's {@code rememberDeletes}. */
  DeleteRetention(Optional<Duration> configured) {
    this.configured = configured;
  }

  private Duration required() {
    return configured.orElse(LateWriteGuard.MIN_RETENTION);
  }

  /** The settings of a new index. */
  Map<String, String> settings() {
    return Map.of(SETTING, text(required()));
  }

  /** Throws if an index does not exist, or forgets deletions too early. */
  void check(OpenSearchServer server, String index) {
    String value = read(server, index);
    Matcher time = TIME.matcher(value);
    if (!time.matches()
        || UNITS
                .get(time.group(2))
                .multipliedBy(Long.parseLong(time.group(1)))
                .compareTo(required())
            < 0) {
      throw new IllegalStateException(
          ("index %s remembers deletions for only %s, so a repeated write could restore deleted"
                  + " documents: set its %s to %s%s")
              .formatted(
                  index,
                  value,
                  SETTING,
                  text(required()),
                  configured.isPresent() ? ", or lower rememberDeletes in the sink" : ""));
    }
  }

  /** Replaces the default of earlier releases. A value that an operator has set stays. */
  void shorten(OpenSearchServer server, String index) {
    if (configured.isPresent() || examined.contains(index)) {
      return;
    }
    if (read(server, index).equals(RELEASED_DEFAULT)) {
      server.ask("PUT", "/" + index + "/_settings", Map.of(SETTING, text(required())));
    }
    examined.add(index);
  }

  private static String read(OpenSearchServer server, String index) {
    OpenSearchServer.Answer found =
        server.ask("GET", "/" + index + "/_settings/" + SETTING + "?flat_settings", Map.of(), 404);
    if (!found.found()) {
      throw SearchIndex.deleted(index);
    }
    Object settings =
        found.body().get(index) instanceof Map<?, ?> own ? own.get("settings") : Map.of();
    Object value = ((Map<?, ?>) settings).get(SETTING);
    return value == null ? "60s" : value.toString();
  }

  private static String text(Duration duration) {
    return duration.toSeconds() + "s";
  }
}
