package io.byssus.signals.service;

import io.byssus.clustermap.ControlPlaneClient;
import io.byssus.clustermap.Pages;
import io.byssus.definitions.CopiedTopic;
import io.byssus.definitions.DefinitionKind;
import io.byssus.definitions.family.StoredGenerations;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.expressions.CelExpression;
import io.byssus.model.ByssusException;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.internal.v1.ListStoredDefinitionsRequest;
import io.byssus.runtime.kafka.Topics;
import io.byssus.signals.spec.AggregateSpec;
import io.byssus.signals.spec.EventSpec;
import io.byssus.signals.spec.KeyedEvents;
import io.byssus.signals.spec.SegmentSpec;
import io.byssus.signals.spec.SessionSpec;
import io.byssus.signals.spec.SignalSpec;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/** Knows the topics from which definitions read events. */
public final class EventTopics {

  private static final List<DefinitionKind<? extends EventSpec>> KINDS =
      List.of(SignalSpec.KIND, SegmentSpec.KIND, SessionSpec.KIND, AggregateSpec.KIND);

  private final ControlPlaneClient controlPlane;

  /** Asks the control plane. */
  public EventTopics(ControlPlaneClient controlPlane) {
    this.controlPlane = controlPlane;
  }

  /**
   * The topics, without those of other Kafka clusters.
   *
   * @throws ByssusException CONTROL_PLANE_UNAVAILABLE
   */
  public Set<String> find() {
    return find(
        spec -> spec.topics().stream().filter(name -> CopiedTopic.parse(name).isEmpty()).toList());
  }

  /** The topics with a reader that {@link KeyedEvents#countsCopies}; throws as {@link #find()}. */
  Set<String> findCountingCopies() {
    // This runs every few seconds, so it parses only the texts that can match.
    return find(
        yaml -> yaml.contains(CelExpression.KAFKA),
        spec -> spec.topics().stream().filter(t -> KeyedEvents.countsCopies(spec, t)).toList());
  }

  /** Throws INVALID_REQUEST unless callers may send events to the topic. */
  void checkWritable(String clusterName, String topic) {
    // Earlier releases accepted definitions that read such topics.
    if (Topics.isInternal(clusterName, topic)) {
      throw ByssusException.invalid(
          "topic",
          "'" + topic + "' is an internal topic of Byssus; send events to a topic of your own");
    }
    if (CopiedTopic.parse(topic).or(() -> CopiedTopic.ofCopy(clusterName, topic)).isPresent()) {
      throw ByssusException.invalid(
          "topic",
          "'"
              + topic
              + "' is the copy of another Kafka cluster's topic; send events to that cluster");
    }
    if (!find().contains(topic)) {
      if (tables().contains(topic)) {
        throw ByssusException.invalid(
            "topic",
            "'"
                + topic
                + "' is a table, not a topic; change its rows in the database or definition that it"
                + " comes from");
      }
      throw ByssusException.invalid(
          "topic",
          "'" + topic + "' is not read by any definition: apply one that reads it, then try again");
    }
  }

  /** The names of the tables that definitions read; throws as {@link #find()} does. */
  private Set<String> tables() {
    return find(spec -> spec.tables().stream().map(table -> table.input().toString()).toList());
  }

  private Set<String> find(Function<EventSpec, List<String>> names) {
    return find(yaml -> true, names);
  }

  private Set<String> find(Predicate<String> texts, Function<EventSpec, List<String>> names) {
    Set<String> topics = new HashSet<>();
    for (DefinitionKind<? extends EventSpec> kind : KINDS) {
      var first = ListStoredDefinitionsRequest.newBuilder().setKind(kind.name()).build();
      for (var page : Pages.all(first, request -> StoredGenerations.page(controlPlane, request))) {
        page.getDefinitionsList().stream()
            .flatMap(definition -> definition.getGenerationsList().stream())
            .filter(generation -> generation.getState() != GenerationState.REMOVING)
            .map(Generation::getYaml)
            .filter(texts)
            .forEach(yaml -> topics.addAll(names.apply(Definitions.readStored(yaml, kind))));
      }
    }
    return topics;
  }
}
