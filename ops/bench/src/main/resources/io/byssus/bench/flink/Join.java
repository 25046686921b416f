package io.byssus.bench.flink;

import org.apache.flink.api.common.functions.OpenContext;
import org.apache.flink.api.common.state.MapState;
import org.apache.flink.api.common.state.MapStateDescriptor;
import org.apache.flink.api.common.state.ValueState;
import org.apache.flink.api.common.state.ValueStateDescriptor;
import org.apache.flink.streaming.api.functions.co.KeyedCoProcessFunction;
import org.apache.flink.util.Collector;

/**
 * Joins each event with the latest version of its listing at the event's time. Like Byssus, it
 * emits at once, and keeps the events to correct their results if a listing arrives late. Flink's
 * own temporal join waits for a watermark instead, and drops late records.
 */
final class Join extends KeyedCoProcessFunction<Long, Event, Event, Row> {
  private final String namespace;
  private transient MapState<String, Event> events;
  private transient MapState<Long, Event> versions;
  private transient ValueState<Event> newest;

  Join(String namespace) {
    this.namespace = namespace;
  }

  @Override
  public void open(OpenContext opened) {
    var context = getRuntimeContext();
    events = context.getMapState(new MapStateDescriptor<>("events", String.class, Event.class));
    versions = context.getMapState(new MapStateDescriptor<>("versions", Long.class, Event.class));
    newest = context.getState(new ValueStateDescriptor<>("newest", Event.class));
  }

  @Override
  public void processElement1(Event event, Context context, Collector<Row> out) throws Exception {
    events.put(event.at() + "/" + event.user, event);
    join(event, out);
  }

  @Override
  public void processElement2(Event listing, Context context, Collector<Row> out) throws Exception {
    versions.put(listing.time, listing);
    Event before = newest.value();
    if (before == null || before.time <= listing.time) {
      newest.update(listing);
    }
    for (Event event : events.values()) {
      if (event.time >= listing.time) {
        join(event, out);
      }
    }
  }

  private void join(Event event, Collector<Row> out) throws Exception {
    Event listing = newest.value();
    if (listing != null && listing.time > event.time) {
      listing = null;
      for (Event version : versions.values()) {
        if (version.time <= event.time && (listing == null || version.time > listing.time)) {
          listing = version;
        }
      }
    }
    if (listing != null) {
      out.collect(Row.signal(namespace, event, listing.city));
    }
  }
}
