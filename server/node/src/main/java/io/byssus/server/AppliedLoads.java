package io.byssus.server;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.Replacements;
import io.byssus.model.ByssusException;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.internal.v1.Replacement;
import io.byssus.storage.Shard;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;

/**
 * The bulk loads that one replica has applied completely; see {@link Replacements#SEALED_VERSION}.
 * Thread-safe.
 */
final class AppliedLoads {
  private static final int MAX_REPORTED = 100;

  private final Supplier<Shard> shard;

  /** A cache, which is copied on each change. A lost update only costs another lookup. */
  private volatile BitSet applied = new BitSet();

  AppliedLoads(Supplier<Shard> shard) {
    this.shard = shard;
  }

  /** The ids of the namespaces that wait for their switch, the highest first. */
  static List<Integer> sealed(ClusterImage map) {
    return map.namespaces().stream()
        .filter(entry -> entry.getReplacement().getRole() == Replacement.Role.SEALED)
        .filter(ClusterImage::isActive)
        .map(NamespaceEntry::getRules)
        .map(rules -> rules.getNamespaceId())
        .sorted(Comparator.reverseOrder())
        .limit(MAX_REPORTED)
        .toList();
  }

  /** Whether the replica has applied a namespace's load; false if the replica is not open. */
  boolean contains(int namespaceId) {
    if (applied.get(namespaceId)) {
      return true;
    }
    try {
      if (shard.get().changes().rulesVersion(namespaceId) < Replacements.SEALED_VERSION) {
        return false;
      }
    } catch (ByssusException closed) {
      return false;
    }
    BitSet next = new BitSet();
    next.or(applied);
    next.set(namespaceId);
    applied = next;
    return true;
  }
}
