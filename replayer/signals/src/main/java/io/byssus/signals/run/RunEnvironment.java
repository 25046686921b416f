package io.byssus.signals.run;

import io.byssus.definitions.family.ReplayerContext;
import io.byssus.engine.streams.StreamsSettings;
import io.byssus.model.Formats;
import io.byssus.runtime.kafka.Topics;
import io.byssus.signals.forget.ForgottenUsers;
import io.byssus.signals.spec.EventSpec;
import io.byssus.signals.spec.Publishing;
import io.byssus.signals.state.Environment;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.IntToLongFunction;
import java.util.stream.Stream;

/** The environment of a topology in a replayer. */
final class RunEnvironment implements Environment {

  /** Short enough that {@link #refreshForgotten} normally finds the list current. */
  private static final Duration REFRESH_AGE = ForgottenUsers.MAX_AGE.dividedBy(4);

  private final ReplayerContext context;
  private final ForgottenUsers forgotten;
  private final IntToLongFunction clock;
  private final BooleanSupplier loading;
  private volatile Topics topics;
  private volatile boolean closed;
  private volatile EventSpec spec;
  private volatile boolean hasDeadLetterTopic;
  private final ThreadLocal<Long> polledNanos = ThreadLocal.withInitial(System::nanoTime);
  private final ThreadLocal<Boolean> waited = ThreadLocal.withInitial(() -> false);

  RunEnvironment(
      ReplayerContext context,
      ForgottenUsers forgotten,
      IntToLongFunction clock,
      BooleanSupplier loading) {
    this.context = context;
    this.forgotten = forgotten;
    this.clock = clock;
    this.loading = loading;
  }

  /**
   * Reads the forgotten users. For one thread.
   *
   * @param opened stays open while the application runs
   */
  void update(Topics opened) {
    topics = opened;
    forgotten.refresh(REFRESH_AGE, context.kafka(), topics, context.clusterName());
  }

  @Override
  public long time(int partition) {
    return clock.applyAsLong(partition);
  }

  @Override
  public boolean isLoading() {
    return loading.getAsBoolean();
  }

  /** Sets the generation's spec, whose setting {@code publish} can change while it runs. */
  void use(EventSpec current) {
    spec = current;
  }

  /** The warnings about the current settings. */
  List<String> warnings() {
    return Stream.concat(spec.warnings().stream(), Publishing.warnings(spec).stream()).toList();
  }

  @Override
  public boolean publishesLatest() {
    return !spec.publishesEveryChange();
  }

  @Override
  public boolean marksFailures() {
    return context.format().getAsInt() >= Formats.FAILED_ROWS;
  }

  @Override
  public void prepareDeadLetters(String topic) {
    if (!hasDeadLetterTopic) {
      topics.create(topic, 1, StreamsSettings.KEPT);
      hasDeadLetterTopic = true;
    }
  }

  /** Ends the processing of an application that has not stopped in time. */
  void close() {
    closed = true;
  }

  @Override
  public void checkOpen() {
    if (closed) {
      throw new IllegalStateException("the definition has stopped on this replayer");
    }
  }

  /** Records that the calling thread has fetched events. */
  void polled() {
    polledNanos.set(System.nanoTime());
  }

  /** Reads at most once for each poll. Otherwise a slow Kafka would cost a read for each event. */
  @Override
  public void refreshForgotten() {
    if (forgotten.refresh(
        ForgottenUsers.MAX_AGE,
        polledNanos.get(),
        context.kafka(),
        topics,
        context.clusterName())) {
      waited.set(true);
    }
  }

  /** Whether the calling thread has waited in {@link #refreshForgotten} since the last call. */
  boolean takeWaited() {
    boolean result = waited.get();
    waited.set(false);
    return result;
  }

  @Override
  public long forgottenMs(String user) {
    return forgotten.untilMs(user);
  }

  @Override
  public List<ForgottenUsers.Request> forgottenFrom(long offset) {
    return forgotten.end() > offset ? forgotten.from(offset) : List.of();
  }
}
