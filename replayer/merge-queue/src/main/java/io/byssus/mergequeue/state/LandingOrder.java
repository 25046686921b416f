package io.byssus.mergequeue.state;

import io.byssus.proto.mergequeue.v1.Change;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The order in which changes are to land: by arrival. Priority counts as an earlier arrival, so
 * that nobody is overtaken for ever; and what a change needs comes before it.
 */
final class LandingOrder {
  /** How many places a step of priority is worth. */
  static final long PLACES = 20;

  static final Comparator<Change> BY_HEAD_START =
      Comparator.<Change>comparingLong(change -> change.getNumber() - change.getPriority() * PLACES)
          .thenComparingLong(Change::getNumber);

  private final Map<Long, Change> waiting;
  private final List<Change> order = new ArrayList<>();
  private final Set<Long> placed = new HashSet<>();

  private LandingOrder(Map<Long, Change> waiting) {
    this.waiting = waiting;
  }

  static List<Change> of(Map<Long, Change> waiting, Comparator<Change> rank) {
    var order = new LandingOrder(waiting);
    waiting.values().stream().sorted(rank).forEach(order::place);
    return order.order;
  }

  private void place(Change change) {
    List<Change> stack = new ArrayList<>();
    for (Change next = change;
        next != null && placed.add(next.getNumber());
        next = waiting.get(next.getNeeds())) {
      stack.add(next);
    }
    order.addAll(stack.reversed());
  }
}
