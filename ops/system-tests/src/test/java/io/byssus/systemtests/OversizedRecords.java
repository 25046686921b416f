package io.byssus.systemtests;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.byssus.tables.TableRecord;
import io.byssus.tables.TableRecordReader;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Writes the record of an oversized row in the form of format 5, which sinks dead-letter. */
public final class OversizedRecords {
  private OversizedRecords() {}

  /** Writes it to a table's topic, which must exist. */
  public static void write(String kafka, String topic, String keyJson)
      throws ExecutionException, InterruptedException {
    byte[] key = keyJson.getBytes(UTF_8);
    byte[] value = "{\"op\":\"u\",\"after\":null,\"too_large\":2000000}".getBytes(UTF_8);
    var row = (TableRecord.TooLarge) TableRecordReader.read(key, value);
    var bytes = new ByteArraySerializer();
    try (var producer = new KafkaProducer<>(Map.of("bootstrap.servers", kafka), bytes, bytes)) {
      int partition = row.key().partition(producer.partitionsFor(topic).size());
      producer.send(new ProducerRecord<>(topic, partition, key, value)).get();
    }
  }
}
