package io.byssus.sinks;

import io.byssus.definitions.DefinitionName;
import io.byssus.engine.letters.DeadLetterReader;
import io.byssus.engine.letters.DeadLetterReader.Reached;
import io.byssus.keys.RowKey;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.DocumentNotifications;
import io.byssus.tables.SnapshotRequest;
import io.byssus.tables.SnapshotRequests;
import io.byssus.tables.TableInput;
import io.byssus.tables.TableKind.Trait;
import io.byssus.tables.TableRecord;
import io.byssus.tables.TableRecordReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * Replays the dead letters of sinks. A letter is a copy of a record that a sink could not write.
 * Each call connects to Kafka, and fails with LOG_UNAVAILABLE if Kafka does not respond.
 *
 * <p>A letter itself is never written to the target: its row may have changed since, and a row that
 * is too large is not in it. Each route requests the row's current state instead, and then deletes
 * the letters. If it fails in between, the next call repeats the request.
 */
public final class SinkLetters {
  /** How many are replayed with one call. */
  static final int MAX_REPLAYED = 100_000;

  private static final String CLIENT_ID = "byssus-dead-letters";
  private static final Duration LIMIT = Duration.ofSeconds(8);

  private final KafkaClients kafka;

  public SinkLetters(KafkaClients kafka) {
    this.kafka = kafka;
  }

  /**
   * Replays the letters of a sink that writes the rows of a definition.
   *
   * @return the number of letters
   */
  long replayRows(String topic, DefinitionName from) throws InterruptedException {
    if (!TableInput.isDerived(from)) {
      return replayBySnapshots(topic);
    }
    return Trait.DOCUMENTS.holdsFor(from)
        ? replayByNotifications(
            topic,
            letter -> DocumentNotifications.topic(ChangeTopics.ofTable(header(letter, "topic"))))
        : replayInSink(topic);
  }

  /** Requests snapshots of the letters' rows from their change source. */
  private long replayBySnapshots(String topic) throws InterruptedException {
    Map<String, Set<String>> rows = new TreeMap<>();
    Batch batch =
        read(
            topic,
            letter ->
                addRow(
                    letter, rows.computeIfAbsent(header(letter, "topic"), t -> new TreeSet<>())));
    Map<ChangeTopics, List<SnapshotRequest>> requests = new HashMap<>();
    rows.forEach(
        (table, keys) -> {
          ChangeTopics topics = ChangeTopics.ofTable(table);
          boolean all = keys.contains("") || keys.size() > SnapshotRequest.MAX_KEYS;
          requests
              .computeIfAbsent(topics, t -> new ArrayList<>())
              .add(new SnapshotRequest(topics.table(table), all ? List.of() : List.copyOf(keys)));
        });
    for (Map.Entry<ChangeTopics, List<SnapshotRequest>> each : requests.entrySet()) {
      new SnapshotRequests(kafka).add(each.getKey(), each.getValue());
    }
    return batch.finish(end -> delete(topic, end));
  }

  /**
   * Writes each letter's key to a topic whose reader computes or sends the row again.
   *
   * @param destination returns that topic for a letter
   * @return the number of letters
   */
  public long replayByNotifications(
      String topic, Function<ConsumerRecord<byte[], byte[]>, String> destination) {
    List<ProducerRecord<byte[], byte[]>> notifications = new ArrayList<>();
    Batch batch =
        read(topic, letter -> notifications.add(notification(destination.apply(letter), letter)));
    send(notifications);
    return batch.finish(end -> delete(topic, end));
  }

  /** Requests that the sink reads the rows from its input again; see {@link #replayRequested}. */
  private long replayInSink(String topic) {
    return read(topic, letter -> {}).finish(end -> requestReplay(topic, end));
  }

  private Batch read(String topic, Consumer<ConsumerRecord<byte[], byte[]>> each) {
    long[] letters = new long[1];
    Reached reached =
        new DeadLetterReader(kafka, topic)
            .read(0, MAX_REPLAYED, each.andThen(letter -> letters[0]++));
    return new Batch(letters[0], reached.next());
  }

  /** The number of letters that one call has read, and the offset after the last one. */
  private record Batch(long letters, long end) {
    /** Skips the last step if there are no letters, because their topic may not exist. */
    long finish(LongConsumer lastStep) {
      if (letters > 0) {
        lastStep.accept(end);
      }
      return letters;
    }
  }

  /** The group whose offset in a topic of dead letters asks the sink to replay the earlier ones. */
  static String replays(String topic) {
    return topic + ".replays";
  }

  private void requestReplay(String topic, long before) {
    var offset = Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(before));
    try (Admin admin = kafka.admin(CLIENT_ID)) {
      Topics.get(
          admin.alterConsumerGroupOffsets(replays(topic), offset).all(),
          "request a replay of topic " + topic);
    } catch (KafkaException e) {
      throw DeadLetterReader.unavailable(e);
    }
  }

  /**
   * Replays the letters of results for which {@link #replayInSink} was called, and then deletes
   * them.
   *
   * @param rewrite writes the current state of rows, given the number of their partition
   */
  void replayRequested(String topic, Topics topics, BiConsumer<Integer, Set<RowKey>> rewrite) {
    TopicPartition only = new TopicPartition(topic, 0);
    long before = topics.committed(replays(topic)).getOrDefault(only, 0L);
    long first = before == 0 ? 0 : topics.offsets(List.of(only), OffsetSpec.earliest()).get(only);
    if (first >= before) {
      return;
    }
    Map<Integer, Set<RowKey>> rows = new TreeMap<>();
    new DeadLetterReader(kafka, topic)
        .read(
            first,
            (int) (before - first),
            letter -> {
              int partition = Integer.parseInt(header(letter, "partition"));
              rowOf(letter).ifPresent(rows.computeIfAbsent(partition, p -> new HashSet<>())::add);
            });
    rows.forEach(rewrite);
    delete(topic, before);
  }

  /** A document and its notification stand in partitions of one number. */
  private static ProducerRecord<byte[], byte[]> notification(
      String topic, ConsumerRecord<byte[], byte[]> letter) {
    int partition = Integer.parseInt(header(letter, "partition"));
    return new ProducerRecord<>(topic, partition, letter.key(), DocumentNotifications.forced());
  }

  private void send(List<ProducerRecord<byte[], byte[]>> notifications) {
    if (notifications.isEmpty()) {
      return;
    }
    try (var producer = kafka.producer(CLIENT_ID, LIMIT, Map.of())) {
      notifications.stream()
          .map(producer::send)
          .toList()
          .forEach(sent -> Topics.get(sent, "queue documents for recomputation"));
    } catch (KafkaException e) {
      throw DeadLetterReader.unavailable(e);
    }
  }

  /** Adds the partition key of a letter's row; an empty one where the key cannot be read. */
  private static void addRow(ConsumerRecord<byte[], byte[]> letter, Set<String> keys) {
    if (keys.size() > SnapshotRequest.MAX_KEYS) {
      return;
    }
    keys.add(rowOf(letter).map(RowKey::partitionKey).orElse(""));
  }

  static Optional<RowKey> rowOf(ConsumerRecord<byte[], byte[]> letter) {
    try {
      return TableRecordReader.read(letter.key(), null) instanceof TableRecord.Deleted row
          ? Optional.of(row.key())
          : Optional.empty();
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  private void delete(String topic, long before) {
    var letters = Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(before));
    try (Admin admin = kafka.admin(CLIENT_ID)) {
      Topics.get(admin.deleteRecords(letters).all(), "delete records of topic " + topic);
    } catch (KafkaException e) {
      throw DeadLetterReader.unavailable(e);
    }
  }

  /** Returns a header without which a letter cannot be replayed. */
  private static String header(ConsumerRecord<byte[], byte[]> letter, String name) {
    if (letter.headers().lastHeader(name) == null) {
      throw new KafkaException(
          "the dead letter at offset " + letter.offset() + " has no header " + name);
    }
    return DeadLetterReader.header(letter, name);
  }
}
