package io.byssus.changes.source;

import io.byssus.changes.database.DatabaseCheck;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.tables.TableName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAdder;

/**
 * How the source tasks of this process go, for {@link SourceRun} to report: Kafka Connect creates
 * the tasks and hands them to nobody. Thread-safe.
 */
final class CaptureStatus {
  private static final Map<String, CaptureStatus> HERE = new ConcurrentHashMap<>();
  static final String FOLLOWING = "following the binlog";

  private static final int MOST_TABLES = 100;

  private final LongAdder records = new LongAdder();
  private final Map<String, String> leftOut = new ConcurrentSkipListMap<>();
  private volatile List<String> warnings = List.of();
  private volatile String progress = "starting";
  private volatile boolean complete;
  private volatile boolean away;

  private CaptureStatus() {}

  /** The status of a task that starts here, in place of an earlier one's. */
  static CaptureStatus start(String topics) {
    var status = new CaptureStatus();
    HERE.put(topics, status);
    return status;
  }

  /** The status of the task that writes topics which begin so, if it runs here. */
  static Optional<CaptureStatus> of(String topics) {
    return Optional.ofNullable(HERE.get(topics));
  }

  /** The task has ended. */
  void end(String topics) {
    HERE.remove(topics, this);
  }

  /** What a look at the database found. */
  void found(DatabaseCheck database) {
    database.leftOut().forEach(this::leftOut);
    warnings = List.copyOf(database.warnings());
  }

  /** More changes of rows were captured. */
  void captured(long more) {
    records.add(more);
  }

  /** Whether the database does not answer. */
  void away(boolean now) {
    away = now;
  }

  void progress(String now) {
    progress = now;
  }

  /** Every row that the first snapshot found is committed, and its ends are. */
  void complete() {
    complete = true;
    progress = FOLLOWING;
  }

  boolean isComplete() {
    return complete;
  }

  /** A table or some of its rows cannot be captured, for a reason that names the next step. */
  void leftOut(TableName table, String why) {
    if (leftOut.size() < MOST_TABLES) {
      leftOut.put(table.toString(), why);
    }
  }

  /** What was said of a table by {@link #leftOut} holds no more. */
  void mended(TableName table, String why) {
    leftOut.remove(table.toString(), why);
  }

  List<PartStatus> parts() {
    List<PartStatus> parts = new ArrayList<>();
    PartStatus.Builder capture =
        PartStatus.newBuilder()
            .setPart("capture")
            .setRunning(!away)
            .setRecords(records.sum())
            .setProgress(progress)
            .addAllWarnings(warnings);
    if (away) {
      capture.setError("the database does not answer; its changes follow once it does");
    }
    parts.add(capture.build());
    leftOut.forEach(
        (table, why) -> parts.add(PartStatus.newBuilder().setPart(table).setError(why).build()));
    return parts;
  }
}
