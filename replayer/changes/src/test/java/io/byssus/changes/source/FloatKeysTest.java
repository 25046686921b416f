package io.byssus.changes.source;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.byssus.keys.TableName;
import io.byssus.mariadb.DatabaseServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Earlier releases on Java 17 wrote some floats with more digits, and so under other keys. */
@Tag("slow")
class FloatKeysTest {
  private static final TableName KEYED = new TableName("digits", "keyed");
  private static final TableName VALUED = new TableName("digits", "valued");

  @ParameterizedTest
  @CsvSource({"mariadb, FLOAT", "mysql, DOUBLE"})
  void onlyTablesWithFloatKeysAreReadAgainAndOnlyOnce(String engine, String type) throws Exception {
    DatabaseServer server = engine.equals("mysql") ? Servers.mysql() : Servers.mariadb();
    server.execute(
        "CREATE DATABASE digits",
        "CREATE TABLE digits.keyed(id " + type + " PRIMARY KEY)",
        "CREATE TABLE digits.valued(id INT PRIMARY KEY, v " + type + ")",
        "INSERT INTO digits.keyed VALUES (0.5), (1.5)");
    try (var capture = Capture.of("digits-" + engine, Capture.spec(server, "digits.*"))) {
      capture.untilReady();
      server.execute("INSERT INTO digits.valued VALUES (1, 0.5)");
      capture.until(record -> record.table().equals(VALUED) && !record.isEnd());

      capture.stopTask();
      repeatHistoryAsEarlierRelease(capture);
      // As after a change of digits, no change will name this row's key again.
      server.execute("SET sql_log_bin = 0", "DELETE FROM digits.keyed WHERE id = 1.5");
      List<Capture.Written> records = untilSnapshot(capture, KEYED);
      assertEquals(Set.of("0.5"), Mirror.of(KEYED, records).keySet());
      assertEquals(1, snapshots(records, VALUED));

      capture.stopTask();
      server.execute("ALTER TABLE digits.valued MODIFY v VARCHAR(30)");
      assertEquals(2, snapshots(untilSnapshot(capture, VALUED), KEYED));
    }
  }

  private static List<Capture.Written> untilSnapshot(Capture capture, TableName table)
      throws InterruptedException {
    return capture.until(record -> snapshots(List.of(record), table) == 1);
  }

  /** Repeats the schema history as earlier releases wrote it: without attributes of tables. */
  private static void repeatHistoryAsEarlierRelease(Capture capture) throws Exception {
    var history =
        new TopicPartition(capture.config().get("schema.history.internal.kafka.topic"), 0);
    Map<String, Object> settings = Map.of("bootstrap.servers", Servers.kafka().bootstrapServers());
    try (var consumer =
            new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        var producer =
            new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      consumer.assign(List.of(history));
      consumer.seekToBeginning(List.of(history));
      long end = consumer.endOffsets(List.of(history)).get(history);
      List<String> entries = new ArrayList<>();
      while (consumer.position(history) < end) {
        consumer.poll(Duration.ofSeconds(1)).forEach(record -> entries.add(record.value()));
      }
      for (String entry : entries) {
        JsonNode json = new ObjectMapper().readTree(entry);
        json.findParents("attributes")
            .forEach(table -> ((ObjectNode) table).putArray("attributes"));
        producer.send(new ProducerRecord<>(history.topic(), json.toString())).get();
      }
    }
  }

  private static long snapshots(List<Capture.Written> records, TableName table) {
    return records.stream()
        .filter(r -> r.table().equals(table) && r.isEnd() && r.partition() == 0)
        .count();
  }
}
