package io.byssus.signals.topology;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import io.byssus.engine.streams.WorkSchedule;
import io.byssus.signals.epochs.Draft;
import io.byssus.signals.spec.SignalKey;
import io.byssus.signals.state.Claim;
import io.byssus.signals.state.Commit;
import io.byssus.signals.state.KeptEvent;
import io.byssus.signals.state.PartitionState;
import io.byssus.signals.state.Step;
import io.byssus.tables.flow.DueTimes;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.streams.processor.api.Processor;
import org.apache.kafka.streams.processor.api.ProcessorContext;
import org.apache.kafka.streams.processor.api.Record;

/** Connects a {@link PartitionState} to Kafka Streams: its events, its timers and its output. */
final class UserStep implements Processor<byte[], byte[], byte[], Outgoing>, WorkSchedule.Work {
  static final String USERS = "users";
  static final String TIMERS = "timers";

  /** The heap for the uncommitted state of all partitions together, and again for their results. */
  private static final long MAX_BUFFERED_BYTES = Runtime.getRuntime().maxMemory() / 64;

  /** For all partitions together: they may share one transaction, which must not time out. */
  private static final Duration WORK_BUDGET = Duration.ofMillis(200);

  /** Records and timers announce all work, so none is polled for. */
  private static final Duration MAX_WAIT = Duration.ofDays(1);

  private static final byte[] NO_VALUE = {};

  /** The other table of an aggregate has its items, which are rarely replaced. */
  private static final int ROWS_TABLE = 0;

  private final Role role;
  private final PartitionState.Settings settings;
  private final SignalPlan plan;
  private final ResultFormat results;
  private final EventCounts counts;
  private final BooleanSupplier commits;
  private ProcessorContext<byte[], Outgoing> context;
  private LatestResults latest;
  private String draft;
  private PartitionState state;
  private WorkSchedule schedule;

  /** The partition of the repartition topic that it reads. */
  private TopicPartition input;

  /** Negative until this instance of the task has published a due time. */
  private long publishedMs;

  private long publishedDeferredMs;

  /** The latest time of a probe, and the latest time that a response has covered. */
  private long probedMs;

  private long respondedMs;

  /** The place of a step in its topology. */
  enum Role {
    /** Computes the results. */
    ONLY(""),
    /** Computes the results of a join, and sends them to {@link #MERGE} as claims. */
    JOIN(""),
    /** Chooses among the results that different join keys have for one event. */
    MERGE("merged-");

    private final String prefix;

    Role(String prefix) {
      this.prefix = prefix;
    }

    /** The name of one of the step's stores or nodes. */
    String name(String base) {
      return prefix + base;
    }
  }

  UserStep(
      Role role,
      PartitionState.Settings settings,
      SignalPlan plan,
      EventCounts counts,
      BooleanSupplier commits) {
    this.commits = commits;
    this.role = role;
    this.settings = settings;
    this.plan = plan;
    this.results = new ResultFormat(plan);
    this.counts = counts;
  }

  @Override
  public void init(ProcessorContext<byte[], Outgoing> opened) {
    context = opened;
    draft = Draft.topic(context.applicationId());
    long maxBytes = MAX_BUFFERED_BYTES / plan.spec().partitions();
    latest =
        new LatestResults(
            maxBytes, (row, result, timeMs) -> context.forward(record(row, result, timeMs)));
    var users = BufferedStores.open(context, role.name(USERS), maxBytes, this::beforeCommit);
    state =
        new PartitionState(
            settings,
            context.taskId().partition(),
            users,
            BufferedStores.open(context, role.name(TIMERS), BufferedStores.SMALL_BUFFER_BYTES),
            this::send);
    String topic = role == Role.MERGE ? SignalTopology.BY_RESULT : SignalTopology.BY_USER;
    input = new TopicPartition(context.applicationId() + "-" + topic, context.taskId().partition());
    // After an aborted transaction, Streams initializes the same instance again.
    publishedMs = -1;
    publishedDeferredMs = Long.MIN_VALUE;
    probedMs = Long.MIN_VALUE;
    respondedMs = Long.MIN_VALUE;
    schedule =
        new WorkSchedule(context, this, WORK_BUDGET.dividedBy(plan.spec().partitions()), MAX_WAIT);
  }

  @Override
  public void process(Record<byte[], byte[]> record) {
    OptionalLong probe = DueTimes.probedMs(record.headers());
    if (probe.isPresent()) {
      probedMs = Math.max(probedMs, probe.getAsLong());
      respond();
      return;
    }
    ByteBuffer value = ByteBuffer.wrap(record.value());
    KeptEvent event = KeptEvent.read(value);
    Header header = record.headers().lastHeader(ReadStep.COMMIT);
    Commit commit = header == null ? null : Commit.read(header.value());
    if (value.hasRemaining()) {
      state.claim(record.key(), Claim.read(event, value), record.timestamp(), commit);
    } else {
      state.add(record.key(), event, record.timestamp(), commit);
    }
    publish();
    schedule.recordProcessed();
  }

  /** Publishes the due time if it has changed, so that a task without due work needs no probe. */
  private void publish() {
    long pendingMs = state.pendingMs();
    if (pendingMs != publishedMs) {
      publishedMs = pendingMs;
      sendTime(DueTimes.dueKey(input), pendingMs);
    }
    if (state.deferredMs() > publishedDeferredMs) {
      publishedDeferredMs = state.deferredMs();
      sendTime(DueTimes.deferredKey(input), publishedDeferredMs);
    }
  }

  private void sendTime(String key, long timeMs) {
    var value = Outgoing.dueTime(context.applicationId(), Longs.toByteArray(timeMs));
    context.forward(new Record<>(key.getBytes(UTF_8), value, context.currentSystemTimeMs()));
  }

  /** Responds to the probes whose work is done, in the transaction of that work's last output. */
  private void respond() {
    while (respondedMs < probedMs) {
      state.await(probedMs);
      OptionalLong done = state.pollAwaited();
      if (done.isEmpty()) {
        return;
      }
      respondedMs = done.getAsLong();
      sendTime(DueTimes.responseKey(input), respondedMs + 1);
    }
  }

  private void beforeCommit() {
    if (commits.getAsBoolean()) {
      latest.flush();
    }
  }

  private void send(String key, Step step) {
    long timestampMs = step.timestampMs();
    boolean holds = settings.environment().publishesLatest();
    if (!holds) {
      // The setting may have changed within this transaction.
      latest.flush();
    }
    step.results()
        .forEach(
            (row, result) -> {
              if (role == Role.JOIN) {
                context.forward(claim(key, row.key(), result, timestampMs));
              } else if (holds && row.table() == ROWS_TABLE) {
                latest.put(row, result, timestampMs);
              } else {
                context.forward(record(row, result, timestampMs));
              }
            });
    step.evictions().forEach(row -> context.forward(tombstone(row, timestampMs)));
    step.problems().forEach(problem -> deadLetter(problem, timestampMs));
  }

  private Record<byte[], Outgoing> record(Step.Row row, Step.Result result, long timestampMs) {
    if (result != null) {
      Outgoing value = results.row(row.table(), row.key(), result.json(), result.anchorMs());
      return result(row, value, timestampMs);
    }
    Record<byte[], Outgoing> deletion = tombstone(row, timestampMs);
    if (plan.retraction().enabled()) {
      deletion.headers().add(Retraction.HEADER, NO_VALUE);
    }
    return deletion;
  }

  private Record<byte[], Outgoing> tombstone(Step.Row row, long timestampMs) {
    return result(row, results.deleted(row.table(), row.key()), timestampMs);
  }

  private Record<byte[], Outgoing> result(Step.Row row, Outgoing value, long timestampMs) {
    var record = new Record<>(row.key().toJson(), value, timestampMs);
    if (!plan.gated()) {
      return record;
    }
    Draft.address(record.headers(), row.table());
    return record.withValue(new Outgoing(draft, value.user(), value.value()));
  }

  private static Record<byte[], Outgoing> claim(
      String joinKey, SignalKey key, Step.Result result, long timestampMs) {
    String json = result == null ? "" : result.json();
    var event = new KeptEvent(SignalKey.timeMs(key.at()), SignalKey.id(key.at()), 0, json);
    var claim = new Claim(event, "", ByteString.copyFromUtf8(joinKey), result == null);
    var value = new Outgoing(KeepStep.ONWARD, key.user(), claim.toBytes());
    return new Record<>(key.user().getBytes(UTF_8), value, timestampMs);
  }

  private void deadLetter(Step.Problem problem, long timestampMs) {
    String why = BadEventException.shortened(problem.why());
    counts.bad(why);
    KeptEvent event = problem.event();
    var headers = new RecordHeaders();
    headers.add("why", why.getBytes(UTF_8));
    headers.add("time", SignalKey.time(event.timeMs()).getBytes(UTF_8));
    headers.add("id", event.id().getBytes(UTF_8));
    Outgoing value = new Outgoing(plan.deadLetters(), "", event.value().getBytes(UTF_8));
    context.forward(new Record<>(problem.key().getBytes(UTF_8), value, timestampMs, headers));
  }

  @Override
  public long dueMs(long nowMs) {
    return state.isBehind() ? 0 : state.dueMs();
  }

  @Override
  public void run(long nowMs, BooleanSupplier mayContinue) {
    state.work(nowMs, mayContinue);
    publish();
    respond();
  }

  @Override
  public void close() {
    if (schedule != null) {
      schedule.close();
    }
  }

  /** Whether work is left that needs neither events nor a later time. */
  boolean isBehind() {
    return state != null && state.isBehind();
  }
}
