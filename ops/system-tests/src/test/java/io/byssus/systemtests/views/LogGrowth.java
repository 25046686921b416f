package io.byssus.systemtests.views;

import com.google.common.collect.Multiset;
import com.google.common.collect.TreeMultiset;
import com.google.protobuf.InvalidProtocolBufferException;
import io.byssus.model.WriteBlocks;
import io.byssus.proto.log.v1.LogRecord;
import io.byssus.systemtests.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** Counts the writes that are appended to a cluster's log. One log record can hold many. */
final class LogGrowth implements AutoCloseable {
  private final List<TopicPartition> partitions;
  private final KafkaConsumer<byte[], byte[]> consumer;

  LogGrowth(TestCluster cluster) {
    partitions =
        IntStream.range(0, cluster.shards())
            .mapToObj(shard -> new TopicPartition(TestCluster.WAL_TOPIC, shard))
            .toList();
    var bytes = new ByteArrayDeserializer();
    consumer = new KafkaConsumer<>(Map.of("bootstrap.servers", cluster.kafka()), bytes, bytes);
    consumer.assign(partitions);
  }

  /** Returns the namespace of each write that is appended from now on, for some time. */
  Multiset<String> writesDuring(Duration length) throws InvalidProtocolBufferException {
    consumer.endOffsets(partitions).forEach(consumer::seek);
    Multiset<String> writes = TreeMultiset.create();
    for (long end = System.nanoTime() + length.toNanos(); System.nanoTime() - end < 0; ) {
      for (var entry : consumer.poll(Duration.ofMillis(100))) {
        LogRecord record = LogRecord.parseFrom(entry.value());
        writes.add("namespace " + record.getNamespaceId(), WriteBlocks.count(record));
      }
    }
    return writes;
  }

  @Override
  public void close() {
    consumer.close();
  }
}
