package io.byssus.views.service;

import io.byssus.clustermap.ControlPlaneClient;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.family.StoredGenerations;
import io.byssus.definitions.yaml.DefinitionKinds;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.internal.v1.ListStoredDefinitionsRequest;
import io.byssus.views.spec.ViewSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Determines whether the results of a generation expire, which never changes. Thread-safe. */
final class ExpiringInputs {
  private static final int MAX_CACHED = 10_000;

  private final ControlPlaneClient controlPlane;

  /** By the generation's number, which is unique in the cluster. */
  private final Map<Integer, Boolean> cache = new ConcurrentHashMap<>();

  ExpiringInputs(ControlPlaneClient controlPlane) {
    this.controlPlane = controlPlane;
  }

  boolean expires(DefinitionName input, int number) {
    Boolean expires = cache.get(number);
    if (expires == null) {
      expires =
          ViewSource.resultsExpire(
              Definitions.readStored(
                  yaml(input, number), DefinitionKinds.byName().get(input.kind())));
      if (cache.size() >= MAX_CACHED) {
        cache.clear();
      }
      cache.put(number, expires);
    }
    return expires;
  }

  /** The text of a generation; empty if it was removed. Blocks. */
  static Optional<Generation> generation(
      ControlPlaneClient controlPlane, DefinitionName input, int number) {
    ListStoredDefinitionsRequest request =
        ListStoredDefinitionsRequest.newBuilder()
            .setKind(input.kind())
            .setName(input.name())
            .build();
    return StoredGenerations.page(controlPlane, request).getDefinitionsList().stream()
        .flatMap(definition -> definition.getGenerationsList().stream())
        .filter(generation -> generation.getNumber() == number)
        .findFirst();
  }

  private String yaml(DefinitionName input, int number) {
    return generation(controlPlane, input, number)
        .map(Generation::getYaml)
        .orElseThrow(
            () ->
                new ByssusException(
                    ErrorCode.DEFINITION_NOT_FOUND,
                    "generation %d of %s, which the view reads, was removed; try again"
                        .formatted(number, input)));
  }
}
