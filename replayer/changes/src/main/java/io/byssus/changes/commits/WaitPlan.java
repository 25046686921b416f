package io.byssus.changes.commits;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.Pages;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.family.DispatcherContext;
import io.byssus.definitions.family.StoredGenerations;
import io.byssus.model.ByssusException;
import io.byssus.proto.internal.v1.ListStoredDefinitionsRequest;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.tables.TableGeneration;
import io.byssus.tables.TableInput;
import io.byssus.tables.flow.FlowContext;
import io.byssus.tables.flow.TableFlow;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Determines what a wait for commits in a namespace must observe. */
final class WaitPlan {
  private WaitPlan() {}

  /**
   * The flow from the awaited SQL sources into a namespace. Blocks.
   *
   * @param sources the awaited sources; empty for all
   * @throws ByssusException INVALID_REQUEST, DEFINITION_FROZEN or CONTROL_PLANE_UNAVAILABLE
   * @throws UnknownSourceException if the namespace does not derive from one of the sources
   */
  static TableFlow of(
      NamespaceEntry namespace, Set<String> sources, DispatcherContext context, FlowContext flows) {
    String own = namespace.getRules().getName();
    TableGeneration writer =
        candidates(ClusterImage.publicName(namespace)).stream()
            .flatMap(request -> writer(own, request.build(), context).stream())
            .findFirst()
            .orElseThrow(WaitPlan::notDerived);
    TableFlow flow =
        TableFlow.of(writer, own, flows)
            .from(root -> root.hasCommits() && !root.tables().isEmpty());
    List<DefinitionName> known =
        flow.roots().stream().map(root -> root.generation().definition()).distinct().toList();
    if (known.isEmpty()) {
      throw notDerived();
    }
    for (String source : sources) {
      if (known.stream().noneMatch(one -> one.name().equals(source))) {
        throw new UnknownSourceException(source, known);
      }
    }
    return flow.from(root -> sources.isEmpty() || sources.contains(root.topics().source()));
  }

  /** A definition serves its name, or that name with a suffix. A mirror can serve any name. */
  private static List<ListStoredDefinitionsRequest.Builder> candidates(String served) {
    int suffix = served.lastIndexOf('-');
    return List.of(
        ListStoredDefinitionsRequest.newBuilder().setName(served),
        ListStoredDefinitionsRequest.newBuilder()
            .setName(suffix > 0 ? served.substring(0, suffix) : served),
        ListStoredDefinitionsRequest.newBuilder().setKind(TableInput.SINK));
  }

  private static Optional<TableGeneration> writer(
      String namespace, ListStoredDefinitionsRequest candidates, DispatcherContext context) {
    for (var page :
        Pages.all(candidates, next -> StoredGenerations.page(context.controlPlane(), next))) {
      for (var definition : page.getDefinitionsList()) {
        var name = new DefinitionName(definition.getKind(), definition.getName());
        for (var generation : definition.getGenerationsList()) {
          if (TableInput.KINDS.contains(name.kind())
              && generation.getNamespacesMap().containsValue(namespace)) {
            if (generation.getFrozen()) {
              throw name.frozenError();
            }
            return Optional.of(new TableGeneration(name, generation));
          }
        }
      }
    }
    return Optional.empty();
  }

  static ByssusException notDerived() {
    return ByssusException.invalid(
        "namespace",
        "does not derive from PostgreSQL, MySQL or MariaDB, so it has no commits to wait for; read"
            + " it without 'after'");
  }
}
