package io.byssus.changes.commits;

import com.google.common.collect.Maps;
import io.byssus.definitions.DefinitionName;
import io.byssus.proto.kv.v1.ResultCondition.Code;
import io.byssus.runtime.Await;
import io.byssus.runtime.PollInterval;
import io.byssus.tables.Probe.Response;
import io.byssus.tables.TableGeneration;
import io.byssus.tables.flow.FlowBarrier;
import io.byssus.tables.flow.FlowContext;
import io.byssus.tables.flow.HeldException;
import io.byssus.tables.flow.SourceBarrier;
import io.byssus.tables.flow.StopCheck;
import io.byssus.tables.flow.TableFlow;
import io.byssus.tables.flow.TableFlow.Root;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.clients.producer.Producer;

/** Follows the present state of some databases into a namespace. For one thread. */
final class WaitRounds implements AutoCloseable {

  private static final Duration MIN_PAUSE = Duration.ofMillis(5);
  private static final Duration MAX_PAUSE = Duration.ofMillis(100);

  private final TableFlow flow;
  private final FlowBarrier barrier;
  private final SourceBarrier probes;
  private final Supplier<StopCheck> stops;
  private final BooleanSupplier marked;

  /**
   * Shares the context's topics and {@code producer} with other instances.
   *
   * @param marked returns whether a read of the namespace has a condition
   */
  WaitRounds(
      TableFlow flow,
      FlowContext context,
      Producer<byte[], byte[]> producer,
      Supplier<StopCheck> stops,
      BooleanSupplier marked) {
    this.marked = marked;
    this.stops = stops;
    this.flow = flow;
    barrier = new FlowBarrier(context, Clock.systemUTC(), flow.stages());
    probes =
        new SourceBarrier(
            flow.roots().stream().map(Root::topics).toList(),
            context.kafka(),
            context.topics(),
            producer);
  }

  /**
   * Waits until the namespace includes everything that was committed before this call. Rows can
   * still lack a new column, but only if reads report that.
   *
   * @param continues receives the current obstacle, and returns whether a caller is still waiting
   * @return the positions that are included, by source; empty if no caller is waiting, after which
   *     this instance must be closed
   * @throws HeldException if a hold needs an operator, after which this instance must be closed
   */
  Optional<Map<String, List<String>>> run(Predicate<Obstacle> continues)
      throws InterruptedException {
    while (true) {
      Optional<Map<String, Response>> captured = probe(continues);
      if (captured.isEmpty() || !follow(continues)) {
        return Optional.empty();
      }
      if (captured.get().values().stream().noneMatch(one -> one.hold() == Code.NEW_COLUMN)
          || marked.getAsBoolean()) {
        return Optional.of(Map.copyOf(Maps.transformValues(captured.get(), Response::positions)));
      }
      Await.pause(MAX_PAUSE);
    }
  }

  /**
   * Two paths can read different generations of one source. These are probed in turn, so that all
   * include the position of the first.
   */
  private Optional<Map<String, Response>> probe(Predicate<Obstacle> continues) {
    StopCheck stop = stops.get();
    Map<String, Root> first = new HashMap<>();
    flow.roots().forEach(root -> first.putIfAbsent(root.topics().source(), root));
    first.values().forEach(this::start);
    Map<String, Response> responses = new HashMap<>();
    for (Root root : flow.roots()) {
      if (!first.containsValue(root)) {
        start(root);
      }
      while (probes.heldBy(root.topics()).isPresent()) {
        probes.checkHolds();
        stop.check(root.generation());
        String reason = probes.heldBy(root.topics()).orElseThrow();
        if (!continues.test(Obstacle.of(root.generation().definition(), reason))) {
          return Optional.empty();
        }
        probes.poll(MAX_PAUSE).forEach((from, one) -> responses.putIfAbsent(from.source(), one));
      }
    }
    return Optional.of(responses);
  }

  private void start(Root root) {
    probes.start(root.topics(), root.tables(), false);
  }

  private boolean follow(Predicate<Obstacle> continues) throws InterruptedException {
    if (!continues.test(Obstacle.NO_RESPONSE)) {
      return false;
    }
    var interval = new PollInterval(MAX_PAUSE);
    StopCheck stop = stops.get();
    while (!barrier.step()) {
      TableGeneration owner = flow.owner(barrier.group());
      stop.check(owner);
      DefinitionName holder = owner.definition();
      if (!continues.test(Obstacle.of(holder, barrier.obstacle(holder)))) {
        return false;
      }
      Await.pause(interval.next(MIN_PAUSE));
    }
    barrier.restart();
    return true;
  }

  @Override
  public void close() {
    probes.close();
  }
}
