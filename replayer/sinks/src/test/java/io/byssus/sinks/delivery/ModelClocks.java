package io.byssus.sinks.delivery;

import io.byssus.sinks.delivery.Alignment.Comparison;
import io.byssus.sinks.delivery.Alignment.Order;
import io.byssus.sinks.delivery.HandoverPlanner.Obstacle;
import io.byssus.sinks.delivery.HandoverPlanner.Shape;
import io.byssus.sinks.delivery.ModelTable.Generation;
import java.util.List;
import java.util.Optional;

/** What the planner of one handover observes of a {@link ModelTable}. */
final class ModelClocks implements HandoverPlanner.Outputs {
  /** The rules of the three clocks, in the order in which they start. */
  private static final List<DeliveryRule> AWAITS =
      List.of(DeliveryRule.AWAIT_NEW_FIRST, DeliveryRule.AWAIT_OLD, DeliveryRule.AWAIT_NEW_AGAIN);

  private static final List<DeliveryRule> PROBES =
      List.of(DeliveryRule.PROBE_NEW_FIRST, DeliveryRule.PROBE_OLD, DeliveryRule.PROBE_NEW_AGAIN);

  private final ModelTable table;
  private final List<Long> commitsMs;
  private final DeliveryRule off;
  private final boolean shared;
  private final Generation from;
  private final Generation to;
  private int clocks;

  ModelClocks(
      ModelTable table, List<Long> commitsMs, Generation from, Generation to, DeliveryRule off) {
    this.table = table;
    this.commitsMs = commitsMs;
    this.off = off;
    this.from = from;
    this.to = to;
    this.shared = from.source.equals(to.source);
  }

  @Override
  public List<Long> ends(int generation) {
    return table.generations.get(generation).ends();
  }

  @Override
  public List<Long> loadEnds(int generation) {
    Generation of = table.generations.get(generation);
    return off == DeliveryRule.LOAD_ENDS_IF_OLD_STOPPED ? of.ends() : of.loadEnds;
  }

  @Override
  public boolean runs(int generation) {
    // A stopped generation with an odd number stands for one that runs but is stalled.
    return !table.generations.get(generation).stopped || generation % 2 == 1;
  }

  @Override
  public Optional<Shape> shape(int generation) {
    int shape = off == DeliveryRule.SAME_SHAPE ? 0 : table.generations.get(generation).shape;
    return shared || off == DeliveryRule.COMPARE_ALL
        ? Optional.empty()
        : Optional.of(new Shape(Comparison.ROWS, List.of(shape), -1));
  }

  @Override
  public Order order() {
    if (table.skipsStates || off == DeliveryRule.ORDER_CHANGES) {
      return Order.NONE;
    }
    return shared || off == DeliveryRule.ORDER_BY_LOG ? Order.INPUT : Order.LOG;
  }

  @Override
  public Optional<HandoverPlanner.Progress> commonCut() {
    if (!table.hasMarks || !shared || from.equals(to) || off == DeliveryRule.COMMON_CUT) {
      return Optional.empty();
    }
    int since = Math.max(from.target, to.target);
    return Optional.of(
        () -> from.marks.stream().anyMatch(mark -> mark >= since && to.marks.contains(mark)));
  }

  /** A repeated handover has the same generation on both sides. */
  private int clockNumber(int generation) {
    if (clocks < 2) {
      return clocks++;
    }
    return generation == to.number ? 2 : 1;
  }

  @Override
  public HandoverPlanner.Progress clock(int generation) {
    Generation of = table.generations.get(generation);
    int number = clockNumber(generation);
    boolean probes = !shared && off != PROBES.get(number);
    int captured = of.source.captured;
    int wanted = probes ? table.changes.size() : captured;
    if (off == AWAITS.get(number)) {
      return () -> true;
    }
    return new HandoverPlanner.Progress() {
      private boolean responded = !probes;

      @Override
      public boolean getAsBoolean() {
        responded |= !of.source.stopped && of.source.captured >= wanted;
        return responded && of.read >= wanted;
      }

      @Override
      public Obstacle obstacle() {
        if (responded || of.read < captured) {
          return Obstacle.BACKLOG;
        }
        return of.source.stopped ? Obstacle.STOPPED_SOURCE : Obstacle.SOURCE;
      }

      @Override
      public long completeUntilMs() {
        return of.read == 0 ? 0 : commitsMs.get(of.read - 1);
      }
    };
  }
}
