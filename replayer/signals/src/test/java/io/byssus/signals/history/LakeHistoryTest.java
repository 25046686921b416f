package io.byssus.signals.history;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.definitions.CopiedTopic;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.engine.streams.StreamsSettings;
import io.byssus.files.DataFile;
import io.byssus.files.FileStore;
import io.byssus.kafka.EmbeddedKafka;
import io.byssus.runtime.Await;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.TopicReader;
import io.byssus.runtime.kafka.Topics;
import io.byssus.runtime.kafka.WriteOnceRecord;
import io.byssus.signals.remote.CopyStarts;
import io.byssus.signals.spec.SignalSpec;
import io.byssus.snapshots.ObjectStore;
import io.byssus.snapshots.StoreConfig;
import io.byssus.testkit.S3Process;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Timeout(240)
final class LakeHistoryTest {
  private static final long TIME_MS = 1_700_000_000_000L;

  @TempDir static Path folder;
  private static S3Process server;
  private static ObjectStore bucket;
  private static EmbeddedKafka broker;
  private static KafkaClients kafka;
  private static Topics topics;

  private final List<String> progress = new CopyOnWriteArrayList<>();
  private String secret = S3Process.SECRET_KEY;

  @BeforeAll
  static void start() throws IOException {
    server = S3Process.start(folder.resolve("s3"));
    bucket =
        new StoreConfig(
                server.createBucket("lake"),
                Optional.of(server.endpoint()),
                Optional.of(S3Process.REGION),
                Optional.of(server.credentialsFile()),
                1)
            .open();
    broker = EmbeddedKafka.start(folder.resolve("kafka"));
    kafka = new KafkaClients(broker.bootstrapServers());
    topics = kafka.topics("test");
    topics.create("events", 1, Map.of());
  }

  @AfterAll
  static void stop() {
    if (server != null) {
      topics.close();
      broker.close();
      bucket.close();
      server.close();
    }
  }

  private List<String> copy(String name) throws InterruptedException {
    String yaml =
        """
        {apiVersion: byssus/v1, kind: Signal, metadata: {name: a}, spec: {
          topic: events, id: event.id, history: ['s3://lake/%s'],
          s3: {region: %s, endpoint: '%s', accessKeyIdFile: id, secretAccessKeyFile: key}}}
        """
            .formatted(name, S3Process.REGION, server.endpoint());
    return new LakeHistory(
            topics,
            kafka,
            Map.of("id", S3Process.ACCESS_KEY, "key", secret)::get,
            Definitions.readStored(yaml, SignalSpec.KIND).sources().get(0),
            new HistoryGap(topics, "events", Optional.empty(), Optional.empty(), Clock.systemUTC()),
            topics.create(name, 4, StreamsSettings.KEPT))
        .copy(() -> false, progress::add);
  }

  private static List<String> events(int from, int to, String more) {
    return IntStream.range(from, to)
        .mapToObj(id -> "{\"id\":%d,\"time\":%d%s}".formatted(id, TIME_MS + id, more))
        .toList();
  }

  private static byte[] gzip(int from, int to) throws IOException {
    var bytes = new ByteArrayOutputStream();
    try (var out = new GZIPOutputStream(bytes)) {
      out.write(String.join("\n", events(from, to, "")).getBytes(UTF_8));
    }
    return bytes.toByteArray();
  }

  private static List<String> copied(String topic) {
    List<String> found = new ArrayList<>();
    try (var reader = new TopicReader(kafka, "test")) {
      reader.scanAll(topics.partitions(topic), one -> found.add(new String(one.value(), UTF_8)));
    }
    return found;
  }

  private void assertFails(String name, String reason) {
    String message = assertThrows(RuntimeException.class, () -> copy(name)).getMessage();
    assertTrue(message.contains(reason), message);
  }

  @Test
  void twoReplayersCopyEachEventOnceAndFindTheGap() throws Exception {
    Path parquet = folder.resolve("rows");
    try (var duck = DriverManager.getConnection("jdbc:duckdb:");
        var sql = duck.createStatement()) {
      sql.execute(
          "COPY (SELECT range AS id, %d + range AS time FROM range(12000)) TO '%s' (FORMAT parquet)"
              .formatted(TIME_MS, parquet));
    }
    bucket.put("shared/day=1/0000_part_00", parquet);
    for (int id = 12_000; id < 21_000; id += 1_000) {
      bucket.put("shared/day=1/part-" + id + ".json.gz", gzip(id, id + 1_000));
    }
    bucket.put("shared/_SUCCESS", new byte[0]);
    var other = new FutureTask<>(() -> copy("shared"));
    new Thread(other).start();
    List<String> warnings = copy("shared");

    assertEquals(warnings, other.get());
    assertEquals(1, warnings.size());
    assertTrue(warnings.get(0).contains("event is from 2023-11-14T22:13:40.999Z"), warnings.get(0));
    assertEquals(21_000, copied("shared").size());
    assertEquals(Set.copyOf(events(0, 21_000, ",\"day\":\"1\"")), Set.copyOf(copied("shared")));
    assertTrue(progress.contains("copying history from S3: 10 of 10 files, 0 of 0 MiB"));
    secret = "withdrawn";
    assertEquals(warnings, copy("shared"));
  }

  @Test
  void aCopyResumesWithinAFileAndFollowsARewriteOfTheFolder() throws Exception {
    byte[] damaged = gzip(1_000, 14_000);
    damaged[damaged.length - 6] ^= 1;
    bucket.put("changing/a", gzip(0, 1_000));
    bucket.put("changing/b", damaged);
    bucket.put("changing/_SUCCESS", new byte[0]);
    assertFails("changing", "s3://lake/changing/b: Corrupt GZIP trailer");
    bucket.put("changing/0-added", gzip(14_000, 15_000));
    assertFails("changing", "Corrupt GZIP trailer");
    List<String> before = copied("changing");
    assertEquals(before.size(), Set.copyOf(before).size());
    assertTrue(before.containsAll(events(1_000, 11_000, "")));
    assertTrue(events(0, 11_000, "").containsAll(Set.copyOf(before)));

    bucket.delete("changing/0-added");
    bucket.delete("changing/b");
    assertFails("changing", "changing/b was deleted during the copy of 'history', and no new file");
    bucket.delete("changing/_SUCCESS");
    bucket.put("changing/c", gzip(1_000, 2_000));
    assertFails("changing", "so a job is probably rewriting the folder");
    bucket.put("changing/d", gzip(2_000, 14_000));
    bucket.put("changing/_SUCCESS", new byte[0]);
    assertTrue(copy("changing").get(1).contains("were replaced while they were copied"));

    assertEquals(Set.copyOf(events(0, 14_000, "")), Set.copyOf(copied("changing")));
    assertEquals(14_000 + 10_000, copied("changing").size());
  }

  @Test
  void theGapBeforeACopyIsThatOfTheOtherClustersTopic() throws Exception {
    var starts = new CopyStarts(kafka, topics, "test", new CopiedTopic("web", "clicks"));
    String copy = starts.of().copy("test");
    List<TopicPartition> partitions = topics.create(copy, 2, Map.of("retention.ms", "-1"));
    var gap =
        new HistoryGap(topics, copy, Optional.of(starts), Optional.empty(), Clock.systemUTC());
    var byTime = new FutureTask<>(() -> gap.find(Map.of(), TIME_MS, progress::add));
    new Thread(byTime).start();
    assertTrue(
        Await.until(Duration.ofMinutes(1), Duration.ofMillis(50), () -> !progress.isEmpty()));

    starts.store(
        topics.describe(copy).orElseThrow(), Map.of(partitions.get(0), 0L, partitions.get(1), 70L));
    try (var producer = kafka.producer("test", Map.of())) {
      producer.send(new ProducerRecord<>(copy, 0, TIME_MS - 1, null, new byte[1])).get();
      producer.send(new ProducerRecord<>(copy, 1, TIME_MS + 1, null, new byte[1])).get();
    }
    String warning = byTime.get().orElseThrow();
    assertTrue(warning.startsWith("the history of topic web/clicks may have a gap"), warning);
    assertTrue(warning.contains("only from 2023-11-14T22:13:20.001Z"), warning);
    assertEquals(Optional.empty(), gap.find(Map.of(), TIME_MS + 1, progress::add));
    assertEquals(
        Optional.empty(), gap.find(Map.of("clicks", Map.of(1, 70L)), TIME_MS, progress::add));
    warning = gap.find(Map.of("clicks", Map.of(1, 69L)), TIME_MS + 1, progress::add).orElseThrow();
    assertTrue(warning.contains("it ends before offset 69 of partition 1"), warning);
  }

  @Test
  void aWrongKeyOrAddressIsNamed() throws IOException {
    assertFails("absent", "no file matches this entry of 'history': s3://lake/absent");
    bucket.put("text/a.csv.gz", gzip(0, 1));
    assertFails("text", "a.csv.gz has an unsupported format");
    secret = "wrong";
    var e = assertThrows(UncheckedIOException.class, () -> copy("text"));
    assertTrue(e.getMessage().contains("access is denied"), e::getMessage);
  }

  @Test
  void theFirstListingIsKeptAlthoughItExceedsARecord() throws IOException {
    List<DataFile> files =
        IntStream.range(0, 40_000)
            .mapToObj(i -> new FileStore.Entry(UUID.randomUUID() + "", i, UUID.randomUUID() + ""))
            .map(DataFile::of)
            .collect(Collectors.toList());
    var first = new LakeListing(files, Set.of(), Set.of("s"), Map.of("t", Map.of(1, 2L)), 3);
    var second = new LakeListing(List.of(), Set.of(), Set.of(), Map.of(), 0);
    Function<String, WriteOnceRecord> records =
        key -> WriteOnceRecord.of(kafka, topics, "listings", key);
    assertEquals(first, first.propose(records, "0"));
    assertEquals(first, second.propose(records, "0"));
  }
}
