package io.byssus.systemtests.graph;

import static io.byssus.systemtests.graph.SleepingDefinitionsTest.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.ByssusClient;
import io.byssus.client.Key;
import io.byssus.client.definitions.Freshness;
import io.byssus.client.definitions.GenerationDescription;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import io.byssus.systemtests.CommandResult;
import io.byssus.systemtests.TestCluster;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Assertions on the freshness of definitions, which are given as "KIND NAME". */
record GraphFreshness(ByssusClient client, TestCluster cluster) {
  private Optional<Freshness> of(String definition) {
    List<String> words = List.of(definition.split(" ", 2));
    return client
        .definitions()
        .get(words.get(0), words.get(1))
        .serving()
        .flatMap(GenerationDescription::freshness);
  }

  void awaitAfter(List<String> definitions, Instant time) {
    for (String definition : definitions) {
      await(
          () -> {
            Optional<Freshness> found = of(definition);
            assertTrue(
                found.flatMap(Freshness::asOf).filter(time::isBefore).isPresent(),
                definition + " " + found);
          });
    }
  }

  void awaitHeld(String definition, Instant before, String cause) {
    await(
        () -> {
          String heldBy = of(definition).flatMap(Freshness::heldBy).orElse("");
          assertTrue(heldBy.contains(cause), definition + ": " + heldBy);
        });
    Freshness held = of(definition).orElseThrow();
    assertTrue(held.asOf().orElseThrow().isBefore(before), definition + " " + held);
  }

  String describe(String definition) {
    String endpoint = cluster.processes().address("dispatcher-1");
    return CommandResult.run("describe " + definition + " --endpoint " + endpoint)
        .expect(0)
        .output();
  }

  /** Reads the key 1 of some namespaces. */
  void assertReadsAreOlderThan(Instant time, String... namespaces) {
    for (String namespace : namespaces) {
      Duration min = Duration.between(time, Instant.now());
      Duration age =
          client.namespace(namespace).get(Key.of("1")).orElseThrow().resultAge().orElseThrow();
      assertTrue(age.compareTo(min) >= 0, namespace + ": " + age + " < " + min);
    }
  }

  /** The number of records in each topic of the definitions. */
  Map<String, Long> topicEnds() {
    Map<String, Long> ends = new TreeMap<>();
    try (Topics topics = new KafkaClients(cluster.kafka()).topics("")) {
      for (String topic : topics.names()) {
        if (topic.matches(".*\\.(changes|sink|signals|views)\\..+")) {
          topics
              .ends(topics.partitions(topic))
              .forEach((any, end) -> ends.merge(topic, end, Long::sum));
        }
      }
    }
    assertEquals(
        1, ends.keySet().stream().filter(topic -> topic.matches(".*changes.*\\.probes")).count());
    return ends;
  }
}
