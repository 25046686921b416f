package io.byssus.changes.source;

import io.byssus.changes.database.ChangeStream;
import io.byssus.changes.database.Database;
import io.byssus.changes.database.DatabaseCheck;
import io.byssus.changes.source.TopicRecords.Position;
import io.byssus.keys.TableName;
import io.byssus.proto.internal.v1.ConnectionCheck;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTaskContext;

/**
 * Checks connection settings that were changed in place, before a task captures with them. The
 * stored position stays untouched until they pass, so the previous settings can resume from it. Not
 * thread-safe, except for {@link #committed}.
 */
final class ConnectionGuard {
  /** A replica that was just promoted may still be applying the last captured transactions. */
  static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(10);

  private static final String REVISION = "revision";

  private final Database server;
  private final CaptureStatus status;
  private final LongSupplier nanoTime;
  private final Map<String, ?> key;
  private final int revision;
  private final boolean newAddress;
  private OptionalLong differsSince = OptionalLong.empty();

  /** Whether the revision is stored, or is among the records that the task has returned. */
  private volatile boolean saved;

  ConnectionGuard(
      Map<String, String> config,
      Database server,
      SourceTaskContext context,
      CaptureStatus status,
      LongSupplier nanoTime) {
    this.server = server;
    this.status = status;
    this.nanoTime = nanoTime;
    key = ChangeStream.partition(ChangeStream.partition(config), "connection", "checked");
    revision = number(config, ChangeSourceConfig.CONNECTION_REVISION);
    Map<String, Object> stored = context.offsetStorageReader().offset(key);
    int checked = stored == null ? 0 : ((Number) stored.get(REVISION)).intValue();
    // Kafka Connect can start a task with an outdated configuration, which has an earlier address.
    newAddress =
        checked < number(config, ChangeSourceConfig.ADDRESS_REVISION) || checked > revision;
    saved = checked == revision;
    committed();
  }

  private static int number(Map<String, String> config, String setting) {
    return Integer.parseInt(config.getOrDefault(setting, "0"));
  }

  /**
   * Returns why capture must not resume with these settings now, with the next step.
   *
   * @param stored the stream's stored offset; null if there is none
   * @param captured supplies the tables that have topics
   */
  Optional<String> objection(
      DatabaseCheck check, Map<String, ?> stored, Supplier<Set<TableName>> captured) {
    if (saved || stored == null || stored.containsKey(ChangeStream.SNAPSHOT)) {
      return Optional.empty();
    }
    boolean usable = check.serverProblems().isEmpty();
    Optional<String> difference =
        usable && newAddress ? server.difference(stored) : Optional.empty();
    if (difference.isEmpty()) {
      differsSince = OptionalLong.empty();
      status.connection(revision, ConnectionCheck.CONNECTION_CHECK_UNSPECIFIED);
      return usable ? denial(check, captured.get()) : Optional.empty();
    }
    long now = nanoTime.getAsLong();
    differsSince = OptionalLong.of(differsSince.orElse(now));
    if (now - differsSince.getAsLong() >= CATCH_UP_TIMEOUT.toNanos()) {
      status.connection(revision, ConnectionCheck.CONNECTION_CHECK_OTHER_DATABASE);
    }
    return Optional.of(
        ("capture cannot continue from its position in %s: %s. The change source is rebuilt from"
                + " that database; if the new settings are wrong, apply the previous ones")
            .formatted(server.name(), difference.get()));
  }

  /** Capture would empty an unreadable table, or miss the rows that foreign keys delete from it. */
  private Optional<String> denial(DatabaseCheck check, Set<TableName> captured) {
    return server
        .denial(check, captured)
        .map(table -> "capture waits until the new login can read " + table);
  }

  /** Adds a record of the revision, once the stream runs with it. */
  void save(TopicRecords out, List<SourceRecord> records) {
    if (!saved) {
      out.position(new Position(key, Map.of(REVISION, (long) revision)), records);
      saved = true;
    }
  }

  /** Called after all records that the task has returned are committed. */
  void committed() {
    if (saved) {
      status.connection(revision, ConnectionCheck.CONNECTION_CHECK_PASSED);
    }
  }
}
