package io.byssus.changes.source;

import com.google.common.base.Ascii;
import io.byssus.changes.database.ChangeStream;
import io.byssus.changes.source.TopicRecords.Position;
import io.byssus.clustermap.health.SkippedChanges;
import io.byssus.keys.TableName;
import io.byssus.tables.SnapshotRequest;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.storage.OffsetStorageReader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the periods whose changes capture could not read from the database's log. Each gap is
 * marked in the tables' topics, and its warning is stored with the offsets in the same transaction.
 * Not thread-safe.
 */
final class MissedChanges {
  /** In the stream's offset: all changes that were committed before this time are captured. */
  private static final String CAPTURED = "byssus_captured_ms";

  /** In the offset of a stream that has not found its start: why its predecessor was abandoned. */
  private static final String ABANDONED = "byssus_abandoned";

  private static final Logger log = LoggerFactory.getLogger(MissedChanges.class);
  private static final int MAX_GAPS = 5;
  private static final int MAX_REASON_LENGTH = 600;
  private static final String READ_AGAIN = "all tables were read again, because ";

  /** A stream captures further changes until it detects that the log omits some. */
  private static final long DETECTION_MILLIS = 60_000;

  private final Map<String, ?> key;
  private final TopicRecords out;
  private final CaptureStatus status;
  private final Clock clock;

  /** The oldest first. Each is stored under its index, as {@code FROM_MS TO_MS REASON}. */
  private final List<SkippedChanges> gaps = new ArrayList<>();

  private long capturedMillis;
  private String abandoned;

  /**
   * Continues from the stored state.
   *
   * @param stored the stream's offset; null if there is none
   */
  MissedChanges(
      Map<String, ?> stream,
      Map<String, ?> stored,
      OffsetStorageReader offsets,
      TopicRecords out,
      CaptureStatus status,
      Clock clock) {
    key = ChangeStream.partition(stream, "warnings", "gaps");
    this.out = out;
    this.status = status;
    this.clock = clock;
    if (stored != null) {
      capturedMillis = stored.get(CAPTURED) instanceof Long millis ? millis : 0;
      abandoned = (String) stored.get(ABANDONED);
    }
    Map<String, Object> earlier = offsets.offset(key);
    for (int i = 0; earlier != null && i < earlier.size(); i++) {
      String[] fields = ((String) earlier.get("" + i)).split(" ", 3);
      gaps.add(new SkippedChanges(Long.parseLong(fields[0]), Long.parseLong(fields[1]), fields[2]));
    }
    status.skipped(gaps);
  }

  /** Records that all changes before a time are captured. */
  void captured(long millis) {
    capturedMillis = Math.max(capturedMillis, Math.min(millis, clock.millis()));
  }

  /** Opens a gap, which ends when a new stream has {@link #started}. */
  void abandon(String reason) {
    abandoned = Ascii.truncate(reason.replace('\n', ' '), MAX_REASON_LENGTH, "...");
  }

  /**
   * Ends the open gap, if there is one.
   *
   * @param tables those that have a topic
   */
  void started(Collection<TableName> tables, Position position, List<SourceRecord> records) {
    long now = clock.millis();
    if (abandoned != null) {
      add(
          new SkippedChanges(capturedMillis, now, READ_AGAIN + abandoned),
          tables,
          position,
          records);
    }
    abandoned = null;
    capturedMillis = now;
  }

  /** Reports that the log may omit changes until now, and requests a snapshot of all tables. */
  void omitted(
      String cause, Collection<TableName> tables, Position position, List<SourceRecord> records) {
    long from = Math.max(0, capturedMillis - DETECTION_MILLIS);
    add(new SkippedChanges(from, clock.millis(), READ_AGAIN + cause), tables, position, records);
    out.request(
        new SnapshotRequest(Optional.empty(), List.of()), RequestReader.OWN, position, records);
  }

  /** Reports a gap of some tables. */
  void add(
      SkippedChanges gap,
      Collection<TableName> tables,
      Position position,
      List<SourceRecord> records) {
    log.warn("{}", gap.warning());
    tables.forEach(table -> out.watermark(table, gap.summary(), position, records));
    gaps.removeIf(earlier -> !earlier.isShown(clock.millis()));
    gaps.add(gap);
    if (gaps.size() > MAX_GAPS) {
      SkippedChanges first = gaps.remove(0);
      SkippedChanges second = gaps.get(0);
      gaps.set(
          0,
          new SkippedChanges(
              Math.min(first.fromMs(), second.fromMs()),
              Math.max(first.toMs(), second.toMs()),
              "capture had several gaps, which the replayers' logs list"));
    }
    Map<String, String> stored = new HashMap<>();
    for (SkippedChanges one : gaps) {
      stored.put("" + stored.size(), one.fromMs() + " " + one.toMs() + " " + one.reason());
    }
    out.position(new Position(key, stored), records);
    status.skipped(gaps);
  }

  /** Adds its own fields to those for the stream's offset. */
  Map<String, ?> fields(Map<String, ?> others) {
    Map<String, Object> fields = new HashMap<>(others);
    fields.put(CAPTURED, capturedMillis);
    if (abandoned != null) {
      fields.put(ABANDONED, abandoned);
    }
    return fields;
  }
}
