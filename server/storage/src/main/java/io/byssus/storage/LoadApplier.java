package io.byssus.storage;

import io.byssus.clustermap.Replacements;
import io.byssus.proto.log.v1.LogRecord;
import io.byssus.proto.log.v1.NamespaceRules;
import io.byssus.storage.sort.TableWriter;
import io.byssus.wal.HaltReason;
import io.byssus.wal.ReplayHaltedException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntPredicate;
import org.rocksdb.RocksDBException;

/**
 * Applies the log records of loads from files: the first LoadFiles record makes a load pending, and
 * the mark ingests its files. See {@code ops/decisions/0117-loads-from-files.md}.
 */
final class LoadApplier {
  private final ShardStore store;
  private final NodeStorage node;
  private final ShardBatch batch;
  private final NamespaceTable namespaces;
  private final VersionBounds bounds;
  private final ExpiryIndex expiry;
  private final StoreIngestion ingestion;
  private final BuiltLoads built;
  private final Map<Integer, PendingLoad> pending = new HashMap<>();
  private boolean changed;
  private volatile List<PendingLoad> committed;
  private volatile Optional<PendingLoad> awaited = Optional.empty();
  private volatile IntPredicate ignored = id -> false;

  LoadApplier(
      ShardStore store,
      NodeStorage node,
      ShardBatch batch,
      NamespaceTable namespaces,
      VersionBounds bounds,
      ExpiryIndex expiry) {
    this.store = store;
    this.node = node;
    this.batch = batch;
    this.namespaces = namespaces;
    this.bounds = bounds;
    this.expiry = expiry;
    this.ingestion = store.ingestion();
    this.built = store.ingestion().built();
    stored(store).forEach(load -> pending.put(load.id(), load));
    publish();
  }

  /** The pending loads in a store. */
  static List<PendingLoad> stored(ShardStore store) {
    List<PendingLoad> loads = new ArrayList<>();
    store.forEach(ShardKeys.LOADS_PREFIX, (key, value) -> loads.add(PendingLoad.decode(value)));
    return loads;
  }

  /** The loads that need files, as of the last commit. Any thread. */
  List<PendingLoad> pending() {
    return committed;
  }

  /** The load at whose mark the shard has stopped. Any thread. */
  Optional<PendingLoad> awaited() {
    return awaited;
  }

  /** See {@link ShardLoads#ignore}. */
  void ignore(IntPredicate namespaceIds) {
    ignored = namespaceIds;
  }

  /** Applies a LoadFiles record, after its rules. */
  void announce(LogRecord record, long position, long clockMillis) {
    ShardNamespace namespace = namespaces.get(record.getNamespaceId());
    if (namespace != null && !isSealed(namespace.rules()) && !pending.containsKey(namespace.id())) {
      var sha256 = record.getLoadFiles().getManifestSha256();
      var load = new PendingLoad(namespace.rules(), sha256, position, clockMillis);
      pending.put(load.id(), load);
      batch.put(ShardKeys.load(load.id()), load.encode());
      changed = true;
    }
  }

  private static boolean isSealed(NamespaceRules rules) {
    return Long.compareUnsigned(rules.getVersion(), Replacements.SEALED_VERSION) >= 0;
  }

  /** Whether a record is the mark of a pending load. */
  boolean isMark(LogRecord record) {
    return !pending.isEmpty()
        && isSealed(record.getNamespaceRules())
        && pending.containsKey(record.getNamespaceRules().getNamespaceId());
  }

  /** Ends a namespace's load, if it has one. */
  void end(int namespaceId) {
    if (pending.remove(namespaceId) != null) {
      batch.delete(ShardKeys.load(namespaceId));
      changed = true;
    }
  }

  /**
   * Ends a load at its mark, and adds the state that its rows imply to the empty batch.
   *
   * @return what writes that batch
   * @throws ReplayHaltedException LOAD_NOT_BUILT, before anything has changed
   */
  Commit mark(int namespaceId) {
    PendingLoad load = pending.get(namespaceId);
    awaited = Optional.empty();
    if (namespaces.isDiscarded(namespaceId) || ignored.test(namespaceId)) {
      end(namespaceId);
      return header -> batch.write();
    }
    BuiltLoad files = read(load);
    end(namespaceId);
    expiry.rewind(namespaceId, batch);
    if (files.expires()) {
      namespaces.lookFirst(namespaces.get(namespaceId), batch);
      bounds.remove(namespaceId, batch);
    } else if (bounds.get(namespaceId) != null) {
      bounds.get(namespaceId).raiseAll(files.highestVersion());
    }
    return header -> ingest(load, files, header);
  }

  /** Writes the batch of a mark, which holds the header. */
  interface Commit {
    void write(ShardHeader header);
  }

  private BuiltLoad read(PendingLoad load) {
    Optional<BuiltLoad> files;
    try {
      files = built.read(load);
    } catch (IOException e) {
      throw failed(load, e);
    }
    if (files.isEmpty()) {
      awaited = Optional.of(load);
      throw new ReplayHaltedException(
          HaltReason.LOAD_NOT_BUILT, "the files of load " + load.id() + " are not built yet");
    }
    return files.get();
  }

  private void ingest(PendingLoad load, BuiltLoad files, ShardHeader header) {
    try {
      Path state = built.scratchFile(load);
      try (TableWriter writer = new TableWriter(node.options(), () -> state, Long.MAX_VALUE)) {
        batch.drainTo(writer);
        writer.finish();
      }
      try {
        ingestion.ingest(load.id(), files, state, header);
      } catch (RocksDBException e) {
        if (store.damage().isDamage(e)) {
          built.delete(load);
        }
        throw failed(load, e);
      }
      expiry.load(List.of(load.id()), header.clockMillis());
    } catch (IOException e) {
      throw failed(load, e);
    }
  }

  private static ReplayHaltedException failed(PendingLoad load, Exception e) {
    return new ReplayHaltedException(
        HaltReason.STORAGE_FAILED,
        "the files of load " + load.id() + " cannot be ingested: " + e.getMessage(),
        e);
  }

  /** Must be called after each batch is written. */
  void committed() {
    ingestion.written();
    if (changed) {
      changed = false;
      publish();
    }
  }

  /** Only the log ends a load: a cancellation in the map may come after the mark was appended. */
  private void publish() {
    committed =
        pending.values().stream().filter(load -> !namespaces.isDiscarded(load.id())).toList();
  }
}
