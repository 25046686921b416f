package io.byssus.engine.streams;

import io.byssus.clustermap.health.PartStates;
import io.byssus.definitions.family.LocalState;
import io.byssus.definitions.family.NextWork;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.proto.definitions.v1.PartStatus.Reason;
import io.byssus.proto.definitions.v1.PartStatus.Role;
import io.byssus.runtime.PollInterval;
import io.byssus.runtime.ServiceLoop;
import io.byssus.runtime.kafka.Topics;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.LongAdder;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.streams.CloseOptions;
import org.apache.kafka.streams.CloseOptions.GroupMembershipOperation;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.errors.MissingSourceTopicException;
import org.apache.kafka.streams.errors.StreamsException;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.processor.StateRestoreListener;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the Kafka Streams application of a generation, and restarts it if it fails or stalls. */
public final class StreamsLoop implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(StreamsLoop.class);
  private static final Duration INTERVAL = Duration.ofMillis(500);
  private static final Duration MAX_BACKOFF = Duration.ofSeconds(5);
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration STALL_TIMEOUT = Duration.ofMinutes(2);

  /** The problem of a part before its first start. */
  public static final String NOT_STARTED = "it has not started yet";

  /** A replaced thread can run again at once, so a failure is kept for a heartbeat to report. */
  private static final Duration MIN_FAILURE_TIME = Duration.ofMillis(1_500);

  private final String name;
  private final Application application;
  private final ReplayerContext context;
  private final Duration interval;
  private final Duration stallTimeout;
  private final StateRepair state;
  private final ServiceLoop loop;
  private final LongAdder restored = new LongAdder();
  private volatile String problem = NOT_STARTED;

  private volatile long failedUntil = System.nanoTime();
  private volatile Optional<Running> current = Optional.empty();

  private record Running(KafkaStreams streams, WorkSchedules work, StreamThreads threads) {}

  /** A family's application. Only the loop's thread calls it. */
  public interface Application {
    /**
     * Creates the application's topics and returns it, not started. If this throws, the message
     * becomes the {@link #problem} and the call is repeated after a back-off.
     *
     * @param topics stays open as long as the returned application runs
     */
    KafkaStreams prepare(Topics topics, Properties settings) throws InterruptedException;

    /** Called twice a second while the application runs, and more often if it is loading. */
    void look(KafkaStreams streams) throws ExecutionException, InterruptedException;

    /** Whether {@link #look} polls for the end of the first load, for which a user may wait. */
    default boolean awaitsFirstLoad() {
      return false;
    }

    /** Whether the application holds its input back on purpose, which is not a stall. */
    default boolean isPaused() {
      return false;
    }

    /** The offsets from which a {@link RecordGate} holds the records of some partitions. */
    default Map<TopicPartition, Long> limits() {
      return Map.of();
    }

    /**
     * The threads that it may add while it lags. Its tasks must then share only thread-safe
     * objects.
     */
    default ExtraThreads extraThreads() {
      return new ExtraThreads(0);
    }
  }

  /**
   * Runs nothing before {@link #start}.
   *
   * @param name the application id, which is also its group and the prefix of its topics
   */
  public StreamsLoop(String name, Application application, ReplayerContext context) {
    this(name, application, context, INTERVAL, STALL_TIMEOUT);
  }

  StreamsLoop(
      String name,
      Application application,
      ReplayerContext context,
      Duration interval,
      Duration stallTimeout) {
    this.name = name;
    this.application = application;
    this.context = context;
    this.interval = interval;
    this.stallTimeout = stallTimeout;
    this.state = new StateRepair(LocalState.folder(context).resolve(name));
    this.loop =
        ServiceLoop.named(name)
            .interval(INTERVAL)
            .backoff(INTERVAL, MAX_BACKOFF)
            .onFailure(failure -> problem = String.valueOf(failure.getMessage()))
            .closeTimeout(CLOSE_TIMEOUT.multipliedBy(2))
            .build(this::run);
  }

  /** Starts the loop and returns at once. */
  public void start() {
    loop.start();
  }

  /** Why the application is not running; empty if it is. */
  public String problem() {
    return problem;
  }

  /** The status of a part whose error is {@code problem}, which may be this loop's. */
  public static PartStatus.Builder part(String name, Role role, String problem) {
    PartStatus.Builder part =
        PartStates.running(name, role).setRunning(problem.isEmpty()).setError(problem);
    return problem.equals(NOT_STARTED) ? part.setReason(Reason.NOT_STARTED) : part;
  }

  /** The number of changelog records read because this process had no copy of the state. */
  public long restored() {
    return restored.sum();
  }

  /** The number of the application's threads; 0 if it is not started. */
  public int threads() {
    return current.map(now -> now.threads.count()).orElse(0);
  }

  /**
   * When the next {@link WorkSchedule} of an idle application is due. Blocks on Kafka. The
   * application first returns its extra threads.
   */
  public NextWork nextWork(Topics topics) {
    Optional<Running> running = current;
    running.ifPresent(now -> now.threads.release());
    TaskOwnership tasks =
        running
            .map(now -> TaskOwnership.of(name, now.streams, topics))
            .orElse(TaskOwnership.UNKNOWN);
    if (tasks == TaskOwnership.UNKNOWN) {
      return NextWork.NOW;
    }
    long dueMs = running.get().work.idleUntilMs();
    // A task that was closed meanwhile has taken its due time along.
    return TaskOwnership.of(name, running.get().streams, topics) == tasks && problem.isEmpty()
        ? new NextWork(dueMs, tasks == TaskOwnership.ALL)
        : NextWork.NOW;
  }

  @Override
  public void close() {
    loop.close();
  }

  private void run() throws ExecutionException, InterruptedException, IOException {
    state.requireDisk();
    // Kafka Streams fails if another application creates this folder at the same time.
    Files.createDirectories(LocalState.folder(context));
    try (Topics topics = context.kafka().topics(context.clusterName());
        var threads = new StreamThreads(name, application.extraThreads())) {
      Properties settings = StreamsSettings.of(context, name, topics.replication());
      var work = new WorkSchedules();
      settings.put(WorkSchedules.SETTING, work);
      settings.put(StreamThreads.SETTING, threads);
      KafkaStreams streams = application.prepare(topics, settings);
      current = Optional.of(new Running(streams, work, threads));
      run(streams, threads, new StallDetector(name, topics, context.kafka(), stallTimeout));
    } catch (StreamsException e) {
      throw state
          .failed(e)
          .<RuntimeException>map(why -> new IllegalStateException(why, e))
          .orElse(e);
    } finally {
      if (current.map(now -> now.streams.state().hasCompletedShutdown()).orElse(false)) {
        state.closed();
      }
      current = Optional.empty();
    }
  }

  private void run(KafkaStreams streams, StreamThreads threads, StallDetector stalls)
      throws ExecutionException, InterruptedException {
    try {
      streams.setUncaughtExceptionHandler(this::failed);
      streams.setGlobalStateRestoreListener(new Restores());
      streams.setStateListener(
          (now, before) -> {
            if (now == KafkaStreams.State.RUNNING || now.hasCompletedShutdown()) {
              loop.wakeUp();
            }
          });
      streams.start();
      var loading = new PollInterval(interval);
      boolean running;
      do {
        running = streams.state() == KafkaStreams.State.RUNNING;
        if (running) {
          if (!problem.isEmpty() && System.nanoTime() - failedUntil >= 0) {
            problem = "";
            context.reportChanged().run();
          }
          loop.succeeded();
          threads.adjust(streams);
        }
        application.look(streams);
        Optional<String> stall =
            stalls.check(streams, application.isPaused(), application.limits());
        if (stall.isPresent()) {
          log.warn(
              "Kafka Streams application {} has stalled and will be restarted; {}",
              name,
              stall.get());
          throw new IllegalStateException(
              "a Kafka Streams task had input but committed nothing for "
                  + stallTimeout.toSeconds()
                  + " s");
        }
      } while (loop.pause(running && application.awaitsFirstLoad() ? loading.next() : interval)
          && !streams.state().hasCompletedShutdown());
      if (loop.isOpen()) {
        // A failure, so that the next start backs off.
        throw new IllegalStateException(problem.isEmpty() ? "Kafka Streams has stopped" : problem);
      }
    } finally {
      // Otherwise the group waits for this member's session to time out.
      streams.close(
          CloseOptions.groupMembershipOperation(GroupMembershipOperation.LEAVE_GROUP)
              .withTimeout(CLOSE_TIMEOUT));
    }
  }

  private final class Restores implements StateRestoreListener {
    @Override
    public void onRestoreStart(TopicPartition of, String store, long from, long to) {}

    @Override
    public void onBatchRestored(TopicPartition of, String store, long last, long records) {
      restored.add(records);
    }

    @Override
    public void onRestoreEnd(TopicPartition of, String store, long records) {}
  }

  /** Replaces the thread: after a pause of the process it fails, as its transaction timed out. */
  private StreamThreadExceptionResponse failed(Throwable failure) {
    Throwable cause = failure;
    while (cause.getCause() != null && cause instanceof KafkaException) {
      cause = cause.getCause();
    }
    failedUntil = System.nanoTime() + MIN_FAILURE_TIME.toNanos();
    Optional<String> ofState = state.failed(failure);
    problem = ofState.orElse(String.valueOf(cause.getMessage()));
    log.warn("A Kafka Streams thread of {} failed", name, failure);
    return ofState.isPresent() || cause instanceof MissingSourceTopicException
        ? StreamThreadExceptionResponse.SHUTDOWN_CLIENT
        : StreamThreadExceptionResponse.REPLACE_THREAD;
  }
}
