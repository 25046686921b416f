package io.byssus.controlplane.backups;

import com.google.protobuf.InvalidProtocolBufferException;
import io.byssus.controlplane.log.LogProvisioner;
import io.byssus.controlplane.state.Catalog;
import io.byssus.model.StampTimes;
import io.byssus.model.WriteBlocks;
import io.byssus.proto.internal.v1.ShardSnapshot;
import io.byssus.proto.log.v1.LogRecord;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Reads single records of the log, to find out whether a shard's state belongs to the log's
 * history. All methods block, and fail with a {@link KafkaException}. For one thread.
 */
final class LogReader implements AutoCloseable {
  private static final Duration POLL = Duration.ofMillis(200);
  private static final int MAX_EMPTY_POLLS = 75;

  private final Consumer<byte[], byte[]> consumer;
  private final String topic;

  /** The state of a shard after the log's records before an offset. */
  record Head(int shard, long nextOffset, int leaderEpoch) {
    static Head of(ShardSnapshot snapshot, int incarnation) {
      long offset = Catalog.offsetIn(incarnation, snapshot);
      return new Head(snapshot.getShard(), offset, offset == 0 ? -1 : snapshot.getLeaderEpoch());
    }
  }

  /** A record's leader epoch, and the time to which it moves the shard clock. */
  private record Stamp(int epoch, long clockMs) {}

  /** How a head relates to the log. */
  enum Place {
    IN_LOG,
    /** Its last record is before the log's start, so it cannot be compared. */
    TRIMMED,
    /** The log lacks its last record, or holds another one at that offset. */
    DIVERGED
  }

  LogReader(LogProvisioner kafka, String topic) {
    this(kafka, topic, 64 << 10);
  }

  /** A reader that fetches up to a number of bytes from a partition at a time. */
  LogReader(LogProvisioner kafka, String topic, int fetchBytes) {
    this.topic = topic;
    this.consumer =
        kafka.consumer(
            Map.of(
                "max.partition.fetch.bytes",
                fetchBytes,
                "fetch.max.bytes",
                1 << 20,
                "fetch.max.wait.ms",
                50));
  }

  /** Compares the last record of each head with the log. */
  Map<Head, Place> places(Collection<Head> heads, IntFunction<ClusterLog.Range> ranges) {
    Map<Head, Place> places = new HashMap<>();
    Set<Head> unread = new HashSet<>();
    for (Head head : heads) {
      ClusterLog.Range range = ranges.apply(head.shard);
      if (head.nextOffset > range.end()) {
        places.put(head, Place.DIVERGED);
      } else if (head.nextOffset <= range.start()) {
        places.put(head, range.start() == 0 ? Place.IN_LOG : Place.TRIMMED);
      } else {
        unread.add(head);
      }
    }
    while (!unread.isEmpty()) {
      Map<Integer, Head> round = new HashMap<>();
      unread.forEach(head -> round.putIfAbsent(head.shard, head));
      Map<Integer, Long> offsets = new HashMap<>();
      round.forEach((shard, head) -> offsets.put(shard, head.nextOffset - 1));
      stampsAt(offsets)
          .forEach(
              (shard, stamp) -> {
                Head head = round.get(shard);
                places.put(head, stamp.epoch == head.leaderEpoch ? Place.IN_LOG : Place.DIVERGED);
                unread.remove(head);
              });
    }
    return places;
  }

  /**
   * The offset at which the log leaves the history of a diverged head: its first record with a
   * later epoch, or with a time after the head's shard clock. The time is needed if Kafka lost its
   * metadata too, and reuses epochs.
   */
  long divergence(Head head, long clockMs, ClusterLog.Range range) {
    long low = range.start();
    long high = Math.min(range.end(), head.nextOffset - 1);
    while (low < high) {
      long middle = (low + high) >>> 1;
      Stamp found = stampsAt(Map.of(head.shard, middle)).get(head.shard);
      if (found.epoch > head.leaderEpoch || found.clockMs > clockMs) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }

  /** Counts the writes of clients in a range of offsets, as opposed to the servers' own marks. */
  long countWrites(int shard, long from, long to) {
    seek(shard, from);
    long writes = 0;
    for (long next = from; next < to; ) {
      for (ConsumerRecord<byte[], byte[]> record : poll()) {
        next = record.offset() + 1;
        writes += next <= to ? WriteBlocks.count(parse(record)) : 0;
      }
    }
    return writes;
  }

  /** The time to which a record moves the shard clock. */
  static long clockMs(ConsumerRecord<byte[], byte[]> entry, LogRecord record) {
    return Math.min(entry.timestamp(), record.getWriterTimeMs() + StampTimes.WRITER_LEAD_MILLIS);
  }

  static LogRecord parse(ConsumerRecord<byte[], byte[]> record) {
    try {
      return LogRecord.parseFrom(record.value() == null ? new byte[0] : record.value());
    } catch (InvalidProtocolBufferException e) {
      // Replicas skip such a record too.
      return LogRecord.getDefaultInstance();
    }
  }

  private Map<Integer, Stamp> stampsAt(Map<Integer, Long> offsets) {
    seek(offsets);
    Map<Integer, Stamp> stamps = new HashMap<>();
    while (stamps.size() < offsets.size()) {
      for (ConsumerRecord<byte[], byte[]> record : poll()) {
        if (!stamps.containsKey(record.partition())) {
          stamps.put(
              record.partition(),
              new Stamp(record.leaderEpoch().orElse(-1), clockMs(record, parse(record))));
          consumer.pause(List.of(new TopicPartition(topic, record.partition())));
        }
      }
    }
    return stamps;
  }

  /** Makes {@link #poll} return one shard's records from an offset. */
  void seek(int shard, long offset) {
    seek(Map.of(shard, offset));
  }

  private void seek(Map<Integer, Long> offsets) {
    consumer.assign(
        offsets.keySet().stream().map(each -> new TopicPartition(topic, each)).toList());
    consumer.resume(consumer.paused());
    offsets.forEach((shard, offset) -> consumer.seek(new TopicPartition(topic, shard), offset));
  }

  /** Returns at least one record. */
  Iterable<ConsumerRecord<byte[], byte[]>> poll() {
    for (int polls = 0; polls < MAX_EMPTY_POLLS; polls++) {
      var records = consumer.poll(POLL);
      if (!records.isEmpty()) {
        return records;
      }
    }
    throw new TimeoutException("Timed out reading topic " + topic);
  }

  @Override
  public void close() {
    consumer.close();
  }
}
