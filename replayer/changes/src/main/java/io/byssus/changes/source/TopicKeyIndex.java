package io.byssus.changes.source;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Iterators;
import com.google.common.primitives.Bytes;
import com.google.common.primitives.Ints;
import com.google.common.primitives.Longs;
import io.byssus.changes.database.Row;
import io.byssus.engine.TemporaryStore;
import io.byssus.keys.RowKey;
import io.byssus.keys.TableName;
import io.byssus.runtime.kafka.TopicReader;
import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.ControlRecords;
import io.byssus.tables.TableRecord;
import io.byssus.tables.TableRecordReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Indexes the keys of table topics on local disk. It reads a partition only when a request needs
 * it, and only from where the previous request left off. Not thread-safe.
 *
 * <p>An entry's key is the partition's id, the length of the partition key, the partition key and
 * the sort key. Its value is the offset of the row's last record, and that record's key.
 */
final class TopicKeyIndex implements TopicKeys, AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(TopicKeyIndex.class);

  /** The stream's changes wait while the index reads. */
  private static final Duration MAX_READ_TIME = Duration.ofMillis(200);

  private static final Duration POLL_TIMEOUT = Duration.ofMillis(10);
  private static final int PAGE_ROWS = 1_000;

  private static final Map<String, Object> CONSUMER =
      Map.of("fetch.max.wait.ms", 20, "fetch.max.bytes", 8 << 20, "max.poll.records", 5_000);

  private static final class Partition {
    final int id;
    long next;

    /** A truncation or a snapshot has removed the rows that were last written before this. */
    long firstLive;

    Partition(int id) {
      this.id = id;
    }
  }

  private final TableTopics topics;
  private final Function<Map<String, Object>, Consumer<byte[], byte[]>> consumers;
  private final Map<TopicPartition, Partition> partitions = new HashMap<>();
  private Consumer<byte[], byte[]> consumer;
  private TemporaryStore store;

  /** The time spent in polls since a position last advanced. */
  private long stalledNanos;

  /**
   * Creates an index that uses no resources before its first request.
   *
   * @param consumers creates a consumer of committed records with additional settings
   */
  TopicKeyIndex(
      TableTopics topics, Function<Map<String, Object>, Consumer<byte[], byte[]>> consumers) {
    this.topics = topics;
    this.consumers = consumers;
  }

  @Override
  public boolean read(TableName table, List<String> partitionKeys, List<Long> ends)
      throws IOException {
    store = store == null ? TemporaryStore.open() : store;
    consumer = consumer == null ? consumers.apply(CONSUMER) : consumer;
    Set<TopicPartition> behind = new HashSet<>();
    if (partitionKeys.isEmpty()) {
      behind.addAll(Topics.partitions(topics.topic(table), ends.size()));
    }
    partitionKeys.forEach(key -> behind.add(name(table, key)));
    behind.forEach(name -> partitions.putIfAbsent(name, new Partition(partitions.size())));
    try {
      return catchUp(behind, ends);
    } catch (IOException e) {
      // The consumer has returned records that the store lacks.
      close();
      throw e;
    }
  }

  @Override
  public void rewritten(TableName table, RowKey row) throws IOException {
    Partition partition = partitions.get(name(table, row.partitionKey()));
    // The database can match a requested key with another spelling, which lies in any partition.
    if (partition != null) {
      byte[] key = key(partition, row);
      // Most rows of a first snapshot are absent, and a delete for each would fill the disk.
      if (store.get(key).isPresent()) {
        store.delete(key);
      }
    }
  }

  @Override
  public Iterator<Row> rows(TableName table, List<String> partitionKeys, List<Long> before) {
    List<Iterator<List<Row>>> pages = new ArrayList<>();
    if (partitionKeys.isEmpty()) {
      for (TopicPartition name : Topics.partitions(topics.topic(table), before.size())) {
        Partition partition = partitions.get(name);
        pages.add(
            new Pages(partition, Ints.toByteArray(partition.id), before.get(name.partition())));
      }
    }
    for (String key : partitionKeys) {
      TopicPartition name = name(table, key);
      Partition partition = partitions.get(name);
      pages.add(
          new Pages(partition, key(partition, new RowKey(key, "")), before.get(name.partition())));
    }
    return Iterators.concat(
        Iterators.transform(Iterators.concat(pages.iterator()), List::iterator));
  }

  private TopicPartition name(TableName table, String partitionKey) {
    int number = new RowKey(partitionKey, "").partition(topics.partitions());
    return new TopicPartition(topics.topic(table), number);
  }

  private boolean catchUp(Set<TopicPartition> behind, List<Long> ends) throws IOException {
    long deadline = System.nanoTime() + MAX_READ_TIME.toNanos();
    while (true) {
      behind.removeIf(name -> partitions.get(name).next >= ends.get(name.partition()));
      if (behind.isEmpty() || System.nanoTime() - deadline > 0) {
        return behind.isEmpty();
      }
      if (!consumer.assignment().equals(behind)) {
        consumer.assign(behind);
        behind.forEach(name -> consumer.seek(name, partitions.get(name).next));
      }
      poll(behind);
    }
  }

  /** A {@link TopicReader} would discard its fetched records after each of these short reads. */
  private void poll(Set<TopicPartition> behind) throws IOException {
    long start = System.nanoTime();
    for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL_TIMEOUT)) {
      apply(record);
    }
    boolean advanced = false;
    for (TopicPartition name : behind) {
      Partition partition = partitions.get(name);
      long position = consumer.position(name);
      advanced |= position > partition.next;
      partition.next = position;
    }
    stalledNanos = advanced ? 0 : stalledNanos + System.nanoTime() - start;
    if (stalledNanos > TopicReader.DEFAULT_TIMEOUT.toNanos()) {
      stalledNanos = 0;
      throw new IllegalStateException("timed out reading the Kafka partitions " + behind);
    }
  }

  private void apply(ConsumerRecord<byte[], byte[]> record) throws IOException {
    Partition partition = partitions.get(new TopicPartition(record.topic(), record.partition()));
    TableRecord read;
    try {
      // A tombstone follows every logged delete, so the value of a change need not be parsed.
      read =
          TableRecordReader.read(
              record.key(), ControlRecords.isKey(record.key()) ? record.value() : null);
    } catch (IllegalArgumentException e) {
      log.warn("Not indexing offset {} of {}: {}", record.offset(), record.topic(), e.getMessage());
      return;
    }
    if (read instanceof TableRecord.Deleted row) {
      byte[] key = key(partition, row.key());
      if (record.value() == null) {
        store.delete(key);
      } else {
        store.put(key, Bytes.concat(Longs.toByteArray(record.offset()), record.key()));
      }
    } else if (read instanceof TableRecord.Truncated) {
      partition.firstLive = record.offset();
    } else if (read instanceof TableRecord.EndOfSnapshot end && end.partitionKeys().isEmpty()) {
      partition.firstLive = Math.max(partition.firstLive, end.begin());
    }
  }

  private static byte[] key(Partition partition, RowKey row) {
    byte[] first = utf8(row.partitionKey());
    return Bytes.concat(
        Ints.toByteArray(partition.id), Ints.toByteArray(first.length), first, utf8(row.sortKey()));
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /** The rows of the entries with a prefix. No native iterator stays open between pages. */
  private final class Pages extends AbstractIterator<List<Row>> {
    private final Partition partition;
    private final byte[] prefix;
    private final long before;
    private byte[] from;

    Pages(Partition partition, byte[] prefix, long before) {
      this.partition = partition;
      this.prefix = prefix;
      this.before = before;
      from = prefix;
    }

    @Override
    protected List<Row> computeNext() {
      if (from == null) {
        return endOfData();
      }
      List<Row> page = new ArrayList<>();
      try (RocksIterator entries = store.iterator()) {
        for (entries.seek(from); isOwn(entries) && page.size() < PAGE_ROWS; entries.next()) {
          byte[] value = entries.value();
          long offset = Longs.fromByteArray(value);
          if (offset >= partition.firstLive && offset < before) {
            page.add(row(entries.key(), value));
          }
        }
        entries.status();
        from = isOwn(entries) ? entries.key() : null;
      } catch (RocksDBException e) {
        throw new UncheckedIOException(new IOException(e));
      }
      return page;
    }

    private boolean isOwn(RocksIterator entries) {
      return entries.isValid()
          && Arrays.equals(Arrays.copyOf(entries.key(), prefix.length), prefix);
    }

    private Row row(byte[] key, byte[] value) {
      int start = 2 * Integer.BYTES;
      int end = start + ByteBuffer.wrap(key).getInt(Integer.BYTES);
      var partitionKey = new String(key, start, end - start, StandardCharsets.UTF_8);
      var sortKey = new String(key, end, key.length - end, StandardCharsets.UTF_8);
      byte[] keyJson = Arrays.copyOfRange(value, Long.BYTES, value.length);
      return new Row(new RowKey(partitionKey, sortKey), keyJson, null);
    }
  }

  /** Discards the index. A later request builds it again. */
  @Override
  public void close() {
    partitions.clear();
    try (TemporaryStore unusedStore = store;
        Consumer<byte[], byte[]> unusedConsumer = consumer) {
      store = null;
      consumer = null;
    }
  }
}
