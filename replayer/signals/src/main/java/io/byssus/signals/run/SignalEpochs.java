package io.byssus.signals.run;

import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.proto.definitions.v1.Guarantee;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.proto.internal.v1.GenerationReport;
import io.byssus.runtime.kafka.Topics;
import io.byssus.signals.epochs.EpochPlan;
import io.byssus.signals.epochs.OwnerLoop;
import io.byssus.signals.plan.AtomicityDecider;
import io.byssus.signals.plan.SignalNames;
import io.byssus.signals.spec.EventSpec;
import io.byssus.signals.spec.SegmentSpec;
import io.byssus.signals.topology.SignalPlan;
import io.byssus.tables.cuts.CutInput;
import io.byssus.tables.cuts.CutInputs;
import io.byssus.tables.flow.FlowContext;
import io.byssus.tables.plan.GenerationPlan;
import java.util.List;
import java.util.Optional;

/** The atomicity of a run, and its {@link OwnerLoop} if it is gated. Thread-safe. */
final class SignalEpochs implements AutoCloseable {
  private final RunnableGeneration generation;
  private final SignalNames names;
  private final ReplayerContext context;
  private volatile Optional<Guarantee> guarantee = Optional.empty();
  private volatile List<CutInput> inputs = List.of();
  private volatile Optional<OwnerLoop> loop = Optional.empty();
  private boolean closed;

  SignalEpochs(RunnableGeneration generation, SignalNames names, ReplayerContext context) {
    this.generation = generation;
    this.names = names;
    this.context = context;
  }

  /** Takes the generation's plan. Blocks if it is gated. */
  void use(GenerationPlan plan, FlowContext flow) {
    if (plan.marks()) {
      inputs = AtomicityDecider.inputs(generation, flow);
      guarantee = Optional.of(CutInputs.transactional(inputs));
    } else if (!((EventSpec) generation.spec()).tables().isEmpty()) {
      guarantee = Optional.of(plan.atomicity().guarantee(plan.weakness()));
    }
  }

  /** Starts the loop of a gated plan, whose topics exist, unless it runs already. */
  synchronized void start(SignalPlan plan, Topics topics) {
    if (closed) {
      throw new IllegalStateException("the definition has stopped on this replayer");
    }
    if (plan.gated() && loop.isEmpty()) {
      var epochs =
          new EpochPlan(
              names.application(),
              inputs,
              names.byUser(),
              plan.tables(),
              names.table(),
              plan.spec() instanceof SegmentSpec,
              plan.spec().partitions());
      loop = Optional.of(new OwnerLoop(epochs, topics, context));
    }
  }

  /** Empty unless the generation is gated, and has started. */
  Optional<OwnerLoop> loop() {
    return loop;
  }

  void addTo(GenerationReport.Builder report, PartStatus.Builder part) {
    report.setGuarantee(guarantee.orElse(Guarantee.getDefaultInstance()));
    loop.map(OwnerLoop::obstacles).ifPresent(part::addAllWarnings);
  }

  @Override
  public synchronized void close() {
    closed = true;
    loop.ifPresent(OwnerLoop::close);
  }
}
