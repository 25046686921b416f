package io.byssus.definitions.yaml;

import io.byssus.definitions.DefinitionKind;
import io.byssus.model.Alert;
import io.byssus.runtime.config.Section;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Reads the {@code alerts} block. It stands beside the spec, so a change causes no rebuild. */
public final class AlertSettings {
  /** The block's key. */
  public static final String KEY = "alerts";

  private static final Duration MIN_DURATION = Duration.ofSeconds(15);
  private static final Duration MAX_DURATION = Duration.ofDays(7);

  private AlertSettings() {}

  /** The limits of a document that has been checked, by setting. */
  public static Map<String, Long> of(String yaml, DefinitionKind<?> kind) {
    return Definitions.readBlock(yaml, KEY, document -> read(document, kind));
  }

  static Map<String, Long> read(Section document, DefinitionKind<?> kind) {
    if (kind.alerts().isEmpty()) {
      return Map.of();
    }
    return document
        .optionalSection(
            KEY,
            block -> {
              block.about(
                  "limits whose breach 'byssus status', the console and the alert rules report");
              Map<String, Long> limits = new TreeMap<>();
              kind.alerts()
                  .forEach(
                      alert ->
                          limit(block, alert)
                              .ifPresent(limit -> limits.put(alert.setting(), limit)));
              return limits;
            })
        .orElse(Map.of());
  }

  private static Optional<Long> limit(Section block, Alert alert) {
    String key = alert.setting();
    return switch (alert) {
      case LAG ->
          block
              .integer(key, 1, Integer.MAX_VALUE)
              .about("the number of input records that may wait")
              .optional()
              .map(Integer::longValue);
      case STALENESS ->
          block
              .duration(key, MIN_DURATION, MAX_DURATION)
              .about("how far the results may be behind their databases and event topics")
              .optional()
              .map(Duration::toSeconds);
      case SILENCE ->
          block
              .duration(key, MIN_DURATION, MAX_DURATION)
              .about("the longest time without input")
              .optional()
              .map(Duration::toSeconds);
      case DEAD_LETTERS ->
          block
              .integer(key, 0, Integer.MAX_VALUE)
              .about("the number of dead letters that an hour may have")
              .optional()
              .map(Integer::longValue);
    };
  }
}
