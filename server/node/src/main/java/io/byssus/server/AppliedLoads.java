package io.byssus.server;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.Replacements;
import io.byssus.model.ByssusException;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.internal.v1.Replacement;
import io.byssus.storage.Shard;
import io.byssus.storage.ShardLoads;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The bulk loads of one replica: those that it has applied completely (see {@link
 * Replacements#SEALED_VERSION}), and those that await their files. Thread-safe.
 */
final class AppliedLoads {
  private static final int MAX_REPORTED = 100;

  /** The replicas of a shard are opened again this far apart, so that the others keep serving. */
  private static final long REOPEN_SPACING_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Supplier<Optional<Shard>> shard;
  private OptionalLong repartitionSinceNanos = OptionalLong.empty();

  /** A cache, which is copied on each change. A lost update only costs another lookup. */
  private volatile BitSet applied = new BitSet();

  AppliedLoads(Supplier<Optional<Shard>> shard) {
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
      long version = shard.get().map(open -> open.changes().rulesVersion(namespaceId)).orElse(0L);
      if (version < Replacements.SEALED_VERSION) {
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

  /** The loads from files; empty if the replica is not open. */
  Optional<ShardLoads> files() {
    return shard.get().map(Shard::loads);
  }

  /** Whether a load from files awaits its mark. */
  boolean arePending() {
    return files().filter(loads -> !loads.pending().isEmpty()).isPresent();
  }

  /** Whether {@link #needReopening} can become true without another log record. */
  boolean mayNeedReopening() {
    return arePending() || files().filter(ShardLoads::needsRepartitioning).isPresent();
  }

  /** Whether a namespace's load from files awaits its mark. */
  boolean isPending(int namespaceId) {
    return files().stream()
        .flatMap(loads -> loads.pending().stream())
        .anyMatch(load -> load.id() == namespaceId);
  }

  /**
   * Whether the replica must be opened again: to change its partitioning, or to pass a mark whose
   * files are now built.
   *
   * @param rank the server's index among those that hold the shard
   */
  synchronized boolean needReopening(int rank, boolean halted, long nowNanos) {
    ShardLoads loads = files().orElse(null);
    if (loads == null || !loads.needsRepartitioning()) {
      repartitionSinceNanos = OptionalLong.empty();
      return loads != null && loads.awaited().flatMap(loads::builtBytes).isPresent();
    }
    long since = repartitionSinceNanos.orElse(nowNanos);
    repartitionSinceNanos = OptionalLong.of(since);
    return !halted && nowNanos - since >= rank * REOPEN_SPACING_NANOS;
  }
}
