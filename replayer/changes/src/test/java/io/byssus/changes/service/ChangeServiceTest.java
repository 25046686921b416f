package io.byssus.changes.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.kafka.EmbeddedKafka;
import io.byssus.keys.RowKey;
import io.byssus.keys.TableName;
import io.byssus.proto.changes.v1.Change;
import io.byssus.proto.changes.v1.ChangeServiceGrpc;
import io.byssus.proto.changes.v1.SubscribeRequest;
import io.byssus.proto.changes.v1.SubscribeResponse;
import io.byssus.proto.changes.v1.SubscriptionStart;
import io.byssus.proto.changes.v1.TakeSnapshotRequest;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.internal.v1.ReadColumnsResponse;
import io.byssus.runtime.GrpcListener;
import io.byssus.runtime.Readiness;
import io.byssus.runtime.config.HostPort;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.subscriptions.SubscriptionHost;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Subscribers of a real service get what lies in the topics of a real Kafka. */
@Tag("slow")
class ChangeServiceTest {
  private static final TableName ORDERS = new TableName("shop", "orders");
  private static final int PARTITIONS = 2;
  private static final String NO_TABLE =
      "' matches no table of ChangeSource shop so far; did you mean shop.orders?";

  @TempDir static Path directory;
  private static EmbeddedKafka kafka;
  private static KafkaProducer<byte[], byte[]> producer;
  private static GrpcListener listener;
  private static SubscriptionHost subscriptions;
  private static ManagedChannel channel;
  private static volatile int serving;
  private static int generations;

  private long position;

  @BeforeAll
  static void start() throws Exception {
    kafka = EmbeddedKafka.start(directory.resolve("kafka"));
    producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", kafka.bootstrapServers()),
            new ByteArraySerializer(),
            new ByteArraySerializer());
    subscriptions = new SubscriptionHost(new KafkaClients(kafka.bootstrapServers()), 256 << 20);
    var service =
        new ChangeService(
            new KafkaClients(kafka.bootstrapServers()),
            null,
            () -> "test",
            source -> serving,
            sink -> Generation.newBuilder().setNumber(serving).build(),
            table -> List.of(),
            subscriptions,
            columns -> ReadColumnsResponse.getDefaultInstance(),
            commits -> new CompletableFuture<>());
    Readiness readiness = new Readiness();
    readiness.ready();
    listener =
        GrpcListener.on(new HostPort("127.0.0.1", 0), readiness, new SimpleMeterRegistry())
            .service(service)
            .endless(ChangeServiceGrpc.getSubscribeMethod())
            .start();
    channel =
        ManagedChannelBuilder.forAddress("127.0.0.1", listener.address().port())
            .usePlaintext()
            .build();
  }

  @AfterAll
  static void stop() {
    channel.shutdownNow();
    subscriptions.close();
    listener.close();
    producer.close();
    kafka.close();
  }

  @BeforeEach
  void beginGeneration() throws Exception {
    serving = ++generations;
    create(ORDERS);
  }

  @Test
  void changesOfARowComeInOrderAndOnce() throws Exception {
    insert(1, "a");
    update(1, "a", "b");
    delete(1, "b");
    insert(2, "c");

    List<Change> changes = read(request(), 4).changes();

    assertEquals(
        List.of("WRITTEN  a", "WRITTEN a b", "DELETED b "),
        changes.stream().filter(change -> key(change) == 1).map(ChangeServiceTest::text).toList());
    assertEquals(4, changes.size());
    assertEquals("shop.orders", changes.get(0).getTable());
  }

  @Test
  void aSubscriberGoesOnAfterItsCursor() throws Exception {
    insert(1, "a");
    delete(1, "a");
    Read first = read(request(), 2);
    insert(1, "b");

    List<Change> next = read(request().setCursor(first.cursor()), 1).changes();

    assertEquals(List.of("WRITTEN  b"), next.stream().map(ChangeServiceTest::text).toList());
  }

  @Test
  void aTombstoneWhoseDeletionWasCompactedAwayIsADeletion() throws Exception {
    send(ORDERS, 1, null);

    assertEquals("DELETED  ", text(read(request(), 1).changes().get(0)));
  }

  @Test
  void onlyTheNextChangesComeFromLatestOnAlsoAfterAQuietTime() throws Exception {
    insert(1, "old");
    Iterator<SubscribeResponse> subscription =
        stub().subscribe(request().setStart(SubscriptionStart.LATEST).build());
    String cursor = subscription.next().getCursor();
    insert(1, "new");

    assertEquals("WRITTEN  new", text(subscription.next().getChanges(0)));
    assertEquals("WRITTEN  new", text(read(request().setCursor(cursor), 1).changes().get(0)));
  }

  @Test
  void tablesAndKeysCanBeChosenAndLaterTablesAreFound() throws Exception {
    insert(1, "a");
    insert(17, "b");
    Iterator<SubscribeResponse> subscription =
        stub().subscribe(request().addTables("shop.*").setKeyPrefix("17").build());
    List<Change> changes = new ArrayList<>();
    while (changes.isEmpty()) {
      changes.addAll(subscription.next().getChangesList());
    }
    assertEquals(List.of(17), changes.stream().map(ChangeServiceTest::key).toList());

    TableName later = new TableName("shop", "later");
    create(later);
    create(new TableName("other", "orders"));
    send(new TableName("other", "orders"), 17, json("c", null, "x"));
    send(later, 17, json("c", null, "c"));
    // Finding the table moves the cursor, which may be sent before the table's first change.
    SubscribeResponse next = subscription.next();
    while (next.getChangesCount() == 0) {
      next = subscription.next();
    }
    assertEquals("shop.later", next.getChanges(0).getTable());
  }

  @Test
  void aSubscriberWhomNothingConcernsGetsNewCursors() throws Exception {
    Iterator<SubscribeResponse> subscription =
        stub().subscribe(request().setKeyPrefix("17").build());
    String first = subscription.next().getCursor();
    insert(1, "a");

    SubscribeResponse next = subscription.next();
    assertEquals(0, next.getChangesCount());
    assertNotEquals(first, next.getCursor());
  }

  @Test
  void aSubscriberMayComeBeforeTheFirstTable() throws Exception {
    serving = ++generations;
    Iterator<SubscribeResponse> subscription = stub().subscribe(request().build());
    assertEquals(0, subscription.next().getChangesCount());
    create(ORDERS);
    insert(1, "a");
    SubscribeResponse next = subscription.next();
    while (next.getChangesCount() == 0) {
      next = subscription.next();
    }
    assertEquals("WRITTEN  a", text(next.getChanges(0)));
  }

  @Test
  void aNewGenerationComesFromItsBeginningWithKnownChangesMarked() throws Exception {
    insert(1, "a");
    insert(2, "b");
    Iterator<SubscribeResponse> subscription = stub().subscribe(request().build());
    List<Change> before = new ArrayList<>();
    while (before.size() < 2) {
      before.addAll(subscription.next().getChangesList());
    }

    int next = ++generations;
    create(ORDERS, next);
    position = 0;
    for (int key = 1; key <= 3; key++) {
      send(ORDERS, next, key, json("c", null, String.valueOf((char) ('a' + key - 1))));
    }
    serving = next;
    List<Change> after = new ArrayList<>();
    while (after.size() < 3) {
      after.addAll(subscription.next().getChangesList());
    }

    assertTrue(after.stream().allMatch(change -> change.getGeneration() == next));
    assertEquals(
        Map.of(1, true, 2, true, 3, false),
        after.stream()
            .collect(
                java.util.stream.Collectors.toMap(ChangeServiceTest::key, Change::getReplayed)));
  }

  @Test
  void aSnapshotIsAskedForOfASourceThatHasBegun() throws Exception {
    TakeSnapshotRequest request =
        TakeSnapshotRequest.newBuilder()
            .setSource("shop")
            .setTable("shop.orders")
            .addPartitionKeys("17")
            .build();
    StatusRuntimeException early =
        assertThrows(StatusRuntimeException.class, () -> stub().takeSnapshot(request));
    assertEquals(Status.Code.UNAVAILABLE, early.getStatus().getCode());

    String requests = ChangeTopics.of("test", "shop", serving).requests();
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", kafka.bootstrapServers()))) {
      new Topics(admin, "test").create(requests, 1, Map.of());
      assertEquals(List.of(), stub().takeSnapshot(request).getWarningsList());
      assertEquals(
          1,
          admin
              .listOffsets(Map.of(new TopicPartition(requests, 0), OffsetSpec.latest()))
              .partitionResult(new TopicPartition(requests, 0))
              .get()
              .offset());
      assertEquals(
          List.of("'crm.orders" + NO_TABLE),
          stub()
              .takeSnapshot(request.toBuilder().setTable("crm.orders").build())
              .getWarningsList());
    }
  }

  @Test
  void tablesThatCanNeverMatchAreRefused() {
    StatusRuntimeException refused =
        assertThrows(
            StatusRuntimeException.class,
            () -> stub().subscribe(request().addTables("orders").build()).next());

    assertEquals(Status.Code.INVALID_ARGUMENT, refused.getStatus().getCode());
    assertTrue(refused.getMessage().contains("'*.orders'"), refused.getMessage());
  }

  @Test
  void anEntryThatMatchesNoTableYetIsNamedAndTheOthersWork() throws Exception {
    insert(1, "a");
    var request = request().addAllTables(List.of("orders", "Shop.*", "shop.ord*"));

    assertEquals(
        List.of("'orders" + NO_TABLE, "'Shop.*" + NO_TABLE),
        stub().subscribe(request.build()).next().getWarningsList());
    assertEquals("shop.orders", read(request, 1).changes().get(0).getTable());
  }

  @Test
  void aCursorOfSomebodyElseIsRefusedByName() {
    StatusRuntimeException refused =
        assertThrows(
            StatusRuntimeException.class,
            () -> stub().subscribe(request().setCursor("nonsense!").build()).next());

    assertEquals(Status.Code.INVALID_ARGUMENT, refused.getStatus().getCode());
    assertTrue(refused.getMessage().contains("cursor"), refused.getMessage());
  }

  private record Read(List<Change> changes, String cursor) {}

  private static Read read(SubscribeRequest.Builder request, int count) {
    List<Change> changes = new ArrayList<>();
    String cursor = "";
    Iterator<SubscribeResponse> subscription = stub().subscribe(request.build());
    while (changes.size() < count) {
      SubscribeResponse response = subscription.next();
      changes.addAll(response.getChangesList());
      cursor = response.getCursor();
    }
    return new Read(changes, cursor);
  }

  private static ChangeServiceGrpc.ChangeServiceBlockingStub stub() {
    return ChangeServiceGrpc.newBlockingStub(channel).withDeadlineAfter(30, TimeUnit.SECONDS);
  }

  private static SubscribeRequest.Builder request() {
    return SubscribeRequest.newBuilder().setSource("shop");
  }

  private static int key(Change change) {
    return Integer.parseInt(change.getKey().replaceAll("[^0-9]", ""));
  }

  private static String text(Change change) {
    return Stream.of(change.getBefore(), change.getAfter())
        .map(row -> row.replaceAll(".*\"name\":\"(.*)\"}", "$1"))
        .reduce(change.getKind().toString(), (a, b) -> a + " " + b);
  }

  private static void create(TableName table) throws Exception {
    create(table, serving);
  }

  private static void create(TableName table, int generation) throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", kafka.bootstrapServers()))) {
      String topic = ChangeTopics.of("test", "shop", generation).topic(table);
      new Topics(admin, "test").create(topic, PARTITIONS, Map.of());
    }
  }

  private void insert(int key, String name) throws Exception {
    send(ORDERS, key, json("c", null, name));
  }

  private void update(int key, String before, String after) throws Exception {
    send(ORDERS, key, json("u", before, after));
  }

  private void delete(int key, String before) throws Exception {
    send(ORDERS, key, json("d", before, null));
    send(ORDERS, key, null);
  }

  private String json(String op, String before, String after) {
    position++;
    return String.format(
        "{\"op\":\"%s\",\"before\":%s,\"after\":%s,\"source\":{\"file\":\"bin.000001\",\"pos\":%d,\"row\":0,"
            + "\"ts_ms\":5}}",
        op, row(before), row(after), position);
  }

  private static String row(String name) {
    return name == null ? "null" : "{\"name\":\"" + name + "\"}";
  }

  private static void send(TableName table, int key, String value) throws Exception {
    send(table, serving, key, value);
  }

  private static void send(TableName table, int generation, int key, String value)
      throws Exception {
    String topic = ChangeTopics.of("test", "shop", generation).topic(table);
    int partition = RowKey.of(List.of(String.valueOf(key))).partition(PARTITIONS);
    producer
        .send(
            new ProducerRecord<>(
                topic,
                partition,
                ("{\"id\":" + key + "}").getBytes(StandardCharsets.UTF_8),
                value == null ? null : value.getBytes(StandardCharsets.UTF_8)))
        .get();
  }
}
