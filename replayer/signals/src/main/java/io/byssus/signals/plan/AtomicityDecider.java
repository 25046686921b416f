package io.byssus.signals.plan;

import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.signals.spec.EventSpec;
import io.byssus.signals.spec.SpecColumns;
import io.byssus.tables.SourceDatabases;
import io.byssus.tables.cuts.CutInput;
import io.byssus.tables.cuts.CutInputs;
import io.byssus.tables.flow.FlowContext;
import io.byssus.tables.plan.Atomicity;
import io.byssus.tables.plan.Weakness;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Decides the atomicity of a generation before it first runs. See decision 0107. */
public record AtomicityDecider(
    RunnableGeneration generation, SourceDatabases databases, FlowContext context) {
  /**
   * The mode of a generation.
   *
   * @param weakness why it is not {@code transaction}, unless the definition has chosen that
   * @param forced whether the definition has {@code transaction}, but an input prevents it
   */
  record Decision(Atomicity atomicity, Optional<Weakness> weakness, boolean forced) {
    static final Decision ROW = new Decision(Atomicity.ROW, Optional.empty(), false);

    /** {@code chosen} is whether the definition has {@code transaction} already. */
    private static Decision unless(Optional<Weakness> weakness, boolean chosen) {
      return weakness.isPresent()
          ? new Decision(Atomicity.ROW, weakness, chosen)
          : new Decision(Atomicity.TRANSACTION, weakness, false);
    }

    /** Whether later generations have {@code row} too, whatever their inputs are. */
    boolean keepsRow() {
      return !isGated() && !forced;
    }

    boolean isGated() {
      return atomicity == Atomicity.TRANSACTION;
    }
  }

  Decision decide() {
    var spec = (EventSpec) generation.spec();
    if (!spec.followsRows()
        || !generation.typed()
        || spec.atomicity().equals(Optional.of(Atomicity.ROW))) {
      return Decision.ROW;
    }
    Optional<Decision> kept = spec.atomicity().isPresent() ? Optional.empty() : predecessor();
    if (kept.isPresent() && kept.get().keepsRow()) {
      return kept.get();
    }
    boolean chosen = spec.atomicity().isPresent() || kept.isPresent();
    return Decision.unless(
        inputs(generation, context).stream()
            .flatMap(input -> (chosen ? input.lackOfCommits() : objection(input)).stream())
            .findFirst(),
        chosen);
  }

  private Optional<Weakness> objection(CutInput input) {
    try {
      return input.objection(
          input.isDerived() || !input.hasCuts()
              ? Map.of()
              : databases.tables(input.from().name(), input.tables().keySet()));
    } catch (IOException e) {
      throw new IllegalStateException(
          "waiting for the database of " + input.from() + ": " + e.getMessage(), e);
    }
  }

  /**
   * The decision of the serving generation, unless its definition has set the mode. A frozen one
   * without a stored plan may have lost its decision with its topics.
   */
  private Optional<Decision> predecessor() {
    return context
        .predecessor(generation.definition(), generation.number())
        .filter(one -> one.stored().hasPlan() || !one.frozen())
        .filter(
            one ->
                one.spec() instanceof EventSpec old
                    && old.followsRows()
                    && old.atomicity().isEmpty())
        .map(
            one ->
                context
                    .findPlan(one)
                    .map(
                        plan ->
                            new Decision(
                                plan.atomicity(),
                                plan.weakness(),
                                SignalDecisions.of(plan).forced()))
                    .orElse(Decision.ROW));
  }

  /** The inputs, in the order of their names. */
  public static List<CutInput> inputs(RunnableGeneration generation, FlowContext context) {
    var resolver = new CutInputs(context);
    return SpecColumns.of((EventSpec) generation.spec()).entrySet().stream()
        .map(
            in ->
                resolver.resolve(in.getKey(), generation.inputs().get(in.getKey()), in.getValue()))
        .sorted(Comparator.comparing(CutInput::name))
        .toList();
  }
}
