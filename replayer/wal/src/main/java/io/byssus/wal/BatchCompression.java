package io.byssus.wal;

import java.lang.reflect.Field;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.internals.RecordAccumulator;
import org.apache.kafka.common.compress.Compression;

/**
 * Selects the compression of the batches that a producer starts next. Kafka has no API for that;
 * see decision 0082. Thread-safe: a batch keeps its compression, and either choice is correct.
 */
final class BatchCompression {
  /** Each lz4 batch allocates 128 KiB of buffers, which a smaller batch does not repay. */
  static final int MIN_BYTES = 4 << 10;

  private static final Compression LZ4 = Compression.lz4().build();

  private final Object accumulator;
  private final Field compression;
  private volatile boolean compresses;

  /** The producer must be configured without compression. */
  BatchCompression(KafkaProducer<?, ?> producer) {
    try {
      accumulator = field(KafkaProducer.class, "accumulator").get(producer);
      compression = field(RecordAccumulator.class, "compression");
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("This version of Kafka's producer is not supported", e);
    }
  }

  /** Prepares for a record whose batch will have about this size. */
  void expect(long batchBytes) {
    boolean large = batchBytes >= MIN_BYTES;
    if (large != compresses) {
      select(large);
    }
  }

  private synchronized void select(boolean lz4) {
    try {
      compression.set(accumulator, lz4 ? LZ4 : Compression.NONE);
      compresses = lz4;
    } catch (IllegalAccessException e) {
      throw new LinkageError("Failed to set the compression of Kafka's producer", e);
    }
  }

  private static Field field(Class<?> type, String name) throws NoSuchFieldException {
    Field field = type.getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }
}
