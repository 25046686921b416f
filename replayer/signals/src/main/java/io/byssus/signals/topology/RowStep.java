package io.byssus.signals.topology;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Maps;
import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.byssus.engine.streams.Timers;
import io.byssus.engine.tracking.RowProjection;
import io.byssus.engine.tracking.RowTracker;
import io.byssus.engine.tracking.TrackedChange;
import io.byssus.engine.tracking.TrackerDriver;
import io.byssus.expressions.JsonValues;
import io.byssus.signals.spec.TableSource;
import io.byssus.signals.state.Environment;
import io.byssus.tables.ColumnUse;
import io.byssus.tables.ComputedTime;
import io.byssus.tables.LoggedRow;
import io.byssus.tables.TableRecord;
import io.byssus.tables.flow.Envelope;
import io.byssus.tables.namespace.NamespaceOrigin;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.streams.processor.api.Processor;
import org.apache.kafka.streams.processor.api.ProcessorContext;
import org.apache.kafka.streams.processor.api.Record;

/**
 * Passes the real changes of a table's rows to a {@link ReadStep}, as {@link TableRow} encodes
 * them.
 */
final class RowStep
    implements Processor<byte[], byte[], byte[], byte[]>, RowProjection, TrackerDriver.Step {
  /** Marks a record for the {@code DueTimes}, which the {@link ReadStep} passes on. */
  static final String DUE_TIME = "due-time";

  /** Marks a row that a snapshot has found. */
  static final String SNAPSHOT = "snapshot";

  /** For each partition of each table; all may share one transaction, which must not time out. */
  private static final Duration WORK_BUDGET = Duration.ofMillis(5);

  /** How a change source begins the envelope of an update. */
  private static final ByteString UPDATE = ByteString.copyFromUtf8("{\"op\":\"u\"");

  private final TableSource table;
  private final Set<String> required;
  private final String store;

  /** The used columns, if they must have the values in the database's log, to which cuts refer. */
  private final Optional<ColumnUse> logged;

  private final Environment environment;

  /** Definitions and namespaces write a new row as an update. */
  private final boolean marksInsertions;

  private ProcessorContext<byte[], byte[]> context;
  private RowTracker tracker;
  private TrackerDriver driver;

  /** Whether the current record is an update. Compaction may have removed the row's insertion. */
  private boolean updating;

  RowStep(
      TableSource table,
      Set<String> required,
      Optional<ColumnUse> logged,
      String store,
      Environment environment) {
    this.logged = logged;
    this.table = table;
    this.required = required;
    this.store = store;
    this.marksInsertions =
        !table.input().isDerived()
            && !table.input().table().database().equals(NamespaceOrigin.DATABASE);
    this.environment = environment;
  }

  @Override
  public void init(ProcessorContext<byte[], byte[]> opened) {
    context = opened;
    tracker =
        new RowTracker(
            BufferedStores.open(context, store, BufferedStores.SMALL_BUFFER_BYTES),
            table.input().isDerived(),
            this,
            this::send);
    driver = new TrackerDriver(context, tracker, this, WORK_BUDGET);
  }

  @Override
  public Optional<ByteString> output(TableRecord row, byte[] key, byte[] value) {
    updating = marksInsertions && UnsafeByteOperations.unsafeWrap(value).startsWith(UPDATE);
    if (row instanceof TableRecord.TooLarge large && table.mode() == TableSource.Mode.VERSIONS) {
      return TableRow.json(row)
          .map(
              marker ->
                  tracker
                      .lastOutput(large.key())
                      .map(last -> TableRow.withLastColumns(marker, last))
                      .orElse(marker));
    }
    return TableRow.json(row);
  }

  @Override
  public Set<String> namedColumns() {
    return required;
  }

  /** A column that only one of the rows has is a migration, and no event. */
  @Override
  public boolean differs(ByteString before, ByteString after) {
    try {
      return !Maps.difference(
              JsonValues.readObject(before.toByteArray()),
              JsonValues.readObject(after.toByteArray()))
          .entriesDiffering()
          .isEmpty();
    } catch (IllegalArgumentException unreadable) {
      // The event becomes a dead letter.
      return true;
    }
  }

  @Override
  public long timeMs(Envelope envelope) {
    return table.mode() == TableSource.Mode.VERSIONS ? envelope.versionMs() : envelope.timeMs();
  }

  @Override
  public boolean keepsOutput() {
    return true;
  }

  @Override
  public void process(Record<byte[], byte[]> record) {
    var read =
        logged.isEmpty()
            ? record
            : record.withValue(LoggedRow.overlay(record.value(), logged.get()));
    driver.apply(read, ComputedTime.of(record.headers(), record.timestamp()));
  }

  @Override
  public void beforeWork() {
    environment.refreshForgotten();
  }

  @Override
  public void unreadable(Record<byte[], byte[]> record, RowTracker.UnreadableException cause) {
    var headers = new RecordHeaders();
    headers.add(TableRow.UNREADABLE, BadEventException.why(cause).getBytes(UTF_8));
    context.forward(record.withHeaders(headers));
  }

  /** After the first load only a backlog counts, so that a step that keeps up publishes nothing. */
  @Override
  public long dueMs(long nowMs) {
    return environment.isLoading() || tracker.isBehind(nowMs) ? tracker.dueMs() : Timers.NEVER;
  }

  @Override
  public void publish(long dueMs, long nowMs) {
    byte[] key = (store + " " + context.taskId().partition()).getBytes(UTF_8);
    var record = new Record<>(key, Longs.toByteArray(dueMs), nowMs);
    record.headers().add(DUE_TIME, new byte[0]);
    context.forward(record);
  }

  private void send(TrackedChange change) {
    String kind = TableSource.DELETE;
    if (change.after().isPresent()) {
      kind = change.before().isPresent() || updating ? TableSource.UPDATE : TableSource.INSERT;
    }
    if (table.mode() == TableSource.Mode.VERSIONS
        || (change.cause() != TrackedChange.Cause.SNAPSHOT && table.changes().contains(kind))) {
      var record =
          new Record<>(
              change.key().toByteArray(), TableRow.encode(change, kind, table), change.timeMs());
      if (change.cause() == TrackedChange.Cause.SNAPSHOT) {
        record.headers().add(SNAPSHOT, new byte[0]);
      }
      context.forward(record);
    }
  }

  @Override
  public void close() {
    if (driver != null) {
      driver.close();
    }
  }

  /** Whether work is left that needs neither records nor a later time. */
  boolean isBehind() {
    return tracker != null && tracker.isBehind(context.currentSystemTimeMs());
  }
}
