package io.byssus.bench.flink;

import java.util.Iterator;
import java.util.Map;
import org.apache.flink.api.common.functions.OpenContext;
import org.apache.flink.api.common.state.MapState;
import org.apache.flink.api.common.state.MapStateDescriptor;
import org.apache.flink.api.common.state.ValueState;
import org.apache.flink.api.common.state.ValueStateDescriptor;
import org.apache.flink.streaming.api.functions.KeyedProcessFunction;
import org.apache.flink.util.Collector;

/**
 * Maintains exact totals over three trailing windows. Like Byssus, it writes the item and the
 * user's totals for each event. No item expires during the benchmark.
 */
final class Windows extends KeyedProcessFunction<String, Event, Row> {
  private static final long[] SIZES_MS = {3_600_000L, 86_400_000L, 30 * 86_400_000L};
  private static final String[] SUFFIXES = {"_1h", "_1d", "_30d"};

  private final String namespace;
  private final String itemNamespace;
  private transient ValueState<User> users;
  private transient MapState<String, Event> items;
  private transient MapState<String, long[]> pages;

  /** A user's windows, which end at the time {@code reached}. */
  public static final class User {
    public long reached;
    public long until = Long.MAX_VALUE;
    public Totals[] windows = {new Totals(), new Totals(), new Totals()};
  }

  Windows(String namespace) {
    this.namespace = namespace;
    this.itemNamespace = namespace + "-items";
  }

  @Override
  public void open(OpenContext opened) {
    var context = getRuntimeContext();
    users = context.getState(new ValueStateDescriptor<>("user", User.class));
    items = context.getMapState(new MapStateDescriptor<>("items", String.class, Event.class));
    pages = context.getMapState(new MapStateDescriptor<>("pages", String.class, long[].class));
  }

  @Override
  public void processElement(Event event, Context context, Collector<Row> out) throws Exception {
    User user = users.value();
    user = user == null ? new User() : user;
    String at = event.at();
    if (!user.windows[SIZES_MS.length - 1].precedes(event) && items.contains(at)) {
      return;
    }
    items.put(at, event);
    long[] counts = pages.get(event.url);
    counts = counts == null ? new long[SIZES_MS.length] : counts;
    long until = user.until;
    for (int w = 0; w < SIZES_MS.length; w++) {
      if (event.time + SIZES_MS[w] > user.reached) {
        user.windows[w].add(event, counts[w]++ == 0);
        user.until = Math.min(user.until, event.time + SIZES_MS[w]);
      }
    }
    pages.put(event.url, counts);
    if (user.until < until) {
      context.timerService().deleteProcessingTimeTimer(until);
      context.timerService().registerProcessingTimeTimer(user.until);
    }
    String url = Row.quoted(Row.quoted(event.url));
    String inputs = "{\"inputs\":[\"" + event.bytes + "\"," + url + "," + url + "]}";
    out.collect(Row.of(itemNamespace, event.user, at, inputs));
    send(event.user, user, out);
  }

  @Override
  public void onTimer(long now, OnTimerContext context, Collector<Row> out) throws Exception {
    User user = users.value();
    user.until = Long.MAX_VALUE;
    for (Iterator<Map.Entry<String, Event>> all = items.iterator(); all.hasNext(); ) {
      Event item = all.next().getValue();
      for (int w = 0; w < SIZES_MS.length; w++) {
        long leaves = item.time + SIZES_MS[w];
        if (leaves > now) {
          user.until = Math.min(user.until, leaves);
        } else if (leaves > user.reached) {
          long[] counts = pages.get(item.url);
          user.windows[w].remove(item, --counts[w] == 0);
          pages.put(item.url, counts);
        }
      }
      if (item.time + SIZES_MS[SIZES_MS.length - 1] <= now) {
        all.remove();
      }
    }
    user.reached = now;
    if (user.until != Long.MAX_VALUE) {
      context.timerService().registerProcessingTimeTimer(user.until);
    }
    send(context.getCurrentKey(), user, out);
  }

  private void send(String key, User user, Collector<Row> out) throws Exception {
    StringBuilder json = new StringBuilder("{");
    for (int w = 0; w < SIZES_MS.length; w++) {
      json.append(user.windows[w].fields(SUFFIXES[w])).append(',');
    }
    String row =
        user.until == Long.MAX_VALUE
            ? null
            : json.append("\"until\":\"").append(Row.time(user.until + 1)).append("\"}").toString();
    out.collect(Row.of(namespace, key, "", row));
    users.update(user);
  }
}
