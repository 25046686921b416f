package io.byssus.signals.run;

import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.expressions.JsonValues;
import io.byssus.runtime.kafka.Topics;
import io.byssus.runtime.kafka.WriteOnceRecord;
import io.byssus.signals.spec.EventSpec;
import io.byssus.signals.spec.SignalSpec;
import io.byssus.signals.topology.Retraction;
import io.byssus.tables.TableGeneration;
import io.byssus.tables.flow.FlowContext;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Decides the {@link Retraction} of a generation before it first runs. See decision 0068. */
record RetractionDecider(Topics topics, ReplayerContext context) {

  /**
   * Returns the generation's decision, and makes it if there is none. Call it before the result
   * topics are created: a generation that has them and no decision began under an earlier release.
   *
   * @param inputs the generations that it reads from
   */
  Retraction decide(SignalNames names, EventSpec spec, Map<DefinitionName, Integer> inputs) {
    if (!Retraction.appliesTo(spec)) {
      return Retraction.NONE;
    }
    // One request, because brokers can differ in which new topics they report.
    Set<String> existing = topics.names();
    if (existing.contains(names.results())) {
      return existing.contains(names.retraction()) ? read(names, decision(names)) : Retraction.NONE;
    }
    Retraction proposal = Retraction.of(spec, name -> input(name, inputs).count() > 0);
    Map<String, Object> fields =
        Map.of("enabled", proposal.enabled(), "evicting", List.copyOf(proposal.evicting()));
    return parse(decision(names).propose(JsonValues.write(fields)));
  }

  /** The decision of a generation that has started. */
  static Retraction stored(SignalNames names, EventSpec spec, FlowContext context) {
    Topics topics = context.topics();
    return Retraction.appliesTo(spec) && topics.describe(names.retraction()).isPresent()
        ? read(names, WriteOnceRecord.of(context.kafka(), topics, names.retraction()))
        : Retraction.NONE;
  }

  /** Recommends a rebuild of a generation that reads signals and does not retract. */
  static Optional<String> warning(EventSpec spec, Retraction decision) {
    return decision.enabled() || !Retraction.appliesTo(spec)
        ? Optional.empty()
        : Optional.of(
            "this generation started before the cluster had format 4, so it keeps an event even if"
                + " the signal that it reads corrects or deletes the result. To rebuild it, apply a"
                + " changed definition, for example with another number of 'partitions'");
  }

  private SignalSpec input(String name, Map<DefinitionName, Integer> inputs) {
    var signal = new DefinitionName(SignalSpec.NAME, name);
    return Definitions.readStored(
        TableGeneration.fetch(context.client().definitions(), signal, inputs.get(signal)).yaml(),
        SignalSpec.KIND);
  }

  private static Retraction read(SignalNames names, WriteOnceRecord decision) {
    return decision
        .read()
        .map(RetractionDecider::parse)
        .orElseThrow(
            () ->
                new IllegalStateException(
                    "the topic "
                        + names.retraction()
                        + " has lost its record; apply a changed definition to build a new"
                        + " generation"));
  }

  private static Retraction parse(byte[] value) {
    Map<String, Object> fields = JsonValues.readObject(value);
    List<?> evicting = (List<?>) fields.get("evicting");
    return new Retraction(
        (Boolean) fields.get("enabled"),
        evicting.stream().map(String.class::cast).collect(Collectors.toSet()));
  }

  private WriteOnceRecord decision(SignalNames names) {
    return WriteOnceRecord.of(context.kafka(), topics, names.retraction());
  }
}
