package io.byssus.server;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.Replacements;
import io.byssus.model.ByssusException;
import io.byssus.proto.internal.v1.Cluster;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.internal.v1.Replacement;
import io.byssus.proto.log.v1.NamespaceRules;
import io.byssus.storage.ChangeReader;
import io.byssus.storage.Shard;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Finds the namespaces whose change retention in a shard differs from that in the cluster map.
 * Rules normally reach a shard with the next write, but a change retention must also take effect on
 * a shard that receives none. So must the rules that mark the start or end of a bulk load, or the
 * loss of a name, and the record that announces a load's files.
 */
final class PendingRules {
  private final ClusterImage map;
  private final List<NamespaceRules> retaining;
  private final List<NamespaceRules> loaded;
  private final List<NamespaceRules> marked;
  private final List<NamespaceEntry> building;

  PendingRules(ClusterImage map) {
    this.map = map;
    this.retaining =
        map.namespaces().stream()
            .filter(entry -> entry.getRules().getChangeRetentionMs() != 0)
            .filter(ClusterImage::isActive)
            .map(NamespaceEntry::getRules)
            .toList();
    this.loaded =
        map.namespaces().stream()
            .filter(entry -> Replacements.isLoaded(entry) && ClusterImage.isActive(entry))
            .map(NamespaceEntry::getRules)
            .filter(rules -> rules.getVersion() >= Replacements.SEALED_VERSION)
            .toList();
    this.marked =
        map.namespaces().stream()
            .filter(ClusterImage::isActive)
            .map(NamespaceEntry::getRules)
            .filter(rules -> markVersion(rules) != 0)
            .toList();
    int incarnation = Math.max(1, map.cluster().map(Cluster::getIncarnation).orElse(0));
    this.building =
        map.namespaces().stream()
            .filter(entry -> !entry.getReplacement().getFiles().getManifestSha256().isEmpty())
            .filter(entry -> entry.getReplacement().getRole() == Replacement.Role.LOADING)
            .filter(entry -> entry.getReplacement().getIncarnation() == incarnation)
            .filter(ClusterImage::isActive)
            .toList();
  }

  /** The staging namespaces whose files must be announced in the log of a replica's shard. */
  List<NamespaceEntry> unannounced(Replica replica) {
    return building.stream()
        .filter(entry -> !replica.loads.isPending(entry.getRules().getNamespaceId()))
        .filter(entry -> !replica.loads.contains(entry.getRules().getNamespaceId()))
        .toList();
  }

  /** The rules to append to the log of a replica's shard. */
  List<NamespaceRules> of(Replica replica) {
    try {
      Shard shard = replica.open();
      return Stream.of(
              of(shard.changes()).stream(),
              loaded.stream().filter(rules -> !replica.loads.contains(rules.getNamespaceId())),
              marked.stream()
                  .filter(
                      rules ->
                          shard.marks(rules.getNamespaceId()).rulesVersion() < markVersion(rules)))
          .flatMap(some -> some)
          .distinct()
          .toList();
    } catch (ByssusException closed) {
      return List.of();
    }
  }

  private static long markVersion(NamespaceRules rules) {
    return Math.max(rules.getRetiredVersion(), rules.getWatchedVersion());
  }

  private List<NamespaceRules> of(ChangeReader shard) {
    Map<Integer, Long> applied = shard.retentions();
    Stream<NamespaceRules> switchedOff =
        applied.keySet().stream()
            .flatMap(id -> map.namespace(id).stream())
            .map(NamespaceEntry::getRules)
            .filter(rules -> rules.getChangeRetentionMs() == 0);
    return Stream.concat(retaining.stream(), switchedOff)
        .filter(
            rules ->
                rules.getChangeRetentionMs() != applied.getOrDefault(rules.getNamespaceId(), 0L))
        .filter(
            rules ->
                Long.compareUnsigned(rules.getVersion(), shard.rulesVersion(rules.getNamespaceId()))
                    > 0)
        .toList();
  }
}
