package io.byssus.server;

import java.util.BitSet;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * The shards that a loop must visit in its next step, so that idle replicas cost it nothing. The
 * host adds a shard when its replica applies records, halts, opens or closes, and all shards when
 * the map changes. The loop adds those that can change with time alone, such as a replica that is
 * catching up. Thread-safe.
 */
final class PendingShards {
  private final BitSet shards = new BitSet();

  synchronized void add(int shard) {
    shards.set(shard);
  }

  /** The shards, in ascending order. */
  synchronized List<Integer> peek() {
    return shards.stream().boxed().toList();
  }

  /**
   * Passes each shard to a visitor, which returns whether it stays. If it throws, the rest stay
   * too.
   */
  void visit(IntPredicate visitor) {
    for (int shard : peek()) {
      remove(shard);
      boolean stays = true;
      try {
        stays = visitor.test(shard);
      } finally {
        if (stays) {
          add(shard);
        }
      }
    }
  }

  private synchronized void remove(int shard) {
    shards.clear(shard);
  }
}
