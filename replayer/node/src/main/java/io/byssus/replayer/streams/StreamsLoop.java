package io.byssus.replayer.streams;

import io.byssus.clustermap.Backoff;
import io.byssus.definitions.family.ReplayerContext;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.streams.CloseOptions;
import org.apache.kafka.streams.CloseOptions.GroupMembershipOperation;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.errors.MissingSourceTopicException;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.processor.StateRestoreListener;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the application of a generation: has its topics created, starts it, and begins anew where it
 * has ended. Owns one thread; Kafka Streams has its own.
 */
public final class StreamsLoop implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(StreamsLoop.class);
  private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final Duration CLOSE_LIMIT = Duration.ofSeconds(5);

  private final String name;
  private final Application application;
  private final ReplayerContext context;
  private final CountDownLatch closed = new CountDownLatch(1);
  private final Thread thread;
  private final LongAdder restored = new LongAdder();
  private volatile String problem = "it has not begun yet";

  /** What is run; called by the loop's thread alone. */
  public interface Application {
    /** Creates the topics that it needs, and returns what to run. */
    Start prepare(Admin admin) throws ExecutionException, InterruptedException;

    /** Called twice a second while the application runs. */
    void look(KafkaStreams streams) throws ExecutionException, InterruptedException;
  }

  /**
   * How an application starts.
   *
   * @param topology what is run; empty: it cannot start yet
   * @param waitsFor why it cannot, for people
   */
  public record Start(Optional<Topology> topology, String waitsFor) {
    /** It starts now. */
    public static Start now(Topology topology) {
      return new Start(Optional.of(topology), "");
    }

    /** It is asked again after a pause. */
    public static Start later(String waitsFor) {
      return new Start(Optional.empty(), waitsFor);
    }
  }

  /**
   * Runs nothing before {@link #start}.
   *
   * @param name the application's id, with which all of its topics begin
   */
  public StreamsLoop(String name, Application application, ReplayerContext context) {
    this.name = name;
    this.application = application;
    this.context = context;
    this.thread = new Thread(this::run, name);
    thread.setDaemon(true);
  }

  /** Begins; returns at once. */
  public void start() {
    thread.start();
  }

  /** Why it does not run; empty: it does. */
  public String problem() {
    return problem;
  }

  /** How many records of its state were read from Kafka, as this process had no copy of them. */
  public long restored() {
    return restored.sum();
  }

  @Override
  public void close() {
    closed.countDown();
    thread.interrupt();
    try {
      thread.join(2 * CLOSE_LIMIT.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void run() {
    Backoff pauses = new Backoff(Duration.ofMillis(500), Duration.ofSeconds(5), new Random());
    while (isOpen()) {
      try (Admin admin = Admin.create(context.kafka().with(Map.of("client.id", name)))) {
        run(admin, pauses);
      } catch (InterruptedException e) {
        // It is being closed.
      } catch (ExecutionException | RuntimeException | LinkageError e) {
        Throwable cause = e instanceof ExecutionException ? e.getCause() : e;
        problem = String.valueOf(cause.getMessage());
        if (cause instanceof RetriableException) {
          // Such as right after a topic was created.
          log.info("{} asks Kafka again: {}", name, cause.toString());
        } else {
          log.warn("{} begins anew", name, cause);
        }
      }
      if (isOpen()) {
        pause(pauses.nextNanos());
      }
    }
  }

  private void run(Admin admin, Backoff pauses) throws ExecutionException, InterruptedException {
    Start start = application.prepare(admin);
    if (start.topology().isEmpty()) {
      problem = start.waitsFor();
      return;
    }
    KafkaStreams streams =
        new KafkaStreams(
            start.topology().get(),
            StreamsSettings.of(context.kafka(), name, StreamsSettings.state(context)));
    try {
      streams.setUncaughtExceptionHandler(this::failed);
      streams.setGlobalStateRestoreListener(new Restores());
      streams.start();
      while (isOpen() && !streams.state().hasCompletedShutdown()) {
        if (streams.state() == KafkaStreams.State.RUNNING) {
          problem = "";
          pauses.reset();
        }
        application.look(streams);
        closed.await(LOOK_NANOS, TimeUnit.NANOSECONDS);
      }
    } finally {
      // Who does not leave the group is waited for.
      streams.close(
          CloseOptions.groupMembershipOperation(GroupMembershipOperation.LEAVE_GROUP)
              .withTimeout(CLOSE_LIMIT));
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

  /**
   * One thread takes the place of another: after a pause of the process there is always one that
   * fails, as its transaction was ended from outside.
   */
  private StreamThreadExceptionResponse failed(Throwable failure) {
    Throwable cause = failure;
    while (cause.getCause() != null && cause instanceof KafkaException) {
      cause = cause.getCause();
    }
    problem = String.valueOf(cause.getMessage());
    log.warn("a thread of {} failed", name, failure);
    return cause instanceof MissingSourceTopicException
        ? StreamThreadExceptionResponse.SHUTDOWN_CLIENT
        : StreamThreadExceptionResponse.REPLACE_THREAD;
  }

  private boolean isOpen() {
    return closed.getCount() > 0;
  }

  private void pause(long nanos) {
    try {
      closed.await(nanos, TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      // Asked whether it is open next.
    }
  }
}
