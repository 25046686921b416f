package io.byssus.changes.database;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The settings that all of Debezium's connectors get. */
public final class DebeziumSettings {
  /** The topic that Debezium gives to its notifications, which are never written to Kafka. */
  public static final String NOTIFICATIONS = "notifications";

  /** The prefix of Debezium's heartbeat topic, which is never written to Kafka either. */
  public static final String HEARTBEATS = "__heartbeats";

  private static final int MAX_QUEUED_BYTES = 4 * 1024 * 1024;

  private DebeziumSettings() {}

  /** Returns a modifiable map with the settings. */
  public static Map<String, String> common() {
    Map<String, String> config = new HashMap<>();
    config.put("notification.enabled.channels", "sink");
    config.put("notification.sink.topic.name", NOTIFICATIONS);
    // A task that has lost the database ends; the next one knows what is still to be done.
    config.put("errors.max.retries", "0");
    // Else the position of tables that rest would stay in a part of the log that is purged.
    config.put("heartbeat.interval.ms", "60000");
    config.put("topic.heartbeat.prefix", HEARTBEATS);
    config.put("skipped.operations", "none");
    // The task writes tombstones itself.
    config.put("tombstones.on.delete", "false");
    config.put("decimal.handling.mode", "precise");
    config.put("binary.handling.mode", "bytes");
    config.put("time.precision.mode", "adaptive_time_microseconds");
    config.put("column.propagate.source.type", ".*");
    config.put("event.converting.failure.handling.mode", "fail");
    // A transaction ends that often at the most, and an idle task wakes up that often.
    config.put("poll.interval.ms", "20");
    config.put("max.batch.size", "8192");
    config.put("max.queue.size", "32768");
    // What a capture takes of the heap at the most, however wide the rows are, is a few times this.
    config.put("max.queue.size.in.bytes", String.valueOf(MAX_QUEUED_BYTES));
    return config;
  }

  /** Debezium's lists are regular expressions between commas. */
  public static String patterns(List<String> names) {
    return names.stream()
        .distinct()
        .map(DebeziumSettings::pattern)
        .collect(Collectors.joining(","));
  }

  private static String pattern(String name) {
    var text = new StringBuilder();
    name.codePoints()
        .forEach(
            c -> {
              if (c == '*') {
                text.append(".*");
              } else if (c == '_' || (c < 128 && Character.isLetterOrDigit(c))) {
                text.appendCodePoint(c);
              } else {
                text.append(String.format("\\x{%x}", c));
              }
            });
    return text.toString();
  }
}
