package io.byssus.controlplane.state;

import io.byssus.clustermap.ClusterImage;
import io.byssus.model.Formats;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.internal.v1.MapChange;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.internal.v1.StoredDefinition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The names under which definitions' namespaces are read. They follow from the definitions: the
 * namespaces of the generation that serves have them, and no others.
 */
final class ServedNames {
  private ServedNames() {}

  /** What the map has to say after definitions have changed. */
  static List<MapChange> changes(ControlPlaneState before, List<StoredDefinition> changed) {
    Map<String, String> served = byNamespace(changed);
    Set<String> former = new HashSet<>();
    for (StoredDefinition definition : changed) {
      before
          .definitions()
          .get(DefinitionKey.of(definition))
          .ifPresent(
              was ->
                  was.getGenerationsList().stream()
                      .map(Generation::getNamespacesMap)
                      .forEach(names -> former.addAll(names.values())));
    }
    former.removeAll(served.keySet());
    // The names are given before they are taken: so there is no moment at which they lead nowhere.
    List<MapChange> changes = new ArrayList<>();
    served.forEach((namespace, name) -> serveAs(before, namespace, name).ifPresent(changes::add));
    former.stream()
        .sorted()
        .forEach(namespace -> serveAs(before, namespace, "").ifPresent(changes::add));
    return changes;
  }

  /** The names that the definitions serve, by the namespaces' own names. */
  static Map<String, String> byNamespace(Collection<StoredDefinition> definitions) {
    Map<String, String> served = new LinkedHashMap<>();
    definitions.stream()
        .flatMap(definition -> definition.getGenerationsList().stream())
        .filter(generation -> generation.getState() == GenerationState.SERVING)
        .map(Generation::getNamespacesMap)
        .forEach(names -> names.forEach((name, namespace) -> served.put(namespace, name)));
    return served;
  }

  private static Optional<MapChange> serveAs(
      ControlPlaneState state, String namespace, String name) {
    boolean recorded = name.isEmpty() && state.format() >= ReleasedFormats.FORMER_NAMES;
    return own(state.image(), namespace)
        .filter(entry -> !entry.getServedAs().equals(name))
        .map(
            entry ->
                withLimitsOf(state, name, entry)
                    .setServedAs(name)
                    .setWasServedAs(recorded ? entry.getServedAs() : ""))
        .map(entry -> name.isEmpty() ? retired(state, entry) : entry)
        .map(entry -> MapChange.newBuilder().setNamespace(entry).build());
  }

  /** Servers copy these rules to the log, which then refuses readers with an older map. */
  private static NamespaceEntry.Builder retired(
      ControlPlaneState state, NamespaceEntry.Builder entry) {
    if (state.format() >= Formats.NAME_MARKS) {
      long version = entry.getRules().getVersion() + 1;
      entry.getRulesBuilder().setVersion(version).setRetiredVersion(version);
    }
    return entry;
  }

  /** The quota and the callers' limits belong to the name, so its next namespace takes them. */
  private static NamespaceEntry.Builder withLimitsOf(
      ControlPlaneState state, String name, NamespaceEntry next) {
    return state
        .image()
        .namespace(name)
        .filter(serving -> state.format() >= ReleasedFormats.SERVED_QUOTAS)
        .map(serving -> NamespaceQuotas.copied(serving, next))
        .orElseGet(next::toBuilder);
  }

  /** Records the names that kept generations lost before {@link ReleasedFormats#FORMER_NAMES}. */
  static List<MapChange> formerNames(ControlPlaneState state) {
    Map<String, String> names = new TreeMap<>();
    state.definitions().all().stream()
        .flatMap(definition -> definition.getGenerationsList().stream())
        .filter(generation -> generation.getState() == GenerationState.KEPT)
        .map(Generation::getNamespacesMap)
        .forEach(served -> served.forEach((name, namespace) -> names.put(namespace, name)));
    List<MapChange> changes = new ArrayList<>();
    names.forEach(
        (namespace, name) ->
            own(state.image(), namespace)
                .map(entry -> entry.toBuilder().setWasServedAs(name))
                .map(entry -> MapChange.newBuilder().setNamespace(entry).build())
                .ifPresent(changes::add));
    return changes;
  }

  /** The namespace in use that has a name as its own. */
  static Optional<NamespaceEntry> own(ClusterImage image, String name) {
    return image.namespace(name).filter(entry -> ClusterImage.isOwnName(entry, name));
  }

  /**
   * Why a definition's namespaces cannot be read under some names, for people; none where they can.
   *
   * @param namespaces the namespaces, by the names
   */
  static List<String> problems(
      ControlPlaneState state, DefinitionKey definition, Map<String, String> namespaces) {
    List<String> problems = new ArrayList<>();
    namespaces.forEach(
        (name, namespace) -> {
          Optional<NamespaceEntry> holder = state.image().namespace(name);
          if (own(state.image(), namespace).isEmpty()) {
            problems.add(
                "namespace '"
                    + namespace
                    + "', which was built to hold the records of '"
                    + name
                    + "', no longer exists");
          } else if (holder.filter(entry -> ClusterImage.isOwnName(entry, name)).isPresent()) {
            problems.add(
                "namespace '"
                    + name
                    + "' exists and belongs to no definition: delete it ('byssus namespaces"
                    + " delete "
                    + name
                    + "'), or use another name in this definition");
          } else if (holder.isPresent()) {
            state
                .definitions()
                .serving(name)
                .filter(owner -> !owner.equals(definition))
                .ifPresent(
                    owner ->
                        problems.add(
                            "the namespace name '"
                                + name
                                + "' is already used by "
                                + owner
                                + ": delete that definition, or use another name in this one"));
          }
        });
    return problems;
  }
}
