package io.byssus.signals.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.byssus.engine.streams.Encoder;
import io.byssus.engine.streams.Keys;
import io.byssus.engine.streams.SortedStore;
import io.byssus.engine.streams.Timers;
import io.byssus.keys.RowKey;
import io.byssus.signals.forget.ForgottenUsers.Request;
import io.byssus.signals.spec.EventSource;
import io.byssus.signals.spec.EventSpec;
import io.byssus.signals.spec.IdOrder;
import io.byssus.signals.spec.SignalKey;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.ObjLongConsumer;
import org.apache.kafka.streams.KeyValue;

/**
 * Stores the events that each result in one partition of a derived table last gave, and retracts
 * them if the result is corrected, deleted or forgotten. For one thread.
 *
 * <pre>
 * due time (8), key of an entry              a timer that deletes the entry
 * NEVER (8)                                  the offset of the next request to forget a user
 * NEVER (8), user length (4), user, origin   an entry
 * </pre>
 *
 * Keys that begin with {@link Step#NEVER} are never due, so they share a store with {@link Timers}.
 */
public final class ResultTracker {
  private static final byte[] NEXT_REQUEST = new Encoder().putLong(Step.NEVER).toBytes();
  private static final int PAGE = 100;

  private final SortedStore store;
  private final Timers timers;
  private final Environment environment;
  private final Optional<Long> lifetimeMs;
  private final boolean keyedByUser;

  /** Whether an event can belong to another user than its result. */
  private final boolean movesUsers;

  private final ObjLongConsumer<KeyedClaim> output;
  private volatile long nextRequest;

  /** The request that is being applied, and the key at which that continues; null if none is. */
  private Request forgetting;

  private byte[] nextKey;

  /**
   * Identifies a result.
   *
   * @param user empty if the result belongs to no user, so that only its tombstone deletes it
   * @param timeMs {@link Step#NEVER} if only its Kafka timestamp shows whether it is forgotten
   * @param origin see {@link Claim#origin}
   */
  public record Result(String user, long timeMs, ByteString origin) {
    /** A signal's result. Origins order these by time, id and user. */
    public static Result of(SignalKey key) {
      long timeMs = SignalKey.timeMs(key.at());
      byte[] position = Keys.concat(Keys.of(timeMs), IdOrder.key(SignalKey.id(key.at())));
      return new Result(
          key.user(),
          timeMs,
          ByteString.copyFrom(position).concat(ByteString.copyFrom(key.user(), UTF_8)));
    }

    /** An event of the captured row with a Kafka key. Several rows can give one event. */
    public static Result of(SignalKey event, byte[] row) {
      Result own = of(event);
      return new Result(own.user, own.timeMs, own.origin.concat(ByteString.copyFrom(row)));
    }

    /** A row of another derived table. Origins order these by sort key and partition key. */
    public static Result of(RowKey key, boolean keyedByUser) {
      return new Result(
          keyedByUser ? RowKey.firstColumn(key.partitionKey()) : "",
          Step.NEVER,
          ByteString.copyFrom(
              Keys.concat(IdOrder.key(key.sortKey()), IdOrder.key(key.partitionKey()))));
    }
  }

  /** A claim, and the user or join key whose state receives it. */
  public record KeyedClaim(String key, Claim claim) {}

  /**
   * What was sent for a result.
   *
   * @param knownMs the earlier of the result's time and its Kafka timestamp
   */
  private record Sent(long knownMs, long timestampMs, long dueMs, Set<KeyedClaim> retractions) {
    static Sent read(byte[] bytes) {
      ByteBuffer in = ByteBuffer.wrap(bytes);
      Sent sent = new Sent(in.getLong(), in.getLong(), in.getLong(), new LinkedHashSet<>());
      while (in.hasRemaining()) {
        String key = Encoder.getText(in);
        ByteBuffer claim = ByteBuffer.wrap(Encoder.getBytes(in));
        sent.retractions.add(new KeyedClaim(key, Claim.read(KeptEvent.read(claim), claim)));
      }
      return sent;
    }

    byte[] toBytes() {
      Encoder out = new Encoder().putLong(knownMs).putLong(timestampMs).putLong(dueMs);
      retractions.forEach(one -> out.putText(one.key()).putBytes(one.claim().toBytes()));
      return out.toBytes();
    }
  }

  /**
   * Opens the state.
   *
   * @param source the one of the definition's sources that reads the table
   * @param output receives each claim with its Kafka timestamp
   */
  public ResultTracker(
      SortedStore store,
      Environment environment,
      EventSpec spec,
      EventSource source,
      ObjLongConsumer<KeyedClaim> output) {
    this.store = store;
    this.timers = new Timers(store);
    this.environment = environment;
    this.lifetimeMs = spec.lifetime(source).map(Duration::toMillis);
    this.keyedByUser = spec.isKeyedByUser();
    this.movesUsers = source.movesUsers();
    this.output = output;
    byte[] stored = store.get(NEXT_REQUEST);
    this.nextRequest = stored == null ? 0 : Keys.number(stored);
  }

  /** Sends the claims that a result gives now, and retracts its other claims. */
  public void update(Result result, List<KeyedClaim> claims, long timestampMs) {
    environment.refreshForgotten();
    long knownMs = Math.min(result.timeMs(), timestampMs);
    boolean forgotten = knownMs <= environment.forgottenMs(result.user());
    byte[] key = Keys.concat(prefix(result.user()), result.origin().toByteArray());
    replace(key, forgotten ? List.of() : claims, knownMs, timestampMs);
  }

  private void replace(byte[] key, List<KeyedClaim> claims, long knownMs, long recordMs) {
    byte[] stored = store.get(key);
    if (stored == null && claims.isEmpty()) {
      return;
    }
    Sent before = stored == null ? new Sent(0, 0, Step.NEVER, Set.of()) : Sent.read(stored);
    // With an earlier timestamp, the correction of an event that counts could appear forgotten.
    long timestampMs = Math.max(recordMs, before.timestampMs());
    Set<KeyedClaim> retractions = new LinkedHashSet<>();
    // The new events go first, so that a corrected time does not interrupt a session or membership.
    for (KeyedClaim one : claims) {
      if (!isForgotten(one, timestampMs)) {
        output.accept(one, timestampMs);
        retractions.add(new KeyedClaim(one.key(), one.claim().retraction()));
      }
    }
    before.retractions().stream()
        .filter(one -> !retractions.contains(one))
        .forEach(one -> output.accept(one, timestampMs));
    save(key, before, new Sent(knownMs, timestampMs, dueMs(retractions), retractions));
  }

  private void save(byte[] key, Sent before, Sent after) {
    timers.move(key, before.dueMs(), after.dueMs());
    store.put(key, after.retractions().isEmpty() ? null : after.toBytes());
  }

  private boolean isForgotten(KeyedClaim one, long timestampMs) {
    String user = keyedByUser ? one.key() : one.claim().owner();
    return !user.isEmpty()
        && Math.min(one.claim().event().timeMs(), timestampMs) <= environment.forgottenMs(user);
  }

  private long dueMs(Set<KeyedClaim> claims) {
    return claims.stream()
        .map(one -> one.claim().event().timeMs())
        .max(Long::compare)
        .flatMap(timeMs -> lifetimeMs.map(ms -> Math.max(Step.AT_ONCE, timeMs + ms + 1)))
        .orElse(Step.NEVER);
  }

  /** Whether {@link #work} has something to do. */
  public boolean isBehind() {
    return timers.firstMs() <= time() || hasRequests();
  }

  /** Whether a request to forget a user is not applied yet. Any thread may call it. */
  public boolean hasRequests() {
    return !environment.forgottenFrom(nextRequest).isEmpty();
  }

  /** No entry expires before this time. */
  public long dueMs() {
    return timers.firstMs();
  }

  /** Applies requests to forget users and deletes expired entries, at least one step of each. */
  public void work(long systemTimeMs, BooleanSupplier mayContinue) {
    environment.refreshForgotten();
    List<Request> requests = environment.forgottenFrom(nextRequest);
    if (movesUsers && !requests.isEmpty()) {
      // One pass over all entries applies all requests that were known at its start.
      requests = List.of(forgetting == null ? requests.get(requests.size() - 1) : forgetting);
    }
    for (Request request : requests) {
      if (!forget(request, systemTimeMs, mayContinue) || !mayContinue.getAsBoolean()) {
        break;
      }
    }
    long nowMs = time();
    do {
      for (Timers.Timer timer : timers.due(nowMs)) {
        timers.fired(timer);
        store.put(timer.key(), null);
      }
    } while (timers.firstMs() <= nowMs && mayContinue.getAsBoolean());
  }

  /**
   * The tombstones of {@code ResultEraser} do not suffice: it writes none for a result that Kafka
   * no longer has, and after {@code keepLast} they count as evictions. Returns whether it is done.
   */
  private boolean forget(Request request, long systemTimeMs, BooleanSupplier mayContinue) {
    byte[] prefix = movesUsers ? NEXT_REQUEST : prefix(request.user());
    if (!request.equals(forgetting)) {
      forgetting = request;
      nextKey = Keys.after(prefix);
    }
    List<KeyValue<byte[], byte[]>> page;
    do {
      page = store.page(nextKey, Keys.afterPrefix(prefix), PAGE);
      for (KeyValue<byte[], byte[]> entry : page) {
        scrub(entry.key, Sent.read(entry.value), systemTimeMs);
        nextKey = Keys.after(entry.key);
      }
      if (page.size() < PAGE) {
        forgetting = null;
        nextRequest = request.offset() + 1;
        store.put(NEXT_REQUEST, Keys.of(nextRequest));
        return true;
      }
    } while (mayContinue.getAsBoolean());
    return false;
  }

  private void scrub(byte[] key, Sent sent, long systemTimeMs) {
    String user = Encoder.getText(ByteBuffer.wrap(key).position(NEXT_REQUEST.length));
    Set<KeyedClaim> left = new LinkedHashSet<>(sent.retractions());
    if (sent.knownMs() <= environment.forgottenMs(user)) {
      replace(key, List.of(), 0, systemTimeMs);
    } else if (left.removeIf(one -> isForgotten(one, sent.timestampMs()))) {
      // The state that received these events deletes them itself.
      save(key, sent, new Sent(sent.knownMs(), sent.timestampMs(), dueMs(left), left));
    }
  }

  /** The time of any partition of a later topic implies that this one is processed up to it. */
  private long time() {
    return environment.time(0);
  }

  private static byte[] prefix(String user) {
    return new Encoder().putLong(Step.NEVER).putText(user).toBytes();
  }
}
