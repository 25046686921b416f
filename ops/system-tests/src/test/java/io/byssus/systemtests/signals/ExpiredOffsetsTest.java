package io.byssus.systemtests.signals;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.ByssusClient;
import io.byssus.client.MergeQueueClient;
import io.byssus.client.definitions.GenerationDescription;
import io.byssus.client.definitions.PartDescription;
import io.byssus.client.mergequeue.NewChange;
import io.byssus.client.mergequeue.QueuedChange;
import io.byssus.client.signals.Signal;
import io.byssus.client.signals.SignalQuery;
import io.byssus.cluster.LocalCluster;
import io.byssus.cluster.LocalClusterConfig;
import io.byssus.cluster.NodeRole;
import io.byssus.kafka.EmbeddedKafka;
import io.byssus.proto.mergequeue.v1.QueueEvent;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.TopicReader;
import io.byssus.runtime.kafka.Topics;
import io.byssus.systemtests.Retryable;
import io.byssus.tables.ControlRecords;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Signals, sessions and merge queues after Kafka has dropped their groups' offsets, as it does
 * after a stop of a week. Deleting a group has the same effect.
 */
@Tag("slow")
final class ExpiredOffsetsTest {
  private static final Instant BEGIN = Instant.parse("2024-01-01T00:00:00Z");
  private static final List<String> USERS = List.of("ann", "bob", "cyd", "dan", "eve");
  private static final String SIGNAL =
      """
      apiVersion: byssus/v1
      kind: Signal
      metadata: {name: pages}
      spec: {partitions: 4, topic: requests, value: "{'page': event.url}"}
      """;
  private static final String SESSION =
      """
      apiVersion: byssus/v1
      kind: Session
      metadata: {name: visits}
      spec: {partitions: 4, topic: requests, gap: 30m}
      """;
  private static final String QUEUE =
      """
      apiVersion: byssus/v1
      kind: MergeQueue
      metadata: {name: %s}
      spec:
        repository: %s
        checks: [{name: build, command: "true"}]
      """;

  @TempDir private Path folder;
  private LocalCluster cluster;
  private ByssusClient client;

  @AfterEach
  void stop() {
    if (cluster != null) {
      client.close();
      cluster.close();
      cluster = null;
    }
  }

  private void start() throws Exception {
    cluster =
        LocalCluster.start(new LocalClusterConfig(folder, OptionalInt.of(1), OptionalInt.of(2), 0));
    client = ByssusClient.connect(cluster.endpoint());
  }

  /** Stops the cluster, changes its Kafka while nothing else runs, and starts it again. */
  private void restartAfter(BiConsumer<KafkaClients, Topics> change) throws Exception {
    stop();
    try (EmbeddedKafka broker = EmbeddedKafka.start(folder.resolve("kafka"))) {
      var kafka = new KafkaClients(broker.bootstrapServers());
      try (Topics topics = kafka.topics("local")) {
        change.accept(kafka, topics);
      }
    }
    start();
  }

  private static ConditionFactory await() {
    return Awaitility.await()
        .atMost(Duration.ofSeconds(90))
        .pollInterval(Duration.ofMillis(200))
        .ignoreExceptionsMatching(
            e ->
                Retryable.isTransientOrAbsent(e) || e.getCause() instanceof GroupNotEmptyException);
  }

  private static void expire(Topics topics, String... groups) {
    for (String group : groups) {
      await().until(() -> !topics.committed(group).isEmpty());
      await()
          .until(
              () -> {
                topics.deleteGroups(group::equals);
                return topics.committed(group).isEmpty();
              });
    }
  }

  /** One event per user and minute. */
  private static List<String> events(int fromMinute, int toMinute) {
    return IntStream.range(fromMinute, toMinute)
        .mapToObj(minute -> BEGIN.plusSeconds(60L * minute))
        .flatMap(
            time ->
                USERS.stream()
                    .map(
                        user ->
                            "{\"user\":\"%s\",\"time\":\"%s\",\"url\":\"/\"}"
                                .formatted(user, time)))
        .toList();
  }

  private static void send(KafkaClients kafka, String topic, List<byte[]> values) {
    try (var producer = kafka.producer("test", Map.of())) {
      values.forEach(v -> Topics.get(producer.send(new ProducerRecord<>(topic, v)), "send"));
    }
  }

  private static void sendEvents(KafkaClients kafka, List<String> events) {
    send(kafka, "requests", events.stream().map(event -> event.getBytes(UTF_8)).toList());
  }

  private List<String> values(String name) {
    return client.signals().query(SignalQuery.of(List.of(name), USERS)).stream()
        .flatMap(results -> results.signals().stream())
        .map(Signal::value)
        .toList();
  }

  /** A session is closed only by the partition's clock, which compares committed offsets. */
  private void awaitResults(int minutes) {
    String session =
        "{\"end\":\"2024-01-01T00:%02d:00.000Z\",\"open\":false,\"count\":%d}"
            .formatted(minutes - 1, minutes);
    await()
        .untilAsserted(
            () -> assertEquals(Collections.nCopies(USERS.size(), session), values("visits")));
    await().untilAsserted(() -> assertEquals(USERS.size() * minutes, values("pages").size()));
  }

  private GenerationDescription current(String kind, String name) {
    return client.definitions().get(kind, name).current().orElseThrow();
  }

  private String group(String kind, String name) {
    return "local.signals." + name + "." + current(kind, name).number();
  }

  private PartDescription eventsPart(String kind, String name) {
    return current(kind, name).parts().stream()
        .filter(part -> part.part().equals("events"))
        .findFirst()
        .orElseThrow();
  }

  private KafkaClients kafka() {
    return new KafkaClients(cluster.addresses(NodeRole.KAFKA).get(0));
  }

  private long count(String topic) {
    return keys(topic).stream().filter(key -> !ControlRecords.isKey(key)).count();
  }

  /** Whether the copy has each offset of an application and of its sink. */
  private boolean isCopied(String application) {
    try (Topics topics = kafka().topics("local")) {
      int offsets =
          topics.committed(application).size() + topics.committed(application + ".sink").size();
      // Keys that start with '#' hold topic ids and warnings.
      return keys(application + ".offsets").stream()
              .filter(key -> key[0] != '#')
              .map(ByteBuffer::wrap)
              .distinct()
              .count()
          == offsets;
    }
  }

  private List<byte[]> keys(String topic) {
    List<byte[]> keys = new ArrayList<>();
    try (var reader = new TopicReader(kafka(), "test")) {
      reader.scanAll(reader.partitions(topic), record -> keys.add(record.key()));
    }
    return keys;
  }

  @Test
  void signalsAndSessionsProcessEachEventOnce() throws Exception {
    start();
    client.definitions().apply(SIGNAL + "---\n" + SESSION);
    client.signals().send("requests", List.of("{\"user\":\"ann\",\"time\":\"never\"}"));
    client.signals().send("requests", events(0, 10));
    awaitResults(10);
    String pages = group("Signal", "pages");
    String visits = group("Session", "visits");
    String[] groups = {pages, pages + ".sink", visits, visits + ".sink"};
    await().until(() -> count(pages + ".dead-letters") + count(visits + ".dead-letters") == 2);

    restartAfter(
        (kafka, topics) -> {
          expire(topics, groups);
          sendEvents(kafka, events(10, 15));
        });
    awaitResults(15);
    assertEachEventCountedOnce(pages, visits, 15);
    assertReplicatedLikeTheLog(
        "requests",
        visits + ".offsets",
        visits + ".dead-letters",
        visits + ".results.visits",
        visits + "-by-user-repartition",
        visits + "-users-changelog",
        visits + "-timers-changelog");

    // An upgrade from a release that kept no copy, and no event before the offsets expire.
    restartAfter((kafka, topics) -> topics.delete(ExpiredOffsetsTest::isCopy));
    await().until(() -> isCopied(pages) && isCopied(visits));
    restartAfter(
        (kafka, topics) -> {
          expire(topics, groups);
          sendEvents(kafka, events(15, 20));
        });
    awaitResults(20);
    assertEachEventCountedOnce(pages, visits, 20);

    // The offsets had expired before the upgrade.
    restartAfter(
        (kafka, topics) -> {
          topics.delete(ExpiredOffsetsTest::isCopy);
          expire(topics, groups);
          sendEvents(kafka, events(20, 25));
        });
    await().until(() -> eventsPart("Signal", "pages").error().contains("expired the offsets"));
    await().until(() -> eventsPart("Session", "visits").error().contains("expired the offsets"));
    assertFalse(eventsPart("Session", "visits").running());
    assertEachEventCountedOnce(pages, visits, 20);
    client
        .definitions()
        .apply(SIGNAL.replace("'page'", "'url'") + "---\n" + SESSION.replace("30m", "31m"));
    awaitResults(25);
  }

  /** With one broker, only the origin of the minimum shows that it is not the broker's default. */
  private void assertReplicatedLikeTheLog(String... names) {
    try (Topics topics = kafka().topics("local")) {
      for (String name : names) {
        ConfigEntry minimum = topics.config(name).get("min.insync.replicas");
        assertEquals(ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG, minimum.source(), name);
      }
    }
  }

  private static boolean isCopy(String topic) {
    return topic.startsWith("local.signals.") && topic.endsWith(".offsets");
  }

  private void assertEachEventCountedOnce(String pages, String visits, int minutes) {
    assertEquals(1, count(visits + ".dead-letters"));
    assertEquals(1, count(pages + ".dead-letters"));
    assertEquals(USERS.size() * minutes, count(pages + ".results.pages"));
  }

  private static NewChange change(char digit) {
    return NewChange.of(String.valueOf(digit).repeat(40), "change " + digit, "ann");
  }

  private static List<String> summary(List<QueuedChange> changes) {
    return changes.stream().map(c -> c.number() + " " + c.title() + " " + c.state()).toList();
  }

  @Test
  void aMergeQueueAppliesEachEventOnceAndOutlivesItsNamesake() throws Exception {
    start();
    // No worker runs, so nothing opens the repository.
    client.definitions().apply(QUEUE.formatted("main-2", folder.resolve("none.git")));
    client.definitions().apply(QUEUE.formatted("main", folder.resolve("none.git")));
    await().until(() -> !client.mergeQueue("main").status().branch().isEmpty());
    await().until(() -> !client.mergeQueue("main-2").status().branch().isEmpty());
    client.mergeQueue("main-2").cancel(client.mergeQueue("main-2").enqueue(change('a')).number());
    client.mergeQueue("main-2").enqueue(change('b'));
    String group = "local.merge-queue.main-2";

    restartAfter(
        (kafka, topics) -> {
          expire(topics, group);
          QueueEvent.Builder pause = QueueEvent.newBuilder();
          pause.getPausedBuilder().setOn(true).setReason("during the stop");
          send(kafka, group + ".events", List.of(pause.build().toByteArray()));
        });
    MergeQueueClient queue = client.mergeQueue("main-2");
    await().until(() -> queue.status().pauseReason().equals("during the stop"));
    queue.enqueue(change('c'));
    assertEquals(
        List.of("2 change b WAITING", "3 change c WAITING"), summary(queue.status().waiting()));
    assertEquals(List.of("1 change a WITHDRAWN"), summary(queue.status().ended()));

    assertReplicatedLikeTheLog(group + ".events", group + "-state-changelog");

    client.definitions().delete("MergeQueue", "main");
    KafkaClients kafka = kafka();
    try (Topics topics = kafka.topics("local")) {
      await().until(() -> topics.describe("local.merge-queue.main.events").isEmpty());
      await().until(() -> topics.describe("local.merge-queue.main-state-changelog").isEmpty());
      assertTrue(
          topics.names().containsAll(List.of(group + ".events", group + "-state-changelog")));
    }
  }
}
