package io.byssus.clustermap.writes;

import com.google.protobuf.ByteString;
import io.byssus.model.StampTimes;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/** One writer: a random id, and a {@link ShardWriter} for each shard that it has written to. */
public final class WriterSession {
  private static final int WRITER_ID_BYTES = 16;

  private final ByteString writerId;
  private final LongSupplier clockMillis;
  private final ConcurrentHashMap<Integer, ShardWriter> shards = new ConcurrentHashMap<>();

  private final ConcurrentHashMap<Integer, WriterSession> successors = new ConcurrentHashMap<>();
  private final AtomicInteger shardCount = new AtomicInteger();
  private final RandomGenerator random;

  /**
   * Creates a writer with a new id.
   *
   * @param clockMillis the dispatchers' clock, from which accept-until is counted
   */
  public WriterSession(RandomGenerator random, LongSupplier clockMillis) {
    byte[] id = new byte[WRITER_ID_BYTES];
    random.nextBytes(id);
    this.writerId = ByteString.copyFrom(id);
    this.clockMillis = clockMillis;
    this.random = random;
  }

  /**
   * The writer for a cluster with this many shards: this one for the first number, and one with a
   * new id for each other. After a restore into more shards, a shard would otherwise receive the
   * sequences of two windows under one id, and discard new writes as duplicates.
   */
  public WriterSession forShards(int count) {
    return shardCount.get() == count
            || shardCount.updateAndGet(first -> first == 0 ? count : first) == count
        ? this
        : successors.computeIfAbsent(count, other -> new WriterSession(random, clockMillis));
  }

  /** The window of this writer in a shard. */
  public ShardWriter shard(int shard) {
    ShardWriter known = shards.get(shard);
    return known != null
        ? known
        : shards.computeIfAbsent(
            shard, number -> new ShardWriter(clockMillis, StampTimes.ACCEPTED_FOR_MILLIS));
  }

  /** 16 random bytes. */
  public ByteString id() {
    return writerId;
  }

  /** The number of writes that wait for room in the windows of all shards. */
  public int waiting() {
    return shards.values().stream().mapToInt(ShardWriter::waiting).sum();
  }
}
