package io.byssus.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.byssus.client.ByssusClient;
import io.byssus.client.Consistency;
import io.byssus.client.Key;
import io.byssus.client.NamespaceNotFoundException;
import io.byssus.client.ReadOptions;
import io.byssus.client.ScanAll;
import io.byssus.client.StoredRecord;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.family.GenerationRun;
import io.byssus.definitions.family.Ownership;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.keys.RowKey;
import io.byssus.keys.TableName;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.sinks.SinkSpec;
import io.byssus.sinks.namespaces.NamespacesSpec;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.ControlRecords;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A sink carries a table's topic into a namespace of a real cluster. */
@Tag("integration")
@Order(TestClusterExtension.SHARED)
final class SinksTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final int PARTITIONS = 4;
  private static final int ROWS = 2_000;
  private static final TableName ORDERS = new TableName("shop", "order_lines");
  private static final String NAMESPACE = "_sink-7-mirror-shop--order-lines";
  private static final ReadOptions LINEARIZABLE =
      ReadOptions.defaults().withConsistency(Consistency.LINEARIZABLE);

  @RegisterExtension static final TestClusterExtension EXTENSION = TestClusterExtension.shared();

  private static final RunnableGeneration SINK =
      new RunnableGeneration(
          7,
          new DefinitionName("Sink", "mirror"),
          new SinkSpec(
              new DefinitionName("ChangeSource", "shop"),
              List.of("shop.*", "archive.*"),
              NamespacesSpec.DEFAULT),
          Map.of(new DefinitionName("ChangeSource", "shop"), 6),
          GenerationState.BUILDING,
          false,
          0);

  private final String topic = ChangeTopics.of("test", "shop", 6).topic(ORDERS);

  @Test
  void aNamespaceFollowsItsTableThroughSnapshotsAndChanges() throws Exception {
    String kafka = EXTENSION.cluster().kafka();
    try (Topics topics = new Topics(kafka)) {
      topics.create(topic, PARTITIONS);
    }
    var bytes = new ByteArraySerializer();
    Map<String, Object> settings =
        Map.of("bootstrap.servers", kafka, "transactional.id", topic, "linger.ms", "5");
    try (ByssusClient client = EXTENSION.cluster().client().build();
        var producer = new KafkaProducer<byte[], byte[]>(settings, bytes, bytes)) {
      producer.initTransactions();
      ReplayerContext context =
          new ReplayerContext(
              "test",
              () -> Ownership.of("id", "test"),
              new KafkaClients(kafka),
              client,
              connector -> new ReplayerContext.ConnectorStatus(false, "", "", false),
              secret -> secret,
              new SimpleMeterRegistry(),
              EXTENSION.cluster().directory(),
              Optional.empty(),
              Optional.empty(),
              () -> {});
      try (GenerationRun run = NamespacesSpec.DEFAULT.start(SINK, context)) {
        List<ProducerRecord<byte[], byte[]>> first = rows(0, ROWS);
        first.addAll(end(new long[PARTITIONS]));
        long[] begin = next(commit(producer, first));
        await(() -> run.report().getReady());
        assertEquals(Map.of("mirror-order-lines", NAMESPACE), run.report().getNamespacesMap());
        assertEquals(ids(0, ROWS), stored(client));
        assertEquals(1, warnings(run, "has captured no table that matches archive.*"));
        assertEquals(0, warnings(run, "shop.*"));

        // Half of the rows are gone while nobody looked; one came back after the snapshot had read.
        List<ProducerRecord<byte[], byte[]>> second = rows(ROWS / 2, ROWS);
        second.addAll(end(begin));
        second.addAll(rows(0, 1));
        commit(producer, second);
        Set<String> left = ids(ROWS / 2, ROWS);
        left.add("0");
        await(() -> stored(client).equals(left));

        commit(
            producer,
            List.of(
                record(0, "{\"op\":\"u\",\"after\":null,\"too_large\":3000000}"),
                record(1, "{\"op\":\"c\",\"after\":{\"id\":1}}")));
        await(() -> client.namespace(NAMESPACE).get(Key.of("1"), LINEARIZABLE).isPresent());
        // Writes of different rows take effect in any order.
        String tooLarge =
            "{\"byssus_error\":\"ROW_TOO_LARGE\",\"bytes\":3000000,\"limit\":1048576}";
        await(
            () ->
                tooLarge.equals(
                    client
                        .namespace(NAMESPACE)
                        .get(Key.of("0"), LINEARIZABLE)
                        .orElseThrow()
                        .valueUtf8()));
        await(() -> warnings(run, "byssus dead-letters mirror") == 1);

        // A later table with the same name, which sorts first, must not ask for the served name.
        commit(producer, List.of(emptyTable(kafka, new TableName("archive", "order_lines"))));
        await(
            () ->
                run.report().getPartsList().stream()
                    .anyMatch(part -> part.getError().contains("served as mirror-order-lines")));
        assertEquals(Map.of(), run.report().getNamespacesMap());
        assertEquals(0, warnings(run, "archive.*"));
      }
      client.admin().deleteNamespace(NAMESPACE);
      try (GenerationRun run = NamespacesSpec.DEFAULT.start(SINK, context)) {
        commit(producer, rows(0, 1));
        await(
            () ->
                run.report().getPartsList().stream()
                    .anyMatch(part -> part.getError().contains("undelete it")));
        client.admin().undeleteNamespace(NAMESPACE);
        await(
            () ->
                client
                    .namespace(NAMESPACE)
                    .get(Key.of("0"), LINEARIZABLE)
                    .filter(row -> row.valueUtf8().equals("{\"id\":0}"))
                    .isPresent());
      }
      NamespacesSpec.DEFAULT.remove(SINK, context);
      NamespacesSpec.DEFAULT.remove(SINK, context);
      Awaitility.await("the deletion reaches the dispatcher")
          .atMost(LIMIT)
          .untilAsserted(
              () ->
                  assertThrows(
                      NamespaceNotFoundException.class,
                      () -> client.namespace(NAMESPACE).get(Key.of("1"))));
    }
  }

  private static long warnings(GenerationRun run, String text) {
    return run.report().getPartsList().stream()
        .flatMap(part -> part.getWarningsList().stream())
        .filter(warning -> warning.contains(text))
        .count();
  }

  /** Creates the topic of a table, and returns the end of its snapshot. */
  private static ProducerRecord<byte[], byte[]> emptyTable(String kafka, TableName table) {
    String name = ChangeTopics.of("test", "shop", 6).topic(table);
    try (Topics topics = new Topics(kafka)) {
      topics.create(name, 1);
    }
    return new ProducerRecord<>(
        name,
        0,
        ControlRecords.endOfSnapshotKey(List.of()),
        ControlRecords.endOfSnapshot(0, List.of()));
  }

  private static Set<String> stored(ByssusClient client) {
    Set<String> ids = new TreeSet<>();
    try (var all = client.namespace(NAMESPACE).scanAll(ScanAll.defaults(), LINEARIZABLE)) {
      for (StoredRecord row : all) {
        assertEquals("{\"id\":" + row.key().partitionKeyUtf8() + "}", row.valueUtf8());
        ids.add(row.key().partitionKeyUtf8());
      }
    }
    return ids;
  }

  private static Set<String> ids(int from, int to) {
    return IntStream.range(from, to)
        .mapToObj(String::valueOf)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private List<ProducerRecord<byte[], byte[]>> rows(int from, int to) {
    return IntStream.range(from, to)
        .mapToObj(id -> record(id, "{\"op\":\"r\",\"after\":{\"id\":" + id + "}}"))
        .collect(Collectors.toCollection(ArrayList::new));
  }

  private ProducerRecord<byte[], byte[]> record(int id, String value) {
    return new ProducerRecord<>(
        topic,
        RowKey.of(List.of("" + id)).partition(PARTITIONS),
        ("{\"id\":" + id + "}").getBytes(StandardCharsets.UTF_8),
        value.getBytes(StandardCharsets.UTF_8));
  }

  private List<ProducerRecord<byte[], byte[]>> end(long[] begin) {
    return IntStream.range(0, PARTITIONS)
        .mapToObj(
            p ->
                new ProducerRecord<>(
                    topic,
                    p,
                    ControlRecords.endOfSnapshotKey(List.of()),
                    ControlRecords.endOfSnapshot(begin[p], List.of())))
        .toList();
  }

  private static List<RecordMetadata> commit(
      KafkaProducer<byte[], byte[]> producer, List<ProducerRecord<byte[], byte[]>> records)
      throws Exception {
    producer.beginTransaction();
    List<Future<RecordMetadata>> sent = new ArrayList<>();
    for (ProducerRecord<byte[], byte[]> record : records) {
      sent.add(producer.send(record));
    }
    producer.commitTransaction();
    List<RecordMetadata> written = new ArrayList<>();
    for (Future<RecordMetadata> one : sent) {
      written.add(one.get());
    }
    return written;
  }

  /** The offset after the last record of each partition. */
  private static long[] next(List<RecordMetadata> written) {
    long[] next = new long[PARTITIONS];
    written.forEach(record -> next[record.partition()] = record.offset() + 1);
    return next;
  }

  private static void await(Callable<Boolean> condition) {
    Awaitility.await()
        .atMost(LIMIT)
        .ignoreExceptionsMatching(Retryable::isTransientOrAbsent)
        .until(condition);
  }
}
