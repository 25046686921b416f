package io.byssus.engine;

import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.model.Formats;
import io.byssus.proto.internal.v1.GenerationReport;
import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.TableGeneration;
import io.byssus.tables.flow.FlowContext;
import io.byssus.tables.plan.GenerationPlan;
import io.byssus.tables.plan.ShortWait;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Determines the plan of one generation. Replayers that start at different times can find different
 * schemas, so each proposes a plan in its report, and all use the one that the control plane has
 * stored first. One thread calls {@link #agree}; any thread may call {@link #addTo}.
 */
public final class PlanAgreement {
  /** Sixteen generations of this size fit into the control plane's record of a definition. */
  private static final int MAX_BYTES = 128 << 10;

  private final RunnableGeneration generation;
  private final ReplayerContext context;
  private Optional<GenerationPlan> agreed = Optional.empty();
  private volatile GenerationReport proposal = GenerationReport.getDefaultInstance();

  public PlanAgreement(RunnableGeneration generation, ReplayerContext context) {
    this.generation = generation;
    this.context = context;
  }

  /**
   * Returns the generation's plan.
   *
   * @param decide is called only if the generation has none yet
   * @throws IllegalStateException if the call must be repeated later
   */
  public GenerationPlan agree(Topics topics, Supplier<GenerationPlan> decide) {
    if (agreed.isEmpty()) {
      agreed = Optional.of(determine(FlowContext.of(context, topics), decide));
      proposal = GenerationReport.getDefaultInstance();
    }
    return agreed.get();
  }

  private GenerationPlan determine(FlowContext flows, Supplier<GenerationPlan> decide) {
    TableGeneration own = fetch();
    Optional<GenerationPlan> found = flows.findPlan(own);
    boolean canStore = context.format().getAsInt() >= Formats.PLANS;
    if (found.isPresent()) {
      // A migrated plan that is not stored is migrated again at the next start.
      GenerationReport migrated = found.get().toProposal();
      return own.stored().hasPlan() || !canStore || migrated.getSerializedSize() > MAX_BYTES
          ? found.get()
          : store(migrated);
    }
    if (!canStore) {
      throw new IllegalStateException(
          "a new generation starts after the upgrade is finished; upgrade all processes, then run"
              + " 'byssus admin finish-upgrade'");
    }
    GenerationReport decided = decide.get().toProposal();
    if (decided.getSerializedSize() > MAX_BYTES) {
      throw new IllegalStateException(
          ("the column types of its tables and results have %d bytes; the limit is %d. Remove"
                  + " unused columns with 'leaveOutColumns' in the change source")
              .formatted(decided.getSerializedSize(), MAX_BYTES));
    }
    return store(decided);
  }

  private GenerationPlan store(GenerationReport proposed) {
    proposal = proposed;
    context.reportChanged().run();
    return ShortWait.until(
        () -> GenerationPlan.stored(fetch().stored()), "the control plane to store its plan");
  }

  private TableGeneration fetch() {
    return TableGeneration.fetch(
        context.controlPlane(), generation.definition(), generation.number());
  }

  /** Adds the proposal, while there is one. */
  public void addTo(GenerationReport.Builder report) {
    report.mergeFrom(proposal);
  }
}
