package io.byssus.changes.namespace;

import io.byssus.changes.database.ChangeStream;
import io.byssus.changes.database.CopyRequest;
import io.byssus.changes.database.Row;
import io.byssus.changes.database.RowChange;
import io.byssus.changes.database.RowChange.Op;
import io.byssus.changes.database.StreamMark;
import io.byssus.changes.database.TableCopy;
import io.byssus.changes.namespace.NamespaceCopy.Chunk;
import io.byssus.changes.namespace.ShardFollower.Page;
import io.byssus.client.ByssusClientException;
import io.byssus.client.Namespace;
import io.byssus.client.NamespaceChanges;
import io.byssus.client.RecordChange;
import io.byssus.client.StoredRecord;
import io.byssus.keys.TableName;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTaskContext;

/**
 * The changes of a namespace, with the rows of its copies among them.
 *
 * <p>All shards are followed at all times, so a copy may take longer than the change retention. A
 * copy is no single instant, but each of its chunks is: the chunk is read at or after the position
 * up to which its shard has been emitted, and is emitted after the changes up to its own position
 * and before all later ones. So no row goes back to an older state, no change is skipped, and only
 * one chunk is held in memory. {@code NamespaceCaptureModel} checks each of these rules.
 *
 * <p>Kafka Connect commits the records of a poll in one transaction, so they all carry the offset
 * at the end of that poll. Lost changes and a recreated namespace fail the task; the next task
 * finds the {@link NamespaceDatabase#obstacle} and starts a new snapshot.
 */
final class NamespaceStream implements ChangeStream {
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /** How often the positions of a namespace without changes are stored. */
  private static final long HEARTBEAT_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final int MAX_POLL_ROWS = 8_192;
  private static final int MAX_POLL_BYTES = 4 << 20;

  private record Emitted(Op op, Row row, ShardPosition position, long millis) {}

  private final Namespace source;
  private final TableName table;
  private final Clock clock;
  private final List<Emitted> batch = new ArrayList<>();
  private SourceTaskContext context;
  private Map<String, String> partition;
  private NamespaceChanges namespace;
  private ShardFollower follower;
  private NamespaceCopy copy;
  private boolean starting;
  private long batchBytes;
  private long storedNanos = System.nanoTime();

  NamespaceStream(Namespace source, TableName table, Clock clock) {
    this.clock = clock;
    this.source = source;
    this.table = table;
  }

  @Override
  public void initialize(SourceTaskContext context) {
    this.context = context;
  }

  @Override
  public void start(Map<String, String> config) {
    partition = ChangeStream.partition(config);
    Map<String, Object> stored = context.offsetStorageReader().offset(partition);
    starting = stored == null;
    try {
      if (starting) {
        namespace = source.changes();
        follower =
            new ShardFollower(
                namespace,
                IntStream.range(0, namespace.shardCount()).mapToObj(namespace::position).toList(),
                clock);
      } else {
        NamespaceOffset offset = NamespaceOffset.of(stored);
        namespace = source.changes(offset.namespaceId());
        follower = new ShardFollower(namespace, offset.positions(), clock);
      }
    } catch (ByssusClientException e) {
      throw ClusterErrors.failure(source.name(), e);
    }
  }

  @Override
  public List<SourceRecord> poll() throws InterruptedException {
    if (starting) {
      starting = false;
      return List.of(StreamMark.started(partition, offset(), List.of(table)));
    }
    try {
      fill();
    } catch (ByssusClientException e) {
      throw ClusterErrors.failure(source.name(), e);
    }
    if (batch.isEmpty() && System.nanoTime() - storedNanos < HEARTBEAT_NANOS) {
      return List.of();
    }
    storedNanos = System.nanoTime();
    return drain(offset());
  }

  /** Returns as soon as it has changes, but collects the chunks of a copy for a whole interval. */
  private void fill() throws InterruptedException {
    long deadline = System.nanoTime() + POLL_NANOS;
    do {
      if (isCopying()) {
        copy.readChunk();
        emitChunkIf(chunk -> follower.position(chunk.shard()).compareTo(chunk.position()) >= 0);
      }
      follower.read();
      boolean canCopy = isCopying() && copy.canRead();
      Optional<Page> page = follower.take(canCopy ? 0 : deadline - System.nanoTime());
      while (page.isPresent()) {
        emit(page.get());
        page = isFull() ? Optional.empty() : follower.take(0);
      }
    } while ((batch.isEmpty() || isCopying()) && !isFull() && System.nanoTime() - deadline < 0);
    // The next pages are read while Kafka commits these.
    follower.read();
  }

  private void emit(Page page) {
    int shard = page.shard();
    for (RecordChange change : page.changes().changes()) {
      emitChunkIf(c -> c.shard() == shard && c.position().compareTo(change.position()) < 0);
      boolean put = change.kind() == RecordChange.Kind.PUT;
      add(
          put ? Op.UPDATE : Op.DELETE,
          put
              ? RecordRows.of(change.key(), change.value(), change.version(), change.expires())
              : RecordRows.deleted(change.key()),
          new ShardPosition(shard, change.position(), change.kind() == RecordChange.Kind.EXPIRE),
          change.time().toEpochMilli());
    }
    emitChunkIf(chunk -> follower.position(chunk.shard()).compareTo(chunk.position()) >= 0);
  }

  private void emitChunkIf(Predicate<Chunk> isDue) {
    Chunk chunk = copy == null ? null : copy.pending().filter(isDue).orElse(null);
    if (chunk != null) {
      var position = new ShardPosition(chunk.shard(), chunk.position(), false);
      long millis = clock.millis();
      for (StoredRecord record : chunk.records()) {
        add(Op.READ, RecordRows.of(record), position, millis);
      }
      copy.emitted();
    }
  }

  private void add(Op op, Row row, ShardPosition position, long millis) {
    batch.add(new Emitted(op, row, position, millis));
    batchBytes += row.keyJson().length + (row.columns() == null ? 0 : row.columns().length);
  }

  private boolean isFull() {
    return batch.size() >= MAX_POLL_ROWS || batchBytes >= MAX_POLL_BYTES;
  }

  private boolean isCopying() {
    return copy != null && !copy.isComplete();
  }

  private List<SourceRecord> drain(Map<String, ?> offset) {
    List<SourceRecord> records = new ArrayList<>(batch.size());
    for (Emitted e : batch) {
      records.add(new RowChange(partition, offset, table, e.op, e.row, null, e.position, e.millis));
    }
    batch.clear();
    batchBytes = 0;
    return records.isEmpty() ? List.of(StreamMark.heartbeat(partition, offset)) : records;
  }

  private Map<String, ?> offset() {
    return new NamespaceOffset(namespace.namespaceId(), follower.positions()).toMap();
  }

  @Override
  public void stop() {
    if (follower != null) {
      follower.close();
    }
  }

  @Override
  public boolean isResumable(Map<String, ?> offset) {
    return true;
  }

  @Override
  public boolean isAway() {
    return follower.isFailing() || (copy != null && copy.isFailing());
  }

  @Override
  public OptionalLong capturedUntil() {
    return OptionalLong.of(follower.capturedMillis());
  }

  @Override
  public boolean isKnown(TableName other) {
    return table.equals(other);
  }

  @Override
  public Optional<TableCopy> copy(CopyRequest request) {
    if (!isKnown(request.table())) {
      return Optional.empty();
    }
    copy = new NamespaceCopy(namespace, follower, request);
    return Optional.of(copy);
  }
}
