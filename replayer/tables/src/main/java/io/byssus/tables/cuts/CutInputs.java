package io.byssus.tables.cuts;

import io.byssus.definitions.DefinitionName;
import io.byssus.keys.TableName;
import io.byssus.proto.definitions.v1.Guarantee;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.ColumnUse;
import io.byssus.tables.TableGeneration;
import io.byssus.tables.TableInput;
import io.byssus.tables.TableKind.Trait;
import io.byssus.tables.flow.FlowContext;
import io.byssus.tables.plan.Atomicity;
import io.byssus.tables.plan.GenerationPlan;
import io.byssus.tables.plan.ShortWait;
import io.byssus.tables.plan.Weakness;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Determines which inputs of a generation have cuts or marks, and what follows from that. */
public record CutInputs(FlowContext context) {

  /**
   * Resolves one input through Kafka and the control plane. The result never changes.
   *
   * @throws IllegalStateException if a derived input has not started
   */
  public CutInput resolve(DefinitionName from, int generation, Map<TableName, ColumnUse> tables) {
    ChangeTopics names = TableInput.topics(context.clusterName(), from, generation);
    Set<ChangeTopics> sources = new HashSet<>();
    boolean hasCuts = addSources(from, generation, sources, new HashSet<>());
    if (hasCuts && TableInput.isDerived(from)) {
      var needed = List.of(names.cuts(), names.topic(TableInput.derived(from).table()));
      ShortWait.until(
          () -> Optional.of(context.topics().describe(needed)).filter(found -> found.size() == 2),
          from + " to start");
    }
    return new CutInput(from, names, tables, hasCuts, sources);
  }

  /** Returns whether the generation has cuts or marks. */
  private boolean addSources(
      DefinitionName name, int number, Set<ChangeTopics> sources, Set<Integer> seen) {
    ChangeTopics names = TableInput.topics(context.clusterName(), name, number);
    boolean derived = TableInput.isDerived(name);
    if (derived && !Trait.ATOMICITY.holdsFor(name)) {
      return false;
    }
    TableGeneration generation = context.generation(name, number);
    if (derived && !context.findPlan(generation).orElseGet(() -> awaitPlan(name, number)).marks()) {
      return false;
    }
    if (generation.spec() instanceof ChangeSourceSpec source) {
      if (source.origin().hasCommits()) {
        sources.add(names);
      }
      return source.origin().hasCommits();
    }
    generation
        .inputs()
        .forEach(
            (input, its) -> {
              if (seen.add(its)) {
                addSources(input, its, sources, seen);
              }
            });
    return true;
  }

  private GenerationPlan awaitPlan(DefinitionName name, int number) {
    return ShortWait.until(
        () -> context.findPlan(context.generation(name, number)), name + " to start");
  }

  /** The status of a generation with {@code atomicity: transaction}. */
  public static Guarantee transactional(List<CutInput> inputs) {
    return Atomicity.TRANSACTION.guarantee(
        inputs.stream()
            .flatMap(input -> input.lackOfCommits().or(() -> unaligned(input, inputs)).stream())
            .findFirst());
  }

  private static Optional<Weakness> unaligned(CutInput input, List<CutInput> all) {
    return all.stream()
        .filter(other -> input.sources().size() > 1 && !other.equals(input))
        .filter(other -> !Collections.disjoint(other.sources(), input.sources()))
        .findFirst()
        .map(
            other ->
                new Weakness(
                    input.name(),
                    "reads several sources, so it can be at another commit than " + other.name()));
  }
}
