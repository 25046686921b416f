package io.byssus.engine.streams;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.engine.OffsetBackup;
import io.byssus.kafka.EmbeddedKafka;
import io.byssus.runtime.Await;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import io.byssus.testkit.Seed;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.processor.api.ContextualProcessor;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.Stores;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

@Tag("slow")
final class StreamsLoopTest {
  private static final String NAME = "test.application";
  private static final TopicPartition INPUT = new TopicPartition("input", 0);
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  /** The loop checks twice a second, so it detects a stall after about 6 s. */
  private static final Duration STALL_TIMEOUT = Duration.ofSeconds(4);

  private static final Duration LONGER_THAN_A_STALL = Duration.ofSeconds(10);

  private final Logger logger = (Logger) LoggerFactory.getLogger(StreamsLoop.class);
  private final ListAppender<ILoggingEvent> warnings = new ListAppender<>();
  private final Stalling application = new Stalling();
  private final AtomicInteger reports = new AtomicInteger();
  private EmbeddedKafka broker;
  private KafkaClients kafka;
  private Topics topics;
  private ReplayerContext context;
  private StreamsLoop loop;

  /** Receives no records until it is restarted. */
  private final class Stalling implements StreamsLoop.Application {
    private final AtomicInteger starts = new AtomicInteger();
    private volatile KafkaStreams streams;
    private final AtomicInteger polls = new AtomicInteger();
    private volatile boolean paused;

    /** A topic that a second task processes at 50 records a second. */
    private volatile Optional<String> backlog = Optional.empty();

    /** Replaces the stalling topology. */
    private volatile Optional<Topology> topology = Optional.empty();

    @Override
    public KafkaStreams prepare(Topics opened, Properties settings) {
      boolean restarted = starts.incrementAndGet() > 1 || topology.isPresent();
      var backup = new OffsetBackup(kafka, "test", NAME);
      var gate = new RecordGate(Map.of(INPUT.topic(), record -> restarted));
      var builder = new StreamsBuilder();
      builder.stream(INPUT.topic(), Consumed.with(Serdes.ByteArray(), Serdes.ByteArray()))
          .foreach((key, value) -> {});
      backlog.ifPresent(
          topic ->
              builder.stream(topic, Consumed.with(Serdes.ByteArray(), Serdes.ByteArray()))
                  .foreach((key, value) -> backlog.ifPresent(still -> workSlowly())));
      streams =
          new BackupClients(kafka, backup, gate)
              .afterEachPoll(polls::incrementAndGet)
              .newStreams(topology.orElseGet(builder::build), settings);
      return streams;
    }

    @Override
    public void look(KafkaStreams running) {}

    @Override
    public boolean isPaused() {
      return paused;
    }
  }

  @BeforeEach
  void start(@TempDir Path folder) throws IOException {
    warnings.start();
    logger.addAppender(warnings);
    broker = EmbeddedKafka.start(folder.resolve("kafka"));
    kafka = new KafkaClients(broker.bootstrapServers());
    topics = kafka.topics("test");
    topics.create(INPUT.topic(), 1, Map.of());
    context =
        new ReplayerContext(
            "test",
            null,
            kafka,
            null,
            null,
            null,
            null,
            folder,
            Optional.empty(),
            Optional.empty(),
            reports::incrementAndGet);
    loop = new StreamsLoop(NAME, application, context, Duration.ofMillis(500), STALL_TIMEOUT);
  }

  @AfterEach
  void stop() {
    loop.close();
    topics.close();
    broker.close();
    logger.detachAppender(warnings);
  }

  @Test
  void aTaskThatCommitsNothingIsRestartedUnlessItIsPaused() throws Exception {
    send();
    application.paused = true;
    startLoop();
    assertNoRestart();

    application.paused = false;
    await().atMost(TIMEOUT).until(() -> topics.committed(NAME).getOrDefault(INPUT, 0L) > 0);
    assertEquals(2, application.starts.get());
    String warning = warnings.list.get(0).getFormattedMessage();
    for (String part :
        new String[] {"has stalled", "[0_0]", "RUNNING", "{input-0=1}", "StreamThread.runLoop"}) {
      assertTrue(warning.contains(part), warning);
    }
  }

  @Test
  void aTaskThatWaitsBehindTheBacklogOfAnotherHasNotStalled() throws Exception {
    send();
    createBacklog(900);
    startLoop();

    await().atMost(TIMEOUT).until(() -> !warnings.list.isEmpty());

    String warning = warnings.list.get(0).getFormattedMessage();
    assertTrue(
        warning.lines().anyMatch(line -> line.matches("committed .*backlog-0=900.*")), warning);
  }

  @Test
  void aSlowBacklogIsCommittedAtMostOnceASecondAndDelaysNoPoll() {
    createBacklog(4_000);
    var partition = new TopicPartition("backlog", 0);
    Set<Long> offsets = new ConcurrentSkipListSet<>();
    startLoop();
    await().atMost(TIMEOUT).until(() -> topics.committed(NAME).getOrDefault(partition, 0L) > 200);
    int polls = application.polls.get();
    long start = System.nanoTime();
    await()
        .atMost(TIMEOUT)
        .until(
            () -> {
              offsets.add(topics.committed(NAME).getOrDefault(partition, 0L));
              return offsets.size() == 8;
            });

    // Eight values span six intervals, and the first commit can become visible late.
    Duration elapsed = Duration.ofNanos(System.nanoTime() - start);
    assertTrue(elapsed.dividedBy(CommitInterval.WITH_BACKLOG) >= 5, offsets + " in " + elapsed);
    // A thread joins a rebalance only in a poll, and the records of one poll take 20 s.
    assertTrue(application.polls.get() >= polls + 3, "polls during " + offsets);
    application.backlog = Optional.empty();
    await().atMost(TIMEOUT).until(() -> topics.committed(NAME).get(partition) == 4_000);
  }

  /** Signals would lose state if a later Kafka version called the hook after the commit. */
  @Test
  void theCommitHookRunsInTheTransactionOfItsInput() throws Exception {
    String store = "state";
    var committedAtHook = new CompletableFuture<Map<TopicPartition, Long>>();
    var builder = new StreamsBuilder();
    builder.addStateStore(CommitHook.builder("hook"));
    builder.addStateStore(
        Stores.keyValueStoreBuilder(
            Stores.inMemoryKeyValueStore(store), Serdes.String(), Serdes.String()));
    builder.stream(INPUT.topic(), Consumed.with(Serdes.ByteArray(), Serdes.ByteArray()))
        .process(
            () ->
                new ContextualProcessor<byte[], byte[], Void, Void>() {
                  @Override
                  public void process(Record<byte[], byte[]> record) {
                    KeyValueStore<String, String> state = context().getStateStore(store);
                    context()
                        .<CommitHook>getStateStore("hook")
                        .beforeCommit(
                            () -> {
                              committedAtHook.complete(topics.committed(NAME));
                              state.put("key", "value");
                            });
                  }
                },
            "hook",
            store);
    application.topology = Optional.of(builder.build());
    send();
    startLoop();

    assertEquals(0, committedAtHook.get(1, TimeUnit.MINUTES).getOrDefault(INPUT, 0L));
    await().atMost(TIMEOUT).until(() -> topics.committed(NAME).getOrDefault(INPUT, 0L) == 1);
    // Without further input, no later transaction can commit the write.
    try (var consumer = kafka.consumer("test", Map.of())) {
      consumer.assign(List.of(new TopicPartition(NAME + "-" + store + "-changelog", 0)));
      assertFalse(consumer.poll(TIMEOUT).isEmpty());
    }
  }

  @Test
  void aPartitionWithoutAnOffsetHasAPositionBeforeTheFirstPoll() throws Exception {
    send();
    var clients =
        new BackupClients(kafka, new OffsetBackup(kafka, "test", NAME), new RecordGate(Map.of()));
    try (var consumer =
        clients.getConsumer(
            Map.of("client.id", NAME, "group.id", NAME, "auto.offset.reset", "none"))) {
      consumer.assign(List.of(INPUT));
      assertEquals(0, consumer.position(INPUT));
    }
  }

  @Test
  void aGateReleasesEachRecordOnceAndInOrderAcrossSeeksPausesAndRebalances() {
    int records = 6_000;
    createBacklog(records);
    var partition = new TopicPartition("backlog", 0);
    var limit = new AtomicLong();
    var gate = new RecordGate(Map.of("backlog", record -> record.offset() < limit.get()), true);
    var clients = new BackupClients(kafka, new OffsetBackup(kafka, "test", NAME), gate);
    var random = Seed.of("gate").random();
    var settings =
        Map.<String, Object>of("client.id", NAME, "group.id", NAME, "fetch.max.wait.ms", 10);
    try (var consumer = clients.getConsumer(settings)) {
      var listener =
          new ConsumerRebalanceListener() {
            @Override
            public void onPartitionsRevoked(Collection<TopicPartition> revoked) {
              long position = consumer.position(partition);
              consumer.commitSync(Map.of(partition, new OffsetAndMetadata(position)));
            }

            @Override
            public void onPartitionsAssigned(Collection<TopicPartition> added) {}
          };
      consumer.subscribe(List.of("backlog"), listener);
      for (long next = 0; next < records; ) {
        boolean paused = !consumer.assignment().isEmpty() && random.nextInt(5) == 0;
        if (paused) {
          consumer.pause(Set.of(partition));
        }
        limit.addAndGet(random.nextInt(100));
        var polled = consumer.poll(Duration.ofMillis(20));
        for (var record : polled) {
          assertEquals(next++, record.offset());
          assertTrue(record.offset() < limit.get() && !paused);
        }
        if (consumer.assignment().isEmpty()) {
          limit.set(next);
          continue;
        }
        assertEquals(next, consumer.position(partition));
        assertTrue(polled.isEmpty() || polled.nextOffsets().get(partition).offset() == next);
        consumer.resume(Set.of(partition));
        if (random.nextInt(20) == 0) {
          next = Math.max(0, next - random.nextInt(100));
          consumer.seek(partition, next);
        } else if (random.nextInt(20) == 0) {
          consumer.enforceRebalance();
        }
      }
    }
  }

  @Test
  void markersAndAbortedOrUncommittedRecordsAreNotInput() throws Exception {
    try (var producer = kafka.producer("test", Map.of("transactional.id", "test"))) {
      producer.initTransactions();
      producer.beginTransaction();
      send(producer);
      producer.commitTransaction();
      var processed = Map.of(INPUT, new OffsetAndMetadata(1));
      topics.admin().alterConsumerGroupOffsets(NAME, processed).all().get();
      producer.beginTransaction();
      send(producer);
      producer.abortTransaction();
      producer.beginTransaction();
      send(producer);
      startLoop();
      assertNoRestart();
    }
  }

  @Test
  void aRunningApplicationIsReportedLongBeforeTheNextCheck() {
    loop = new StreamsLoop(NAME, application, context, Duration.ofHours(1), STALL_TIMEOUT);

    startLoop();

    await().atMost(TIMEOUT).until(() -> reports.get() == 1);
  }

  @Test
  void aKafkaOutageIsNotAStall() throws Exception {
    send();
    application.paused = true;
    startLoop();
    try (Topics impatient = kafka.topics("test", Duration.ofSeconds(2))) {
      // Without a timeout, every call is a check.
      var stalls = new StallDetector(NAME, impatient, kafka, Duration.ZERO);
      await()
          .atMost(TIMEOUT)
          .until(() -> stalls.check(application.streams, false, Map.of()).isPresent());
      broker.close();
      assertEquals(KafkaStreams.State.RUNNING, application.streams.state());
      assertEquals(Optional.empty(), stalls.check(application.streams, false, Map.of()));
    }
  }

  private void createBacklog(int records) {
    topics.create("backlog", 1, Map.of());
    try (var producer = kafka.producer("test", Map.of())) {
      for (int i = 0; i < records; i++) {
        var _ = producer.send(new ProducerRecord<>("backlog", new byte[1]));
      }
    }
    application.backlog = Optional.of("backlog");
  }

  private static void workSlowly() {
    try {
      Await.pause(Duration.ofMillis(20));
    } catch (InterruptedException e) {
      throw new InterruptException(e);
    }
  }

  private void startLoop() {
    loop.start();
    await().atMost(TIMEOUT).until(() -> loop.problem().isEmpty());
  }

  private void assertNoRestart() {
    await().during(LONGER_THAN_A_STALL).atMost(TIMEOUT).until(() -> application.starts.get() == 1);
  }

  private void send() throws ExecutionException, InterruptedException {
    try (var producer = kafka.producer("test", Map.of())) {
      send(producer);
    }
  }

  private static void send(KafkaProducer<byte[], byte[]> producer)
      throws ExecutionException, InterruptedException {
    producer.send(new ProducerRecord<>(INPUT.topic(), new byte[1])).get();
  }
}
