package io.byssus.controlplane.log;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.Node;

/** Chooses the Kafka brokers for additional copies of partitions. */
final class BrokerPlanner {
  private final Collection<Node> brokers;
  private final Map<Integer, Integer> copies = new HashMap<>();

  /**
   * @param brokers all brokers, including fenced ones
   * @param present the broker of each copy that exists
   */
  BrokerPlanner(Collection<Node> brokers, List<Integer> present) {
    this.brokers = brokers;
    present.forEach(broker -> copies.merge(broker, 1, Integer::sum));
  }

  /**
   * Extends a partition's brokers to {@code factor}. The present ones stay first, so that no data
   * moves and the preferred leader stays. Each new one is a running broker in the rack with the
   * fewest copies of this partition, and among those the one with the fewest copies in total. The
   * caller checks that enough brokers run.
   */
  List<Integer> extend(List<Integer> present, int factor) {
    List<Integer> chosen = new ArrayList<>(present);
    while (chosen.size() < factor) {
      Node next =
          brokers.stream()
              .filter(broker -> !broker.isFenced() && !chosen.contains(broker.id()))
              .min(
                  Comparator.comparingLong((Node broker) -> inRack(chosen, broker.rack()))
                      .thenComparingInt(broker -> copies.getOrDefault(broker.id(), 0))
                      .thenComparingInt(Node::id))
              .orElseThrow();
      chosen.add(next.id());
      copies.merge(next.id(), 1, Integer::sum);
    }
    return chosen;
  }

  private long inRack(List<Integer> chosen, String rack) {
    return brokers.stream()
        .filter(broker -> chosen.contains(broker.id()) && Objects.equals(broker.rack(), rack))
        .count();
  }
}
