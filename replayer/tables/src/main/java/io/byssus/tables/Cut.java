package io.byssus.tables;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * The offsets at which the topics of some tables equal their database at one commit. Capture writes
 * cuts to {@link ChangeTopics#cuts} for a minute after each {@link #request}.
 *
 * @param offsets by topic, the first offset after the commit in each partition. A table is absent
 *     while its topic lacks changes or has later ones.
 * @param stale by topic, the columns that are excepted; all of them only for a table that cannot be
 *     captured
 */
public record Cut(Map<String, List<Long>> offsets, Map<String, StaleColumns> stale) {
  /**
   * How often a waiting reader repeats its request. A new capture task reads only later requests.
   */
  public static final Duration REQUEST_INTERVAL = Duration.ofSeconds(2);

  private static final byte[] REQUEST_KEY = "cuts".getBytes(UTF_8);

  public Cut {
    offsets = Map.copyOf(offsets);
    stale = Map.copyOf(stale);
  }

  /** A cut without stale columns. */
  public Cut(Map<String, List<Long>> offsets) {
    this(offsets, Map.of());
  }

  /** Whether the columns that a reader uses equal the commit. */
  public boolean covers(String topic, ColumnUse use) {
    return offsets.containsKey(topic) && !stale.getOrDefault(topic, StaleColumns.NONE).holds(use);
  }

  /** Whether a table is absent because it cannot be captured. */
  public boolean isUncapturable(String topic) {
    return stale.getOrDefault(topic, StaleColumns.NONE).all();
  }

  /** The columns that a reader names, and that a table no longer has. */
  public Set<String> missing(String topic, ColumnUse use) {
    return stale.getOrDefault(topic, StaleColumns.NONE).missingFor(use);
  }

  /** Returns a request for a source's topic of probes, or for a view's topic of marks. */
  public static ProducerRecord<byte[], byte[]> request(String recipient, Set<String> topics) {
    return new ProducerRecord<>(
        recipient, 0, REQUEST_KEY, String.join(",", topics).getBytes(UTF_8));
  }

  /** Returns the topics of a {@link #request}; none for another record. */
  public static List<String> requested(ConsumerRecord<byte[], byte[]> record) {
    return Arrays.equals(record.key(), REQUEST_KEY) && record.value() != null
        ? List.of(new String(record.value(), UTF_8).split(",", -1))
        : List.of();
  }

  /** The stored form. */
  public byte[] toJson() {
    return CaptureJson.write(this);
  }

  /** Reads {@link #toJson}. */
  public static Cut fromJson(byte[] json) {
    return CaptureJson.read(json, Cut.class);
  }
}
