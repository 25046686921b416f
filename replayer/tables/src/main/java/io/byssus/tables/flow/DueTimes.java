package io.byssus.tables.flow;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.common.primitives.Longs;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.TopicReader;
import io.byssus.runtime.kafka.TopicSpec;
import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.ControlRecords;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;

/**
 * For each task of an application, the time before which no deferred work is left. A task commits
 * its input's offsets before it sweeps rows or fires timers, so a {@code TopicClock} alone does not
 * cover that work. A task writes its time whenever it changes, in the transaction that changes it.
 * The reader of a repartition topic also writes its responses to probes.
 */
public final class DueTimes {
  private static final Map<String, String> SETTINGS =
      Map.of("cleanup.policy", "compact", "retention.ms", "-1", "segment.bytes", "" + (1 << 20));

  private static final String PROBE = "probe";

  private final Map<String, Long> times = new HashMap<>();

  /** The next offset that {@link #update} reads. */
  private long offset;

  /** The topic of an application's times. */
  public static String topic(String application) {
    return application + ".due-times";
  }

  /** How that topic is created. */
  public static TopicSpec spec(String application) {
    return new TopicSpec(topic(application), 1, SETTINGS);
  }

  /** Asks the reader of a partition to report once it has done the work that is due at a time. */
  public static ProducerRecord<byte[], byte[]> probe(TopicPartition to, long timeMs) {
    // With the key of a control record, a probe does not count as a sign of processed events.
    var probe =
        new ProducerRecord<>(
            to.topic(), to.partition(), ControlRecords.watermarkKey(), new byte[0]);
    probe.headers().add(PROBE, Longs.toByteArray(timeMs));
    return probe;
  }

  /** The time of the probe with these headers; empty if the record is not a probe. */
  public static OptionalLong probedMs(Headers headers) {
    Header header = headers.lastHeader(PROBE);
    return header == null
        ? OptionalLong.empty()
        : OptionalLong.of(Longs.fromByteArray(header.value()));
  }

  /** The key of the responses to the probes in a partition. */
  public static String responseKey(TopicPartition probed) {
    return PROBE + " " + probed;
  }

  /**
   * The key of the due time of a partition's reader. Earlier releases skip keys with its prefix.
   */
  public static String dueKey(TopicPartition read) {
    return PROBE + " due " + read;
  }

  /** The key of a partition's {@link #deferredMs}. */
  public static String deferredKey(TopicPartition read) {
    return PROBE + " deferred " + read;
  }

  /** Reads the times that were written since the last call, and waits for open transactions. */
  void update(String application, Topics topics, KafkaClients kafka) {
    if (offset == 0 && topics.describe(topic(application)).isEmpty()) {
      return;
    }
    var partition = new TopicPartition(topic(application), 0);
    long end = topics.ends(List.of(partition)).get(partition);
    try (var reader = new TopicReader(kafka, "byssus-due-times")) {
      reader.read(partition, offset, end, record -> add(record.key(), record.value()));
    }
    offset = end;
  }

  /** Applies the next record of the topic. */
  public void add(byte[] key, byte[] value) {
    // The keys of trackers are binary, and this charset maps each byte to its own character.
    times.put(new String(key, ISO_8859_1), Longs.fromByteArray(value));
  }

  /** Whether all trackers have finished their sweeps, and expired the rows due at a time. */
  public boolean passed(long timeMs) {
    return times.entrySet().stream()
        .allMatch(due -> due.getKey().startsWith(PROBE) || due.getValue() > timeMs);
  }

  /** When the reader of a partition has work to do; 0 for now, and if it has published no time. */
  public long dueMs(TopicPartition read) {
    return times.getOrDefault(dueKey(read), 0L);
  }

  /** The time up to which a reader's timers must fire for the input that it has committed. */
  public long deferredMs(TopicPartition read) {
    return times.getOrDefault(deferredKey(read), Long.MIN_VALUE);
  }

  /** Whether the reader of a partition has responded to a probe with this time or a later one. */
  public boolean responded(TopicPartition probed, long timeMs) {
    return times.getOrDefault(responseKey(probed), Long.MIN_VALUE) > timeMs;
  }
}
