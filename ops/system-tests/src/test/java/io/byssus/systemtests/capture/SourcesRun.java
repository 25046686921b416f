package io.byssus.systemtests.capture;

import static io.byssus.systemtests.capture.CaptureRun.askForSnapshot;
import static io.byssus.systemtests.capture.CaptureRun.await;
import static io.byssus.systemtests.capture.CaptureRun.serving;

import io.byssus.client.ByssusClient;
import io.byssus.systemtests.TestCluster;
import io.byssus.systemtests.faults.RandomKills;
import io.byssus.systemtests.faults.Strike;
import io.byssus.systemtests.faults.Victim;
import io.byssus.tables.ChangeTopics;
import io.byssus.testkit.Seed;
import io.byssus.testkit.Violations;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Mirrors a PostgreSQL table, a namespace and a DynamoDB table while their rows change and
 * processes are killed: during the first load, in steady flow, and during a second snapshot. Each
 * crash of PostgreSQL and each suspended capture also splits a shard of DynamoDB's stream.
 */
final class SourcesRun {
  private static final int FIRST_LOAD = 0;
  private static final int FOLLOWING = 1;
  private static final int SECOND_SNAPSHOT = 2;

  private static final String DEFINITIONS =
      """
      {apiVersion: byssus/v1, kind: ChangeSource, metadata: {name: %1$s}, spec: {partitions: 2, %2$s}}
      ---
      {apiVersion: byssus/v1, kind: Sink, metadata: {name: %1$s}, spec: {from: %1$s,
        namespaces: {name: "%1$s-{table}"}}}
      """;

  private final TestCluster cluster;
  private final CaptureRun.Size size;
  private final Seed seed;
  private final Duration arrival;
  private final List<StoreWriter> writers = new ArrayList<>();
  private final AtomicBoolean enough = new AtomicBoolean();

  /**
   * The result of a run.
   *
   * @param changes the lowest number of changes of one source
   * @param rows the rows of all mirrors at the end
   * @param violations by change source
   */
  record Report(int kills, long changes, long rows, Map<String, Violations> violations) {
    long total() {
      return violations.values().stream().mapToLong(Violations::total).sum();
    }
  }

  /**
   * A run on a cluster with replayers.
   *
   * @param size of each source
   * @param arrival how long after the last change a mirror may still differ
   */
  SourcesRun(TestCluster cluster, CaptureRun.Size size, Seed seed, Duration arrival) {
    this.cluster = cluster;
    this.size = size;
    this.seed = seed;
    this.arrival = arrival;
  }

  Report run() throws Exception {
    Path secrets = cluster.directory().resolve("secrets");
    ExecutorService threads = Executors.newCachedThreadPool();
    try (ByssusClient client = cluster.client().build();
        var postgres = new Store.Postgres(cluster.directory().resolve("postgres"), secrets);
        var dynamoDb = new Store.DynamoDb(secrets)) {
      List<Future<Void>> writing = new ArrayList<>();
      List<SourceCheck> checks = new ArrayList<>();
      for (Store store : List.of(postgres, new Store.Records(client), dynamoDb)) {
        var writer = new StoreWriter(store, size.orders(), seed.part(writers.size()));
        writers.add(writer);
        checks.add(new SourceCheck(writer, client, () -> topic(client, store)));
      }
      for (StoreWriter writer : writers) {
        writing.add(threads.submit(() -> writer.run(size.perSecond(), enough::get)));
        client.definitions().apply(DEFINITIONS.formatted(name(writer), writer.store().settings()));
      }
      kill(FIRST_LOAD, client, postgres, dynamoDb);
      checks.forEach(SourceCheck::beginSteadyFlow);
      kill(FOLLOWING, client, postgres, dynamoDb);
      checks.forEach(SourceCheck::endSteadyFlow);
      writers.forEach(writer -> askForSnapshot(client, name(writer)));
      kill(SECOND_SNAPSHOT, client, postgres, dynamoDb);
      await(
          "enough changes are written",
          Duration.ofSeconds(3 * size.changes() / size.perSecond() + 60),
          () -> changes() >= size.changes() || writing.stream().anyMatch(Future::isDone));
      enough.set(true);
      for (Future<Void> writer : writing) {
        writer.get();
      }
      Map<String, Violations> violations = new TreeMap<>();
      for (int i = 0; i < checks.size(); i++) {
        violations.put(name(writers.get(i)), checks.get(i).run(arrival));
      }
      int kills = size.kills().stream().flatMap(k -> k.values().stream()).mapToInt(i -> i).sum();
      long rows = writers.stream().mapToLong(writer -> writer.rows().size()).sum();
      return new Report(kills, changes(), rows, violations);
    } finally {
      enough.set(true);
      threads.shutdownNow();
    }
  }

  private static String name(StoreWriter writer) {
    return writer.store().name();
  }

  private TopicReader topic(ByssusClient client, Store store) {
    int generation = serving(client, "ChangeSource", store.name()).number();
    return new TopicReader(
        cluster.kafka(),
        ChangeTopics.of("test", store.name(), generation),
        store.table().database());
  }

  private long changes() {
    return writers.stream().mapToLong(StoreWriter::written).min().orElseThrow() - size.orders();
  }

  private void kill(
      int phase, ByssusClient client, Store.Postgres postgres, Store.DynamoDb dynamoDb)
      throws Exception {
    Map<Victim, Strike> strikes =
        Map.of(
            Victim.DATABASE,
            choice -> {
              dynamoDb.split();
              postgres.close();
              return new Strike.Outage("PostgreSQL", postgres::startAgain);
            },
            Victim.CAPTURE,
            choice -> {
              String source = name(writers.get(choice % writers.size()));
              Strike.Outage outage = CaptureRun.suspendCapture(cluster, client, source);
              dynamoDb.split();
              if (phase == SECOND_SNAPSHOT) {
                writers.forEach(writer -> askForSnapshot(client, name(writer)));
              }
              return outage;
            });
    RandomKills.of(size.kills().get(phase), strikes, seed.part(writers.size() + phase))
        .run(cluster, () -> changes() + " changes of each source");
  }
}
