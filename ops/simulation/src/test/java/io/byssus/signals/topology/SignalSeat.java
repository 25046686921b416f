package io.byssus.signals.topology;

import io.byssus.signals.forget.ForgottenUsers.Request;
import io.byssus.signals.state.Environment;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.state.Stores;

/** Builds a definition's topology with in-memory stores, and with a time that the caller sets. */
public final class SignalSeat implements Environment {
  private final List<BooleanSupplier> steps = new ArrayList<>();
  private long reachedMs = Long.MIN_VALUE;

  /** The topology of a plan. A small {@code stepBudget} interrupts its work often. */
  public Topology topology(SignalPlan plan, int stepBudget) {
    var options =
        new SignalTopology.Options(
            stepBudget, Stores::inMemoryKeyValueStore, steps::add, () -> true);
    return SignalTopology.of(plan, this, new EventCounts(), options);
  }

  /** Sets the time up to which all events are processed. */
  public void reach(long timeMs) {
    reachedMs = timeMs;
  }

  /** Whether work is pending that needs neither a record nor a later time. */
  public boolean isBehind() {
    return steps.stream().anyMatch(BooleanSupplier::getAsBoolean);
  }

  @Override
  public long time(int partition) {
    return reachedMs;
  }

  @Override
  public void refreshForgotten() {}

  @Override
  public long forgottenMs(String user) {
    return Long.MIN_VALUE;
  }

  @Override
  public List<Request> forgottenFrom(long offset) {
    return List.of();
  }
}
