package io.byssus.dispatcher.definitions;

import io.byssus.clustermap.ClusterImage;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.yaml.CheckedDefinition;
import io.byssus.definitions.yaml.PlacementSettings;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.definitions.v1.AppliedDefinition;
import io.byssus.proto.definitions.v1.DefinitionChange;
import io.byssus.proto.definitions.v1.Generation;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Reports what a text's {@code placement} does, which the control plane does not read. */
record PlacementCheck(ClusterImage cluster) {
  /**
   * Marks a changed placement, and warns of labels that no replayer has.
   *
   * @param stored the generation whose text the definition replaces
   */
  void addTo(
      AppliedDefinition.Builder result, CheckedDefinition definition, Optional<Generation> stored) {
    PlacementSettings placement = read(definition.name(), definition.yaml());
    if (result.getChange() == DefinitionChange.UNCHANGED
        && stored
            .filter(old -> !read(definition.name(), old.getYaml()).equals(placement))
            .isPresent()) {
      result.setChange(DefinitionChange.CHANGED).setInPlace(true);
    }
    Map<String, String> labels = placement.labels();
    if (!labels.isEmpty()
        && cluster.nodes().stream()
            .filter(node -> node.getRole() == NodeRole.REPLAYER && node.getUp())
            .noneMatch(node -> node.getLabelsMap().entrySet().containsAll(labels.entrySet()))) {
      result.addWarnings(
          "no replayer that is up has the labels %s, so this definition does not run until one does; see 'byssus admin nodes'"
              .formatted(new TreeMap<>(labels)));
    }
  }

  private static PlacementSettings read(DefinitionName name, String yaml) {
    return PlacementSettings.of(yaml, DefinitionAccess.kindOf(name));
  }
}
