package io.byssus.controlplane.state;

import io.byssus.proto.definitions.v1.GenerationInput;
import io.byssus.proto.definitions.v1.Guarantee;
import io.byssus.proto.internal.v1.GenerationReport;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;

/** Combines the guarantee that a generation reports with those of its inputs. Not thread-safe. */
public final class Guarantees {
  private static final String ROW = "row";

  private final IntFunction<List<GenerationInput>> inputs;
  private final IntPredicate sources;
  private final GenerationReports reports;
  private final Map<Integer, Optional<Guarantee>> known = new HashMap<>();

  public Guarantees(Definitions definitions, GenerationReports reports) {
    this(
        number ->
            definitions
                .generation(number)
                .map(owned -> owned.generation().getInputsList())
                .orElse(List.of()),
        number ->
            definitions
                .generation(number)
                .flatMap(owned -> definitions.get(owned.definition()))
                .filter(stored -> ReleasedKinds.properties(stored).getCapturesTables())
                .isPresent(),
        reports);
  }

  Guarantees(
      IntFunction<List<GenerationInput>> inputs, IntPredicate sources, GenerationReports reports) {
    this.inputs = inputs;
    this.sources = sources;
    this.reports = reports;
  }

  /** Empty for a change source, for results of events, and while it is unknown. */
  public Optional<Guarantee> of(int generation) {
    if (!known.containsKey(generation)) {
      known.put(generation, derive(generation));
    }
    return known.get(generation);
  }

  private Optional<Guarantee> derive(int generation) {
    List<GenerationReport> all = reports.all(generation);
    Optional<Guarantee> weakest =
        inputs.apply(generation).stream()
            .flatMap(input -> inherited(input).stream())
            .min(Comparator.comparing(one -> one.getWeakenedBy().isEmpty()));
    if (all.stream().noneMatch(GenerationReport::hasGuarantee)) {
      return weakest.filter(any -> all.stream().anyMatch(GenerationReport::getReady));
    }
    return all.stream()
        .map(GenerationReport::getGuarantee)
        .filter(own -> !own.getAtomicity().isEmpty())
        .findFirst()
        .map(own -> own.getWeakenedBy().isEmpty() ? weakened(own, generation) : own);
  }

  /** A reader with a setting of its own decides how it reads a change source. */
  private Guarantee weakened(Guarantee own, int generation) {
    return inputs.apply(generation).stream()
        .filter(input -> !isSource(input))
        .flatMap(input -> inherited(input).stream())
        .filter(input -> !input.getWeakenedBy().isEmpty())
        .findFirst()
        .map(input -> input.toBuilder().setAtomicity(own.getAtomicity()).build())
        .orElse(own);
  }

  /** The guarantee of a reader that passes on each of an input's records. */
  private Optional<Guarantee> inherited(GenerationInput input) {
    if (isSource(input)) {
      return Optional.of(rows(input.getName(), "is read row by row"));
    }
    return of(input.getGeneration())
        .map(
            its ->
                its.getAtomicity().equals(ROW)
                    ? rows(input.getKind() + "/" + input.getName(), "has atomicity: row")
                    : its);
  }

  private boolean isSource(GenerationInput input) {
    return sources.test(input.getGeneration());
  }

  private static Guarantee rows(String input, String reason) {
    return Guarantee.newBuilder().setAtomicity(ROW).setWeakenedBy(input).setReason(reason).build();
  }
}
