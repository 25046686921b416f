package io.byssus.runtime.kafka;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Reads ranges of offsets from Kafka topics. It connects on first use. Not thread-safe.
 *
 * <p>Every method blocks, and fails with a {@link TimeoutException} if Kafka does not respond in
 * time. A scan fails only if it makes no progress for that long, so the timeout does not limit the
 * size of a topic. By default only committed records are read, and a scan waits for the open
 * transactions in its range.
 */
public final class TopicReader implements AutoCloseable {
  /** Longer than a transaction of a dead replayer stays open. */
  public static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(60);

  private static final Duration POLL_TIMEOUT = Duration.ofMillis(50);
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

  /** A seek, a request for offsets and a close wait for the last fetch, which finds no records. */
  private static final int FETCH_WAIT_MILLIS = 10;

  private final KafkaClients kafka;
  private final String clientId;
  private final Duration timeout;
  private final Map<String, Object> settings = new HashMap<>();

  /** The offset of the record that {@link #hasPassed} last found in each partition. */
  private final Map<TopicPartition, Long> unread = new HashMap<>();

  private KafkaConsumer<byte[], byte[]> consumer;
  private Topics topics;

  /** Creates a reader of committed records with the default timeout. */
  public TopicReader(KafkaClients kafka, String clientId) {
    this(kafka, clientId, DEFAULT_TIMEOUT, Map.of());
  }

  /**
   * Creates a reader.
   *
   * @param settings additional settings of the {@link KafkaClients#consumer consumer}
   */
  public TopicReader(
      KafkaClients kafka, String clientId, Duration timeout, Map<String, ?> settings) {
    this.kafka = kafka;
    this.clientId = clientId;
    this.timeout = timeout;
    this.settings.putAll(settings);
    this.settings.put("fetch.max.wait.ms", FETCH_WAIT_MILLIS);
    this.settings.put("default.api.timeout.ms", Math.toIntExact(timeout.toMillis()));
    // No JMX: readers share client ids, so their beans would replace each other.
    this.settings.put("metric.reporters", "");
  }

  /** The partitions of a topic; empty if it does not exist. */
  public List<TopicPartition> partitions(String topic) {
    return Topics.partitions(topic, consumer().partitionsFor(topic).size());
  }

  /** The first offset that Kafka retains. */
  public long start(TopicPartition partition) {
    return consumer().beginningOffsets(List.of(partition)).get(partition);
  }

  /** Like {@link #ends}, for one partition. */
  public long end(TopicPartition partition) {
    return ends(List.of(partition)).get(partition);
  }

  /**
   * The offsets up to which a scan does not wait. For a reader of committed records they precede
   * the first open transaction, unlike {@link Topics#ends}.
   */
  public Map<TopicPartition, Long> ends(Collection<TopicPartition> partitions) {
    return partitions.isEmpty() ? Map.of() : consumer().endOffsets(partitions);
  }

  /**
   * The offsets after the last records that precede some ends; 0 for a partition without records.
   * Unlike the ends, they do not depend on transaction markers and aborted records.
   */
  public Map<TopicPartition, Long> recordEnds(Map<TopicPartition, Long> ends) {
    Map<TopicPartition, Long> found = new HashMap<>();
    Map<TopicPartition, Long> unsearched = new HashMap<>(ends);
    for (long window = 4; !unsearched.isEmpty(); window *= 8) {
      long size = window;
      Map<TopicPartition, Long> from = new HashMap<>(unsearched);
      from.replaceAll((partition, end) -> Math.max(0, end - size));
      read(
          from,
          unsearched,
          record ->
              found.put(
                  new TopicPartition(record.topic(), record.partition()), record.offset() + 1));
      unsearched = from;
      unsearched
          .entrySet()
          .removeIf(rest -> rest.getValue() == 0 || found.containsKey(rest.getKey()));
    }
    ends.keySet().forEach(partition -> found.putIfAbsent(partition, 0L));
    return found;
  }

  /**
   * Passes every record that was written before this call to {@code visitor}, until it returns
   * false. Waits for the transactions that are open.
   *
   * @return false if the visitor ended the scan
   */
  public boolean scanAll(
      Collection<TopicPartition> partitions, Predicate<ConsumerRecord<byte[], byte[]>> visitor) {
    return partitions.isEmpty() || scan(Map.of(), topics().ends(partitions), visitor);
  }

  /**
   * Like {@link #scan(TopicPartition, long, long, Predicate)}, but always reads the whole range.
   */
  public void read(
      TopicPartition partition,
      long from,
      long end,
      Consumer<ConsumerRecord<byte[], byte[]>> visitor) {
    read(Map.of(partition, from), Map.of(partition, end), visitor);
  }

  /** Like {@link #scan(Map, Map, Predicate)}, but always reads the whole ranges. */
  public void read(
      Map<TopicPartition, Long> from,
      Map<TopicPartition, Long> ends,
      Consumer<ConsumerRecord<byte[], byte[]>> visitor) {
    scan(
        from,
        ends,
        record -> {
          visitor.accept(record);
          return true;
        });
  }

  /**
   * Passes each record from {@code from} up to, but not including, {@code end} to {@code visitor},
   * until it returns false. The visitor must not use this reader.
   *
   * @return false if the visitor ended the scan
   */
  public boolean scan(
      TopicPartition partition,
      long from,
      long end,
      Predicate<ConsumerRecord<byte[], byte[]>> visitor) {
    return scan(Map.of(partition, from), Map.of(partition, end), visitor);
  }

  /**
   * Scans the partitions of {@code ends} together. Records are in order within each partition.
   *
   * @param from a partition that is missing here is read from its start
   * @return false if the visitor ended the scan
   */
  public boolean scan(
      Map<TopicPartition, Long> from,
      Map<TopicPartition, Long> ends,
      Predicate<ConsumerRecord<byte[], byte[]>> visitor) {
    Map<TopicPartition, Long> positions = new HashMap<>();
    ends.keySet().forEach(partition -> positions.put(partition, from.getOrDefault(partition, 0L)));
    removeFinished(positions, ends);
    if (positions.isEmpty()) {
      return true;
    }
    consumer().assign(positions.keySet());
    positions.forEach(consumer::seek);
    long advancedAt = System.nanoTime();
    while (!positions.isEmpty()) {
      for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL_TIMEOUT)) {
        long end = ends.get(new TopicPartition(record.topic(), record.partition()));
        if (record.offset() < end && !visitor.test(record)) {
          return false;
        }
      }
      if (advance(positions)) {
        advancedAt = System.nanoTime();
      } else if (System.nanoTime() - advancedAt > timeout.toNanos()) {
        throw stalled(positions);
      }
      if (removeFinished(positions, ends) && !positions.isEmpty()) {
        consumer.assign(positions.keySet());
      }
    }
    return true;
  }

  private boolean advance(Map<TopicPartition, Long> positions) {
    boolean advanced = false;
    for (Map.Entry<TopicPartition, Long> last : positions.entrySet()) {
      long position = consumer.position(last.getKey());
      if (position > last.getValue()) {
        last.setValue(position);
        advanced = true;
      }
    }
    return advanced;
  }

  private TimeoutException stalled(Map<TopicPartition, Long> positions) {
    var first = positions.entrySet().iterator().next();
    return new TimeoutException(
        ("Reading %s has made no progress at offset %d for %d s; check that the partition has a"
                + " leader and no transaction that stays open")
            .formatted(first.getKey(), first.getValue(), timeout.toSeconds()));
  }

  private static boolean removeFinished(
      Map<TopicPartition, Long> positions, Map<TopicPartition, Long> ends) {
    return positions.entrySet().removeIf(next -> next.getValue() >= ends.get(next.getKey()));
  }

  /**
   * Whether a consumer group has committed every record before some offsets. Its own offsets can
   * stay before transaction markers and aborted records, which no consumer receives.
   */
  public boolean hasPassed(String group, Map<TopicPartition, Long> ends) {
    Map<TopicPartition, Long> behind = behind(topics(), group, ends);
    for (Map.Entry<TopicPartition, Long> next : behind.entrySet()) {
      TopicPartition partition = next.getKey();
      long known = unread.getOrDefault(partition, -1L);
      if (known >= next.getValue() && known < ends.get(partition)) {
        return false;
      }
    }
    Map<TopicPartition, Long> behindEnds = new HashMap<>(ends);
    behindEnds.keySet().retainAll(behind.keySet());
    return scan(
        behind,
        behindEnds,
        record -> {
          unread.put(new TopicPartition(record.topic(), record.partition()), record.offset());
          return false;
        });
  }

  /**
   * The part of {@link #hasPassed} that reads no records: the offsets that a group reads next, in
   * the partitions in which they precede {@code ends}. A partition without a committed offset
   * counts as unread, also until an expired offset is restored.
   */
  public static Map<TopicPartition, Long> behind(
      Topics topics, String group, Map<TopicPartition, Long> ends) {
    Map<TopicPartition, Long> next = topics.committed(group);
    next.keySet().retainAll(ends.keySet());
    var uncommitted = ends.keySet().stream().filter(one -> !next.containsKey(one)).toList();
    next.putAll(topics.offsets(uncommitted, OffsetSpec.earliest()));
    removeFinished(next, ends);
    return next;
  }

  private KafkaConsumer<byte[], byte[]> consumer() {
    if (consumer == null) {
      consumer = kafka.consumer(clientId, settings);
    }
    return consumer;
  }

  private Topics topics() {
    if (topics == null) {
      // Only the creation of topics needs the cluster's name.
      topics = kafka.topics("", timeout);
    }
    return topics;
  }

  @Override
  public void close() {
    try (Topics unused = topics) {
      if (consumer != null) {
        consumer.close(CloseOptions.timeout(CLOSE_TIMEOUT));
      }
    }
  }
}
