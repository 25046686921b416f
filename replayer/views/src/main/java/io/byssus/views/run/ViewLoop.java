package io.byssus.views.run;

import io.byssus.client.ByssusClientException;
import io.byssus.clustermap.Backoff;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.replayer.streams.StreamsTopics;
import io.byssus.runtime.config.ConfigException;
import io.byssus.sinks.ResultTopics;
import io.byssus.tables.TopicClock;
import io.byssus.tables.TopicClock.Stage;
import io.byssus.tables.ViewNames;
import io.byssus.views.spec.ViewSource;
import java.sql.SQLException;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a generation of a view: creates its topics, starts its tasks, and has every document
 * computed once its tables are mirrored. Owns one thread; the tasks have their own.
 */
final class ViewLoop implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ViewLoop.class);
  private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final Clock CLOCK = Clock.systemUTC();
  private static final Duration CLOSE_LIMIT = Duration.ofSeconds(15);

  private final RunnableGeneration generation;
  private final ViewNames names;
  private final ViewInputs inputs;
  private final ReplayerContext context;
  private final BooleanSupplier complete;
  private final CountDownLatch closed = new CountDownLatch(1);
  private final Thread thread;
  private volatile String problem = "it has not begun yet";
  private volatile Optional<ViewTasks> tasks = Optional.empty();
  private volatile boolean refused;
  private volatile List<String> warnings = List.of();
  private volatile long lag;
  private volatile long reachedMs = CLOCK.millis();

  /**
   * @param complete whether every document has been carried to where it is served
   */
  ViewLoop(
      RunnableGeneration generation,
      ViewInputs inputs,
      ReplayerContext context,
      BooleanSupplier complete) {
    this.generation = generation;
    this.names = ViewRun.names(generation, context);
    this.inputs = inputs;
    this.context = context;
    this.complete = complete;
    this.thread = new Thread(this::run, names.application());
    thread.setDaemon(true);
  }

  void start() {
    thread.start();
  }

  /** How it goes in this process. */
  List<PartStatus> parts() {
    PartStatus.Builder documents =
        PartStatus.newBuilder()
            .setPart("documents")
            .setRunning(problem.isEmpty())
            .setError(problem)
            .setRefused(refused)
            .addAllWarnings(warnings)
            .setLagRecords(lag);
    List<PartStatus> parts = new ArrayList<>();
    Optional<ViewTasks> running = tasks;
    running.ifPresent(
        now -> {
          parts.addAll(now.parts());
          now.report(documents);
        });
    parts.add(documents.build());
    return parts;
  }

  /** Why it does not run; empty: it does. */
  String problem() {
    return problem;
  }

  /** How many changes and notifications lay before it when it was last looked. */
  long lag() {
    return lag;
  }

  /** How long ago it showed every change that there was then. */
  double behindSeconds() {
    return Math.max(0, CLOCK.millis() - reachedMs) / 1e3;
  }

  /** How many documents this process has written since it began anew. */
  long documents() {
    return tasks.map(ViewTasks::documents).orElse(0L);
  }

  /** How many fields and documents could not be computed since then. */
  long failures() {
    return tasks.map(ViewTasks::failures).orElse(0L);
  }

  /** How many rows could not be taken since then. */
  long deadLetters() {
    return tasks.map(ViewTasks::deadLetters).orElse(0L);
  }

  @Override
  public void close() {
    closed.countDown();
    thread.interrupt();
    try {
      thread.join(CLOSE_LIMIT.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean isServed() {
    return generation.state() != GenerationState.BUILDING || complete.getAsBoolean();
  }

  private boolean isOpen() {
    return closed.getCount() > 0;
  }

  private void run() {
    Backoff pauses = new Backoff(Duration.ofMillis(500), Duration.ofSeconds(5), new Random());
    while (isOpen()) {
      try (Admin admin =
          Admin.create(context.kafka().with(Map.of("client.id", names.prefix() + "topics")))) {
        run(admin);
      } catch (InterruptedException e) {
        // It is being closed.
      } catch (ConfigException e) {
        if (!e.getMessage().equals(problem)) {
          log.warn("the view {} does not fit its tables: {}", names.application(), e.getMessage());
        }
        problem = e.getMessage();
        refused = true;
      } catch (ExecutionException | RuntimeException | LinkageError e) {
        refused = false;
        Throwable cause = e instanceof ExecutionException ? e.getCause() : e;
        problem = String.valueOf(cause.getMessage());
        if (cause instanceof RetriableException) {
          // Such as right after a topic was created.
          log.info("the view {} asks Kafka again: {}", names.application(), cause.toString());
        } else {
          log.warn("the view {} begins anew", names.application(), cause);
        }
      }
      pause(pauses.nextNanos());
    }
  }

  private void run(Admin admin) throws ExecutionException, InterruptedException {
    if (!isServed()) {
      checkTables();
    }
    refused = false;
    StreamsTopics topics = new StreamsTopics(admin);
    int partitions = inputs.partitions();
    topics.create(names.deadLetters(), 1, StreamsTopics.KEPT);
    topics.create(names.topics().topic(names.pages()), partitions, ResultTopics.SETTINGS);

    topics.create(names.notifications(), partitions, ResultTopics.SETTINGS);
    List<TopicPartition> results =
        topics.create(names.topics().topic(names.documents()), partitions, ResultTopics.SETTINGS);
    try (ViewTasks running = new ViewTasks(names, inputs, admin, context, () -> !isServed())) {
      tasks = Optional.of(running);
      problem = "";
      look(admin, running, results);
    } finally {
      tasks = Optional.empty();
    }
  }

  /** What was captured can be built from while its database is away. */
  private void checkTables() {
    try {
      CatalogCheck.check(generation, context);
      warnings = List.of();
    } catch (SQLException e) {
      warnings =
          List.of(
              "columns and keys were not checked, as the database did not answer: "
                  + e.getMessage());
    }
  }

  /** Once all tables are mirrored, one replayer notifies every document. */
  private void look(Admin admin, ViewTasks running, List<TopicPartition> results)
      throws ExecutionException, InterruptedException {
    boolean notified = false;
    boolean said = false;
    Optional<TopicClock> clock = Optional.empty();
    while (isOpen()) {
      if (running.mirrored()) {
        boolean due = !notified && running.leads() && !isServed();
        if (due || clock.isEmpty()) {
          List<Stage> way = stages(admin);
          if (due) {
            notified = backfill(running);
          }
          clock = Optional.of(new TopicClock(admin, context.kafka(), CLOCK, way));
        }
      }
      if (clock.isPresent() && step(clock.get()) && notified && !said && !isServed()) {
        ResultTopics.endBeginning(context.kafka(), results);
        said = true;
      }
      closed.await(LOOK_NANOS, TimeUnit.NANOSECONDS);
    }
  }

  /** Returns whether it is done. The tasks go on if it is not. */
  private boolean backfill(ViewTasks running) {
    try {
      running.backfill();
      problem = "";
      return true;
    } catch (ByssusClientException e) {
      problem = "the backfill is tried again: " + e.getMessage();
      log.warn("the view {} tries its backfill again: {}", names.application(), e.toString());
      return false;
    }
  }

  /** Returns whether all is processed that there was when the clock began. */
  private boolean step(TopicClock clock) throws ExecutionException, InterruptedException {
    try {
      clock.step();
      lag = clock.lag();
      reachedMs = Math.max(reachedMs, clock.earliest());
    } catch (ExecutionException e) {
      if (!(e.getCause() instanceof RetriableException)) {
        throw e;
      }
    }
    return clock.begun();
  }

  /** All but the last: documents are carried to where they are served after the beginning, too. */
  private List<Stage> stages(Admin admin) throws ExecutionException, InterruptedException {
    StreamsTopics topics = new StreamsTopics(admin);
    List<Stage> stages = new ArrayList<>();
    for (ViewSource source : inputs.sources()) {
      List<Stage> way = source.stages(names, topics::find);
      // What follows is the same for all of them.
      stages.removeAll(way);
      stages.addAll(way.subList(0, way.size() - 1));
    }
    return stages;
  }

  private void pause(long nanos) {
    try {
      closed.await(nanos, TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      // Asked whether it is open next.
    }
  }
}
