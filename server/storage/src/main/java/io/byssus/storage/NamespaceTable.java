package io.byssus.storage;

import io.byssus.proto.log.v1.NamespaceRules;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The namespaces that a shard has heard of, each with its rules, and those that were dropped. A
 * newer version of rules switches; an older one changes nothing. A dropped id is dropped for good.
 */
final class NamespaceTable {
  private final Map<Integer, ShardNamespace> namespaces = new ConcurrentHashMap<>();
  private final Set<Integer> dropped = ConcurrentHashMap.newKeySet();
  private final Set<Integer> discarded = new HashSet<>();
  private final VersionBounds bounds;
  private Set<Integer> ids = Set.of();

  NamespaceTable(VersionBounds bounds) {
    this.bounds = bounds;
  }

  void load(ShardStore store) {
    store.forEach(
        ShardKeys.RULES_PREFIX,
        (key, value) -> {
          ShardNamespace namespace = ShardNamespace.decode(value);
          namespaces.put(namespace.id(), namespace);
        });
    ids = Set.copyOf(namespaces.keySet());
    dropped.addAll(ids(store, ShardKeys.DROPPED_PREFIX));
    discarded.addAll(ids(store, ShardKeys.DISCARDED_PREFIX));
  }

  /** The ids in the keys with a prefix. */
  static Set<Integer> ids(ShardStore store, byte[] prefix) {
    Set<Integer> found = new HashSet<>();
    store.forEach(prefix, (key, value) -> found.add(ByteBuffer.wrap(key).getInt(prefix.length)));
    return found;
  }

  /** Whether a shard has never known a namespace, without which nothing is written. */
  static boolean isUnused(ShardStore store) {
    AtomicBoolean unused = new AtomicBoolean(true);
    store.forEach(ShardKeys.RULES_PREFIX, (key, value) -> unused.set(false));
    store.forEach(ShardKeys.DROPPED_PREFIX, (key, value) -> unused.set(false));
    return unused.get();
  }

  void install(NamespaceRules brought, ShardBatch batch) {
    int id = brought.getNamespaceId();
    ShardNamespace held = namespaces.get(id);
    if (dropped.contains(id)) {
      return;
    }
    if (held == null) {
      ShardNamespace first = ShardNamespace.first(brought);
      if (first.byVersion()) {
        bounds.start(id);
      }
      keep(first, batch);
    } else if (Long.compareUnsigned(brought.getVersion(), held.rules().getVersion()) > 0) {
      keep(held.under(brought), batch);
    }
  }

  private void keep(ShardNamespace namespace, ShardBatch batch) {
    if (namespaces.put(namespace.id(), namespace) == null) {
      ids = Set.copyOf(namespaces.keySet());
    }
    if (namespace.maxVersions() > 1) {
      bounds.remove(namespace.id(), batch);
    }
    batch.put(ShardKeys.rules(namespace.id()), namespace.encode());
  }

  /**
   * A record of a namespace is about to become more than one row: writes look first from now on.
   */
  ShardNamespace lookFirst(ShardNamespace namespace, ShardBatch batch) {
    if (!namespace.plain()) {
      return namespace;
    }
    ShardNamespace looking = namespace.notPlain();
    keep(looking, batch);
    return looking;
  }

  /** Records that a write to a namespace has taken effect. */
  void wrote(ShardNamespace namespace, ShardBatch batch) {
    ShardNamespace written = namespace.written();
    if (written != namespace) {
      keep(written, batch);
    }
  }

  /** See {@link Shard#marks}. Any thread. */
  NameMarks marks(int namespaceId) {
    ShardNamespace held = namespaces.get(namespaceId);
    if (held == null) {
      return dropped.contains(namespaceId) ? NameMarks.DROPPED : NameMarks.NONE;
    }
    return new NameMarks(
        held.rules().getVersion(), held.rules().getRetiredVersion(), held.writtenVersion());
  }

  void drop(int namespaceId, ShardBatch batch) {
    // In this order, because other threads read the marks.
    if (dropped.add(namespaceId)) {
      batch.put(ShardKeys.dropped(namespaceId), new byte[0]);
    }
    namespaces.remove(namespaceId);
    bounds.remove(namespaceId, batch);
    ids = Set.copyOf(namespaces.keySet());
    batch.delete(ShardKeys.rules(namespaceId));
    if (discarded.remove(namespaceId)) {
      batch.delete(ShardKeys.discarded(namespaceId));
    }
  }

  boolean isDropped(int namespaceId) {
    return dropped.contains(namespaceId);
  }

  /** Whether a {@link ShardRescue} has emptied the namespace, so that nothing of it is stored. */
  boolean isDiscarded(int namespaceId) {
    return !discarded.isEmpty() && discarded.contains(namespaceId);
  }

  /** Whether the shard knows a namespace's rules in a version, or a newer one. */
  boolean knows(int namespaceId, long version) {
    ShardNamespace held = namespaces.get(namespaceId);
    return held != null && Long.compareUnsigned(held.rules().getVersion(), version) >= 0;
  }

  /** A namespace that the shard knows. */
  ShardNamespace get(int namespaceId) {
    return namespaces.get(namespaceId);
  }

  /** The ids of all that the shard knows and has not dropped. */
  Set<Integer> ids() {
    return ids;
  }
}
