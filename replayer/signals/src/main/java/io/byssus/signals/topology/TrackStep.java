package io.byssus.signals.topology;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.byssus.engine.streams.WorkSchedule;
import io.byssus.expressions.JsonValues;
import io.byssus.signals.spec.EventSpec;
import io.byssus.signals.spec.SignalKey;
import io.byssus.signals.state.Claim;
import io.byssus.signals.state.Environment;
import io.byssus.signals.state.ResultTracker;
import io.byssus.signals.state.ResultTracker.KeyedClaim;
import io.byssus.tables.ControlRecords;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.apache.kafka.streams.processor.api.ProcessorContext;
import org.apache.kafka.streams.processor.api.Record;

/**
 * Reads the results of another definition, and connects a {@link ResultTracker} to Kafka Streams.
 * In a join, and in an Aggregate with {@code by}, it also reads captured rows. Each of their events
 * counts as a result, so that only a repetition of the event can retract it, and only from its
 * earlier key.
 */
final class TrackStep extends ReadStep implements WorkSchedule.Work {
  /** For each partition of each input; all may share one transaction, which must not time out. */
  private static final Duration WORK_BUDGET = Duration.ofMillis(5);

  /** With keys of this length, the tracker's entry for a result still fits into one record. */
  private static final int MAX_KEY_LENGTH = 512 << 10;

  /** No record announces a request to forget a user, so the list of requests is polled. */
  private static final Duration MAX_WAIT = Duration.ofSeconds(5);

  private final UserComputation.Input input;
  private final String store;
  private final Environment environment;
  private final EventSpec spec;
  private final boolean evicts;
  private final boolean hasOwner;

  /** The events of the current record. */
  private final List<Event> events = new ArrayList<>();

  /** The same by their identity, if the record is a captured row. A NULL join key has none. */
  private final Map<SignalKey, List<Event>> captured = new LinkedHashMap<>();

  private ProcessorContext<byte[], Outgoing> context;
  private ResultTracker tracker;
  private WorkSchedule schedule;
  private long keyLength;

  private record Event(UserComputation.Kept kept, String owner) {}

  /** The step of the source with an index. */
  TrackStep(
      int index,
      UserComputation.Input input,
      SignalPlan plan,
      Environment environment,
      EventCounts counts) {
    super(input.source(), plan, environment, counts);
    this.input = input;
    this.store = store(index);
    this.environment = environment;
    this.spec = plan.spec();
    this.evicts =
        input.source().signalName().filter(plan.retraction().evicting()::contains).isPresent();
    this.hasOwner = !plan.spec().isKeyedByUser() && index < plan.spec().events().size();
  }

  /** The name of the store of the source with an index. */
  static String store(int index) {
    return "tracked-" + index;
  }

  @Override
  void open(ProcessorContext<byte[], Outgoing> opened) {
    context = opened;
    tracker =
        new ResultTracker(
            BufferedStores.open(context, store, BufferedStores.SMALL_BUFFER_BYTES),
            environment,
            spec,
            input.source(),
            this::send);
    schedule = new WorkSchedule(context, this, WORK_BUDGET, MAX_WAIT);
  }

  @Override
  Optional<Record<byte[], Outgoing>> next(ReadEvent event, Record<byte[], byte[]> record)
      throws BadEventException {
    String owner = hasOwner ? event.user() : "";
    Optional<UserComputation.Kept> kept = input.keeper().keep(event);
    List<Event> to =
        input.source().readsResults()
            ? events
            : captured.computeIfAbsent(
                SignalKey.of(event.user(), event.timeMs(), event.id()), none -> new ArrayList<>());
    if (kept.isPresent()) {
      to.add(new Event(kept.get(), owner));
      keyLength += kept.get().by().length() + event.id().length() + owner.length();
      keyLength += record.key().length;
    }
    if (keyLength > MAX_KEY_LENGTH) {
      throw new BadEventException(
          ("the users, ids and join keys of its events have more than %d characters in all; use"
                  + " shorter ones, or make 'class' return fewer events")
              .formatted(MAX_KEY_LENGTH));
    }
    return Optional.empty();
  }

  @Override
  void finish(Record<byte[], byte[]> record, boolean readable) {
    List<Event> read = readable ? List.copyOf(events) : List.of();
    events.clear();
    keyLength = 0;
    if (!input.source().readsResults()) {
      if (readable) {
        captured.forEach(
            (key, own) ->
                track(ResultTracker.Result.of(key, record.key()), own, record.timestamp()));
      }
      captured.clear();
      return;
    }
    boolean evicted =
        evicts && record.value() == null && record.headers().lastHeader(Retraction.HEADER) == null;
    if (!evicted) {
      result(record.key()).ifPresent(result -> track(result, read, record.timestamp()));
    }
  }

  private void track(ResultTracker.Result result, List<Event> read, long timestampMs) {
    List<KeyedClaim> claims = new ArrayList<>();
    for (Event event : read) {
      var claim = new Claim(event.kept().event(), event.owner(), result.origin(), false);
      claims.add(new KeyedClaim(event.kept().by(), claim));
    }
    tracker.update(result, claims, timestampMs);
    schedule.recordProcessed();
  }

  private Optional<ResultTracker.Result> result(byte[] key) {
    if (key == null || ControlRecords.isKey(key)) {
      return Optional.empty();
    }
    try {
      if (input.source().signalName().isEmpty()) {
        boolean keyedByUser = input.source().table().orElseThrow().isKeyedByUser();
        return Optional.of(ResultTracker.Result.of(TableRow.key(key), keyedByUser));
      }
      Map<String, Object> columns = JsonValues.readObject(key);
      return Optional.of(
          ResultTracker.Result.of(
              new SignalKey(
                  String.valueOf(columns.get("user")), String.valueOf(columns.get("at")))));
    } catch (IllegalArgumentException e) {
      // No definition wrote this record, and it is in the dead letters.
      return Optional.empty();
    }
  }

  private void send(KeyedClaim claim, long timestampMs) {
    var value = new Outgoing(KeepStep.ONWARD, claim.key(), claim.claim().toBytes());
    context.forward(new Record<>(claim.key().getBytes(UTF_8), value, timestampMs, onwardHeaders()));
  }

  @Override
  public long dueMs(long nowMs) {
    return tracker.isBehind() ? 0 : tracker.dueMs();
  }

  @Override
  public void run(long nowMs, BooleanSupplier mayContinue) {
    tracker.work(nowMs, mayContinue);
  }

  @Override
  public boolean hasRequests() {
    return tracker.hasRequests();
  }

  @Override
  public void close() {
    if (schedule != null) {
      schedule.close();
    }
  }

  /** Whether work is left that needs neither records nor a later time. */
  boolean isBehind() {
    return tracker != null && tracker.isBehind();
  }
}
