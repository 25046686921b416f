package io.byssus.client;

import java.util.List;
import java.util.stream.IntStream;

/**
 * How a whole namespace is read: shard by shard, several at a time. Immutable.
 *
 * @param parallelism how many shards are read at a time: 1 to 64. As many times two pieces of at
 *     most 4 MiB may wait to be taken
 * @param shards which shards are read; empty: all
 */
public record ScanAll(int parallelism, List<Integer> shards) {
  private static final int DEFAULT_PARALLELISM = 4;
  private static final int MAX_PARALLELISM = 64;

  /** Checks the limits. */
  public ScanAll {
    if (parallelism < 1 || parallelism > MAX_PARALLELISM) {
      throw new IllegalArgumentException(
          "parallelism is " + parallelism + "; the limits are 1 and " + MAX_PARALLELISM);
    }
    shards = List.copyOf(shards);
  }

  /** Four shards at a time. */
  public static ScanAll defaults() {
    return new ScanAll(DEFAULT_PARALLELISM, List.of());
  }

  /** The same with another number of shards at a time. */
  public ScanAll withParallelism(int atATime) {
    return new ScanAll(atATime, shards);
  }

  /**
   * The same of some shards alone, so that several processes can share the work. {@link
   * AdminClient#listShards()} names them.
   */
  public ScanAll withShards(List<Integer> some) {
    return new ScanAll(parallelism, some);
  }

  /**
   * The shards to read.
   *
   * @throws IllegalArgumentException where one is no shard of the cluster
   */
  List<Integer> shardsOf(int count) {
    for (int shard : shards) {
      if (shard < 0 || shard >= count) {
        throw new IllegalArgumentException(
            "there is no shard "
                + shard
                + ": the cluster's shards are numbered 0 to "
                + (count - 1));
      }
    }
    return shards.isEmpty() ? IntStream.range(0, count).boxed().toList() : shards;
  }
}
