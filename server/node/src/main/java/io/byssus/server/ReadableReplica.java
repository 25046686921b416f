package io.byssus.server;

import io.byssus.proto.kv.v1.ReadContext;
import io.byssus.storage.Shard;
import java.util.OptionalLong;

/**
 * A replica that is as a read wanted it.
 *
 * @param replica the replica
 * @param provenNanos the moment, of the replica's clock, before which a barrier has proven it to
 *     lack no write; empty where the read's level asks for no proof
 */
record ReadableReplica(Replica replica, OptionalLong provenNanos, ResultTimes results) {
  /** The shard, to read from. */
  Shard shard() {
    return replica.open();
  }

  /** What the replica holds now. To be taken before reading: it comes on while it is read. */
  Held held() {
    long freshNanos = provenNanos.orElseGet(replica::atEndNanos);
    return new Held(replica, replica.open().appliedPosition(), freshNanos, results);
  }

  /**
   * What a replica held before it was read.
   *
   * @param position what was applied
   * @param freshNanos the moment, of the replica's clock, before which it lacked no write
   */
  record Held(Replica replica, long position, long freshNanos, ResultTimes results) {
    /** What an answer is worth that was read just before. */
    ReadContext context(int namespaceId) {
      ReadContext.Builder context = replica.context(position, freshNanos);
      long resultAgeMs = results.ageMs(namespaceId, freshNanos);
      if (resultAgeMs != ResultTimes.UNKNOWN) {
        context.setResultAgeMs(resultAgeMs);
      }
      return context.build();
    }
  }
}
