package io.byssus.dispatcher.writes;

import io.byssus.model.Limits;
import io.byssus.proto.log.v1.ConflictRule;
import io.byssus.proto.log.v1.Lifetime;
import io.byssus.proto.log.v1.NamespaceRules;
import io.byssus.proto.log.v1.Operation;
import io.byssus.proto.log.v1.Write;

/**
 * Keeps records from expiring where they are written because a shard clock is ahead. It never goes
 * back; so after a clock that was days ahead has been set right, each moment until which a caller
 * lets a record live may be over by the shard clock. Such a record is given the time that is left
 * instead, which the shard counts from its own clock.
 */
final class Lifetimes {
  private Lifetimes() {}

  /**
   * Whether a shard clock that steps forward after a write could end or forget anything of it: a
   * record with a time to live, a deletion that is remembered for a time, or a retained change. The
   * shard clock is also the time of that change.
   */
  static boolean any(Write write, NamespaceRules rules) {
    return rules.getConflictRule() != ConflictRule.LOG_ORDER
        || rules.getChangeRetentionMs() != 0
        || write.getOperationsList().stream()
            .anyMatch(
                operation ->
                    operation.hasLifetime()
                        ? !operation.getLifetime().hasUnending()
                        : rules.getDefaultTtlMs() != 0);
  }

  /**
   * The same write, with the time that is left in the place of each moment that is yet to come.
   *
   * @param now milliseconds since 1970 UTC
   */
  static Write fromNow(Write write, long now) {
    Write.Builder changed = null;
    for (int i = 0; i < write.getOperationsCount(); i++) {
      Operation operation = write.getOperations(i);
      long left = operation.getLifetime().getExpiresMs() - now;
      if (operation.getLifetime().hasExpiresMs() && left > 0 && left <= Limits.MAX_TTL_MILLIS) {
        changed = changed == null ? write.toBuilder() : changed;
        changed.setOperations(
            i, operation.toBuilder().setLifetime(Lifetime.newBuilder().setTtlMs(left)));
      }
    }
    return changed == null ? write : changed.build();
  }
}
