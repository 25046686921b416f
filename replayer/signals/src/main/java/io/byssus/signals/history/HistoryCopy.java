package io.byssus.signals.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.TopicReader;
import io.byssus.runtime.kafka.Topics;
import io.byssus.signals.events.HistoryFile;
import io.byssus.signals.events.HistoryFolder;
import io.byssus.signals.history.SharedCopy.Progress;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * Copies each event of history files once into a topic that the application reads. An event's key
 * is its file and its number there, which gives the position if Kafka has expired the offset.
 *
 * @param parts files of the folder
 */
public record HistoryCopy(
    Topics topics, KafkaClients kafka, HistoryFolder folder, List<String> parts)
    implements SharedCopy.Source {

  private static final int SEARCH_OFFSETS = 5_000;

  @Override
  public boolean read(
      String part,
      long copied,
      TopicPartition partition,
      Predicate<ProducerRecord<byte[], byte[]>> visitor)
      throws IOException {
    return read(folder.open(part), part, copied, partition, visitor);
  }

  /** Reads a file as {@link SharedCopy.Source#read} does, and closes it. */
  static boolean read(
      HistoryFile file,
      String name,
      long copied,
      TopicPartition partition,
      Predicate<ProducerRecord<byte[], byte[]>> visitor)
      throws IOException {
    long number = 0;
    try (file) {
      for (byte[] event = file.next(); event != null; event = file.next()) {
        number++;
        if (number <= copied) {
          continue;
        }
        byte[] key = (name + ":" + number).getBytes(UTF_8);
        if (!visitor.test(
            new ProducerRecord<>(partition.topic(), partition.partition(), key, event))) {
          return false;
        }
      }
    }
    return true;
  }

  /** Searches backwards, because a partition may end with aborted transactions. */
  @Override
  public Progress recover(TopicPartition partition) {
    var lastKey = new AtomicReference<byte[]>();
    long end = topics.ends(List.of(partition)).get(partition);
    try (var reader = new TopicReader(kafka, partition.topic() + ".position")) {
      for (; end > 0 && lastKey.get() == null; end -= SEARCH_OFFSETS) {
        reader.read(
            partition, Math.max(0, end - SEARCH_OFFSETS), end, one -> lastKey.set(one.key()));
      }
    }
    if (lastKey.get() == null) {
      return Progress.NONE;
    }
    String key = new String(lastKey.get(), UTF_8);
    int colon = key.lastIndexOf(':');
    return new Progress(key.substring(0, colon), Long.parseLong(key.substring(colon + 1)), false);
  }
}
