package io.byssus.replayer;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Sets;
import io.byssus.kafka.EmbeddedKafka;
import io.byssus.ports.FreePorts;
import io.byssus.runtime.LibraryField;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.SharedProducer;
import io.byssus.runtime.kafka.Topics;
import io.byssus.testkit.proxy.FaultProxy;
import io.byssus.testkit.proxy.Passage;
import io.byssus.testkit.proxy.ProxyLoop;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.clients.producer.internals.ProducerMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The runtime module, which holds the classes under test, has no Kafka broker for its tests. */
@Timeout(120)
@Tag("slow")
final class SharedClientsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  @TempDir private static Path folder;
  private static EmbeddedKafka broker;

  @BeforeAll
  static void start() throws IOException {
    broker = EmbeddedKafka.start(folder);
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  private static KafkaClients kafka() {
    return new KafkaClients(broker.bootstrapServers());
  }

  @Test
  void anAdminClientOutlastsEveryUserButTheLast() {
    Set<Thread> before = threads("byssus-topics");
    Set<Thread> shared;
    try (Topics stays = kafka().topics("test")) {
      Topics leaves = kafka().topics("test");
      shared = threads("byssus-topics");
      shared.removeAll(before);
      assertEquals(1, shared.size());

      Thread.currentThread().interrupt();
      assertThrows(InterruptException.class, () -> leaves.create("admin", 1, Map.of()));
      leaves.close();
      leaves.close();
      assertTrue(Thread.interrupted());

      assertThrows(KafkaException.class, leaves::names);
      assertEquals(1, stays.create("admin", 1, Map.of()).size());
    }
    await().until(() -> shared.stream().noneMatch(Thread::isAlive));
  }

  @Test
  void readsThatQueueGetMoreAdminClients() throws IOException {
    Set<Thread> before = threads("byssus-topics");
    Set<Thread> started;
    try (var proxies = new ProxyLoop();
        FaultProxy proxy =
            proxies.open(loopback(FreePorts.nextUntilExit()), loopback(broker.port()));
        Topics topics = new KafkaClients("127.0.0.1:" + proxy.port()).topics("test")) {
      proxy.set(Passage.DROP);
      var calls = Stream.generate(() -> topics.admin().listTopics().names()).limit(100).toList();
      started = threads("byssus-topics");
      started.removeAll(before);
      assertEquals(16, started.size());

      proxy.cut();
      proxy.heal();
      calls.forEach(call -> Topics.get(call, "list the topics"));
    }
    await().until(() -> started.stream().noneMatch(Thread::isAlive));
  }

  @Test
  void readsThatFollowEachOtherShareOneAdminClient() {
    Set<Thread> before = threads("byssus-topics");
    try (Topics topics = kafka().topics("test")) {
      List<TopicPartition> partitions = topics.create("sequence", 1, Map.of());
      for (int i = 0; i < 50; i++) {
        topics.ends(partitions);
        topics.committed("group");
        topics.names();
        topics.describe("absent");
      }
      assertEquals(1, Sets.difference(threads("byssus-topics"), before).size());
    }
  }

  private static InetSocketAddress loopback(int port) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }

  @Test
  void otherSettingsGetAnotherAdminClient() {
    Set<Thread> before = threads("byssus-topics");
    var other = new KafkaClients(broker.bootstrapServers(), Map.of("client.rack", "a"));
    try (Topics first = kafka().topics("test");
        Topics second = other.topics("test");
        Topics third = kafka().topics("test", TIMEOUT)) {
      Set<Thread> started = threads("byssus-topics");
      started.removeAll(before);
      assertEquals(3, started.size());
      List.of(first, second, third).forEach(one -> assertEquals(1, one.brokers().size()));
    }
  }

  @Test
  void aProducerOutlastsTheFailureAndTheCloseOfAnotherUser() {
    Set<Thread> before = threads("byssus-shared");
    Set<Thread> shared;
    try (Topics topics = kafka().topics("test");
        var stays = new SharedProducer(kafka(), TIMEOUT)) {
      TopicPartition kept = topics.create("kept", 1, Map.of()).get(0);
      TopicPartition left = topics.create("left", 1, Map.of()).get(0);
      topics.create("compacted", 1, Map.of("cleanup.policy", "compact"));
      Future<RecordMetadata> last;
      try (var leaves = new SharedProducer(kafka(), TIMEOUT)) {
        shared = threads("byssus-shared");
        shared.removeAll(before);
        assertEquals(1, shared.size());
        // A compacted topic rejects a record without a key.
        assertThrows(KafkaException.class, () -> Topics.get(send(leaves, "compacted"), "write"));
        last = send(leaves, "left");
      }
      assertTrue(last.isDone());
      assertEquals(0, Topics.get(send(stays, "kept"), "write").offset());
      assertEquals(Map.of(kept, 1L, left, 1L), topics.ends(List.of(kept, left)));
      assertTrue(metadata(stays).containsTopic("kept"));
      assertFalse(metadata(stays).containsTopic("left"));
    }
    await().until(() -> shared.stream().noneMatch(Thread::isAlive));
  }

  private static Future<RecordMetadata> send(SharedProducer producer, String topic) {
    return producer.send(new ProducerRecord<>(topic, new byte[1]), (written, failure) -> {});
  }

  private static ProducerMetadata metadata(SharedProducer handle) {
    return (ProducerMetadata)
        new LibraryField(SharedProducer.class, "producer")
            .get(handle)
            .flatMap(new LibraryField(KafkaProducer.class, "metadata")::get)
            .orElseThrow();
  }

  private static Set<Thread> threads(String clientId) {
    Set<Thread> threads = new HashSet<>(Thread.getAllStackTraces().keySet());
    threads.removeIf(thread -> !thread.getName().endsWith("| " + clientId));
    return threads;
  }
}
