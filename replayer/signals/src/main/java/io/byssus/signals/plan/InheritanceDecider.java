package io.byssus.signals.plan;

import io.byssus.definitions.DefinitionName;
import io.byssus.signals.spec.EventSpec;
import io.byssus.signals.spec.SignalSpec;
import io.byssus.tables.TableGeneration;
import io.byssus.tables.flow.FlowContext;
import java.time.Clock;
import java.util.Map;
import java.util.Optional;

/** Decides the {@link Inheritance} of a generation before it first runs. */
record InheritanceDecider(FlowContext context, Clock clock) {

  /** Decides for a generation that reads from the generations {@code inputs}. */
  Inheritance decide(SignalNames names, EventSpec spec, Map<DefinitionName, Integer> inputs) {
    Optional<TableGeneration> serving =
        context
            .predecessor(names.definition(), names.generation())
            .filter(one -> one.stored().containsNamespaces(names.definition().name()))
            .filter(one -> one.frozen() || SignalDecisions.inherits(one, context));
    if (serving.isEmpty()) {
      return Inheritance.NONE;
    }
    int from = serving.get().number();
    return new LostEvents(context, clock, serving.get(), inputs)
        .loss(spec)
        .map(loss -> decision(from, loss, obstacle(names, spec, from)))
        .orElse(Inheritance.NONE);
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
    TableGeneration older = context.generation(name, oldNumber);
    TableGeneration newer = context.generation(name, newNumber);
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
}
