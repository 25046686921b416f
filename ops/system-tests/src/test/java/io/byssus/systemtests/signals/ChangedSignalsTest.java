package io.byssus.systemtests.signals;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.ByssusClient;
import io.byssus.client.ChangeSubscription;
import io.byssus.client.changes.ChangeOptions;
import io.byssus.client.changes.DatabaseChange;
import io.byssus.client.definitions.DefinitionDescription;
import io.byssus.client.definitions.GenerationDescription;
import io.byssus.client.definitions.PartDescription;
import io.byssus.client.signals.Signal;
import io.byssus.client.signals.SignalQuery;
import io.byssus.cluster.NodeRole;
import io.byssus.systemtests.Retryable;
import io.byssus.systemtests.TestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A signal, and what reads from it, through changes of its definition and of its topic. */
@Tag("slow")
final class ChangedSignalsTest {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final int OLD = 40;
  private static final int NEW = 20;

  /**
   * A segment is computed of the signal, and what is kept of it for a time is a third definition.
   */
  private static final String DEFINITIONS =
      """
      apiVersion: byssus/v1
      kind: Signal
      metadata: {name: pages}
      spec:
        partitions: 4
        topic: requests
        id: event.id
        value: %s
      %s
      ---
      apiVersion: byssus/v1
      kind: Segment
      metadata: {name: shoppers}
      spec: {partitions: 4, signal: pages, enter: event.page == '/shop', lasts: 36500d}
      ---
      apiVersion: byssus/v1
      kind: Signal
      metadata: {name: recent}
      spec: {partitions: 4, signal: pages, keepFor: 1d}
      """;

  private static String definitions(String value, String more) {
    return DEFINITIONS.formatted(value, more);
  }

  /** Every second is of the shop; every fifth of today, the others are three years old. */
  private static List<String> events(int from, int to) {
    Instant now = Instant.now().truncatedTo(ChronoUnit.MILLIS);
    return IntStream.range(from, to)
        .mapToObj(
            i ->
                "{\"user\":\"user-%d\",\"time\":\"%s\",\"id\":%d,\"url\":\"%s\"}"
                    .formatted(
                        i % 10,
                        now.minus(i % 5 == 0 ? 1 : 1_100 * 24, ChronoUnit.HOURS),
                        i,
                        i % 2 == 0 ? "/shop" : "/"))
        .toList();
  }

  private static ConditionFactory await(String what) {
    return Awaitility.await(what)
        .atMost(LIMIT)
        .pollInterval(Duration.ofMillis(300))
        .ignoreExceptionsMatching(Retryable::isTransientOrAbsent);
  }

  private static List<String> values(ByssusClient client, String name) {
    List<String> users = IntStream.range(0, 10).mapToObj(i -> "user-" + i).toList();
    return client.signals().query(SignalQuery.of(List.of(name), users)).stream()
        .flatMap(results -> results.signals().stream())
        .map(Signal::value)
        .toList();
  }

  private static GenerationDescription current(ByssusClient client) {
    return client.definitions().get("Signal", "pages").current().orElseThrow();
  }

  private static int serving(ByssusClient client) {
    return client.definitions().get("Signal", "pages").serving().orElseThrow().number();
  }

  @Test
  void resultsAreBuiltAnewFromHistoryAndGoBack() throws Exception {
    TestCluster.with(
        "signals",
        4,
        config -> config.withNodes(1, 1, 1).withEmbedded(NodeRole.values()).withReplayers(1),
        cluster -> {
          try (ByssusClient client = cluster.client().build();
              ChangeSubscription pages = subscribe(client, "Signal/pages");
              ChangeSubscription shoppers = subscribe(client, "Segment/shoppers")) {
            Map<String, DatabaseChange> copy = new HashMap<>();
            List<String> old = events(0, OLD);
            client.definitions().apply(definitions("\"{'page': event.url}\"", ""));
            client.signals().send("requests", old);
            await("old").until(() -> values(client, "pages").size() == OLD);
            await("derived")
                .until(() -> client.signals().members("shoppers", "").members().size() == 5);
            await("kept").until(() -> values(client, "recent").size() == OLD / 5);
            int first = serving(client);
            follow(pages, copy, first, OLD);

            lose(cluster.kafka());
            client.signals().send("requests", events(OLD, OLD + NEW));
            await("new").until(() -> values(client, "pages").size() == OLD + NEW);
            String changed = "\"{'page': event.url, 'number': event.id}\"";
            client.definitions().apply(definitions(changed, ""));
            await("refusal").until(() -> errors(current(client)).contains("has lost its oldest"));
            assertEquals(first, serving(client));

            Path history = Files.createDirectories(cluster.directory().resolve("history"));
            Files.write(
                history.resolve("other-columns.jsonl"),
                old.stream().map(event -> event.replace("\"user\":", "\"host\":")).toList());
            client.definitions().apply(definitions(changed, "  history: [other-columns.jsonl]"));
            await("unreadable").until(() -> errors(current(client)).contains("are unreadable"));
            assertEquals(first, serving(client));

            Files.write(history.resolve("unreadable.jsonl"), List.of("{}"));
            Files.write(history.resolve("requests-1.jsonl"), old.subList(0, OLD / 2));
            Files.write(history.resolve("requests-2.jsonl"), old.subList(OLD / 2, OLD));
            client
                .definitions()
                .apply(definitions(changed, "  history: [requests-*.jsonl, unreadable.jsonl]"));
            int second = current(client).number();
            await("rebuilt").until(() -> serving(client) == second);
            awaitSwitch(client, true);
            assertEquals(OLD + NEW, values(client, "pages").size());
            assertTrue(values(client, "pages").stream().allMatch(v -> v.contains("number")));
            await("derived")
                .until(() -> client.signals().members("shoppers", "").members().size() == 5);

            follow(pages, copy, second, OLD + NEW);
            assertTrue(copy.values().stream().allMatch(DatabaseChange::snapshot));

            DefinitionDescription back = client.definitions().rollback("Signal", "pages");
            assertEquals(first, back.serving().orElseThrow().number());
            awaitSwitch(client, false);
            assertEquals(OLD + NEW, values(client, "pages").size());
            assertTrue(values(client, "pages").stream().noneMatch(v -> v.contains("number")));
            follow(pages, copy, first, OLD + NEW);
            assertTrue(copy.values().stream().noneMatch(row -> row.after().contains("number")));

            DefinitionDescription segment = client.definitions().get("Segment", "shoppers");
            assertEquals(Optional.of("Segment/shoppers"), segment.table());
            follow(shoppers, new HashMap<>(), segment.serving().orElseThrow().number(), 5);

            WebhookScenario.run(client, cluster.directory().resolve("secrets"));
          }
        });
  }

  private static ChangeSubscription subscribe(ByssusClient client, String table) {
    return client.changes(table).subscribe(ChangeOptions.fromBeginning());
  }

  /** Applies changes to a copy until it holds exactly this many rows, all of one generation. */
  private static void follow(
      ChangeSubscription changes, Map<String, DatabaseChange> copy, int generation, int rows) {
    assertTimeoutPreemptively(
        LIMIT,
        () -> {
          while (copy.size() != rows
              || copy.values().stream().anyMatch(row -> row.generation() != generation)) {
            for (DatabaseChange change : changes.next().changes()) {
              switch (change.kind()) {
                case WRITTEN -> copy.put(change.key(), change);
                case SNAPSHOT_ENDED ->
                    copy.values().removeIf(row -> row.generation() != change.generation());
                default -> copy.remove(change.key());
              }
            }
          }
        });
  }

  /** The dispatcher learns from its map, after the control plane, which generation serves. */
  private static void awaitSwitch(ByssusClient client, boolean numbered) {
    await("the dispatcher reads the other generation")
        .pollDelay(Duration.ZERO)
        .until(
            () -> values(client, "pages").stream().anyMatch(v -> v.contains("number") == numbered));
  }

  private static String errors(GenerationDescription generation) {
    return String.join(";", generation.parts().stream().map(PartDescription::error).toList());
  }

  /** As retention does in time. */
  private static void lose(String kafka) throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", kafka))) {
      Map<TopicPartition, RecordsToDelete> all = new HashMap<>();
      int partitions =
          admin
              .describeTopics(List.of("requests"))
              .allTopicNames()
              .get()
              .get("requests")
              .partitions()
              .size();
      for (int p = 0; p < partitions; p++) {
        all.put(new TopicPartition("requests", p), RecordsToDelete.beforeOffset(-1));
      }
      admin.deleteRecords(all).all().get();
    }
  }
}
