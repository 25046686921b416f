package io.byssus.controlplane.log;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.Node;
import org.junit.jupiter.api.Test;

final class BrokerPlannerTest {
  private static Node broker(int id, String rack) {
    return new Node(id, "broker-" + id, 9092, rack, false);
  }

  @Test
  void copiesGoToOtherRacksBeforeEmptierBrokers() {
    List<Node> brokers = List.of(broker(1, "a"), broker(2, "a"), broker(3, "b"), broker(4, "c"));
    var planner = new BrokerPlanner(brokers, List.of(1, 3, 3, 4, 4, 4));
    assertEquals(List.of(1, 3, 4), planner.extend(List.of(1), 3));
  }

  @Test
  void withoutRacksCopiesAreSpreadEvenlyAndLeadersStay() {
    List<Node> brokers = IntStream.range(0, 6).mapToObj(id -> broker(id, null)).toList();
    List<Integer> leaders = IntStream.range(0, 12).mapToObj(partition -> partition % 6).toList();
    var planner = new BrokerPlanner(brokers, leaders);
    List<Integer> copies = new ArrayList<>();
    for (int leader : leaders) {
      List<Integer> chosen = planner.extend(List.of(leader), 3);
      assertEquals(leader, chosen.get(0));
      assertEquals(3, chosen.stream().distinct().count());
      copies.addAll(chosen);
    }
    brokers.forEach(broker -> assertEquals(6.0, Collections.frequency(copies, broker.id()), 1.0));
  }

  @Test
  void aStoppedBrokerGetsNoNewCopy() {
    Node stopped = new Node(2, "broker-2", 9092, null, true);
    var planner =
        new BrokerPlanner(List.of(broker(1, null), stopped, broker(3, null)), List.of(1, 3));
    assertEquals(List.of(1, 3), planner.extend(List.of(1), 2));
  }
}
