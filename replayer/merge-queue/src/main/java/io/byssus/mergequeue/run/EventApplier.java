package io.byssus.mergequeue.run;

import com.google.protobuf.MessageLite;
import io.byssus.mergequeue.state.MergeQueueState;
import io.byssus.mergequeue.state.QueueStateMachine;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.processor.api.Processor;
import org.apache.kafka.streams.processor.api.ProcessorContext;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.Stores;

/**
 * Folds the history of a queue into its state, event by event. The state is in memory, and stored
 * row by row in the transaction that has read the events.
 */
final class EventApplier implements Processor<byte[], byte[], Void, Void> {
  private static final String STORE = "state";

  /** What follows the application's name and a hyphen in the name of the store's topic. */
  static final String CHANGELOG = STORE + "-changelog";

  /** The offset of the next event; no part of what replays compare. */
  private static final String PLACE = "next-offset";

  private final QueueHost host;
  private ProcessorContext<Void, Void> context;
  private KeyValueStore<String, byte[]> store;
  private QueueStateMachine machine;
  private Map<String, MessageLite> stored = new TreeMap<>();
  private LiveQueue live;

  private EventApplier(QueueHost host) {
    this.host = host;
  }

  /** What runs a queue. */
  static Topology topology(String events, QueueHost host) {
    var bytes = new ByteArrayDeserializer();
    return new Topology()
        .addSource("events", bytes, bytes, events)
        .addProcessor("fold", () -> new EventApplier(host), "events")
        .addStateStore(
            Stores.keyValueStoreBuilder(
                Stores.inMemoryKeyValueStore(STORE), Serdes.String(), Serdes.ByteArray()),
            "fold");
  }

  @Override
  public void init(ProcessorContext<Void, Void> begun) {
    context = begun;
    store = context.getStateStore(STORE);
    MergeQueueState state = new MergeQueueState();
    long next = 0;
    try (KeyValueIterator<String, byte[]> rows = store.all()) {
      while (rows.hasNext()) {
        KeyValue<String, byte[]> row = rows.next();
        if (row.key.equals(PLACE)) {
          next = ByteBuffer.wrap(row.value).getLong();
        } else {
          state.restore(row.key, row.value);
        }
      }
    }
    machine = new QueueStateMachine(state);
    stored = state.rows();
    live = host.open(new QueueView(state.copy(), next));
  }

  @Override
  public void process(Record<byte[], byte[]> record) {
    long next = context.recordMetadata().orElseThrow().offset() + 1;
    if (next <= live.view().nextOffset()) {
      // Already in the state: Kafka has dropped the group's offset, so the history is read again.
      return;
    }
    machine.apply(EventLog.parse(record.value()), record.timestamp());
    store();
    store.put(PLACE, ByteBuffer.allocate(Long.BYTES).putLong(0, next).array());
    live.publish(new QueueView(machine.state().copy(), next));
  }

  /** Stores the rows that have changed. */
  @SuppressWarnings("ReferenceEquality")
  private void store() {
    Map<String, MessageLite> rows = machine.state().rows();
    rows.forEach(
        (key, row) -> {
          if (stored.remove(key) != row) {
            store.put(key, row.toByteArray());
          }
        });
    stored.keySet().forEach(store::delete);
    stored = rows;
  }

  @Override
  public void close() {
    host.close(live);
  }
}
