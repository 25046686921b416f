package io.byssus.systemtests.compat;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.cli.ByssusMain;
import io.byssus.client.ByssusClient;
import io.byssus.client.mergequeue.ChangeState;
import io.byssus.client.mergequeue.NewChange;
import io.byssus.cluster.ChildProcess;
import io.byssus.cluster.JavaCommand;
import io.byssus.cluster.JvmShape;
import io.byssus.cluster.NodeRole;
import io.byssus.demo.MergeQueueProject;
import io.byssus.mariadb.EmbeddedMariaDb;
import io.byssus.proto.kv.v1.IncrementRequest;
import io.byssus.proto.kv.v1.KvServiceGrpc;
import io.byssus.proto.kv.v1.PutRequest;
import io.byssus.systemtests.TestCluster;
import io.byssus.systemtests.Topics;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.awaitility.Awaitility;

/**
 * One definition of every kind, and the outside systems that they use: a database, a git repository
 * with a merge-queue worker, and a file with its connector.
 */
final class Workload implements AutoCloseable {
  static final String QUEUE = "project";

  private static final TopicPartition LINES = new TopicPartition("lines", 0);
  private static final String DEFINITIONS =
      """
      apiVersion: byssus/v1
      kind: ChangeSource
      metadata: {name: shop}
      spec:
        mariadb: {address: "127.0.0.1:%d", user: %s, passwordFile: shop}
        tables: [shop.*]
      ---
      apiVersion: byssus/v1
      kind: Sink
      metadata: {name: shop}
      spec: {from: shop}
      ---
      apiVersion: byssus/v1
      kind: Verification
      metadata: {name: shop}
      spec: {sink: shop, every: 1m}
      ---
      apiVersion: byssus/v1
      kind: View
      metadata: {name: orders}
      spec:
        from: shop
        partitions: 2
        table: shop.orders
        joins: [{name: customer, one: shop.customers, by: customer_id}]
      ---
      apiVersion: byssus/v1
      kind: Signal
      metadata: {name: clicks}
      spec: {topic: events, id: event.id, keepLast: 2}
      ---
      apiVersion: byssus/v1
      kind: Session
      metadata: {name: visits}
      spec: {topic: events, id: event.id, gap: 6h}
      ---
      apiVersion: byssus/v1
      kind: Session
      metadata: {name: chained}
      spec: {signal: clicks, gap: 6h, partitions: 1}
      ---
      apiVersion: byssus/v1
      kind: Segment
      metadata: {name: fans}
      spec:
        topic: events
        id: event.id
        enter: event.what == 'film'
        exit: event.what == 'logout'
        lasts: 24h
      ---
      apiVersion: byssus/v1
      kind: Connector
      metadata: {name: lines}
      spec:
        class: %s
        config: {file: "%s", topic: lines}
      ---
      """;

  private final TestCluster cluster;
  private final ByssusClient client;
  private final ManagedChannel channel;
  private final Path file;
  private final MergeQueueProject project;
  private final ChildProcess worker;
  private final EmbeddedMariaDb database;
  private final Instant firstEvent = Instant.now().minus(Duration.ofMinutes(10));

  Workload(TestCluster cluster, ByssusClient client) throws Exception {
    this.cluster = cluster;
    this.client = client;
    channel =
        NettyChannelBuilder.forTarget("dns:///" + cluster.processes().address("dispatcher-1"))
            .usePlaintext()
            .build();
    Path folder = cluster.directory();
    Files.writeString(folder.resolve("secrets/shop"), EmbeddedMariaDb.CAPTURE_PASSWORD);
    try (Topics topics = new Topics(cluster.kafka())) {
      topics.create(LINES.topic(), 1);
      topics.create("events", 2);
    }
    file = Files.createFile(folder.resolve("lines.txt"));
    project =
        MergeQueueProject.create(
            folder.resolve("project.git"), Collections.nCopies(3, MergeQueueProject.Kind.PLAIN));
    worker = new ChildProcess("worker", folder.resolve("worker.log"));
    database = EmbeddedMariaDb.start(folder.resolve("mariadb"));
  }

  String definitions() {
    return DEFINITIONS.formatted(
            database.port(), EmbeddedMariaDb.CAPTURE_USER, FileLinesConnector.class.getName(), file)
        + project.definition(QUEUE);
  }

  /** For calls that the SDK makes only in a form that some releases lack. */
  Channel channel() {
    return channel;
  }

  /** Writes a greeting, and a counter with the sum 41. */
  void writePlainRecords() {
    var kv = KvServiceGrpc.newBlockingStub(channel);
    var put = PutRequest.newBuilder().setNamespace("plain").setValue(copyFromUtf8("hello"));
    put.getKeyBuilder().setPartitionKey(copyFromUtf8("greeting")).setSortKey(copyFromUtf8("en"));
    // A dispatcher that has just started refuses writes.
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .ignoreException(StatusRuntimeException.class)
        .untilAsserted(() -> kv.put(put.build()));
    var increment = IncrementRequest.newBuilder().setNamespace("plain").setDelta(41);
    increment.getKeyBuilder().setPartitionKey(copyFromUtf8("counter"));
    kv.increment(increment.build());
  }

  void sql(String... statements) {
    database.execute(statements);
  }

  /** Sends an event; its number determines its id and its time. */
  void sendEvent(int number, String user, String what) {
    String event =
        "{\"id\": \"e%d\", \"user\": \"%s\", \"what\": \"%s\", \"time\": %d}"
            .formatted(number, user, what, firstEvent.plusSeconds(number).toEpochMilli());
    client.signals().send("events", List.of(event));
  }

  /** Appends a line to the connector's file. */
  void appendLine(String line) throws IOException {
    Files.write(file, (line + "\n").getBytes(UTF_8), StandardOpenOption.APPEND);
  }

  /** The lines that the connector has committed to its topic. */
  List<String> copiedLines() {
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(
            Map.of("bootstrap.servers", cluster.kafka(), "isolation.level", "read_committed"),
            new StringDeserializer(),
            new StringDeserializer())) {
      consumer.assign(List.of(LINES));
      consumer.seekToBeginning(List.of(LINES));
      long end = consumer.endOffsets(List.of(LINES)).get(LINES);
      List<String> lines = new ArrayList<>();
      while (consumer.position(LINES) < end) {
        // The worker's converter writes each line as a JSON string.
        consumer
            .poll(Duration.ofMillis(200))
            .forEach(record -> lines.add(record.value().replace("\"", "")));
      }
      return lines;
    }
  }

  /** Starts the merge-queue worker from a build; replaces a running one and keeps its data. */
  void startWorker(String classPath) throws IOException {
    worker.kill();
    JavaCommand command =
        new JavaCommand(
            JvmShape.shortLived(96),
            Map.of(),
            ByssusMain.class.getName(),
            List.of(
                "mq",
                "worker",
                QUEUE,
                "--endpoint=" + cluster.processes().addresses(NodeRole.DISPATCHER).get(0),
                "--name=worker",
                "--data=" + cluster.directory().resolve("worker"),
                "--exit-with-stdin"));
    worker.start(command.words(), Map.of("CLASSPATH", classPath));
  }

  /** Enqueues one of the project's three changes; they are numbered from 1, as in the queue. */
  void enqueue(int number) {
    MergeQueueProject.Proposal change = project.proposals().get(number - 1);
    client
        .mergeQueue(QUEUE)
        .enqueue(NewChange.of(change.commit(), change.title(), change.author()));
  }

  /** Waits until a change has landed, and checks that it is the tip of the branch. */
  void awaitLanded(int number, Duration timeout) throws Exception {
    var change = client.mergeQueue(QUEUE).awaitEnd(number, timeout);
    assertEquals(ChangeState.LANDED, change.state(), () -> change + "\n" + worker.logTail(20));
    assertEquals(
        MergeQueueProject.git(project.repository(), "", "rev-parse", "refs/heads/main"),
        change.landedAs());
  }

  @Override
  public void close() {
    channel.shutdownNow();
    try {
      worker.close();
    } finally {
      database.close();
    }
  }
}
