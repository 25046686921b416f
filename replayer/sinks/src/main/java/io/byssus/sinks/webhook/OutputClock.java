package io.byssus.sinks.webhook;

import io.byssus.sinks.delivery.HandoverPlanner;
import io.byssus.sinks.delivery.HandoverPlanner.Obstacle;
import io.byssus.tables.flow.FlowBarrier;
import io.byssus.tables.flow.SourceCatchUp;
import io.byssus.tables.flow.TableTails;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Passes once some sources have captured the commits before its start, and a tracker's output then
 * reflects its input, sweeps and expiries. For one thread.
 */
final class OutputClock implements HandoverPlanner.Progress, AutoCloseable {
  private final List<SourceCatchUp> sources;
  private final Supplier<Optional<FlowBarrier>> barriers;
  private final TableTails tails;

  /** While a source is awaited, this shows whether its earlier changes are processed. */
  private Optional<FlowBarrier> flow = Optional.empty();

  private boolean sourcesPassed;
  private boolean flowPassed;

  /**
   * Takes ownership of the waits.
   *
   * @param barriers starts a barrier; empty if it cannot start yet
   */
  OutputClock(
      List<SourceCatchUp> sources, Supplier<Optional<FlowBarrier>> barriers, TableTails tails) {
    this.sources = List.copyOf(sources);
    this.barriers = barriers;
    this.tails = tails;
  }

  @Override
  public boolean getAsBoolean() {
    if (!sourcesPassed) {
      sources.forEach(SourceCatchUp::step);
      sourcesPassed = pending().findAny().isEmpty();
      flow = sourcesPassed ? Optional.empty() : flow;
    }
    if (flow.isEmpty()) {
      flow = barriers.get();
    }
    flowPassed = flow.filter(FlowBarrier::step).isPresent();
    return sourcesPassed && flowPassed;
  }

  private Stream<SourceCatchUp> pending() {
    return sources.stream().filter(source -> !source.isOver());
  }

  @Override
  public long lag() {
    return flow.map(FlowBarrier::lag).orElse(0L);
  }

  @Override
  public long captured() {
    // The end of a source's wait is progress too.
    return sources.stream()
        .mapToLong(source -> source.captured() + (source.isOver() ? 1 : 0))
        .sum();
  }

  @Override
  public Obstacle obstacle() {
    if (!flowPassed) {
      return Obstacle.BACKLOG;
    }
    return pending().allMatch(SourceCatchUp::isStopped) ? Obstacle.STOPPED_SOURCE : Obstacle.SOURCE;
  }

  @Override
  public long completeUntilMs() {
    if (flow.isEmpty()) {
      return 0;
    }
    return Stream.concat(
            pending().map(SourceCatchUp::completeUntilMs),
            tails.firstUnreadMs(flow.get().stages()).stream())
        .min(Long::compare)
        .orElse(0L);
  }

  @Override
  public void close() {
    sources.forEach(SourceCatchUp::close);
  }
}
