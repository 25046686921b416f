package io.byssus.sinks;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.definitions.DefinitionName;
import io.byssus.engine.letters.DeadLetterReader;
import io.byssus.kafka.EmbeddedKafka;
import io.byssus.keys.TableName;
import io.byssus.proto.changes.v1.DeadLetter;
import io.byssus.proto.changes.v1.ListDeadLettersResponse;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.DocumentNotifications;
import io.byssus.tables.SnapshotRequest;
import io.byssus.tables.TableInput;
import io.byssus.wal.DeadLetterAppender;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class SinkLettersTest {
  private static final TableName ORDERS = new TableName("shop", "orders");
  private static final DefinitionName SHOP = new DefinitionName("ChangeSource", "shop");
  private static final ChangeTopics SOURCE = ChangeTopics.of("test", "shop", 3);

  @TempDir static Path directory;
  private static EmbeddedKafka kafka;
  private static KafkaClients config;
  private static SinkLetters letters;

  @BeforeAll
  static void start() throws Exception {
    kafka = EmbeddedKafka.start(directory);
    config = new KafkaClients(kafka.bootstrapServers());
    letters = new SinkLetters(config);
    create(SOURCE.requests());
  }

  @AfterAll
  static void stop() {
    kafka.close();
  }

  @Test
  void aSinkWithoutDeadLettersHasNone() throws Exception {
    String none = new SinkNames("test", "none", 4).deadLetters();
    assertEquals(
        ListDeadLettersResponse.getDefaultInstance(),
        new DeadLetterReader(config, none).list(0, 100));
    assertEquals(0, letters.replayRows(none, SHOP));
  }

  @Test
  void lettersAreListedInPagesWithTheirReasons(TestInfo test) throws Exception {
    String topic = topic(test);
    bury(topic, "{\"id\":1}", "{\"id\":2}", "{\"id\":3}");

    ListDeadLettersResponse first = new DeadLetterReader(config, topic).list(0, 2);
    assertEquals(List.of("{\"id\":1}", "{\"id\":2}"), keys(first));
    DeadLetter letter = first.getLetters(1);
    assertEquals("shop.orders", letter.getTable());
    assertEquals("too large", letter.getReason());
    assertEquals(7, letter.getPartition());
    assertEquals(101, letter.getOffset());

    ListDeadLettersResponse rest =
        new DeadLetterReader(config, topic).list(Long.parseLong(first.getNextPageToken()), 2);
    assertEquals(List.of("{\"id\":3}"), keys(rest));
    assertEquals("", rest.getNextPageToken());
  }

  @Test
  void aReplayAsksForASnapshotOfTheRowsOnceAndTheLettersAreGone(TestInfo test) throws Exception {
    String topic = topic(test);
    bury(topic, "{\"id\":1,\"line\":1}", "{\"id\":1,\"line\":2}", "{\"id\":17,\"line\":1}");
    int before = requests().size();

    assertEquals(3, letters.replayRows(topic, SHOP));
    assertEquals(List.of(), keys(new DeadLetterReader(config, topic).list(0, 100)));
    assertEquals(0, letters.replayRows(topic, SHOP));
    List<SnapshotRequest> asked = requests();
    assertEquals(
        List.of(new SnapshotRequest(Optional.of(ORDERS), List.of("1", "17"))),
        asked.subList(before, asked.size()));

    bury(topic, "{\"id\":1,\"line\":2}");
    assertEquals(
        List.of("{\"id\":1,\"line\":2}"), keys(new DeadLetterReader(config, topic).list(0, 100)));
  }

  @Test
  void whereARowCannotBeNamedItsTableIsReadAnew(TestInfo test) throws Exception {
    String topic = topic(test);
    bury(topic, "{\"id\":1}", "no JSON");
    letters.replayRows(topic, SHOP);
    List<SnapshotRequest> asked = requests();
    assertEquals(new SnapshotRequest(Optional.of(ORDERS), List.of()), asked.get(asked.size() - 1));
  }

  @Test
  void documentsOfAViewAreNotifiedAnew(TestInfo test) throws Exception {
    String topic = topic(test);
    var view = TableInput.derived(new DefinitionName(TableInput.VIEW, "pages"));
    ChangeTopics viewTopics = TableInput.topics("test", view.from(), 5);
    create(DocumentNotifications.topic(viewTopics));
    bury(topic, viewTopics.topic(view.table()), 0, "{\"id\":\"1\"}");
    assertEquals(1, letters.replayRows(topic, new DefinitionName("View", "pages")));
    List<String> notified = new ArrayList<>();
    read(
        DocumentNotifications.topic(viewTopics),
        record -> {
          assertArrayEquals(DocumentNotifications.forced(), record.value());
          notified.add(new String(record.key(), StandardCharsets.UTF_8));
        });
    assertEquals(List.of("{\"id\":\"1\"}"), notified);
    assertEquals(List.of(), keys(new DeadLetterReader(config, topic).list(0, 100)));
  }

  private static List<String> keys(ListDeadLettersResponse page) {
    return page.getLettersList().stream().map(DeadLetter::getKey).toList();
  }

  private static String topic(TestInfo test) throws Exception {
    String topic =
        new SinkNames("test", test.getTestMethod().orElseThrow().getName(), 4).deadLetters();
    create(topic);
    return topic;
  }

  private static void create(String topic) throws Exception {
    try (Admin admin = Admin.create(config.with(Map.of()))) {
      new Topics(admin, "test").create(topic, 1, Map.of());
    }
  }

  private static void bury(String topic, String... keys) {
    bury(topic, SOURCE.topic(ORDERS), 7, keys);
  }

  private static void bury(String topic, String from, int partition, String... keys) {
    try (DeadLetterAppender appender = new DeadLetterAppender(config, topic)) {
      for (int i = 0; i < keys.length; i++) {
        var record =
            new ConsumerRecord<>(
                from,
                partition,
                100 + i,
                keys[i].getBytes(StandardCharsets.UTF_8),
                "{}".getBytes(StandardCharsets.UTF_8));
        appender.append(record, "too large").join();
      }
    }
  }

  private static List<SnapshotRequest> requests() {
    List<SnapshotRequest> requests = new ArrayList<>();
    read(SOURCE.requests(), record -> requests.add(SnapshotRequest.fromJson(record.value())));
    return requests;
  }

  private static void read(String topic, Consumer<ConsumerRecord<byte[], byte[]>> each) {
    var bytes = new ByteArrayDeserializer();
    var only = new TopicPartition(topic, 0);
    try (var consumer = new KafkaConsumer<>(config.with(Map.of()), bytes, bytes)) {
      consumer.assign(List.of(only));
      consumer.seekToBeginning(List.of(only));
      long end = consumer.endOffsets(List.of(only)).get(only);
      while (consumer.position(only) < end) {
        consumer.poll(Duration.ofSeconds(1)).forEach(each);
      }
    }
  }
}
