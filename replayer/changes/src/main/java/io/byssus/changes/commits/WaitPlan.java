package io.byssus.changes.commits;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.Pages;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.family.DispatcherContext;
import io.byssus.definitions.family.StoredGenerations;
import io.byssus.model.ByssusException;
import io.byssus.proto.internal.v1.ListStoredDefinitionsRequest;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.ColumnUse;
import io.byssus.tables.TableGeneration;
import io.byssus.tables.TableInput;
import io.byssus.tables.TableName;
import io.byssus.tables.TopicClock.Stage;
import io.byssus.tables.flow.FlowContext;
import io.byssus.tables.flow.GenerationFlow;
import io.byssus.tables.flow.TableFlow;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What a wait for commits in a namespace must observe.
 *
 * @param definition the view or the sink that writes the namespace
 * @param probed the tables that it reads from each awaited source
 */
record WaitPlan(
    DefinitionName definition,
    Map<ChangeTopics, Map<TableName, ColumnUse>> probed,
    List<Stage> stages) {
  /**
   * Looks up a namespace's generation. Blocks.
   *
   * @param sources the awaited sources; empty for all
   * @throws ByssusException INVALID_REQUEST, DEFINITION_FROZEN or CONTROL_PLANE_UNAVAILABLE
   */
  static WaitPlan of(
      NamespaceEntry namespace, Set<String> sources, Topics topics, DispatcherContext context) {
    String own = namespace.getRules().getName();
    var views =
        ListStoredDefinitionsRequest.newBuilder()
            .setKind(TableInput.VIEW)
            .setName(ClusterImage.publicName(namespace));
    var sinks = ListStoredDefinitionsRequest.newBuilder().setKind(TableInput.SINK);
    TableGeneration writer =
        writer(own, views.build(), context)
            .or(() -> writer(own, sinks.build(), context))
            .orElseThrow(WaitPlan::notDerived);
    TableFlow whole = TableFlow.of(writer, own, FlowContext.of(context, topics));
    GenerationFlow flow = whole.nodes().get(whole.nodes().size() - 1).flow();
    Map<ChangeTopics, Map<TableName, ColumnUse>> probed = new HashMap<>();
    for (DefinitionName input :
        sources.isEmpty()
            ? flow.tables().keySet()
            : sources.stream().map(TableInput::parse).toList()) {
      if (!flow.tables().containsKey(input)) {
        throw ByssusException.invalid(
            "commits",
            "names %s, but %s reads %s"
                .formatted(input, writer.definition(), flow.tables().keySet()));
      }
      if (TableInput.isDerived(input)) {
        throw hasNoCommits(input.toString());
      }
      probed.put(
          TableInput.topics(context.clusterName(), input, writer.inputs().get(input)),
          flow.tables().get(input));
    }
    return new WaitPlan(
        writer.definition(),
        probed,
        whole.from(root -> probed.containsKey(root.topics())).stages());
  }

  private static Optional<TableGeneration> writer(
      String namespace, ListStoredDefinitionsRequest candidates, DispatcherContext context) {
    for (var page :
        Pages.all(candidates, next -> StoredGenerations.page(context.controlPlane(), next))) {
      for (var definition : page.getDefinitionsList()) {
        var name = new DefinitionName(candidates.getKind(), definition.getName());
        for (var generation : definition.getGenerationsList()) {
          if (generation.getNamespacesMap().containsValue(namespace)) {
            if (generation.getFrozen()) {
              throw name.frozenError();
            }
            return Optional.of(TableGeneration.of(name, generation));
          }
        }
      }
    }
    return Optional.empty();
  }

  static ByssusException notDerived() {
    return ByssusException.invalid(
        "namespace",
        "is neither a view nor the mirror of a captured table; read it without waiting for a"
            + " commit");
  }

  static ByssusException hasNoCommits(String input) {
    return ByssusException.invalid(
        "commits",
        "cannot include %s, which does not capture a SQL database; name only the sources that do, as in SOURCE=now"
            .formatted(input));
  }
}
