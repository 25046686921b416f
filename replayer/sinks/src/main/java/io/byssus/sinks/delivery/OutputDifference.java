package io.byssus.sinks.delivery;

import com.google.common.hash.Hashing;
import io.byssus.engine.KeyIndexes;
import io.byssus.sinks.delivery.Alignment.Comparison;
import io.byssus.sinks.delivery.Alignment.Order;
import io.byssus.sinks.delivery.Cursor.Handover;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Finds what one partition of a handover's old output lacks: single changes from the time of the
 * handover, and, if the outputs are comparable, all rows that differ. A visit may be repeated after
 * an index has failed.
 */
final class OutputDifference {
  private static final long ABSENT = 0;

  private final int old;
  private final Handover plan;
  private final Comparison comparison;

  /** The position of each row's last recent change in the old output. */
  private final KeyIndexes.Index positions;

  /** For {@link Order#LOG}: the server of that position, and the latest of the row's times. */
  private final KeyIndexes.Index servers;

  private final KeyIndexes.Index times;

  /** The offset of each row's last change that {@link #find} has output. */
  private final KeyIndexes.Index found;

  /** Each row's digest in the old output, and in the lowest bit whether the new one differs. */
  private final KeyIndexes.Index digests;

  OutputDifference(int old, Handover plan, KeyIndexes indexes) {
    this.old = old;
    this.plan = plan;
    // The comparison with the ledger covers all differences.
    this.comparison = plan.allRows() ? Comparison.NONE : plan.alignment().comparison();
    this.positions = indexes.open();
    this.servers = indexes.open();
    this.times = indexes.open();
    this.found = indexes.open();
    this.digests = indexes.open();
  }

  /** Whether {@link #differs} can hold for rows without a recent change. */
  boolean compares() {
    return comparison != Comparison.NONE;
  }

  /** Reads both outputs, and passes on each change that follows its row's last old one. */
  Pass find(Consumer<Change> output, Supplier<Pass> next) {
    Supplier<Pass> readNew =
        () ->
            new Pass(
                plan.target(),
                compares() ? 0 : plan.alignment().newSince(),
                plan.newStart(),
                false,
                change -> visitNew(change, output),
                next);
    return new Pass(
        old,
        compares() ? 0 : plan.alignment().oldSince(),
        plan.oldEnd(),
        false,
        this::visitOld,
        readNew);
  }

  private void visitOld(Change change) {
    if (compares()) {
      digests.put(change.row(), digest(change) | (change.deleted() ? 0 : 1));
    }
    if (change.offset() >= plan.alignment().oldSince() && !change.snapshot()) {
      positions.put(change.row(), plan.alignment().order().of(change));
      if (plan.alignment().order() == Order.LOG) {
        servers.put(change.row(), change.position().server());
        times.put(change.row(), Math.max(change.timeMs(), times.get(change.row()).orElse(0L)));
      }
    }
  }

  private void visitNew(Change change, Consumer<Change> output) {
    if (compares()) {
      long before = digests.get(change.row()).orElse(ABSENT) & ~1L;
      digests.put(change.row(), before | (before == digest(change) ? 0 : 1));
    }
    if (change.offset() >= plan.alignment().newSince() && !change.snapshot() && isLater(change)) {
      Change typed = typed(change);
      found.put(change.row(), change.offset());
      output.accept(typed);
    }
  }

  private boolean isLater(Change change) {
    Optional<Long> last = positions.get(change.row());
    if (last.isEmpty() || found.get(change.row()).isPresent()) {
      return true;
    }
    boolean follows = last.get() > 0 && plan.alignment().order().of(change) > last.get();
    if (plan.alignment().order() != Order.LOG) {
      return follows;
    }
    // After a failover or a restore, a later change can have a lower position.
    boolean sameLog = servers.get(change.row()).orElseThrow() == change.position().server();
    return (sameLog && follows) || change.timeMs() > times.get(change.row()).orElseThrow();
  }

  /** Even, and {@link #ABSENT} only for a deletion. */
  private long digest(Change change) {
    if (change.deleted()) {
      return ABSENT;
    }
    long body =
        comparison == Comparison.ROWS
            ? Hashing.sha256().hashBytes(change.body().toByteArray()).asLong()
            : 0;
    return (body | 2) & ~1L;
  }

  /** Whether the row of a change differs between the ends of the outputs. */
  boolean differs(Change change) {
    return compares() && (digests.get(change.row()).orElse(ABSENT) & 1) == 1;
  }

  /** The receiver knows the old output, in which a row that the new one creates may exist. */
  Change typed(Change change) {
    if (!compares()
        || change.deleted()
        || !change.sendable()
        || found.get(change.row()).isPresent()) {
      return change;
    }
    boolean existed = (digests.get(change.row()).orElse(ABSENT) & ~1L) != ABSENT;
    return change.as(existed ? Change.Type.UPDATED : Change.Type.CREATED);
  }

  /** Whether {@link #find} has output this change. */
  boolean wasFound(Change change) {
    return found.get(change.row()).filter(offset -> offset == change.offset()).isPresent();
  }

  void close() {
    positions.close();
    servers.close();
    times.close();
    found.close();
    digests.close();
  }
}
