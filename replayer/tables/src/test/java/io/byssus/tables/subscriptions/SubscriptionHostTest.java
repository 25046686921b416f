package io.byssus.tables.subscriptions;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.clustermap.health.SkippedChanges;
import io.byssus.definitions.DefinitionName;
import io.byssus.kafka.EmbeddedKafka;
import io.byssus.keys.TableName;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.GrpcErrors;
import io.byssus.proto.changes.v1.Change;
import io.byssus.proto.changes.v1.ChangeKind;
import io.byssus.proto.changes.v1.ChangeServiceGrpc;
import io.byssus.proto.changes.v1.SubscribeRequest;
import io.byssus.proto.changes.v1.SubscribeResponse;
import io.byssus.proto.changes.v1.SubscriptionStart;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.runtime.GrpcListener;
import io.byssus.runtime.Readiness;
import io.byssus.runtime.Rpcs;
import io.byssus.runtime.config.HostPort;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.CaptureJson;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.ControlRecords;
import io.byssus.tables.Probe;
import io.byssus.tables.TableInput;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.ServiceDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Subscriptions to topics with one partition in a real Kafka. Each test has its own names. */
@Tag("slow")
final class SubscriptionHostTest {
  private static final long NOW = System.currentTimeMillis();
  private static final long MINUTE = 60_000;

  @TempDir private static Path directory;
  private static EmbeddedKafka kafka;
  private static Admin admin;
  private static Producer<byte[], byte[]> producer;
  private static SubscriptionHost host;
  private static GrpcListener listener;
  private static ManagedChannel channel;
  private static volatile List<Generation> generations;

  @BeforeAll
  static void start() throws Exception {
    kafka = EmbeddedKafka.start(directory);
    var clients = new KafkaClients(kafka.bootstrapServers());
    admin = Admin.create(Map.of("bootstrap.servers", kafka.bootstrapServers()));
    producer = clients.producer("test", Map.of());
    host = new SubscriptionHost(clients, 256 << 20, List::of, () -> "", Duration.ofSeconds(3));
    listener =
        GrpcListener.on(new HostPort("127.0.0.1", 0), new Readiness(), new SimpleMeterRegistry())
            .service(
                () ->
                    Rpcs.of(
                            ServiceDescriptor.newBuilder(ChangeServiceGrpc.SERVICE_NAME)
                                .addMethod(ChangeServiceGrpc.getSubscribeMethod())
                                .build())
                        .serverStream(
                            ChangeServiceGrpc.getSubscribeMethod(), SubscriptionHostTest::serve)
                        .build())
            .start();
    channel =
        Grpc.newChannelBuilder(listener.address().toString(), InsecureChannelCredentials.create())
            .build();
  }

  @AfterAll
  static void stop() {
    channel.shutdownNow();
    host.close();
    listener.close();
    producer.close();
    admin.close();
    kafka.close();
  }

  private static void serve(SubscribeRequest request, StreamObserver<SubscribeResponse> caller) {
    DefinitionName from = TableInput.parse(request.getSource());
    if (TableInput.isDerived(from)) {
      host.subscribe(request, caller, "test", new DerivedSource(from, () -> generations));
    } else {
      host.subscribe(
          request,
          caller,
          name -> generations.get(0).getNumber(),
          number -> TableInput.topics("test", from, number),
          tables -> List.of());
    }
  }

  @Test
  void endedStreamsFailWithTheReasonAndNewOnesAreAccepted() {
    serving(1);
    for (int round = 0; round < 2; round++) {
      Iterator<SubscribeResponse> stream = new Subscriber(request("empty")).responses;
      host.endStreams(new ByssusException(ErrorCode.SHUTTING_DOWN, "isolated"));
      var end =
          assertThrows(StatusRuntimeException.class, () -> stream.forEachRemaining(response -> {}));
      assertEquals(ErrorCode.SHUTTING_DOWN, GrpcErrors.fromGrpc(end, ErrorCode.NO_REPLICA).code());
    }
  }

  @Test
  void aGapInTheChangesArrivesAsAWarningWithoutWaitingForAChange() throws Exception {
    String topic = create(ChangeTopics.of("test", "gaps", 1).topic(new TableName("shop", "t")));
    serving(1);
    var subscriber = new Subscriber(request("gaps"));
    String gap = new SkippedChanges(1_000, 2_000, "purged").summary();
    send(topic, ControlRecords.watermarkKey(), ControlRecords.watermark("verifying"), 0);
    send(topic, ControlRecords.watermarkKey(), ControlRecords.watermark(gap), 0);
    while (subscriber.warnings.isEmpty()) {
      subscriber.receive();
    }
    assertEquals(
        List.of(gap),
        subscriber.warnings.stream().map(text -> text.split(": shop.t ", -1)[0]).toList());
  }

  @Test
  void aTableIsFollowedAcrossARebuildAndARollback() throws Exception {
    String first = results("Segment/planners", 1);
    write(first, "ada", 60);
    endLoad(first, 59);
    write(first, "bob", 50);
    serving(1);
    var subscriber = new Subscriber(request("Segment/planners"));
    assertEquals(List.of("1 ada snapshot", "1 end", "1 bob"), subscriber.take(3));
    assertEquals("Segment/planners", subscriber.changes.get(0).getTable());
    assertEquals(NOW + MINUTE, subscriber.changes.get(0).getExpiresMs());

    String second = results("Segment/planners", 2);
    write(second, "cy", 40);
    endLoad(second, 39);
    for (String topic : List.of(first, second)) {
      write(topic, "dan", 30);
    }
    serving(2, 1);
    assertEquals(
        List.of("1 dan", "2 cy snapshot replayed", "2 end", "2 dan replayed"), subscriber.take(4));

    // Only the first generation has this change, so it is new although it lies in the history.
    write(first, "eve", 20);
    serving(1, 2);
    var resumed = new Subscriber(request("Segment/planners").setCursor(subscriber.cursor));
    assertEquals(
        List.of("1 ada snapshot replayed", "1 end", "1 bob replayed", "1 dan replayed", "1 eve"),
        resumed.take(5));
    write(first, "late", 90);
    assertEquals(List.of("1 late"), resumed.take(1));
  }

  @Test
  void aSubscriberFromNowOnDoesNotTakeTheHistoryForEventsAfterARollback() throws Exception {
    String kept = results("View/pages", 3);
    endLoad(kept, 60);
    write(kept, "ada", 50);
    endLoad(results("View/pages", 4), 40);
    serving(4, 3);
    String cursor = new Subscriber(request("View/pages").setStart(SubscriptionStart.LATEST)).cursor;

    serving(3, 4);
    assertEquals(
        List.of("3 end", "3 ada replayed"),
        new Subscriber(request("View/pages").setCursor(cursor)).take(2));
  }

  @Test
  void aFirstLoadIsMarkedAcrossAResumeAndIsNotSkippedWhileItIsBuilt() throws Exception {
    String topic = results("Signal/building", 5);
    write(topic, "ada", 60);
    generations =
        List.of(Generation.newBuilder().setNumber(5).setState(GenerationState.BUILDING).build());
    var subscriber = new Subscriber(request("Signal/building").setStart(SubscriptionStart.LATEST));
    assertEquals(List.of("5 ada snapshot"), subscriber.take(1));

    write(topic, "bob", 50);
    endLoad(topic, 40);
    write(topic, "cy", 30);
    assertEquals(
        List.of("5 bob snapshot", "5 end", "5 cy"),
        new Subscriber(request("Signal/building").setCursor(subscriber.cursor)).take(3));
  }

  @Test
  void aFirstLoadEndsAlthoughRetentionHasRemovedItsEnd() throws Exception {
    String topic = results("Signal/aged", 6);
    endLoad(topic, 60);
    write(topic, "ada", 50);
    admin
        .deleteRecords(Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(1)))
        .all()
        .get();
    serving(6);
    var subscriber = new Subscriber(request("Signal/aged"));
    assertEquals(List.of("6 ada snapshot", "6 end"), subscriber.take(2));
    write(topic, "bob", 40);
    assertEquals(List.of("6 bob"), subscriber.take(1));
  }

  @Test
  void aCursorDoesNotLeadToTheTableOfAnotherDefinition() throws Exception {
    String session = results("Session/twin", 7);
    serving(7);
    String cursor = new Subscriber(request("Session/twin")).cursor;
    write(session, "secret", 60);
    write(results("Signal/twin", 8), "ada", 60);

    serving(8);
    assertEquals(
        List.of("8 ada snapshot"),
        new Subscriber(request("Signal/twin").setCursor(cursor)).take(1));
    assertRefused("belongs to another table", request("Signal/other").setCursor(cursor));
    assertRefused("Signal/twin is one table", request("Signal/twin").addTables("*"));
  }

  @Test
  void aRollbackOfAChangeSourceEndsTheTablesThatOnlyTheOtherGenerationHad() throws Exception {
    String kept = captured(9, "orders");
    write(kept, "ada", 60);
    endLoad(kept, 59);
    captured(10, "orders");
    captured(10, "unwanted");
    write(captured(10, "added"), "bob", 50);
    serving(10, 9);
    var subscriber = new Subscriber(request("shop"));
    assertEquals(List.of("10 bob"), subscriber.take(1));

    serving(9, 10);
    var resumed =
        new Subscriber(
            request("shop")
                .addAllTables(List.of("shop.orders", "shop.added"))
                .setCursor(subscriber.cursor));
    assertEquals(List.of("9 end", "9 ada", "9 end"), resumed.take(3));
    assertEquals(
        List.of("shop.added", "shop.orders", "shop.orders"),
        resumed.changes.stream().map(Change::getTable).toList());
  }

  @Test
  void aSubscriberLeavesAReplacedSourceOnlyWhenThatHasCaughtUpOrStopped() throws Exception {
    List<ChangeTopics> all =
        IntStream.range(0, 3).mapToObj(i -> ChangeTopics.of("test", "late", i + 1)).toList();
    List<String> rows =
        all.stream().map(one -> create(one.topic(new TableName("shop", "t")))).toList();
    all.forEach(
        one -> List.of(one.probes(), one.positions()).forEach(SubscriptionHostTest::create));
    write(rows.get(1), "bob", 0);
    write(rows.get(2), "cy", 0);
    serving(1);
    var subscriber = new Subscriber(request("late"));
    serving(2, 1);
    try (var probes = new KafkaClients(kafka.bootstrapServers()).consumer("probes", Map.of())) {
      probes.assign(List.of(new TopicPartition(all.get(0).probes(), 0)));
      probes.seekToBeginning(probes.assignment());
      Probe probe = Probe.decode(probes.poll(Duration.ofSeconds(30)), Probe.class).get(0);
      write(rows.get(0), "ada", 0);
      send(all.get(0).positions(), null, CaptureJson.write(probe.complete(List.of(), false)), 0);
    }
    assertEquals(List.of("1 ada", "2 bob"), subscriber.take(2));
    assertEquals(List.of(), subscriber.warnings);

    serving(3, 2);
    assertEquals(List.of("3 cy"), subscriber.take(1));
    assertEquals(1, subscriber.warnings.size());
    assertTrue(subscriber.warnings.get(0).startsWith("changes may have been skipped between"));
  }

  private static void assertRefused(String reason, SubscribeRequest.Builder request) {
    var refused = assertThrows(StatusRuntimeException.class, () -> new Subscriber(request));
    assertTrue(refused.getMessage().contains(reason), refused::toString);
  }

  /** The first generation serves, and the others are kept. */
  private static void serving(int... numbers) {
    generations =
        IntStream.of(numbers)
            .mapToObj(
                number ->
                    Generation.newBuilder()
                        .setNumber(number)
                        .setState(
                            number == numbers[0] ? GenerationState.SERVING : GenerationState.KEPT)
                        .build())
            .toList();
  }

  private static SubscribeRequest.Builder request(String source) {
    return SubscribeRequest.newBuilder().setSource(source);
  }

  private static String results(String table, int generation) {
    return create(TableInput.derived(TableInput.parse(table)).topic("test", generation));
  }

  private static String captured(int generation, String table) {
    return create(ChangeTopics.of("test", "shop", generation).topic(new TableName("shop", table)));
  }

  private static String create(String topic) {
    new Topics(admin, "test").create(topic, 1, Map.of());
    return topic;
  }

  private static void write(String topic, String user, int minutesAgo) throws Exception {
    String key = "{\"user\":\"" + user + "\"}";
    String value = "{\"op\":\"u\",\"expires_ms\":" + (NOW + MINUTE) + ",\"after\":{}}";
    send(topic, key.getBytes(UTF_8), value.getBytes(UTF_8), minutesAgo);
  }

  private static void endLoad(String topic, int minutesAgo) throws Exception {
    send(
        topic,
        ControlRecords.endOfSnapshotKey(List.of()),
        ControlRecords.endOfSnapshot(0, List.of()),
        minutesAgo);
  }

  private static void send(String topic, byte[] key, byte[] value, int minutesAgo)
      throws Exception {
    producer.send(new ProducerRecord<>(topic, 0, NOW - minutesAgo * MINUTE, key, value)).get();
  }

  /** A subscription that has received its first response. */
  private static final class Subscriber {
    private final Iterator<SubscribeResponse> responses;
    private final List<Change> changes = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private String cursor;
    private int taken;

    Subscriber(SubscribeRequest.Builder request) {
      responses =
          ChangeServiceGrpc.newBlockingStub(channel)
              .withDeadlineAfter(1, TimeUnit.MINUTES)
              .subscribe(request.build());
      receive();
    }

    private void receive() {
      SubscribeResponse response = responses.next();
      changes.addAll(response.getChangesList());
      warnings.addAll(response.getWarningsList());
      cursor = response.getCursor();
    }

    /** Waits for further changes, and returns each as its generation, user and marks. */
    List<String> take(int count) {
      while (changes.size() < taken + count) {
        receive();
      }
      List<String> texts = changes.stream().skip(taken).map(Subscriber::text).toList();
      taken = changes.size();
      return texts;
    }

    private static String text(Change change) {
      return change.getGeneration()
          + " "
          + (change.getKind() == ChangeKind.SNAPSHOT_ENDED
              ? "end"
              : change.getKey().replaceAll(".*:\"(.*)\"}", "$1"))
          + (change.getSnapshot() ? " snapshot" : "")
          + (change.getReplayed() ? " replayed" : "");
    }
  }
}
