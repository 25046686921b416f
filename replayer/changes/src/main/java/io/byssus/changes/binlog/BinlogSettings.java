package io.byssus.changes.binlog;

import io.byssus.changes.database.DebeziumStream;
import io.byssus.model.XxHash64;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.TableSelection;
import io.byssus.tables.mysql.DatabaseConnection;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The connector settings of a MariaDB or MySQL source. Any change restarts the running connectors,
 * and replayers of the previous release read these settings during an upgrade.
 */
public final class BinlogSettings {

  /** Above what the binlog's own ids and MariaDB's usual replicas have. */
  private static final long FIRST_SERVER_ID = 1L << 20;

  private static final long SERVER_IDS = (1L << 32) - 1 - FIRST_SERVER_ID;

  private static final int MAX_QUEUED_BYTES = 4 * 1024 * 1024;

  /** Two readers with the same id would disconnect each other. */
  private static final String SERVER_ID = "database.server.id";

  private static final String EXCLUDED = "byssus.exclude";
  private static final String UNICODE_CASE = "(?u)";
  private static final Pattern ESCAPE = Pattern.compile("\\\\x\\{(\\p{XDigit}+)}");

  private BinlogSettings() {}

  /**
   * Returns the settings.
   *
   * @param identity the name of the generation, which includes the name of its cluster
   * @param secrets returns the text that stands for a secret file
   * @param kafka the settings of Kafka clients
   */
  public static Map<String, String> of(
      DatabaseConnection database,
      ChangeSourceSpec spec,
      String identity,
      UnaryOperator<String> secrets,
      Map<String, String> kafka) {
    Map<String, String> config = debezium();
    config.put("include.schema.changes", "true");
    config.put("bigint.unsigned.handling.mode", "precise");
    config.put("enable.time.adjuster", "false");
    // TIMESTAMP comes in the session's time zone, and some modes make SHOW CREATE TABLE incomplete.
    config.put("database.initial.statements", "SET time_zone = '+00:00', sql_mode = ''");
    config.put(SERVER_ID, serverId(identity));
    config.putAll(BinlogDatabase.settings(database, secrets));
    // A stored definition can predate the refusal of references. Its ${file:…} keeps working, but
    // the replayers' Kafka login must not reach the database.
    config.compute(
        "database.user", (key, user) -> user.contains("{kafka:") ? user.replace("$", "") : user);
    tables(config, spec);
    kafka.forEach(
        (name, text) -> {
          config.put("schema.history.internal.producer." + name, text);
          config.put("schema.history.internal.consumer." + name, text);
        });
    config.put("schema.history.internal.kafka.bootstrap.servers", "${kafka:bootstrap.servers}");
    config.put(
        "schema.history.internal.kafka.topic", new ChangeTopics(identity + ".").schemaHistory());
    return config;
  }

  /** Makes the server id, if the settings have one, differ between clusters of the same name. */
  public static void tagServerId(Map<String, String> config, String tag) {
    config.computeIfPresent(SERVER_ID, (key, untagged) -> serverId(untagged + tag));
  }

  private static void tables(Map<String, String> config, ChangeSourceSpec spec) {
    config.put(
        "database.include.list",
        patterns(spec.tables().stream().map(t -> t.substring(0, t.indexOf('.'))).toList()));
    config.put("table.include.list", patterns(spec.tables()));
    if (!spec.excluded().isEmpty()) {
      config.put(EXCLUDED, patterns(spec.excluded()));
    }
    if (!spec.leftOut().isEmpty()) {
      config.put("column.exclude.list", patterns(spec.leftOut()));
    }
    if (!spec.masked().isEmpty()) {
      config.put(BinlogDatabase.MASKED, patterns(spec.masked()));
    }
  }

  /** Reads the lists of the definition from a connector's settings. */
  static TableSelection selection(Map<String, String> config) {
    return new TableSelection(
        entries(config, "table.include.list"),
        entries(config, EXCLUDED),
        entries(config, "column.exclude.list"),
        entries(config, BinlogDatabase.MASKED));
  }

  /**
   * Returns the settings that hide columns, in a form that ignores the case of all letters.
   * Debezium ignores only that of ASCII letters.
   */
  static Map<String, String> hidingInAnyCase(Map<String, String> config) {
    return Stream.of("column.exclude.list", BinlogDatabase.MASKED)
        .filter(config::containsKey)
        .collect(
            Collectors.toMap(
                key -> key,
                key -> UNICODE_CASE + config.get(key).replace(",", "," + UNICODE_CASE)));
  }

  private static List<String> entries(Map<String, String> config, String setting) {
    return Stream.of(config.getOrDefault(setting, "").split(",", -1))
        .filter(pattern -> !pattern.isEmpty())
        .map(BinlogSettings::asWritten)
        .toList();
  }

  /** The inverse of {@link #pattern}. */
  static String asWritten(String pattern) {
    return ESCAPE
        .matcher(pattern.replace(UNICODE_CASE, "").replace(".*", "*"))
        .replaceAll(
            escape ->
                Matcher.quoteReplacement(
                    Character.toString(Integer.parseInt(escape.group(1), 16))));
  }

  private static Map<String, String> debezium() {
    Map<String, String> config = new HashMap<>();
    // A task that has lost the database ends; the next one knows what is still to be done.
    config.put("errors.max.retries", "0");
    // Else the position of tables that rest would stay in a part of the log that is purged.
    config.put("heartbeat.interval.ms", "60000");
    config.put("topic.heartbeat.prefix", DebeziumStream.HEARTBEATS);
    config.put("skipped.operations", "none");
    // The task writes tombstones itself.
    config.put("tombstones.on.delete", "false");
    config.put("decimal.handling.mode", "precise");
    config.put("binary.handling.mode", "bytes");
    config.put("time.precision.mode", "adaptive_time_microseconds");
    config.put("column.propagate.source.type", ".*");
    config.put("event.converting.failure.handling.mode", "fail");
    // The minimum interval between transactions, and the interval at which an idle task wakes up.
    config.put("poll.interval.ms", "20");
    config.put("max.batch.size", "8192");
    config.put("max.queue.size", "32768");
    // A capture's heap use is at most a few times this size, regardless of the size of the rows.
    config.put("max.queue.size.in.bytes", String.valueOf(MAX_QUEUED_BYTES));
    return config;
  }

  /** Debezium's lists are regular expressions between commas. */
  private static String patterns(List<String> names) {
    return names.stream().distinct().map(BinlogSettings::pattern).collect(Collectors.joining(","));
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

  private static String serverId(String identity) {
    long hash = XxHash64.hash(identity.getBytes(StandardCharsets.UTF_8), 0);
    return String.valueOf(FIRST_SERVER_ID + Long.remainderUnsigned(hash, SERVER_IDS));
  }
}
