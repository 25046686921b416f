package io.byssus.changes.commits;

import io.byssus.clustermap.Backoff;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.tables.flow.HeldException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InterruptException;

/**
 * Serves the callers that wait for the same sources in one namespace. They share rounds, so the
 * load on the databases and on Kafka does not grow with their number. A caller joins only a round
 * that starts after its call.
 */
final class WaitLoop {
  private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(30);

  /** Short, because a restored database uses its positions again. */
  private static final Duration MAX_INCLUDED_AGE = Duration.ofSeconds(5);

  private final Supplier<WaitRounds> open;
  private final BlockingQueue<Caller> arrived = new LinkedBlockingQueue<>();
  private final List<Caller> waiting = new ArrayList<>();

  /** The pauses between rounds that only wait for a database to reach a position. */
  private final Backoff retries =
      Backoff.withoutJitter(Duration.ofMillis(50), Duration.ofSeconds(1));

  private volatile Obstacle obstacle = Obstacle.NO_RESPONSE;
  private volatile Optional<Included> included = Optional.empty();

  /** The result of the latest round. */
  private record Included(Map<String, List<String>> positions, long nanos) {}

  private record Caller(Commits commits, CompletableFuture<Void> result) {}

  WaitLoop(Supplier<WaitRounds> open) {
    this.open = open;
  }

  /** Adds a caller, who ends its wait by completing the result. Thread-safe. */
  void add(Commits commits, CompletableFuture<Void> result) {
    if (recent().filter(commits::wereIncludedIn).isPresent()) {
      result.complete(null);
    } else {
      var caller = new Caller(commits, result);
      arrived.add(caller);
      var _ =
          result.exceptionally(
              failure -> {
                arrived.remove(caller);
                return null;
              });
    }
  }

  private Optional<Map<String, List<String>>> recent() {
    return included
        .filter(last -> System.nanoTime() - last.nanos < MAX_INCLUDED_AGE.toNanos())
        .map(Included::positions);
  }

  /** Describes why a caller is still waiting. Thread-safe. */
  Obstacle obstacle(Commits commits, long sinceNanos) {
    return included
        .filter(last -> last.nanos - sinceNanos > 0)
        .flatMap(last -> commits.beyond(last.positions))
        .map(Obstacle::of)
        .orElse(obstacle);
  }

  /** Whether no caller has arrived since {@link #run} returned. Thread-safe. */
  boolean isIdle() {
    return arrived.isEmpty();
  }

  /** Runs rounds until no caller arrives, a round outlasts its callers, or a round fails. */
  void run() {
    try (WaitRounds rounds = open.get()) {
      while (collect()) {
        long start = System.nanoTime();
        Optional<Map<String, List<String>>> ends = rounds.run(this::continues);
        if (ends.isEmpty()) {
          return;
        }
        included = Optional.of(new Included(ends.get(), start));
        waiting.forEach(caller -> complete(caller, ends.get()));
      }
    } catch (InterruptedException | InterruptException e) {
      fail(new ByssusException(ErrorCode.SHUTTING_DOWN, "this dispatcher is stopping", e));
    } catch (HeldException e) {
      // The hold may have ended before the other callers arrived, so they get a new round.
      waiting.forEach(caller -> caller.result.completeExceptionally(e));
      waiting.clear();
    } catch (KafkaException e) {
      fail(
          new ByssusException(
              ErrorCode.LOG_UNAVAILABLE, "failed to wait for the commits: " + e.getMessage(), e));
    } catch (RuntimeException e) {
      fail(e);
    }
  }

  private boolean collect() throws InterruptedException {
    long timeout = hasCallers() ? retries.nextNanos() : IDLE_TIMEOUT.toNanos();
    Caller first = arrived.poll(timeout, TimeUnit.NANOSECONDS);
    if (first != null) {
      retries.reset();
      waiting.add(first);
      arrived.drainTo(waiting);
    }
    return hasCallers();
  }

  private boolean continues(Obstacle current) {
    obstacle = current;
    return hasCallers();
  }

  private boolean hasCallers() {
    waiting.removeIf(caller -> caller.result.isDone());
    return !waiting.isEmpty();
  }

  private static void complete(Caller caller, Map<String, List<String>> ends) {
    try {
      if (caller.commits.beyond(ends).isEmpty()) {
        caller.result.complete(null);
      }
    } catch (ByssusException e) {
      caller.result.completeExceptionally(e);
    }
  }

  private void fail(RuntimeException failure) {
    arrived.drainTo(waiting);
    waiting.forEach(caller -> caller.result.completeExceptionally(failure));
    waiting.clear();
  }
}
