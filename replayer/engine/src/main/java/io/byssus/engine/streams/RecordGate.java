package io.byssus.engine.streams;

import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * Holds a partition back at a record that cannot be processed yet. A processor could only block or
 * throw, and either aborts the transaction and wipes the task's state.
 *
 * @param ready whether a record can be processed now, by topic; other topics always pass
 * @param batched whether input is released in batches, whose end someone awaits. The application
 *     then commits as soon as it has no input
 */
public record RecordGate(
    Map<String, Predicate<ConsumerRecord<byte[], byte[]>>> ready, boolean batched) {
  /** A gate that rarely holds a record. */
  public RecordGate(Map<String, Predicate<ConsumerRecord<byte[], byte[]>>> ready) {
    this(ready, false);
  }
}
