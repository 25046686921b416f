package io.byssus.runtime;

import io.byssus.clustermap.health.ReleasedParts;
import io.byssus.proto.definitions.v1.Definition;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.internal.v1.StoredDefinition;

/** Converts stored definitions into the form in which the API returns them. */
public final class DefinitionResponses {
  private DefinitionResponses() {}

  /** Copies a definition, with a typed status even if a leader of an earlier release added it. */
  public static Definition of(StoredDefinition stored) {
    Definition.Builder response =
        Definition.newBuilder().setKind(stored.getKind()).setName(stored.getName());
    for (Generation generation : stored.getGenerationsList()) {
      Generation.Builder typed =
          response.addGenerationsBuilder().mergeFrom(generation).clearStatus();
      FreshnessReports.of(generation).ifPresent(typed::setFreshness);
      generation
          .getStatusList()
          .forEach(status -> typed.addStatus(ReleasedParts.typed(stored.getKind(), status)));
    }
    if (stored.hasPause()) {
      response.setPause(stored.getPause());
    }
    return response.build();
  }
}
