package io.byssus.engine.letters;

import com.google.protobuf.ByteString;
import io.byssus.keys.TableName;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.changes.v1.DeadLetter;
import io.byssus.proto.changes.v1.GetDeadLetterResponse;
import io.byssus.proto.changes.v1.ListDeadLettersResponse;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.TopicReader;
import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.ChangeTopics;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;

/**
 * Reads a topic of dead letters of any kind. Such a topic has one partition. Each call connects to
 * Kafka, and fails with LOG_UNAVAILABLE if Kafka does not respond.
 */
public final class DeadLetterReader {
  /** The header that names the table's topic, if the letter's record is from another topic. */
  public static final String TABLE_TOPIC = "table-topic";

  private static final Duration TIMEOUT = Duration.ofSeconds(8);
  private static final int MAX_TEXT_BYTES = 16 << 10;
  private static final int MAX_CONTENT_BYTES = 1 << 20;
  private static final int MAX_HEADERS = 100;

  private final KafkaClients kafka;
  private final String topic;

  /** The offset after the last letter that was read, and whether that letter was the last one. */
  public record Reached(long next, boolean end) {}

  public DeadLetterReader(KafkaClients kafka, String topic) {
    this.kafka = kafka;
    this.topic = topic;
  }

  /** Lists letters from an offset. A page also ends once it has 1 MiB. */
  public ListDeadLettersResponse list(long from, int max) {
    var page = ListDeadLettersResponse.newBuilder();
    Reached reached = read(from, max, record -> page.addLetters(letter(record)));
    int bytes = 0;
    for (int i = 0; i < page.getLettersCount(); i++) {
      if (bytes > MAX_CONTENT_BYTES) {
        return ListDeadLettersResponse.newBuilder()
            .addAllLetters(page.getLettersList().subList(0, i))
            .setNextPageToken("" + page.getLetters(i).getId())
            .build();
      }
      bytes += page.getLetters(i).getSerializedSize();
    }
    return reached.end() ? page.build() : page.setNextPageToken("" + reached.next()).build();
  }

  /** Returns the letter at an offset, with its record. */
  public Optional<GetDeadLetterResponse> open(long id) {
    List<ConsumerRecord<byte[], byte[]>> found = new ArrayList<>();
    read(id, 1, found::add);
    return found.stream().filter(record -> record.offset() == id).findFirst().map(this::content);
  }

  public Reached read(long from, int max, Consumer<ConsumerRecord<byte[], byte[]>> each) {
    try (var reader = new TopicReader(kafka, "byssus-dead-letters", TIMEOUT, Map.of())) {
      if (reader.partitions(topic).isEmpty()) {
        return new Reached(from, true);
      }
      TopicPartition only = new TopicPartition(topic, 0);
      long end = reader.end(only);
      long[] next = {Math.max(from, reader.start(only))};
      int[] left = {max};
      boolean all =
          reader.scan(
              only,
              next[0],
              end,
              record -> {
                if (left[0]-- == 0) {
                  return false;
                }
                each.accept(record);
                next[0] = record.offset() + 1;
                return true;
              });
      return new Reached(next[0], all);
    } catch (KafkaException e) {
      throw unavailable(e);
    }
  }

  private GetDeadLetterResponse content(ConsumerRecord<byte[], byte[]> record) {
    byte[] value = record.value() == null ? new byte[0] : record.value();
    var content =
        GetDeadLetterResponse.newBuilder()
            .setLetter(letter(record))
            .setValue(ByteString.copyFrom(value, 0, Math.min(value.length, MAX_CONTENT_BYTES)))
            // A signal cuts a larger event, and records its size.
            .setValueBytes(
                Math.max(
                    value.length, value.length == MAX_CONTENT_BYTES ? number(record, "bytes") : 0));
    Stream.of(record.headers().toArray())
        .limit(MAX_HEADERS)
        .forEach(header -> content.addHeaders(header.key() + ": " + text(header.value())));
    return content.build();
  }

  private DeadLetter letter(ConsumerRecord<byte[], byte[]> record) {
    String table = header(record, TABLE_TOPIC);
    return DeadLetter.newBuilder()
        .setId(record.offset())
        .setTable(inputName(table.isEmpty() ? header(record, "topic") : table))
        .setKey(text(record.key()))
        .setReason(header(record, "why"))
        .setFoundMs(record.timestamp())
        .setPartition((int) number(record, "partition"))
        .setOffset(number(record, "offset"))
        .build();
  }

  private String inputName(String input) {
    if (!Topics.isInternal(topic.substring(0, topic.indexOf('.')), input)) {
      return input;
    }
    // The topic of a sink's own copy has a longer prefix than others.
    int name = input.lastIndexOf('.', input.lastIndexOf('.') - 1) + 1;
    return new ChangeTopics(input.substring(0, name))
        .table(input)
        .map(TableName::toString)
        .orElse(input);
  }

  private static long number(ConsumerRecord<byte[], byte[]> record, String name) {
    String text = header(record, name);
    return text.matches("\\d{1,18}") ? Long.parseLong(text) : 0;
  }

  /**
   * Returns the last header of a name, which follows the input's own headers; empty if there is
   * none.
   */
  public static String header(ConsumerRecord<byte[], byte[]> record, String name) {
    Header header = record.headers().lastHeader(name);
    return header == null ? "" : text(header.value());
  }

  private static String text(byte[] bytes) {
    return bytes == null
        ? ""
        : new String(bytes, 0, Math.min(bytes.length, MAX_TEXT_BYTES), StandardCharsets.UTF_8);
  }

  /** The error for a failed access to dead letters. */
  public static ByssusException unavailable(Throwable cause) {
    return new ByssusException(
        ErrorCode.LOG_UNAVAILABLE,
        "failed to read or replay the dead letters: " + cause.getMessage(),
        cause);
  }
}
