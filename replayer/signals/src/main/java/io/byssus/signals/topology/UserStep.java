package io.byssus.signals.topology;

import io.byssus.signals.spec.SignalKey;
import io.byssus.signals.topology.UserRules.RowName;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntToLongFunction;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.streams.processor.Cancellable;
import org.apache.kafka.streams.processor.PunctuationType;
import org.apache.kafka.streams.processor.api.Processor;
import org.apache.kafka.streams.processor.api.ProcessorContext;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.apache.kafka.streams.state.KeyValueStore;

/**
 * Keeps the events of each user, and sends what changes in their results: with an event, and by
 * time alone.
 */
final class UserStep implements Processor<byte[], byte[], byte[], Outgoing> {
  static final String USERS = "users";
  static final String TIMERS = "timers";

  /** A transaction has to end in its time: never all timers of an outage at once. */
  private static final int MOST_TIMERS = 2_000;

  private static final long MOST_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private static final long SOONEST_WAKE_MILLIS = 500;
  private static final byte[] NOTHING = new byte[0];

  private final UserRules rules;
  private final SignalPlan plan;
  private final ResultFormat results;
  private final IntToLongFunction clock;
  private final EventCounts counts;
  private final int mostRowBytes;
  private ProcessorContext<byte[], Outgoing> context;
  private KeyValueStore<byte[], byte[]> users;
  private KeyValueStore<byte[], byte[]> timers;
  private Cancellable wake;
  private long wakeMs = Long.MAX_VALUE;

  /**
   * @param clock the time of a partition; the smallest number while nobody knows
   * @param mostRowBytes how much is kept of the events of a user
   */
  UserStep(
      UserRules rules,
      SignalPlan plan,
      IntToLongFunction clock,
      EventCounts counts,
      int mostRowBytes) {
    this.rules = rules;
    this.plan = plan;
    this.results = new ResultFormat(plan);
    this.clock = clock;
    this.counts = counts;
    this.mostRowBytes = mostRowBytes;
  }

  @Override
  public void init(ProcessorContext<byte[], Outgoing> opened) {
    context = opened;
    users = context.getStateStore(USERS);
    timers = context.getStateStore(TIMERS);
    wakeForFirst();
  }

  @Override
  public void process(Record<byte[], byte[]> record) {
    String user = new String(record.key(), StandardCharsets.UTF_8);
    byte[] stored = users.get(record.key());
    UserRow row = stored == null ? new UserRow(now()) : UserRow.read(stored);
    KeptEvent event = KeptEvent.read(ByteBuffer.wrap(record.value()));
    RowUpdate update = new RowUpdate(rules, mostRowBytes, user, row);
    try {
      update.add(event);
    } catch (BadEventException | RuntimeException e) {
      // An exception here would come again with the event, for ever.
      refuse(record, event, BadEventException.why(e));
      return;
    }
    store(record.key(), row, update, record.timestamp());
  }

  private void store(byte[] user, UserRow row, RowUpdate update, long timestamp) {
    update.changes().forEach((name, json) -> send(name, json, timestamp));
    setTimer(user, row, update.dueMs());
    users.put(user, row.toBytes());
  }

  private void refuse(Record<byte[], byte[]> record, KeptEvent event, String why) {
    counts.bad(why);
    var headers = new RecordHeaders();
    headers.add("why", why.getBytes(StandardCharsets.UTF_8));
    headers.add("time", SignalKey.time(event.timeMs()).getBytes(StandardCharsets.UTF_8));
    headers.add("id", event.id().getBytes(StandardCharsets.UTF_8));
    byte[] value = event.value().getBytes(StandardCharsets.UTF_8);
    context.forward(
        new Record<>(
            record.key(),
            new Outgoing(plan.deadLetters(), "", value),
            record.timestamp(),
            headers));
  }

  private void send(RowName row, String json, long timestamp) {
    SignalKey key = new SignalKey(row.user(), row.at());
    Outgoing value =
        json == null
            ? results.deleted(row.table(), key)
            : results.row(row.table(), key, json.getBytes(StandardCharsets.UTF_8));
    context.forward(new Record<>(key.toJson(), value, timestamp));
  }

  private long now() {
    return clock.applyAsLong(context.taskId().partition());
  }

  /** One timer for each user; one that fires early is set anew. */
  private void setTimer(byte[] user, UserRow row, long dueMs) {
    if (dueMs < row.timerMs) {
      if (row.timerMs != Long.MAX_VALUE) {
        timers.delete(timer(row.timerMs, user));
      }
      row.timerMs = Math.max(0, dueMs);
      timers.put(timer(row.timerMs, user), NOTHING);
      wakeAt(row.timerMs);
    }
  }

  private static byte[] timer(long dueMs, byte[] user) {
    return ByteBuffer.allocate(Long.BYTES + user.length).putLong(dueMs).put(user).array();
  }

  /** Not at a fixed rate: each time makes a transaction, even if nothing is due. */
  private void wakeAt(long dueMs) {
    if (dueMs >= wakeMs) {
      return;
    }
    if (wake != null) {
      wake.cancel();
    }
    wakeMs = dueMs;
    long wait = Math.max(SOONEST_WAKE_MILLIS, dueMs - context.currentSystemTimeMs());
    wake =
        context.schedule(
            Duration.ofMillis(wait), PunctuationType.WALL_CLOCK_TIME, this::fireTimers);
  }

  private void wakeForFirst() {
    try (KeyValueIterator<byte[], byte[]> all = timers.all()) {
      if (all.hasNext()) {
        wakeAt(ByteBuffer.wrap(all.peekNextKey()).getLong());
      }
    }
  }

  private void fireTimers(long systemTimeMs) {
    wake.cancel();
    wakeMs = Long.MAX_VALUE;
    long now = now();
    if (now >= 0) {
      List<byte[]> due = new ArrayList<>();
      byte[] later = ByteBuffer.allocate(Long.BYTES).putLong(now + 1).array();
      try (KeyValueIterator<byte[], byte[]> first = timers.range(null, later)) {
        while (first.hasNext() && due.size() < MOST_TIMERS) {
          due.add(first.next().key);
        }
      }
      long end = System.nanoTime() + MOST_NANOS;
      for (int i = 0; i < due.size() && (i == 0 || System.nanoTime() - end < 0); i++) {
        fire(due.get(i), now, systemTimeMs);
      }
    }
    wakeForFirst();
  }

  private void fire(byte[] timer, long now, long systemTimeMs) {
    timers.delete(timer);
    byte[] key = Arrays.copyOfRange(timer, Long.BYTES, timer.length);
    String user = new String(key, StandardCharsets.UTF_8);
    UserRow row = UserRow.read(users.get(key));
    row.timerMs = Long.MAX_VALUE;
    RowUpdate update = new RowUpdate(rules, mostRowBytes, user, row);
    update.reach(now);
    store(key, row, update, systemTimeMs);
  }
}
