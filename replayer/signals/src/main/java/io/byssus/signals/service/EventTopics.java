package io.byssus.signals.service;

import io.byssus.clustermap.ControlPlaneClient;
import io.byssus.clustermap.Pages;
import io.byssus.definitions.DefinitionKind;
import io.byssus.definitions.family.StoredGenerations;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.internal.v1.ListStoredDefinitionsRequest;
import io.byssus.proto.internal.v1.StoredDefinition;
import io.byssus.signals.spec.EventSpec;
import io.byssus.signals.spec.SegmentSpec;
import io.byssus.signals.spec.SessionSpec;
import io.byssus.signals.spec.SignalSpec;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Knows the topics from which definitions read events. */
public final class EventTopics {

  private static final List<DefinitionKind<? extends EventSpec>> KINDS =
      List.of(SignalSpec.KIND, SegmentSpec.KIND, SessionSpec.KIND);

  private final ControlPlaneClient controlPlane;

  /** Asks the control plane. */
  public EventTopics(ControlPlaneClient controlPlane) {
    this.controlPlane = controlPlane;
  }

  /**
   * The topics.
   *
   * @throws io.byssus.model.ByssusException CONTROL_PLANE_UNAVAILABLE
   */
  public Set<String> find() {
    Set<String> topics = new HashSet<>();
    for (DefinitionKind<? extends EventSpec> kind : KINDS) {
      var first = ListStoredDefinitionsRequest.newBuilder().setKind(kind.name()).build();
      for (var page : Pages.all(first, request -> StoredGenerations.page(controlPlane, request))) {
        page.getDefinitionsList().forEach(definition -> add(topics, kind, definition));
      }
    }
    return topics;
  }

  private static void add(
      Set<String> topics, DefinitionKind<? extends EventSpec> kind, StoredDefinition definition) {
    for (Generation generation : definition.getGenerationsList()) {
      if (generation.getState() != GenerationState.REMOVING) {
        topics.addAll(Definitions.readStored(generation.getYaml(), kind).topics());
      }
    }
  }
}
