package io.byssus.wal;

import io.byssus.runtime.LibraryField;
import java.util.Optional;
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

  private static final LibraryField ACCUMULATOR =
      new LibraryField(KafkaProducer.class, "accumulator");
  private static final LibraryField COMPRESSION =
      new LibraryField(RecordAccumulator.class, "compression");

  private final Optional<Object> accumulator;
  private volatile boolean compresses;

  /** The producer must be configured without compression. */
  BatchCompression(KafkaProducer<?, ?> producer) {
    accumulator = ACCUMULATOR.get(producer);
  }

  /** Prepares for a record whose batch will have about this size. */
  void expect(long batchBytes) {
    boolean large = batchBytes >= MIN_BYTES;
    if (large != compresses) {
      select(large);
    }
  }

  private synchronized void select(boolean lz4) {
    accumulator.ifPresent(owner -> COMPRESSION.set(owner, lz4 ? LZ4 : Compression.NONE));
    compresses = lz4;
  }
}
