package io.byssus.signals.run;

import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.model.ByssusException;
import io.byssus.runtime.kafka.Topics;
import io.byssus.signals.plan.LostEvents;
import io.byssus.signals.plan.SignalNames;
import io.byssus.signals.plan.SignalResources;
import io.byssus.tables.flow.FlowBarrier;
import io.byssus.tables.flow.FlowContext;
import java.time.Clock;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Decides whether a generation's results may be served: the timers and sweeps of the first load
 * have written theirs, and they lack none that the serving generation has. For one thread, except
 * for {@link #refusal}.
 */
final class FirstLoadCheck {
  private static final Clock CLOCK = Clock.systemUTC();
  private static final long RECHECK_NANOS = TimeUnit.SECONDS.toNanos(3);

  private final SignalNames names;
  private final Map<DefinitionName, Integer> inputs;
  private final ReplayerContext context;
  private volatile String refusal = "";
  private Optional<FlowBarrier> barrier = Optional.empty();
  private long barrierMs;
  private long recheckAt = System.nanoTime();

  FirstLoadCheck(SignalNames names, Map<DefinitionName, Integer> inputs, ReplayerContext context) {
    this.names = names;
    this.inputs = inputs;
    this.context = context;
  }

  /** Call it for each start of the application. */
  void restart() {
    barrier = Optional.empty();
  }

  /** Why the results must not be served although the application runs; empty if they may. */
  String refusal() {
    return refusal;
  }

  /**
   * Checks once, without waiting.
   *
   * @param timeMs the time of the generation's {@link SignalClock}
   */
  boolean passes(SignalResources resources, Topics topics, long timeMs)
      throws ExecutionException, InterruptedException {
    if (System.nanoTime() - recheckAt < 0) {
      return false;
    }
    var flow = FlowContext.of(context, topics);
    if (barrier.isEmpty()) {
      var stages = resources.computing(topics::partitions);
      barrier = Optional.of(new FlowBarrier(flow, CLOCK, stages));
      barrierMs = timeMs;
    }
    try {
      if (!barrier.get().step()) {
        return false;
      }
      Optional<LostEvents> lost =
          resources.decisions().inheritance().inherits() ? Optional.empty() : lostEvents(flow);
      if (lost.isPresent() && lost.get().awaitsCopy(resources.spec(), barrierMs)) {
        restart();
        refusal = "";
      } else {
        refusal =
            lost.flatMap(events -> events.refusal(resources.spec()))
                .or(() -> lost.flatMap(events -> events.unreadableHistory(resources.spec(), names)))
                .orElse("");
      }
    } catch (ByssusException e) {
      refusal =
          "failed to check whether this generation is missing events, so it does not serve reads"
              + " yet: "
              + e.getMessage();
    }
    recheckAt = System.nanoTime() + RECHECK_NANOS;
    return refusal.isEmpty() && barrier.isPresent();
  }

  private Optional<LostEvents> lostEvents(FlowContext flow) {
    return flow.predecessor(names.definition(), names.generation())
        .map(serving -> new LostEvents(flow, CLOCK, serving, inputs));
  }
}
