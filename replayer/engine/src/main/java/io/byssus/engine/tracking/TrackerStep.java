package io.byssus.engine.tracking;

import com.google.common.primitives.Ints;
import com.google.common.primitives.Longs;
import io.byssus.engine.streams.SortedStore;
import io.byssus.engine.tracking.TrackedChange.Cause;
import io.byssus.engine.tracking.TrackerFormat.Encoded;
import io.byssus.tables.TableRecord;
import io.byssus.tables.flow.DueTimes;
import io.byssus.tables.flow.Envelope;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntUnaryOperator;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.AutoOffsetReset;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.processor.StreamPartitioner;
import org.apache.kafka.streams.processor.api.Processor;
import org.apache.kafka.streams.processor.api.ProcessorContext;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.state.KeyValueBytesStoreSupplier;
import org.apache.kafka.streams.state.Stores;

/** Connects a {@link RowTracker} and a {@link TrackerFormat} to Kafka Streams. */
public final class TrackerStep
    implements Processor<byte[], byte[], byte[], TrackerStep.Routed>,
        RowTracker.Output,
        TrackerDriver.Step {
  /** The name of the state store. */
  public static final String STORE = "rows";

  /** For each partition; all may share one transaction, which must not time out. */
  private static final Duration WORK_BUDGET = Duration.ofMillis(10);

  private static final String TIME_HEADER = "time";
  private static final String INPUT_HEADER = "input";
  private static final String LOG_HEADER = "log";
  private static final String SERVER_HEADER = "server";

  private final TrackerPlan plan;
  private ProcessorContext<byte[], Routed> context;
  private RowTracker tracker;
  private TrackerDriver driver;

  /** The value and the offset of the last input record. */
  private byte[] value;

  private long offset = -1;

  /**
   * A record's value with its destination.
   *
   * @param partition computes the partition from the number of partitions
   */
  @SuppressWarnings("ArrayRecordComponent") // Kafka's own form; it is only passed on.
  public record Routed(String topic, IntUnaryOperator partition, byte[] value) {}

  private TrackerStep(TrackerPlan plan) {
    this.plan = plan;
  }

  /** The topology of a plan, with a store named {@link #STORE}. */
  @SuppressWarnings("removal") // StreamPartitioner has no other abstract method yet.
  public static Topology topology(TrackerPlan plan, KeyValueBytesStoreSupplier store) {
    Serde<byte[]> bytes = Serdes.ByteArray();
    StreamPartitioner<byte[], Routed> partitioner =
        (topic, key, value, count) -> Optional.of(Set.of(value.partition().applyAsInt(count)));
    return new Topology()
        .addSource(
            // Makes the consumer report deleted records; see BackupClients.
            AutoOffsetReset.earliest(),
            "table",
            (record, partitionTime) -> Math.max(0, record.timestamp()),
            bytes.deserializer(),
            bytes.deserializer(),
            plan.input())
        .addProcessor("track", () -> new TrackerStep(plan), "table")
        .addStateStore(Stores.keyValueStoreBuilder(store, bytes, bytes), "track")
        .<byte[], Routed>addSink(
            "changes",
            (key, routed, record) -> routed.topic(),
            bytes.serializer(),
            (topic, routed) -> routed.value(),
            partitioner,
            "track");
  }

  @Override
  public void init(ProcessorContext<byte[], Routed> opened) {
    context = opened;
    tracker =
        new RowTracker(
            SortedStore.unbuffered(context.getStateStore(STORE)),
            plan.derived(),
            plan.format(),
            this);
    driver = new TrackerDriver(context, tracker, this, WORK_BUDGET);
  }

  @Override
  public void process(Record<byte[], byte[]> record) {
    offset = context.recordMetadata().orElseThrow().offset();
    value = record.value();
    driver.apply(record, record.timestamp());
  }

  @Override
  public void unreadable(Record<byte[], byte[]> record, RowTracker.UnreadableException cause) {
    sendToSamePartition(plan.format().unreadable(record.key(), record.value(), cause.getMessage()));
  }

  @Override
  public void changed(TrackedChange change) {
    var output = output(plan.format().changed(change), change.row()::partition, change.timeMs());
    if (plan.format().needsEveryChange() && change.cause() != Cause.SNAPSHOT) {
      // An expiry has the offset of the write that it follows.
      long input = 2 * change.offset() + (change.cause() == Cause.EXPIRY ? 2 : 1);
      output.headers().add(INPUT_HEADER, Longs.toByteArray(input));
      if (change.cause() == Cause.CHANGE && change.offset() == offset) {
        Envelope envelope = Envelope.read(value, 0);
        output.headers().add(LOG_HEADER, Longs.toByteArray(envelope.logPosition()));
        if (envelope.server() != 0) {
          output.headers().add(SERVER_HEADER, Longs.toByteArray(envelope.server()));
        }
      }
    }
    context.forward(output);
  }

  @Override
  public void passed(TableRecord control) {
    plan.format().passed(control).ifPresent(this::sendToSamePartition);
  }

  private void sendToSamePartition(Encoded record) {
    int partition = context.taskId().partition();
    context.forward(output(record, count -> partition % count, context.currentSystemTimeMs()));
  }

  private Record<byte[], Routed> output(Encoded record, IntUnaryOperator partition, long timeMs) {
    // Kafka refuses timestamps in the future, which a database's clock can produce.
    long timestampMs = Math.min(timeMs, context.currentSystemTimeMs());
    var routed = new Routed(plan.output(), partition, record.value());
    var output = new Record<>(record.key(), routed, timestampMs);
    if (plan.format().needsEveryChange()) {
      output = output.withTimestamp(context.currentSystemTimeMs());
      output.headers().add(TIME_HEADER, Longs.toByteArray(timestampMs));
    }
    return output;
  }

  /** Orders a row's records in the outputs of all trackers of one topic; 0 if it is unknown. */
  public static long inputPosition(ConsumerRecord<?, ?> record) {
    return header(record, INPUT_HEADER, 0);
  }

  /** The position of a record's commit in the log of a SQL database; 0 if it is unknown. */
  public static long logPosition(ConsumerRecord<?, ?> record) {
    return header(record, LOG_HEADER, 0);
  }

  /** The server whose binlog has the {@link #logPosition}; 0 for other databases. */
  public static long logServer(ConsumerRecord<?, ?> record) {
    return header(record, SERVER_HEADER, 0);
  }

  /** The time of the change in a record of the output. */
  public static long timeMs(ConsumerRecord<?, ?> record) {
    return header(record, TIME_HEADER, record.timestamp());
  }

  private static long header(ConsumerRecord<?, ?> record, String name, long absent) {
    Header header = record.headers().lastHeader(name);
    return header == null ? absent : Longs.fromByteArray(header.value());
  }

  @Override
  public long dueMs(long nowMs) {
    return tracker.dueMs();
  }

  @Override
  public void publish(long dueMs, long nowMs) {
    if (plan.format().publishesDueTimes()) {
      var routed =
          new Routed(DueTimes.topic(plan.application()), count -> 0, Longs.toByteArray(dueMs));
      context.forward(new Record<>(Ints.toByteArray(context.taskId().partition()), routed, nowMs));
    }
  }

  @Override
  public void close() {
    if (driver != null) {
      driver.close();
    }
  }
}
