package io.byssus.signals.run;

import io.byssus.client.DefinitionsClient;
import io.byssus.client.definitions.DefinitionDescription;
import io.byssus.client.definitions.GenerationDescription;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.runtime.kafka.Topics;
import io.byssus.signals.spec.EventSpec;
import io.byssus.signals.spec.SignalSpec;
import io.byssus.tables.TableGeneration;
import java.time.Clock;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Decides the {@link Inheritance} of a generation before it first runs. */
record InheritanceDecider(Topics topics, ReplayerContext context, Clock clock) {

  /**
   * Returns the generation's decision, and makes it if there is none. Call it before the result
   * topics are created: their existence shows that the decision is made, also to the definitions
   * that read them.
   *
   * @param inputs the generations that it reads from
   */
  Inheritance decide(SignalNames names, EventSpec spec, Map<DefinitionName, Integer> inputs) {
    // One request, because brokers can differ in which new topics they report.
    Set<String> existing = topics.names();
    if (existing.contains(names.results())) {
      return existing.contains(names.inheritance())
          ? Inheritance.read(names, topics, context.kafka())
          : Inheritance.NONE;
    }
    DefinitionDescription definition =
        definitions().get(names.definition().kind(), names.definition().name());
    Optional<GenerationDescription> serving =
        definition
            .serving()
            .filter(one -> one.number() != names.generation())
            .filter(one -> one.namespaces().containsKey(names.definition().name()))
            .filter(
                one ->
                    one.frozen()
                        || Inheritance.of(names.with(one.number()), topics, context.kafka())
                            .inherits());
    if (serving.isEmpty()) {
      return Inheritance.NONE;
    }
    int from = serving.get().number();
    Inheritance decision =
        new LostEvents(topics, context, clock, definition, serving.get(), inputs)
            .loss(spec)
            .map(loss -> decision(from, loss, obstacle(names, spec, from)))
            .orElse(Inheritance.NONE);
    return decision.propose(names, topics, context.kafka());
  }

  private Inheritance decision(int from, String loss, Optional<String> obstacle) {
    String notice =
        obstacle.isEmpty()
            ? ("this generation inherits the results of generation %d, because %s. Lost events"
                    + " that had no result there are missing until you send them again")
                .formatted(from, loss)
            : "this generation does not inherit the results of generation %d, although %s. %s"
                .formatted(from, loss, obstacle.get());
    return new Inheritance(obstacle.isEmpty() ? from : 0, notice, clock.millis());
  }

  /** Why the results of a generation cannot be continued; empty if they can. */
  private Optional<String> obstacle(SignalNames names, EventSpec spec, int from) {
    if (!(spec instanceof SignalSpec signal) || signal.join().isPresent()) {
      return Optional.of(
          "A session, segment, aggregate or join cannot continue from its results; it needs the"
              + " events");
    }
    return computeSame(names.definition(), from, names.generation())
        ? Optional.empty()
        : Optional.of(
            "The definition, or one that it reads from, has changed in more than 'keepFor',"
                + " 'keepLast' and 'partitions'. To inherit the results, undo that change while"
                + " generation "
                + from
                + " still serves");
  }

  /** Whether two generations of a definition compute the same result from each event. */
  private boolean computeSame(DefinitionName name, int oldNumber, int newNumber) {
    if (oldNumber == newNumber) {
      return true;
    }
    TableGeneration older = TableGeneration.fetch(definitions(), name, oldNumber);
    TableGeneration newer = TableGeneration.fetch(definitions(), name, newNumber);
    boolean same =
        (older.spec() instanceof SignalSpec before && newer.spec() instanceof SignalSpec after)
            ? before.events().equals(after.events())
                && before.join().equals(after.join())
                && before.value().equals(after.value())
            : computation(older).equals(computation(newer));
    if (!same) {
      return false;
    }
    return newer.inputs().entrySet().stream()
        .allMatch(
            one -> computeSame(one.getKey(), older.inputs().get(one.getKey()), one.getValue()));
  }

  private static Object computation(TableGeneration generation) {
    return generation.spec() instanceof EventSpec spec
        ? spec.withoutPublishing()
        : generation.spec();
  }

  private DefinitionsClient definitions() {
    return context.client().definitions();
  }
}
