package io.byssus.changes.postgres;

import io.byssus.changes.database.ColumnNotice;
import io.byssus.changes.database.SkippedRows;
import io.byssus.changes.database.StreamMark;
import io.byssus.changes.database.TableNotice;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.source.SourceRecord;

/** Turns the state of a {@link TableTracker} into records of its stream. Not thread-safe. */
final class TrackerRecords {
  private final TableTracker tracker;
  private final Map<String, String> partition;

  TrackerRecords(TableTracker tracker, Map<String, String> partition) {
    this.tracker = tracker;
    this.partition = partition;
  }

  /** Adds notices of the changes that were skipped since the last call; false if none were. */
  boolean addSkips(WalOffset offset, List<SourceRecord> records) {
    boolean any = !tracker.skips().isEmpty();
    while (!tracker.skips().isEmpty()) {
      TableTracker.Skip skip = tracker.skips().remove();
      var notice =
          new TableNotice(
              partition,
              offset.toMap(),
              TableNotice.Kind.SKIPPED,
              skip.table(),
              skip.reason(),
              offset.position(offset.lsn(), 0));
      records.add(notice.skipping(skip.millis(), SkippedRows.periodEnd(skip.millis())));
    }
    return any;
  }

  /** Adds the tables' versions, if they have changed. */
  void addVersions(WalOffset offset, List<SourceRecord> records) {
    TableTracker.Stored versions = tracker.save();
    if (versions != null) {
      tracker
          .definitions()
          .forEach(t -> records.add(new ColumnNotice(partition, t.name(), t.numbered())));
      // The versions apply from this offset on, so both are committed together.
      records.add(StreamMark.heartbeat(partition, offset.toMap()));
      records.add(WalFollower.tablesRecord(partition, versions.versions()));
      records.add(
          new SourceRecord(
              WalFollower.contentsPartition(partition), versions.contents(), "tables", null, null));
    }
  }
}
