package io.byssus.controlplane.state;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.Replacements;
import io.byssus.controlplane.placement.NodeReports;
import io.byssus.proto.admin.v1.NamespaceSpace;
import io.byssus.proto.admin.v1.NamespaceState;
import io.byssus.proto.admin.v1.NamespaceUse;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.internal.v1.PurgeCommand;
import io.byssus.proto.internal.v1.StoredDefinition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds why each namespace is stored, and what a purge of namespaces includes. Pure. */
public final class PurgePlanner {
  /** The name of a generation's namespace that is not served, such as the rows of a view. */
  private static final Pattern INTERNAL = Pattern.compile("_[a-z]+-(.+)-([0-9]{1,9})");

  private final ControlPlaneState state;
  private final Map<String, Definitions.Owned> served = new HashMap<>();

  /** A planner for one state. */
  public PurgePlanner(ControlPlaneState state) {
    this.state = state;
    for (StoredDefinition definition : state.definitions().all()) {
      for (Generation generation : definition.getGenerationsList()) {
        var owned = new Definitions.Owned(DefinitionKey.of(definition), generation);
        generation.getNamespacesMap().values().forEach(name -> served.put(name, owned));
      }
    }
  }

  private Optional<Definitions.Owned> generation(NamespaceEntry entry) {
    String name = entry.getRules().getName();
    Matcher parts = INTERNAL.matcher(name);
    if (served.containsKey(name) || entry.hasReplacement() || !parts.matches()) {
      return Optional.ofNullable(served.get(name));
    }
    return state
        .definitions()
        .generation(Integer.parseInt(parts.group(2)))
        .filter(owned -> owned.definition().name().equals(parts.group(1)));
  }

  /** The command that purges namespaces, and the whole generation of each that has one. */
  public PurgeCommand command(List<Integer> namespaceIds) {
    PurgeCommand.Builder command = PurgeCommand.newBuilder();
    Set<Integer> generations = new TreeSet<>();
    for (int id : new TreeSet<>(namespaceIds)) {
      state
          .image()
          .namespace(id)
          .filter(ClusterImage::isActive)
          .flatMap(this::generation)
          .ifPresentOrElse(
              owned -> generations.add(owned.generation().getNumber()),
              () -> command.addNamespaceIds(id));
    }
    for (int number : generations) {
      var purged = command.addGenerationsBuilder().setGeneration(number);
      state.image().namespaces().stream()
          .filter(ClusterImage::isActive)
          .filter(e -> generation(e).filter(g -> g.generation().getNumber() == number).isPresent())
          .forEach(entry -> purged.addNamespaceIds(entry.getRules().getNamespaceId()));
    }
    return command.build();
  }

  /** All namespaces of the map, without sizes. */
  public List<NamespaceSpace> uses(NodeReports reports, long nowMs) {
    return state.image().namespaces().stream().map(entry -> use(entry, reports, nowMs)).toList();
  }

  private NamespaceSpace use(NamespaceEntry entry, NodeReports reports, long nowMs) {
    NamespaceSpace.Builder use =
        NamespaceSpace.newBuilder()
            .setNamespaceId(entry.getRules().getNamespaceId())
            .setName(entry.getRules().getName())
            .setOwner(Replacements.name(entry))
            .setUse(NamespaceUse.USE_ACTIVE);
    Optional<Definitions.Owned> owned = generation(entry);
    owned.ifPresent(
        each ->
            use.setOwner(each.definition().name())
                .setOwnerKind(each.definition().kind())
                .setGeneration(each.generation().getNumber()));
    if (entry.getState() == NamespaceState.DELETED && nowMs < entry.getUndeleteUntilMs()) {
      use.setUse(NamespaceUse.USE_DELETED).setKeptUntilMs(entry.getUndeleteUntilMs());
      use.setPurgeable(true);
    } else if (!ClusterImage.isActive(entry)) {
      use.setUse(NamespaceUse.USE_REMOVING).setObstacle(awaited(entry, reports));
    } else if (Replacements.isKept(entry)) {
      boolean staging = Replacements.isStaging(entry);
      use.setUse(staging ? NamespaceUse.USE_LOADING : NamespaceUse.USE_PREVIOUS_TABLE);
      use.setKeptUntilMs(entry.getReplacement().getDeleteAtMs()).setPurgeable(!staging);
    } else if (owned.map(Definitions.Owned::generation).filter(PurgePlanner::isKept).isPresent()) {
      Optional<DefinitionKey> user = PurgeRules.user(state.definitions(), use.getGeneration());
      use.setUse(NamespaceUse.USE_KEPT_GENERATION).setPurgeable(user.isEmpty());
      use.setKeptUntilMs(owned.get().generation().getKeptUntilMs());
      user.ifPresent(key -> use.setObstacle(key + " reads from it"));
    }
    return use.build();
  }

  private static boolean isKept(Generation generation) {
    return generation.getState() == GenerationState.KEPT
        || generation.getState() == GenerationState.REMOVING;
  }

  private String awaited(NamespaceEntry entry, NodeReports reports) {
    if (entry.getState() == NamespaceState.DROPPED) {
      return "";
    }
    if (ReplacedBackups.isNeeded(state, entry.getRules().getNamespaceId())) {
      return "an unfinished backup needs it; wait, or see 'byssus backup list' and delete that"
          + " backup";
    }
    return NamespaceDropPlanner.obstacles(state.image(), entry, reports).stream()
        .findFirst()
        .orElse("the control plane's next step");
  }
}
