package io.byssus.fakes;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.kafka.EmbeddedKafka;
import io.byssus.kafka.KafkaAdmin;
import io.byssus.model.ByssusException;
import io.byssus.proto.internal.v1.LogIdentity;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import io.byssus.wal.HaltReason;
import io.byssus.wal.KafkaWal;
import io.byssus.wal.LogEntry;
import io.byssus.wal.ReplayTarget;
import io.byssus.wal.Replayer;
import io.byssus.wal.Wal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the real log satisfies the contract that {@link InMemoryWal} imitates. */
@Tag("integration")
class KafkaWalContractTest extends WalContract {
  private static final int SHARDS = 3;

  /** The contract does not use this shard. */
  private static final int SPARE_SHARD = 2;

  @TempDir static Path directory;
  private static EmbeddedKafka kafka;
  private static int topicCount;

  private final KafkaClients clients = new KafkaClients(kafka.bootstrapServers());
  private LogIdentity identity;
  private KafkaWal wal;

  @BeforeAll
  static void startKafka() throws Exception {
    kafka = EmbeddedKafka.start(directory.resolve("kafka"));
  }

  @AfterAll
  static void stopKafka() {
    kafka.close();
  }

  @BeforeEach
  void open() throws Exception {
    String topic = "wal-" + topicCount++;
    try (KafkaAdmin admin = KafkaAdmin.connect(kafka.bootstrapServers())) {
      Topics topics = new Topics(admin.client(), "test");
      topics.create(topic, SHARDS, Map.of("message.timestamp.type", "LogAppendTime"));
      identity =
          LogIdentity.newBuilder()
              .setTopic(topic)
              .setKafkaClusterId(kafka.clusterId())
              .setTopicId(topics.describe(topic).orElseThrow().topicId().toString())
              .build();
    }
    wal = new KafkaWal(clients, identity, SHARDS);
    wal.firstLook().get(30, TimeUnit.SECONDS);
    assertTrue(!wal.shut(0) && !wal.shut(1));
    // The first append fails if the producer does not get the topic's metadata within one second.
    Awaitility.await()
        .atMost(Duration.ofSeconds(60))
        .pollDelay(Duration.ZERO)
        .ignoreExceptionsMatching(
            e ->
                e.getCause() instanceof ByssusException error
                    && error.code().retryAfter().isPresent())
        .until(() -> wal.append(SPARE_SHARD, record(0)).get() >= 0);
  }

  @AfterEach
  void close() {
    wal.close();
  }

  @Override
  Wal wal() {
    return wal;
  }

  @Override
  List<LogEntry> read(int shard, long from, int count) {
    List<LogEntry> entries = new CopyOnWriteArrayList<>();
    try (Replayer replayer = new Replayer(clients, identity, SHARDS, 1)) {
      replayer.start(new Collector(shard, from, entries));
      Awaitility.await().atMost(Duration.ofSeconds(60)).until(() -> entries.size() >= count);
    }
    return entries;
  }

  @Override
  long end(int shard) {
    return 0;
  }

  private record Collector(int shard, long nextOffset, List<LogEntry> entries)
      implements ReplayTarget {
    @Override
    public int lastLeaderEpoch() {
      return -1;
    }

    @Override
    public void apply(List<LogEntry> batch) {
      entries.addAll(batch);
    }

    @Override
    public boolean isAwaited() {
      return false;
    }

    @Override
    public void onAwaited(Runnable action) {}

    @Override
    public void logEnd(long end, long askedNanos) {}

    @Override
    public void logRefused(String why) {}

    @Override
    public void logAccepted() {}

    @Override
    public void halted(HaltReason reason, String message) {}
  }
}
