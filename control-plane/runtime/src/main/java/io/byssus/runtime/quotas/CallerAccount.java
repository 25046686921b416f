package io.byssus.runtime.quotas;

import io.byssus.proto.internal.v1.CallerShare.Standing;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;

/** The state of one caller in a {@link NamespaceBudget}, guarded by that budget. */
final class CallerAccount {
  final String caller;
  final ArrayDeque<Waiter> queue = new ArrayDeque<>(0);

  /** The units of the queue. */
  double waitingUnits;

  /** Admitted units that the share has not covered; negative if it has covered waiting ones. */
  double debt;

  /** The debt at the last report. */
  double reportedDebt;

  /** The units requested since the last report. */
  double asked;

  /** The requested units, halved with each report. */
  double recent;

  double weight = 1;
  Standing standing = Standing.STANDING_UNSPECIFIED;

  /** Whether {@link CallerAccounts} lists this account as having a backlog. */
  boolean active;

  /** A request that waits, and is refused after {@code leavesNanos}. */
  record Waiter(CompletableFuture<Void> turn, double units, long leavesNanos) {}

  CallerAccount(String caller) {
    this.caller = caller;
  }

  /** The units that the share must still cover. */
  double backlog() {
    return debt + waitingUnits;
  }

  boolean isIdle() {
    return !active && queue.isEmpty();
  }
}
