package io.byssus.bench.flink;

import java.time.Duration;
import org.apache.flink.api.common.functions.OpenContext;
import org.apache.flink.api.common.state.MapState;
import org.apache.flink.api.common.state.MapStateDescriptor;
import org.apache.flink.api.common.state.ValueState;
import org.apache.flink.api.common.state.ValueStateDescriptor;
import org.apache.flink.streaming.api.functions.KeyedProcessFunction;
import org.apache.flink.util.Collector;

/**
 * Emits a user's session after each event, and counts a repeated event once. Flink's own session
 * windows emit only when they close. Unlike Byssus, this does not correct closed sessions.
 */
final class Sessions extends KeyedProcessFunction<String, Event, Row> {
  private static final long GAP_MS = Duration.ofMinutes(30).toMillis();

  private final String namespace;
  private transient ValueState<Session> sessions;
  private transient MapState<String, Boolean> seen;
  private transient MapState<String, Boolean> pages;

  /** A user's open session. It has no events after it has closed. */
  public static final class Session {
    public long start;
    public long end;
    public Totals totals = new Totals();
  }

  Sessions(String namespace) {
    this.namespace = namespace;
  }

  @Override
  public void open(OpenContext opened) {
    var context = getRuntimeContext();
    sessions = context.getState(new ValueStateDescriptor<>("session", Session.class));
    seen = context.getMapState(new MapStateDescriptor<>("seen", String.class, Boolean.class));
    pages = context.getMapState(new MapStateDescriptor<>("pages", String.class, Boolean.class));
  }

  @Override
  public void processElement(Event event, Context context, Collector<Row> out) throws Exception {
    Session session = sessions.value();
    session = session == null ? new Session() : session;
    if (session.totals.count > 0 && event.time > session.end + GAP_MS) {
      close(event.user, session, out);
    }
    String at = event.at();
    if (session.totals.count == 0) {
      session.start = event.time;
      session.end = event.time;
      context.timerService().registerProcessingTimeTimer(event.time + GAP_MS);
    } else if (event.time < session.start - GAP_MS
        || (!session.totals.precedes(event) && seen.contains(at))) {
      return;
    } else if (event.time < session.start) {
      out.collect(row(event.user, session, null));
      session.start = event.time;
    }
    session.end = Math.max(session.end, event.time);
    seen.put(at, true);
    boolean newPage = !pages.contains(event.url);
    if (newPage) {
      pages.put(event.url, true);
    }
    session.totals.add(event, newPage);
    out.collect(row(event.user, session, json(session, true)));
    sessions.update(session);
  }

  @Override
  public void onTimer(long now, OnTimerContext context, Collector<Row> out) throws Exception {
    Session session = sessions.value();
    if (session.end + GAP_MS > now) {
      context.timerService().registerProcessingTimeTimer(session.end + GAP_MS);
    } else if (session.totals.count > 0) {
      close(context.getCurrentKey(), session, out);
      sessions.update(session);
    }
  }

  private void close(String user, Session session, Collector<Row> out) {
    out.collect(row(user, session, json(session, false)));
    session.totals = new Totals();
    seen.clear();
    pages.clear();
  }

  private Row row(String user, Session session, String json) {
    return Row.of(namespace, user, Row.time(session.start), json);
  }

  private static String json(Session session, boolean open) {
    String fields = session.totals.fields("");
    return "{\"end\":\"" + Row.time(session.end) + "\",\"open\":" + open + "," + fields + "}";
  }
}
