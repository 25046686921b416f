package io.byssus.controlplane.state;

import io.byssus.clustermap.ClusterImage;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.admin.v1.NamespaceState;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.internal.v1.MapChange;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.internal.v1.PurgeCommand;
import io.byssus.proto.internal.v1.PurgedGeneration;
import io.byssus.proto.internal.v1.Replacement;
import io.byssus.proto.internal.v1.StoredDefinition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Ends the time for which deleted namespaces, previous tables and generations are kept. The {@link
 * NamespaceDropPlanner} then removes them as usual. Pure: state and command in, changes out.
 */
final class PurgeRules {
  private PurgeRules() {}

  static Changes purge(ControlPlaneState state, PurgeCommand command, long nowMs) {
    ClusterImage image = state.image();
    List<MapChange> changes = new ArrayList<>();
    for (int id : command.getNamespaceIdsList()) {
      NamespaceEntry entry = image.namespace(id).orElseThrow(() -> notFound(id));
      if (ClusterImage.isActive(entry)
          && entry.getReplacement().getRole() != Replacement.Role.PREVIOUS) {
        throw new ByssusException(
            ErrorCode.NAMESPACE_CHANGED,
            "namespace '%s' is in use; only a deleted namespace, a previous table or a kept generation can be purged"
                .formatted(entry.getRules().getName()));
      }
      ended(image, entry, nowMs).ifPresent(changes::add);
    }
    DefinitionDraft draft = new DefinitionDraft(state.definitions(), nowMs, 0);
    for (PurgedGeneration purged : command.getGenerationsList()) {
      retire(state.definitions(), draft, purged.getGeneration());
      // A replayer would delete them with a grace period, and only once it has stopped writing.
      for (int id : purged.getNamespaceIdsList()) {
        image.namespace(id).flatMap(entry -> ended(image, entry, nowMs)).ifPresent(changes::add);
      }
    }
    return DefinitionRules.changes(state, draft).and(Changes.of(changes));
  }

  private static ByssusException notFound(int id) {
    return new ByssusException(
        ErrorCode.NAMESPACE_NOT_FOUND,
        "there is no namespace with id " + Integer.toUnsignedString(id));
  }

  private static Optional<MapChange> ended(ClusterImage image, NamespaceEntry entry, long nowMs) {
    NamespaceEntry ended;
    if (ClusterImage.isActive(entry)) {
      ended = new NameSwap(image.revision() + 1, nowMs, 0).deleted(entry);
    } else if (entry.getState() == NamespaceState.DELETED && entry.getUndeleteUntilMs() > nowMs) {
      ended = entry.toBuilder().setUndeleteUntilMs(nowMs).build();
    } else {
      return Optional.empty();
    }
    return Optional.of(MapChange.newBuilder().setNamespace(ended).build());
  }

  private static void retire(Definitions definitions, DefinitionDraft draft, int number) {
    Optional<DefinitionKey> user = user(definitions, number);
    if (user.isPresent()) {
      throw new ByssusException(
          ErrorCode.DEFINITION_IN_USE,
          "generation %d cannot be purged, because %s uses it; see 'byssus describe %2$s'"
              .formatted(number, user.get()));
    }
    Predicate<Generation> affected = isOrReads(definitions, number);
    definitions.entries().keySet().forEach(key -> draft.giveUp(key, affected));
  }

  /** A definition that serves or builds the generation, or one that reads from it. */
  static Optional<DefinitionKey> user(Definitions definitions, int number) {
    Predicate<Generation> affected = isOrReads(definitions, number);
    for (StoredDefinition definition : definitions.all()) {
      if (definition.getGenerationsList().stream()
          .filter(each -> Definitions.runs(each) && each.getState() != GenerationState.KEPT)
          .anyMatch(affected)) {
        return Optional.of(DefinitionKey.of(definition));
      }
    }
    return Optional.empty();
  }

  private static Predicate<Generation> isOrReads(Definitions definitions, int number) {
    Map<Integer, Boolean> affected = new HashMap<>(Map.of(number, true));
    return each ->
        each.getNumber() == number || DefinitionRules.readsFrom(definitions, each, affected);
  }
}
