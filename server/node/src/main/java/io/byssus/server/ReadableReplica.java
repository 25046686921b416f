package io.byssus.server;

import com.google.protobuf.ByteString;
import io.byssus.proto.kv.v1.ReadContext;
import io.byssus.storage.Shard;
import java.util.OptionalLong;
import java.util.function.Supplier;
import java.util.stream.Stream;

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
    /**
     * The context of a response that was read just before.
     *
     * @param values the values in the response, which are examined only if they are results
     */
    ReadContext context(int namespaceId, Supplier<Stream<ByteString>> values) {
      ReadContext.Builder context = replica.context(position, freshNanos);
      if (results.isDerived(namespaceId)) {
        results.mark(context, namespaceId, freshNanos, values.get());
      }
      return context.build();
    }
  }
}
