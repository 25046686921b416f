package io.byssus.signals.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.byssus.definitions.yaml.Definitions;
import io.byssus.engine.streams.SortedStore;
import io.byssus.signals.forget.ForgottenUsers.Request;
import io.byssus.signals.spec.AggregateSpec;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** One partition of an Aggregate with one key, over stores in memory. */
final class AggregateTask implements Environment {
  final CountingStore store;
  final CountingStore timers;
  final PartitionState state;
  long timeMs = Long.MIN_VALUE;

  AggregateTask(
      AggregateSpec spec,
      Set<AggregateRules.Rule> off,
      int budget,
      CountingStore store,
      CountingStore timers,
      Consumer<Step> output) {
    this.store = store;
    this.timers = timers;
    var rules = new AggregateRules(spec, user -> Long.MIN_VALUE, off);
    var settings = new PartitionState.Settings(rules, this, () -> Long.MAX_VALUE, budget);
    this.state =
        new PartitionState(
            settings,
            0,
            new PartitionStore(store, 0),
            SortedStore.unbuffered(timers),
            (key, step) -> output.accept(step));
  }

  static AggregateSpec spec(String settings) {
    return Definitions.readStored(
        "{apiVersion: byssus/v1, kind: Aggregate, metadata: {name: a}, spec: {" + settings + "}}",
        AggregateSpec.KIND);
  }

  void add(KeptEvent event, long timestampMs) {
    state.add("key".getBytes(UTF_8), event, timestampMs, null);
  }

  /** The time at which the key's windows end. */
  long reachedMs() {
    return new KeyState(new PartitionStore(store, 0), "key".getBytes(UTF_8), Math.max(0, timeMs))
        .reachedMs;
  }

  @Override
  public long time(int partition) {
    return timeMs;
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
