package io.byssus.engine.tracking;

import com.google.common.collect.Streams;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.byssus.engine.streams.Encoder;
import io.byssus.engine.streams.Keys;
import io.byssus.engine.streams.SortedStore;
import io.byssus.engine.streams.Timers;
import io.byssus.engine.tracking.TrackedChange.Cause;
import io.byssus.keys.RowKey;
import io.byssus.tables.ControlRecords;
import io.byssus.tables.MissingColumns;
import io.byssus.tables.TableRecord;
import io.byssus.tables.TableRecordReader;
import io.byssus.tables.flow.Envelope;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.streams.KeyValue;

/**
 * Reports the real changes in one partition of a table's topic. It drops records that repeat a
 * row's output, and turns sweeps, truncations and expiry into deletions. For one thread; the store,
 * the output and the input's offset must be committed together. Decision 0070 has the reasons.
 *
 * <pre>
 * due time (8), key of a row                          a timer
 * NEVER (8), LOADED                                   the schema digest; absent until a snapshot ends
 * NEVER (8), CONTROLS, offset (8)                     a {@link PendingControl}
 * NEVER (8), ROWS, partition key, sort key            a {@link TrackedRow}
 * NEVER (8), PENDING                                  a gap or a migration, until a snapshot ends
 * NEVER (8), HELD                                     present from a hold until a snapshot ends
 * </pre>
 *
 * Keys that begin with {@link Timers#NEVER} are never due, so all share one store.
 */
public final class RowTracker {
  private static final byte[] CONTROLS = section(1).toBytes();
  private static final byte[] ROWS = section(2).toBytes();

  private static final int PAGE = 100;

  /** How long the time of a deletion is kept, so that the row's next change cannot precede it. */
  private static final long DELETION_MEMORY_MS = Duration.ofHours(1).toMillis();

  private final SortedStore store;
  private final Timers timers;
  private final RowProjection projection;
  private final Output output;
  private final ChangeCauses causes;
  private boolean hasControls;

  /** A record, or the row in it, cannot be read. The state is unchanged. */
  public static final class UnreadableException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    UnreadableException(IllegalArgumentException cause) {
      super(cause.getMessage(), cause);
    }
  }

  /** Receives what a tracker reports. */
  public interface Output {
    /** A row's output has changed. */
    void changed(TrackedChange change);

    /** All deletions that a control record and the earlier ones imply have been reported. */
    default void passed(TableRecord control) {}
  }

  /**
   * Opens the state.
   *
   * @param derived whether the rows before the first end-of-snapshot count as a snapshot
   */
  public RowTracker(SortedStore store, boolean derived, RowProjection projection, Output output) {
    this.store = store;
    this.timers = new Timers(store);
    this.projection = projection;
    this.output = output;
    this.causes = new ChangeCauses(store, derived);
    this.hasControls = firstControl().isPresent();
  }

  /** Whether a record must not be applied, because its table lacks a column of the projection. */
  public boolean skips(Headers headers) {
    boolean skips = MissingColumns.holds(headers, projection.namedColumns());
    if (skips) {
      causes.hold();
    }
    return skips;
  }

  /**
   * Processes a record. Call {@link #work} afterwards if {@link #isBehind}.
   *
   * @param nowMs the wall clock, by which namespaces expire rows too
   * @throws UnreadableException if the record cannot be read, or the projection throws an {@link
   *     IllegalArgumentException}
   */
  public void apply(byte[] key, byte[] value, long offset, long timestampMs, long nowMs) {
    TableRecord record = reading(() -> TableRecordReader.read(key, value));
    Optional<RowKey> row = rowOf(record);
    Envelope envelope = reading(() -> Envelope.read(value, timestampMs));
    if (row.isEmpty()) {
      if (causes.isHeld() && Arrays.equals(value, ControlRecords.truncated())) {
        // Without a commit time, it only removes hidden values from copies. The rows exist.
        return;
      }
      causes.control(record, envelope);
      save(new PendingControl(key, value, offset, envelope.timeMs(), Keys.FIRST));
      return;
    }
    long expiresMs =
        record instanceof TableRecord.Written written
            ? written.expires().map(Instant::toEpochMilli).orElse(Timers.NEVER)
            : Timers.NEVER;
    Optional<ByteString> after =
        record instanceof TableRecord.Deleted || expiresMs <= nowMs
            ? Optional.empty()
            : reading(() -> projection.output(record, key, value));
    byte[] at = storeKey(row.get());
    deleteIfDue(at, row.get(), nowMs);
    TrackedRow old = get(at);
    long timeMs = projection.timeMs(envelope);
    Cause cause =
        causes.row(
            envelope,
            old.exists(),
            () -> after.filter(now -> projection.differs(old.output(), now)).isPresent(),
            nowMs - timestampMs);
    if (after.isEmpty()) {
      delete(at, old, expiresMs <= nowMs ? Cause.EXPIRY : cause, timeMs, offset, nowMs);
      return;
    }
    ByteString digest =
        ByteString.copyFrom(Hashing.sha256().hashBytes(after.get().toByteArray()).asBytes(), 0, 16);
    boolean changed = !digest.equals(old.digest());
    var now =
        new TrackedRow(
            ByteString.copyFrom(key),
            digest,
            projection.keepsOutput() ? after.get() : ByteString.EMPTY,
            // Also of an unchanged row, which a sweep would otherwise delete.
            offset,
            changed ? Math.max(old.timeMs(), timeMs) : old.timeMs(),
            expiresMs);
    put(at, old, now);
    if (changed) {
      Optional<ByteString> before = old.exists() ? Optional.of(old.output()) : Optional.empty();
      output.changed(
          new TrackedChange(
              now.key(), row.get(), before, after, cause, now.timeMs(), offset, old.timeMs()));
    }
  }

  /**
   * Deletes a row that a pending sweep or timer covers, so that the reported changes do not depend
   * on how far {@link #work} has progressed.
   */
  private void deleteIfDue(byte[] at, RowKey row, long nowMs) {
    if (!isBehind(nowMs)) {
      return;
    }
    TrackedRow old = get(at);
    Optional<PendingControl> sweep =
        store.scan(
            CONTROLS,
            ROWS,
            controls ->
                Streams.stream(controls)
                    .map(entry -> PendingControl.read(entry.value))
                    .filter(control -> sweeps(control, row, old))
                    .findFirst());
    if (sweep.isPresent()) {
      delete(at, old, Cause.SWEEP, sweep.get().timestampMs(), sweep.get().offset(), nowMs);
    } else if (old.dueMs() <= nowMs) {
      delete(at, old, Cause.EXPIRY, old.dueMs(), old.offset(), nowMs);
    }
  }

  private static <T> T reading(Supplier<T> read) {
    try {
      return read.get();
    } catch (IllegalArgumentException e) {
      throw new UnreadableException(e);
    }
  }

  /** A row's current output; empty if it has none. See {@link TrackedChange#before}. */
  public Optional<ByteString> lastOutput(RowKey row) {
    return Optional.of(get(storeKey(row))).filter(TrackedRow::exists).map(TrackedRow::output);
  }

  /** Whether {@link #work} has something to do. */
  public boolean isBehind(long nowMs) {
    return dueMs() <= nowMs;
  }

  /** When {@link #work} has something to do next; 0 during a sweep. */
  public long dueMs() {
    return hasControls ? 0 : timers.firstMs();
  }

  /** Continues sweeps and expires rows, at least one step of each. */
  public void work(long nowMs, BooleanSupplier mayContinue) {
    while (hasControls) {
      Optional<PendingControl> first = firstControl();
      hasControls = first.isPresent();
      first.ifPresent(control -> sweepPage(control, nowMs));
      if (!mayContinue.getAsBoolean()) {
        break;
      }
    }
    while (timers.firstMs() <= nowMs) {
      timers.due(nowMs).forEach(timer -> fire(timer, nowMs));
      if (!mayContinue.getAsBoolean()) {
        break;
      }
    }
  }

  private void fire(Timers.Timer timer, long nowMs) {
    timers.fired(timer);
    TrackedRow old = get(timer.key());
    if (old.exists()) {
      delete(timer.key(), old, Cause.EXPIRY, timer.dueMs(), old.offset(), nowMs);
    } else {
      store.put(timer.key(), null);
    }
  }

  private void sweepPage(PendingControl control, long nowMs) {
    long before = control.sweepsBefore();
    List<KeyValue<byte[], byte[]>> page = before == 0 ? List.of() : page(control);
    for (KeyValue<byte[], byte[]> entry : page) {
      TrackedRow old = TrackedRow.read(entry.value);
      if (old.offset() < before) {
        delete(entry.key, old, Cause.SWEEP, control.timestampMs(), control.offset(), nowMs);
      }
    }
    if (page.size() < PAGE) {
      store.put(storeKey(control), null);
      output.passed(control.record());
    } else {
      save(control.continuingAt(Keys.after(page.get(PAGE - 1).key)));
    }
  }

  private List<KeyValue<byte[], byte[]>> page(PendingControl control) {
    List<byte[]> prefixes =
        control.partitionKeys().isEmpty()
            ? List.of(ROWS)
            : control.partitionKeys().stream()
                .distinct()
                .map(key -> section(2).putText(key).toBytes())
                .sorted(Keys.ORDER)
                .toList();
    List<KeyValue<byte[], byte[]>> page = new ArrayList<>();
    for (byte[] prefix : prefixes) {
      byte[] end = Keys.afterPrefix(prefix);
      byte[] from = Keys.less(prefix, control.next()) ? control.next() : prefix;
      if (page.size() < PAGE && Keys.less(from, end)) {
        // The range includes its end, which is no row's key.
        page.addAll(store.page(from, end, PAGE - page.size()));
      }
    }
    return page;
  }

  private void delete(
      byte[] at, TrackedRow old, Cause cause, long causeMs, long offset, long nowMs) {
    if (old.exists()) {
      long timeMs = Math.max(old.timeMs(), causeMs);
      put(at, old, TrackedRow.absent(offset, timeMs, nowMs + DELETION_MEMORY_MS));
      output.changed(
          new TrackedChange(
              old.key(),
              rowKey(at),
              Optional.of(old.output()),
              Optional.empty(),
              cause,
              timeMs,
              offset,
              old.timeMs()));
    }
  }

  private TrackedRow get(byte[] at) {
    byte[] stored = store.get(at);
    return stored == null ? TrackedRow.absent(0, 0, Timers.NEVER) : TrackedRow.read(stored);
  }

  private void put(byte[] at, TrackedRow old, TrackedRow now) {
    timers.move(at, old.dueMs(), now.dueMs());
    store.put(at, now.toBytes());
  }

  private void save(PendingControl control) {
    store.put(storeKey(control), control.toBytes());
    hasControls = true;
  }

  private static boolean sweeps(PendingControl control, RowKey key, TrackedRow row) {
    List<String> keys = control.partitionKeys();
    return row.offset() < control.sweepsBefore()
        && (keys.isEmpty() || keys.contains(key.partitionKey()));
  }

  private Optional<PendingControl> firstControl() {
    return store.page(CONTROLS, ROWS, 1).stream()
        .findFirst()
        .map(entry -> PendingControl.read(entry.value));
  }

  private static Optional<RowKey> rowOf(TableRecord record) {
    return switch (record) {
      case TableRecord.Written written -> Optional.of(written.key());
      case TableRecord.TooLarge tooLarge -> Optional.of(tooLarge.key());
      case TableRecord.Deleted deleted -> Optional.of(deleted.key());
      case null, default -> Optional.empty();
    };
  }

  private static byte[] storeKey(PendingControl control) {
    return Keys.concat(CONTROLS, Keys.of(control.offset()));
  }

  private static byte[] storeKey(RowKey row) {
    return section(2).putText(row.partitionKey()).putText(row.sortKey()).toBytes();
  }

  private static RowKey rowKey(byte[] storeKey) {
    ByteBuffer in = ByteBuffer.wrap(storeKey).position(ROWS.length);
    return new RowKey(Encoder.getText(in), Encoder.getText(in));
  }

  static Encoder section(int number) {
    return new Encoder().putLong(Timers.NEVER).putByte(number);
  }
}
