package io.byssus.runtime;

import io.byssus.proto.definitions.v1.Definition;
import io.byssus.proto.internal.v1.StoredDefinition;

/** Converts stored definitions into the form in which the API returns them. */
public final class DefinitionResponses {
  private DefinitionResponses() {}

  /** Copies a definition. */
  public static Definition of(StoredDefinition stored) {
    Definition.Builder response =
        Definition.newBuilder()
            .setKind(stored.getKind())
            .setName(stored.getName())
            .addAllGenerations(stored.getGenerationsList());
    if (stored.hasPause()) {
      response.setPause(stored.getPause());
    }
    return response.build();
  }
}
