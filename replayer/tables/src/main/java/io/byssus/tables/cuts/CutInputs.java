package io.byssus.tables.cuts;

import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.proto.definitions.v1.Guarantee;
import io.byssus.runtime.Await;
import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.ColumnUse;
import io.byssus.tables.TableGeneration;
import io.byssus.tables.TableInput;
import io.byssus.tables.TableKind.Trait;
import io.byssus.tables.TableName;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.errors.InterruptException;

/** Determines which inputs of a generation have cuts or marks, and what follows from that. */
public record CutInputs(Topics topics, ReplayerContext context) {
  private static final Duration START_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(40);

  /**
   * Resolves one input through Kafka and the control plane. The result never changes.
   *
   * @throws IllegalStateException if a derived input has not yet created its topics
   */
  public CutInput resolve(DefinitionName from, int generation, Map<TableName, ColumnUse> tables) {
    ChangeTopics names = TableInput.topics(context.clusterName(), from, generation);
    if (Trait.ATOMICITY.holdsFor(from)) {
      awaitTopic(from, names.topic(TableInput.derived(from).table()));
    }
    Set<ChangeTopics> sources = new HashSet<>();
    boolean hasCuts = addSources(from, generation, sources, new HashSet<>());
    return new CutInput(from, names, tables, hasCuts, sources);
  }

  /** The topic of marks is created before that of the results, or never. */
  private void awaitTopic(DefinitionName from, String results) {
    try {
      if (Await.present(START_TIMEOUT, POLL_INTERVAL, () -> topics.describe(results)).isEmpty()) {
        throw new IllegalStateException("waiting for " + from + " to start");
      }
    } catch (InterruptedException e) {
      throw new InterruptException(e);
    }
  }

  /** Returns whether the generation has cuts or marks. */
  private boolean addSources(
      DefinitionName name, int number, Set<ChangeTopics> sources, Set<Integer> seen) {
    ChangeTopics names = TableInput.topics(context.clusterName(), name, number);
    if (TableInput.isDerived(name) && topics.describe(names.cuts()).isEmpty()) {
      return false;
    }
    TableGeneration generation =
        TableGeneration.fetch(context.client().definitions(), name, number);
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

  /** The status of a generation with {@code atomicity: transaction}. */
  public static Guarantee transactional(List<CutInput> inputs) {
    return guarantee(
        Atomicity.TRANSACTION,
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

  /** The status of a generation. For {@code row}, the weakness is the reason for that default. */
  public static Guarantee guarantee(Atomicity atomicity, Optional<Weakness> weakness) {
    Guarantee.Builder guarantee = Guarantee.newBuilder().setAtomicity(atomicity.text());
    weakness.ifPresent(one -> guarantee.setWeakenedBy(one.input()).setReason(one.reason()));
    return guarantee.build();
  }
}
