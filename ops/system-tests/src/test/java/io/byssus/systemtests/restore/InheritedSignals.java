package io.byssus.systemtests.restore;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.ByssusClient;
import io.byssus.client.ByssusClientException;
import io.byssus.client.ScanAll;
import io.byssus.client.StoredRecord;
import io.byssus.client.admin.Quota;
import io.byssus.client.definitions.GenerationDescription;
import io.byssus.client.definitions.GenerationState;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.TopicReader;
import io.byssus.runtime.kafka.Topics;
import io.byssus.systemtests.TestCluster;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** The steps of {@link FrozenDefinitionsTest} in which signals lose their events twice. */
final class InheritedSignals {
  private static final String REPLAYER = "replayer-1";
  private static final String TOPIC = "requests";
  private static final String SOURCE = "topic: requests, id: event.id, ";
  private static final int USERS = 10;
  private static final int KEEP_LAST = 5;
  private static final Duration KEEP_FOR = Duration.ofDays(30);

  /** Makes a shard of results cost many read units. */
  private static final String PADDING = "x".repeat(400);

  private final TestCluster cluster;
  private final ByssusClient client;
  private final BiFunction<Integer, String, String> byssus;
  private final Instant start = Instant.now().truncatedTo(ChronoUnit.DAYS).minusSeconds(86_400);

  /** The latest copy of each event that was sent, except those of forgotten users. */
  private final Map<Integer, Event> events = new TreeMap<>();

  private record Event(int id, Instant time, String url) {
    String user() {
      return "user-" + id % USERS;
    }

    String key() {
      return user() + " " + time.toString().replace("Z", ".000Z") + "/" + id;
    }

    String value() {
      return "{\"value\":\"" + url + "\"}";
    }

    String json() {
      return "{\"user\":\"%s\",\"id\":%d,\"time\":\"%s\",\"url\":\"%s\"}"
          .formatted(user(), id, time, url);
    }
  }

  /**
   * Uses a cluster with one replayer.
   *
   * @param byssus runs a command, checks its exit code, and returns its output
   */
  InheritedSignals(
      TestCluster cluster, ByssusClient client, BiFunction<Integer, String, String> byssus) {
    this.cluster = cluster;
    this.client = client;
    this.byssus = byssus;
  }

  void run() throws IOException {
    applyPages("event.url", "partitions: 2");
    // A 'partial' that an earlier change has left in the text must not discard the results.
    apply("Signal", "newest", SOURCE + "value: event.url, keepLast: 5, partial: true");
    apply("Signal", "ever-newest", "signal: newest, value: event.value");
    apply("Session", "views", "signal: pages, gap: 1h, keepFor: 20d");
    apply("Session", "stays", SOURCE + "gap: 1h");
    recreateTopic();
    // In the order of time, so that each event is among the newest once.
    send(0, 300, "/old");
    awaitResults(300);
    await().untilAsserted(() -> assertEquals(sessions(30), counts("stays")));

    inheritDespiteAChangeAndAKill();
    aLaterChangeDoesNotDiscardResults();
    inheritAgainAndForgetUsers();
  }

  private void inheritDespiteAChangeAndAKill() throws IOException {
    String frozen = current("pages").namespaces().get("pages");
    loseTopics();
    apply("Signal", "ever-newest", "signal: newest, value: event.time");
    send(300, 320, "/new");
    send(299, 300, "/again");
    client.admin().setQuota(frozen, new Quota(2, false, 0));
    byssus.apply(0, "admin rebuild-definitions --no-wait");
    cluster.processes().start(REPLAYER);

    await().until(() -> !resultKeys("pages").isEmpty());
    cluster.processes().process(REPLAYER).kill();
    assertTrue(resultKeys("pages").size() < 300, "the kill must interrupt the copy");
    client.admin().setQuota(frozen, Quota.NONE);
    await().untilAsserted(() -> assertEquals(300, records("pages").size()));
    cluster.processes().start(REPLAYER);

    awaitDescription("signal ever-newest", "undo that change", "Set 'partial: true'");
    apply("Signal", "ever-newest", "signal: newest, value: event.value");
    awaitResults(320);
    assertEquals(320, resultKeys("pages").size());
    awaitDescription("signal pages", "inherits the results of generation");
    awaitDescription("session stays", "cannot continue from its results", "Set 'partial: true'");
    assertEquals(sessions(30), counts("stays"));
    client.definitions().delete("Session", "stays");
  }

  private void aLaterChangeDoesNotDiscardResults() {
    applyPages("event.id", "partitions: 2");
    awaitDescription("signal pages", "events from before a recovery, but the serving");
    assertEquals(GenerationState.BUILDING, current("pages").state());

    applyPages("event.url", "partitions: 3");
    awaitResults(320);
  }

  /** The topic stays empty, so these generations never commit an offset of it. */
  private void inheritAgainAndForgetUsers() throws IOException {
    loseTopics();
    client.signals().forget(List.of("user-1"));
    events.values().removeIf(event -> event.user().equals("user-1"));
    byssus.apply(0, "admin rebuild-definitions --no-wait");
    cluster.processes().startEmbedded(REPLAYER);
    awaitResults(288);

    byssus.apply(0, "signals forget user-2");
    events.values().removeIf(event -> event.user().equals("user-2"));
    awaitResults(256);
  }

  private void loseTopics() {
    cluster.processes().process(REPLAYER).kill();
    try (Topics topics = kafka().topics("test")) {
      topics.delete(topic -> !topic.startsWith("test.wal"));
    }
    byssus.apply(0, "admin recover-log");
    recreateTopic();
  }

  private void recreateTopic() {
    try (Topics topics = kafka().topics("test")) {
      topics.create(TOPIC, 1, Map.of());
    }
  }

  private void applyPages(String value, String partitions) {
    apply("Signal", "pages", SOURCE + "value: " + value + ", keepFor: 30d, " + partitions);
  }

  private void apply(String kind, String name, String spec) {
    String partitions = spec.contains("partitions") ? "" : ", partitions: 2";
    client
        .definitions()
        .apply(
            "apiVersion: byssus/v1\nkind: %s\nmetadata: {name: %s}\nspec: {%s%s}\n"
                .formatted(kind, name, spec, partitions));
  }

  private void send(int from, int to, String url) {
    List<Event> sent =
        IntStream.range(from, to)
            .mapToObj(id -> new Event(id, start.plusSeconds(id), url + PADDING))
            .toList();
    sent.forEach(event -> events.put(event.id(), event));
    List<String> json = sent.stream().map(Event::json).toList();
    await().untilAsserted(() -> client.signals().send(TOPIC, json));
  }

  /** Waits until the newest generations serve exactly what all events so far imply. */
  private void awaitResults(int count) {
    assertEquals(count, events.size());
    Map<String, String> all = new TreeMap<>();
    Map<String, String> expiring = new TreeMap<>();
    Map<String, String> newest = new TreeMap<>();
    Map<String, Integer> perUser = new TreeMap<>();
    for (Event event : new TreeMap<>(events).descendingMap().values()) {
      all.put(event.key(), event.value());
      expiring.put(event.key(), event.value() + " until " + event.time().plus(KEEP_FOR));
      if (perUser.merge(event.user(), 1, Integer::sum) <= KEEP_LAST) {
        newest.put(event.key(), event.value());
      }
    }
    await()
        .untilAsserted(
            () -> {
              for (String name : List.of("pages", "newest", "ever-newest", "views")) {
                assertEquals(GenerationState.SERVING, current(name).state(), name);
              }
              assertEquals(expiring, records("pages"));
              assertEquals(newest, records("newest"));
              assertEquals(all, records("ever-newest"));
              assertEquals(perUser, counts("views"));
            });
  }

  private void awaitDescription(String definition, String... texts) {
    await()
        .untilAsserted(
            () -> {
              String output = byssus.apply(0, "describe " + definition).replaceAll("\\s+", " ");
              assertTrue(List.of(texts).stream().allMatch(output::contains), output);
            });
  }

  private GenerationDescription current(String name) {
    return client.definitions().list().stream()
        .filter(definition -> definition.name().equals(name))
        .flatMap(definition -> definition.current().stream())
        .findFirst()
        .orElseThrow();
  }

  private Map<String, String> records(String name) {
    Map<String, String> records = new TreeMap<>();
    scan(
        name,
        record ->
            records.put(
                record.key().partitionKeyUtf8() + " " + record.key().sortKeyUtf8(),
                record.valueUtf8() + record.expires().map(time -> " until " + time).orElse("")));
    return records;
  }

  private static Map<String, Integer> sessions(int count) {
    Map<String, Integer> sessions = new TreeMap<>();
    IntStream.range(0, USERS).forEach(user -> sessions.put("user-" + user, count));
    return sessions;
  }

  /** The number of events in all sessions of each user. */
  private Map<String, Integer> counts(String name) {
    Map<String, Integer> counts = new TreeMap<>();
    scan(
        name,
        record ->
            counts.merge(
                record.key().partitionKeyUtf8(),
                Integer.parseInt(record.valueUtf8().replaceAll(".*\"count\":(\\d+).*", "$1")),
                Integer::sum));
    return counts;
  }

  private void scan(String name, Consumer<StoredRecord> visitor) {
    try (var all = client.namespace(name).scanAll(ScanAll.defaults())) {
      all.forEach(visitor);
    }
  }

  /** The results that a Kafka consumer of the newest generation's topic receives. */
  private Set<String> resultKeys(String name) {
    String topic = "test.signals.%1$s.%2$d.results.%1$s".formatted(name, current(name).number());
    List<String> keys = new ArrayList<>();
    try (var reader = new TopicReader(kafka(), "results")) {
      reader.read(
          Map.of(),
          reader.ends(reader.partitions(topic)),
          one -> keys.add(new String(one.key(), UTF_8)));
    }
    keys.removeIf(key -> !key.startsWith("{\"user\":"));
    return new HashSet<>(keys);
  }

  private KafkaClients kafka() {
    return new KafkaClients(cluster.kafka());
  }

  private static ConditionFactory await() {
    return Awaitility.await()
        .atMost(Duration.ofMinutes(2))
        .pollInterval(Duration.ofMillis(250))
        .ignoreExceptionsInstanceOf(ByssusClientException.class);
  }
}
