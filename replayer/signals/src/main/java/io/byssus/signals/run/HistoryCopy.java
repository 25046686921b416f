package io.byssus.signals.run;

import io.byssus.replayer.PartitionScan;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import io.byssus.signals.events.HistoryFile;
import io.byssus.signals.events.HistoryFolder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;

/**
 * Copies events from files into a topic of their own, each once: from there on they go the way of
 * all others. Kafka divides the topic's partitions among the replayers that have the files, and
 * each file belongs to one of them. How far it is copied is committed in one transaction with its
 * events, as text beside an offset that nobody reads from. If Kafka has dropped that offset, the
 * key of the last copied event gives the position.
 */
final class HistoryCopy implements AutoCloseable {
  static final int PARTITIONS = 4;

  private static final int EVENTS_AT_A_TIME = 5_000;
  private static final Duration POLL = Duration.ofMillis(100);
  private static final Duration CLOSE_LIMIT = Duration.ofSeconds(3);

  private final Topics topics;
  private final KafkaClients kafka;
  private final List<TopicPartition> partitions;
  private final HistoryFolder folder;
  private final List<String> files;
  private final LongConsumer copied;
  private final KafkaConsumer<byte[], byte[]> place;
  private final KafkaProducer<byte[], byte[]> producer;
  private long count;

  /** Where the files of the partitions stand that this process copies. */
  private final Map<TopicPartition, Progress> open = new HashMap<>();

  /**
   * How far the files of a partition are copied.
   *
   * @param file the one in hand, or the last one; empty: none yet
   * @param events how many of it are copied; {@link #ALL}: all
   * @param done whether all files are
   */
  private record Progress(String file, long events, boolean done) {
    static final long ALL = -1;
    static final Progress NONE = new Progress("", ALL, false);

    static Progress of(OffsetAndMetadata committed) {
      String[] parts = committed.metadata().split(" ", 3);
      return new Progress(parts[2], Long.parseLong(parts[1]), parts[0].equals("done"));
    }

    OffsetAndMetadata toOffset() {
      return new OffsetAndMetadata(0, (done ? "done " : "open ") + events + " " + file);
    }

    boolean isBefore(String other) {
      return other.compareTo(file) > 0 || (other.equals(file) && events != ALL);
    }
  }

  /**
   * Joins those who copy.
   *
   * @param partitions of the topic, which is also the name of the group of all who copy
   * @param files of the folder, in the order of their names
   * @param copied takes how many events were copied so far
   */
  HistoryCopy(
      Topics topics,
      KafkaClients kafka,
      List<TopicPartition> partitions,
      HistoryFolder folder,
      List<String> files,
      LongConsumer copied) {
    this.topics = topics;
    this.kafka = kafka;
    this.partitions = List.copyOf(partitions);
    this.folder = folder;
    this.files = List.copyOf(files);
    this.copied = copied;
    this.place = place(kafka, topic());
    this.producer = producer(kafka, topic());
  }

  private String topic() {
    return partitions.get(0).topic();
  }

  /** Copies this process' part; returns when all that there is is copied, by whomever. */
  void run() throws InterruptedException {
    copied.accept(0);
    try {
      producer.initTransactions();
      place.subscribe(List.of(topic()));
      while (!isDone(topics, partitions)) {
        place.poll(POLL);
        follow();
        for (TopicPartition partition : List.copyOf(open.keySet())) {
          if (!open.get(partition).done()) {
            copy(partition);
          }
        }
      }
    } catch (InterruptException e) {
      throw new InterruptedException(e.getMessage());
    } catch (IOException e) {
      throw new UncheckedIOException("a file of events cannot be read: " + e, e);
    }
  }

  /** Whether all that there is is copied. */
  static boolean isDone(Topics topics, List<TopicPartition> partitions) {
    String group = partitions.get(0).topic();
    Map<TopicPartition, OffsetAndMetadata> committed =
        Topics.get(
            topics.admin().listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata(),
            "read the offsets of group " + group);
    return partitions.stream()
        .map(committed::get)
        .allMatch(at -> at != null && Progress.of(at).done());
  }

  /** Only decides who copies what: what lies in the partitions is read by the application. */
  private void follow() {
    if (!open.keySet().equals(place.assignment())) {
      place.pause(place.assignment());
      open.clear();
      place
          .committed(place.assignment())
          .forEach(
              (partition, committed) ->
                  open.put(
                      partition,
                      committed == null ? lastCopied(partition) : Progress.of(committed)));
    }
  }

  /** Searches backwards, because a partition may end with aborted transactions. */
  private Progress lastCopied(TopicPartition partition) {
    var lastKey = new AtomicReference<byte[]>();
    long end = topics.ends(List.of(partition)).get(partition);
    try (var reader = kafka.consumer(topic() + ".position", Map.of())) {
      for (; end > 0 && lastKey.get() == null; end -= EVENTS_AT_A_TIME) {
        PartitionScan.scan(
            reader,
            partition,
            Math.max(0, end - EVENTS_AT_A_TIME),
            end,
            record -> {
              lastKey.set(record.key());
              return true;
            });
      }
    }
    if (lastKey.get() == null) {
      return Progress.NONE;
    }
    String key = new String(lastKey.get(), StandardCharsets.UTF_8);
    int colon = key.lastIndexOf(':');
    return new Progress(key.substring(0, colon), Long.parseLong(key.substring(colon + 1)), false);
  }

  /** Copies the next file, or marks that there is none. */
  private void copy(TopicPartition partition) throws IOException {
    Progress from = open.get(partition);
    Optional<String> next =
        files.stream()
            .filter(
                file -> Math.floorMod(file.hashCode(), partitions.size()) == partition.partition())
            .filter(from::isBefore)
            .findFirst();
    producer.beginTransaction();
    if (next.isEmpty()) {
      end(partition, new Progress(from.file(), from.events(), true));
      return;
    }
    String name = next.get();
    long number = 0;
    long before = name.equals(from.file()) ? from.events() : 0;
    try (HistoryFile file = folder.open(name)) {
      for (byte[] event = file.next(); event != null; event = file.next()) {
        number++;
        if (number <= before) {
          continue;
        }
        byte[] key = (name + ":" + number).getBytes(StandardCharsets.UTF_8);
        // What fails is thrown with the end of the transaction.
        var unused =
            producer.send(new ProducerRecord<>(topic(), partition.partition(), key, event));
        count++;
        if (number % EVENTS_AT_A_TIME == 0) {
          end(partition, new Progress(name, number, false));
          place.poll(Duration.ZERO);
          if (!place.assignment().contains(partition)) {
            return;
          }
          producer.beginTransaction();
        }
      }
    }
    end(partition, new Progress(name, Progress.ALL, false));
  }

  /** Fails where another process has the partition by now. */
  private void end(TopicPartition partition, Progress progress) {
    producer.sendOffsetsToTransaction(
        Map.of(partition, progress.toOffset()), place.groupMetadata());
    producer.commitTransaction();
    open.put(partition, progress);
    copied.accept(count);
  }

  private static KafkaConsumer<byte[], byte[]> place(KafkaClients kafka, String topic) {
    Map<String, Object> settings = new HashMap<>();
    settings.put(ConsumerConfig.GROUP_ID_CONFIG, topic);
    settings.put(ConsumerConfig.SESSION_TIMEOUT_MS_CONFIG, 10_000);
    settings.put(ConsumerConfig.HEARTBEAT_INTERVAL_MS_CONFIG, 2_500);
    return kafka.consumer(topic, settings);
  }

  private static KafkaProducer<byte[], byte[]> producer(KafkaClients kafka, String topic) {
    Map<String, Object> settings = new HashMap<>();
    settings.put(ProducerConfig.TRANSACTIONAL_ID_CONFIG, topic + "." + UUID.randomUUID());
    settings.put(ProducerConfig.TRANSACTION_TIMEOUT_CONFIG, 10_000);
    settings.put(ProducerConfig.LINGER_MS_CONFIG, 5);
    settings.put(ProducerConfig.COMPRESSION_TYPE_CONFIG, "lz4");
    settings.put(ProducerConfig.MAX_REQUEST_SIZE_CONFIG, 2 * HistoryFile.MOST_EVENT_BYTES);
    return kafka.producer(topic, settings);
  }

  /** Aborts what is not committed. */
  @Override
  public void close() {
    producer.close(CLOSE_LIMIT);
    place.close();
  }
}
