package io.byssus.signals.run;

import io.byssus.client.definitions.GenerationDescription;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.expressions.JsonValues;
import io.byssus.runtime.kafka.Topics;
import io.byssus.runtime.kafka.WriteOnceRecord;
import io.byssus.signals.spec.EventSpec;
import io.byssus.signals.spec.SpecColumns;
import io.byssus.tables.SourceDatabases;
import io.byssus.tables.TableGeneration;
import io.byssus.tables.cuts.Atomicity;
import io.byssus.tables.cuts.CutInput;
import io.byssus.tables.cuts.CutInputs;
import io.byssus.tables.cuts.Weakness;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Decides the atomicity of a generation before it first runs. See decision 0107. */
record AtomicityDecider(
    RunnableGeneration generation,
    SourceDatabases databases,
    Topics topics,
    ReplayerContext context) {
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

    private byte[] toJson() {
      return JsonValues.write(
          weakness
              .<Map<String, ?>>map(
                  one -> Map.of("input", one.input(), "reason", one.reason(), "forced", forced))
              .orElse(Map.of(Atomicity.KEY, atomicity.name())));
    }

    private static Decision fromJson(byte[] json) {
      Map<String, Object> fields = JsonValues.readObject(json);
      return fields.get(Atomicity.KEY) instanceof String name
          ? new Decision(Atomicity.valueOf(name), Optional.empty(), false)
          : unless(
              Optional.of(
                  new Weakness((String) fields.get("input"), (String) fields.get("reason"))),
              Boolean.TRUE.equals(fields.get("forced")));
    }
  }

  /**
   * Returns the generation's decision, and makes it if there is none. Call it before the result
   * topics are created.
   */
  Decision decide(SignalNames names) {
    var spec = (EventSpec) generation.spec();
    // A generation without types was created before format 5, whose replayers have no gates.
    if (!spec.followsRows()
        || !generation.typed()
        || spec.atomicity().equals(Optional.of(Atomicity.ROW))) {
      return Decision.ROW;
    }
    // One request, because brokers can differ in which new topics they report.
    var existing = topics.names();
    if (existing.contains(names.atomicity())) {
      Optional<byte[]> stored = record(names).read();
      if (stored.isPresent()) {
        return Decision.fromJson(stored.get());
      }
    }
    return existing.contains(names.results())
        ? Decision.ROW
        : Decision.fromJson(record(names).propose(propose(names, spec).toJson()));
  }

  private Decision propose(SignalNames names, EventSpec spec) {
    Optional<Decision> kept = spec.atomicity().isPresent() ? Optional.empty() : predecessor(names);
    if (kept.isPresent() && kept.get().keepsRow()) {
      return kept.get();
    }
    boolean chosen = spec.atomicity().isPresent() || kept.isPresent();
    return Decision.unless(
        inputs().stream()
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

  /** The decision of the serving generation, unless its definition has set the mode. */
  private Optional<Decision> predecessor(SignalNames names) {
    Optional<GenerationDescription> serving =
        context
            .client()
            .definitions()
            .get(names.definition().kind(), names.definition().name())
            .serving();
    return serving
        .filter(one -> one.number() != names.generation())
        .filter(
            one ->
                TableGeneration.of(names.definition(), one).spec() instanceof EventSpec old
                    && old.followsRows()
                    && old.atomicity().isEmpty())
        .map(
            one ->
                record(names.with(one.number()))
                    .find()
                    .map(Decision::fromJson)
                    .orElse(Decision.ROW));
  }

  /** The inputs, in the order of their names. */
  List<CutInput> inputs() {
    var resolver = new CutInputs(topics, context);
    return SpecColumns.of((EventSpec) generation.spec()).entrySet().stream()
        .map(
            in ->
                resolver.resolve(in.getKey(), generation.inputs().get(in.getKey()), in.getValue()))
        .sorted(Comparator.comparing(CutInput::name))
        .toList();
  }

  private WriteOnceRecord record(SignalNames names) {
    return WriteOnceRecord.of(context.kafka(), topics, names.atomicity());
  }
}
