package io.byssus.engine.streams;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.primitives.Ints;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.kafka.EmbeddedKafka;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import io.byssus.testkit.SmallDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.processor.api.ContextualProcessor;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.state.KeyValueBytesStoreSupplier;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.Stores;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An application stores its input, and counts the store's entries with a scan on request. */
@Tag("slow")
final class DamagedStateTest {
  private static final String NAME = "test.application";
  private static final String STORE = "state";
  private static final TopicPartition INPUT = new TopicPartition("input", 0);
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final int ENTRIES = 2_000;

  @TempDir private Path folder;
  private final BlockingQueue<Integer> counts = new LinkedBlockingQueue<>();
  private Function<String, KeyValueBytesStoreSupplier> stores = CheckedStores::new;
  private EmbeddedKafka broker;
  private KafkaClients kafka;
  private Topics topics;
  private StreamsLoop loop;
  private int stored;
  private long sent;

  /** If positive, entries are counted by looking up this many keys, instead of by a scan. */
  private volatile int lookups;

  private interface Damage {
    void apply() throws IOException;
  }

  private final class Counting implements StreamsLoop.Application {
    @Override
    public KafkaStreams prepare(Topics opened, Properties settings) {
      var bytes = Serdes.ByteArray();
      var builder = new StreamsBuilder();
      builder.addStateStore(Stores.keyValueStoreBuilder(stores.apply(STORE), bytes, bytes));
      builder.stream(INPUT.topic(), Consumed.with(bytes, bytes)).process(Counter::new, STORE);
      return new KafkaStreams(builder.build(), settings);
    }

    @Override
    public void look(KafkaStreams streams) {}
  }

  private final class Counter extends ContextualProcessor<byte[], byte[], Void, Void> {
    @Override
    public void process(Record<byte[], byte[]> record) {
      KeyValueStore<byte[], byte[]> store = context().getStateStore(STORE);
      if (record.key() == null && lookups > 0) {
        IntStream keys = IntStream.range(0, lookups);
        counts.add((int) keys.filter(key -> store.get(Ints.toByteArray(key)) != null).count());
      } else if (record.key() == null) {
        counts.add(SortedStore.unbuffered(store).page(null, null, Integer.MAX_VALUE).size());
      } else {
        store.put(record.key(), record.value());
      }
    }
  }

  @BeforeEach
  void startKafka() throws IOException {
    broker = EmbeddedKafka.start(folder.resolve("kafka"));
    kafka = new KafkaClients(broker.bootstrapServers());
    topics = kafka.topics("test");
    topics.create(INPUT.topic(), 1, Map.of());
  }

  @AfterEach
  void stop() {
    if (loop != null) {
      loop.close();
    }
    topics.close();
    broker.close();
  }

  @Test
  void everyKindOfDamageIsRepairedFromTheChangelog() throws Exception {
    store(ENTRIES, 100);
    start();
    assertEquals(ENTRIES, count());

    Map<String, Damage> kinds =
        Map.of(
            "a flipped byte", () -> flip(largest(".sst")),
            "a truncated table", () -> truncate(largest(".sst")),
            "a deleted table", () -> Files.delete(largest(".sst")),
            "a damaged manifest", () -> flip(largest("MANIFEST-")),
            "a deleted pointer to the manifest", () -> Files.delete(largest("CURRENT")));
    for (var kind : kinds.entrySet()) {
      assertEquals(ENTRIES, countAfter(kind.getValue()), kind.getKey());
      assertTrue(loop.restored() >= ENTRIES, kind.getKey());
    }
    // Last, because this scan puts the files' blocks into the cache that all stores share.
    assertEquals(ENTRIES, countAfter(() -> {}));
    assertEquals(0, loop.restored(), "intact state must be kept");
  }

  @Test
  void lookupsTakeNeitherEmptyNorUncachedNorDamagedEntriesForAbsent() throws Exception {
    lookups = 3 * ENTRIES;
    store(ENTRIES, 100);
    store(ENTRIES, 0);
    start();
    assertEquals(2 * ENTRIES, count());
    assertEquals(2 * ENTRIES, countAfter(() -> flip(largest(".sst"))));
    assertTrue(loop.restored() >= 2 * ENTRIES);
    assertEquals(2 * ENTRIES, countAfter(() -> {}));
    assertEquals(0, loop.restored());
  }

  /** If this fails after an upgrade of Kafka, {@link CheckedStores} may be obsolete. */
  @Test
  void kafkasOwnStoreReturnsAnIncompleteScan() throws Exception {
    stores = Stores::persistentKeyValueStore;
    store(ENTRIES, 100);
    start();
    assertEquals(ENTRIES, count());
    assertTrue(countAfter(() -> flip(largest(".sst"))) < ENTRIES);
  }

  @Test
  void aFullDiskIsNamedAndTheApplicationResumes() throws Exception {
    try (SmallDisk disk = SmallDisk.mount(caches(), 64)) {
      store(ENTRIES, 100);
      start();
      assertEquals(ENTRIES, count());
      disk.fill();
      // More than a store's write buffers hold.
      store(ENTRIES, 8_000);
      await().atMost(TIMEOUT).until(loop::problem, text -> text.contains(caches() + " is full"));

      disk.free();
      assertEquals(2 * ENTRIES, count());
      await().atMost(TIMEOUT).until(loop::problem, String::isEmpty);
      loop.close();
    }
  }

  private Path caches() {
    return folder.resolve("caches");
  }

  private void start() {
    var context =
        new ReplayerContext(
            "test",
            null,
            kafka,
            null,
            null,
            null,
            null,
            caches(),
            Optional.empty(),
            Optional.empty(),
            () -> {});
    loop = new StreamsLoop(NAME, new Counting(), context);
    loop.start();
  }

  private int countAfter(Damage damage) throws Exception {
    loop.close();
    damage.apply();
    start();
    return count();
  }

  private void store(int entries, int valueBytes) {
    try (var producer = kafka.producer("test", Map.of())) {
      for (int i = 0; i < entries; i++, sent++) {
        byte[] key = Ints.toByteArray(stored++);
        var _ = producer.send(new ProducerRecord<>(INPUT.topic(), key, new byte[valueBytes]));
      }
    }
  }

  private int count() throws Exception {
    counts.clear();
    try (var producer = kafka.producer("test", Map.of())) {
      producer.send(new ProducerRecord<>(INPUT.topic(), new byte[1])).get();
      sent++;
    }
    Integer count = counts.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    assertNotNull(count, loop::problem);
    await().atMost(TIMEOUT).until(() -> topics.committed(NAME).getOrDefault(INPUT, 0L) == sent);
    return count;
  }

  private Path largest(String namePart) throws IOException {
    try (Stream<Path> files = Files.walk(caches())) {
      return files
          .filter(file -> file.getFileName().toString().contains(namePart))
          .max(Comparator.comparingLong(file -> file.toFile().length()))
          .orElseThrow();
    }
  }

  private static void flip(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length / 2] ^= 0x55;
    Files.write(file, bytes);
  }

  private static void truncate(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    Files.write(file, Arrays.copyOf(bytes, bytes.length / 2));
  }
}
