package io.byssus.server;

import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import java.util.Optional;

/** Refuses reads of a {@link Replica} that is not ready for them, and says why. */
final class ReplicaReadiness {
  private ReplicaReadiness() {}

  /**
   * That the replica may answer reads.
   *
   * @throws ByssusException where it is not open, or is being built
   */
  static void checkWhole(Replica replica) {
    replica.open();
    if (replica.isWhole()) {
      return;
    }
    if (replica.halt.isDamage()) {
      throw replica.halt.error(replica.shard());
    }
    Optional<String> why = replica.haltReason();
    if (why.isPresent()) {
      throw new ByssusException(
          ErrorCode.REPLICA_HALTED,
          "the replica of shard "
              + replica.shard()
              + " halted before it was fully built: "
              + why.get());
    }
    throw new ByssusException(
        ErrorCode.SHARD_NOT_HERE,
        "the replica of shard "
            + replica.shard()
            + " is being built and serves reads once it has caught up: "
            + backlog(replica));
  }

  /**
   * Checks that a {@linkplain #checkWhole whole} replica {@link Replica#hasCaughtUp}.
   *
   * @throws ByssusException REPLICA_HALTED or SHARD_NOT_HERE
   */
  static void checkCaughtUp(Replica replica) {
    if (replica.seenAtEnd()) {
      return;
    }
    Optional<String> halted = replica.haltReason();
    throw new ByssusException(
        halted.isPresent() ? ErrorCode.REPLICA_HALTED : ErrorCode.SHARD_NOT_HERE,
        "the replica of shard %d has not caught up since it was reopened, so it serves only reads that request the level EVENTUAL: %s"
            .formatted(replica.shard(), halted.orElseGet(() -> backlog(replica))));
  }

  private static String backlog(Replica replica) {
    long left = replica.lagRecords();
    return left == 0 ? "the log end is not known yet" : left + " records to go";
  }
}
