package io.byssus.systemtests.signals;

import io.byssus.client.ByssusClient;
import io.byssus.client.ScanAll;
import io.byssus.client.ScanAllCursor;
import io.byssus.client.StoredRecord;
import io.byssus.runtime.kafka.Topics;
import io.byssus.systemtests.Retryable;
import io.byssus.systemtests.TestCluster;
import io.byssus.systemtests.faults.RandomKills;
import io.byssus.systemtests.faults.Victim;
import io.byssus.testkit.Seed;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/**
 * One run: events flow while processes are killed in the first load, in steady flow and in a
 * rebuild of the aggregates. Then every result is compared.
 */
final class SignalsRun {
  private static final String TOPIC = "visits";
  private static final int EVENTS_OF_A_USER = 50;
  static final int PHASES = 3;
  private static final Duration PHASE_TIMEOUT = Duration.ofMinutes(5);

  private static final String DEFINITIONS =
      """
      apiVersion: byssus/v1
      kind: Signal
      metadata: {name: films}
      spec: {partitions: 4, topic: visits, id: event.id, where: event.kind == 'film', value: event.bytes}
      ---
      apiVersion: byssus/v1
      kind: Session
      metadata: {name: sessions}
      spec:
        partitions: 4
        topic: visits
        id: event.id
        gap: 10m
        publish: %s
        values: [{name: bytes, compute: sum, of: event.bytes}]
      ---
      apiVersion: byssus/v1
      kind: Segment
      metadata: {name: fans}
      spec:
        partitions: 4
        topic: visits
        id: event.id
        enter: event.kind == 'film'
        exit: event.kind == 'leave'
        lasts: 15m
      ---
      apiVersion: byssus/v1
      kind: Signal
      metadata: {name: previous}
      spec:
        partitions: 4
        topic: visits
        id: event.id
        where: event.kind == 'leave'
        join: {topic: visits, id: event.id, where: event.kind == 'film', latest: true}
        value: joined[0].bytes
      ---
      apiVersion: byssus/v1
      kind: Aggregate
      metadata: {name: traffic}
      spec:
        partitions: 4
        topic: visits
        id: event.id
        over: [1d, 36500d]
        keepFor: 36500d
        publish: %s
        values: [{name: bytes, compute: sum, of: event.bytes}, {name: peak, compute: max, of: event.bytes}]
      ---
      apiVersion: byssus/v1
      kind: Aggregate
      metadata: {name: stays}
      spec:
        partitions: 4
        from: Session/sessions
        publish: %s
        values: [{name: longest, compute: max, of: row.count}, {name: events, compute: sum, of: row.count}]
      """;

  private final TestCluster cluster;
  private final int events;
  private final int perSecond;

  /** The kills of each phase. */
  private final Map<Victim, Integer> kills;

  private final Seed seed;
  private final RandomGenerator publishing;
  private final Duration limit;
  private final AtomicInteger written = new AtomicInteger();

  SignalsRun(
      TestCluster cluster,
      int events,
      int perSecond,
      Map<Victim, Integer> kills,
      Seed seed,
      Duration limit) {
    this.cluster = cluster;
    this.events = events;
    this.perSecond = perSecond;
    this.kills = kills;
    this.seed = seed;
    this.publishing = seed.part(2 + PHASES).random();
    this.limit = limit;
  }

  /** Returns how many results were compared. */
  int run() throws Exception {
    return run(
        phase ->
            RandomKills.of(kills, Map.of(), seed.part(1 + phase))
                .run(cluster, () -> written + " events"));
  }

  /** What happens to the cluster while the events of a phase are written. */
  interface Faults {
    void during(int phase) throws Exception;
  }

  /** Like {@link #run()}, with other faults than kills. */
  int run(Faults faults) throws Exception {
    List<Visit> visits =
        Visit.random(seed.random(), events, Math.max(1, events / EVENTS_OF_A_USER));
    List<String> arriving = Visit.arriving(visits, seed.part(1).random());
    createTopic();
    ExecutorService writer = Executors.newSingleThreadExecutor();
    try (ByssusClient client = cluster.client().build()) {
      int history = arriving.size() / (2 * PHASES);
      write(arriving.subList(0, history));
      // Only the rebuilt aggregates have the expected values.
      client.definitions().apply(definitions().replace("compute: max", "compute: min"));
      runPhase(1, arriving, writer, faults);
      await(
          "the first load",
          () -> client.definitions().list().stream().allMatch(one -> one.serving().isPresent()));
      changePublishing(client);
      runPhase(2, arriving, writer, faults);
      String rebuilt = definitions();
      await("the start of the rebuild", () -> !client.definitions().apply(rebuilt).isEmpty());
      runPhase(3, arriving, writer, faults);
      await("the rebuild", () -> isRebuilt(client, "traffic") && isRebuilt(client, "stays"));
      ExpectedResults expected = new ExpectedResults(visits);
      return compare(client, "traffic", expected.traffic())
          + TrainingSetCheck.compare(cluster, visits, limit)
          + compare(client, "films", expected.films())
          + compare(client, "sessions", expected.sessions())
          + compare(client, "previous", expected.previous())
          + compare(client, "stays", expected.stays())
          + compare(client, "fans", expected.fans())
          + compare(client, "fans-members", Map.of());
    } finally {
      writer.shutdownNow();
    }
  }

  /** The definitions, with a new random choice of each setting {@code publish}. */
  private String definitions() {
    Object[] settings = publishing.ints(3, 0, 3).mapToObj(n -> n == 0 ? "all" : "latest").toArray();
    System.out.println("publish: " + Arrays.toString(settings));
    return DEFINITIONS.formatted(settings);
  }

  private void changePublishing(ByssusClient client) {
    String changed = definitions().replace("compute: max", "compute: min");
    await(
        "a change without a rebuild",
        () ->
            client.definitions().apply(changed).stream()
                .allMatch(one -> one.definition().generations().size() == 1));
  }

  private void runPhase(int phase, List<String> arriving, ExecutorService writer, Faults faults)
      throws Exception {
    List<String> part = arriving.subList(written.get(), arriving.size() * phase / PHASES);
    Future<Void> writing = writer.submit(() -> write(part));
    faults.during(phase);
    writing.get();
  }

  private static void await(String what, Callable<Boolean> condition) {
    Awaitility.await(what)
        .atMost(PHASE_TIMEOUT)
        .pollInterval(Duration.ofSeconds(1))
        .ignoreExceptionsMatching(Retryable::isTransientOrAbsent)
        .until(condition);
  }

  private static boolean isRebuilt(ByssusClient client, String aggregate) {
    return client
        .definitions()
        .get("Aggregate", aggregate)
        .serving()
        .orElseThrow()
        .yaml()
        .contains("max");
  }

  private void createTopic() throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.kafka()))) {
      new Topics(admin, "test").create(TOPIC, 3, Map.of("retention.ms", "-1"));
    }
  }

  private Void write(List<String> arriving) throws Exception {
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers", cluster.kafka(),
            "delivery.timeout.ms", (int) PHASE_TIMEOUT.toMillis(),
            "max.block.ms", PHASE_TIMEOUT.toMillis());
    var bytes = new ByteArraySerializer();
    List<Future<RecordMetadata>> sent = new ArrayList<>();
    long begin = System.nanoTime();
    try (var producer = new KafkaProducer<byte[], byte[]>(settings, bytes, bytes)) {
      for (String event : arriving) {
        long due = begin + sent.size() * TimeUnit.SECONDS.toNanos(1) / perSecond;
        long early = due - System.nanoTime();
        if (early > TimeUnit.MILLISECONDS.toNanos(20)) {
          TimeUnit.NANOSECONDS.sleep(early);
        }
        sent.add(
            producer.send(new ProducerRecord<>(TOPIC, event.getBytes(StandardCharsets.UTF_8))));
        written.incrementAndGet();
      }
      for (Future<RecordMetadata> one : sent) {
        one.get();
      }
    }
    return null;
  }

  private int compare(ByssusClient client, String name, Map<String, String> expected) {
    try {
      Awaitility.await(name)
          .atMost(limit)
          .pollInterval(Duration.ofSeconds(1))
          .ignoreExceptionsMatching(Retryable::isTransient)
          .until(() -> records(client, name).equals(expected));
    } catch (ConditionTimeoutException e) {
      throw new AssertionError(name + ": " + difference(records(client, name), expected), e);
    }
    return expected.size();
  }

  private static String difference(Map<String, String> found, Map<String, String> expected) {
    for (Map.Entry<String, String> row : expected.entrySet()) {
      if (!row.getValue().equals(found.get(row.getKey()))) {
        return row + " is expected, and there is " + found.get(row.getKey());
      }
    }
    found.keySet().removeAll(expected.keySet());
    return "nobody expects " + found;
  }

  private static Map<String, String> records(ByssusClient client, String name) {
    Map<String, String> records = new TreeMap<>();
    try (ScanAllCursor all = client.namespace(name).scanAll(ScanAll.defaults())) {
      for (StoredRecord record : all) {
        records.put(
            record.key().partitionKeyUtf8() + " " + record.key().sortKeyUtf8(), record.valueUtf8());
      }
    }
    return records;
  }
}
