package io.byssus.simulation.graph;

import io.byssus.simulation.graph.MemoryTopic.Cursor;
import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** A running generation, whose steps the scheduler chooses. */
interface Computation extends AutoCloseable {
  /** Its positions in all partitions that it reads. */
  List<Cursor> cursors();

  /** Processes the next records of a cursor. */
  void process(Cursor cursor, List<ConsumerRecord<byte[], byte[]>> records);

  /** Does some work that needs no record; {@code reachedMs} is the time of its clock. */
  void work(long reachedMs);

  /** Whether its clock may pass once its cursors are at their ends. */
  boolean hasCommitted();

  /** Whether {@link #work} has something to do. */
  boolean isBehind();

  @Override
  void close();
}
