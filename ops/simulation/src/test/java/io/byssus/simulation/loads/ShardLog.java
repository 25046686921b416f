package io.byssus.simulation.loads;

import com.google.protobuf.ByteString;
import io.byssus.model.Position;
import io.byssus.proto.admin.v1.LoadRecord;
import io.byssus.proto.internal.v1.LoadPart;
import io.byssus.proto.log.v1.LogRecord;
import io.byssus.proto.log.v1.Operation;
import io.byssus.storage.Shard;
import io.byssus.storage.ShardDump;
import io.byssus.wal.LogEntry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;

/**
 * One shard's log, and the oracle: what the shard holds at every offset. The oracle reads the log
 * and the loaders' own copies of their parts, never the store.
 */
final class ShardLog {
  final List<LogEntry> entries = new ArrayList<>();
  final List<LogRecord> records = new ArrayList<>();

  /** By table, the first LoadFiles record. */
  final Map<Integer, Announcement> announced = new HashMap<>();

  private final World world;
  private final int shard;
  private final List<Map<Key, Row>> before = new ArrayList<>(List.of(Map.of()));
  private final Set<Integer> closed = new HashSet<>();
  private final Set<Integer> dropped = new HashSet<>();

  record Announcement(ByteString manifest, long position) {}

  private record Key(int table, String key) {}

  private record Row(long version, String value) {
    boolean beats(Row other) {
      return version != other.version ? version > other.version : value.compareTo(other.value) > 0;
    }
  }

  ShardLog(World world, int shard) {
    this.world = world;
    this.shard = shard;
  }

  int end() {
    return entries.size();
  }

  void append(LogRecord record) {
    long position = Position.pack(1, end());
    Map<Key, Row> rows = new HashMap<>(before.get(end()));
    int table = record.getNamespaceId();
    if (record.hasLoadFiles()) {
      announced.putIfAbsent(
          table, new Announcement(record.getLoadFiles().getManifestSha256(), position));
    } else if (record.hasNamespaceConfig() && closed.add(table)) {
      load(rows, table);
    } else if (record.hasNamespaceDrop()) {
      closed.add(table);
      dropped.add(table);
      rows.keySet().removeIf(key -> key.table == table);
    } else if (record.hasWrite() && !dropped.contains(table)) {
      Operation put = record.getWrite().getOperations(0);
      long version = world.byVersion ? put.getVersion() : position;
      put(rows, table, record.getWrite().getPartitionKey(), version, put.getPut());
    }
    entries.add(new LogEntry(end(), 0, world.millis(), record.toByteArray()));
    records.add(record);
    before.add(rows);
  }

  private void load(Map<Key, Row> rows, int table) {
    Announcement files = announced.get(table);
    Invariant.ONE_LIST.require(files != null, "a mark precedes the files of table " + table);
    for (LoadPart part : world.loaders.manifests.get(files.manifest).getPartsList()) {
      if (part.getShard() == shard) {
        for (LoadRecord record : world.loaders.sent.get(part.getSha256())) {
          long version = world.byVersion ? record.getVersion() : files.position;
          put(rows, table, record.getPartitionKey(), version, record.getValue());
        }
      }
    }
  }

  private void put(Map<Key, Row> rows, int table, ByteString key, long version, ByteString value) {
    rows.merge(
        new Key(table, key.toStringUtf8()),
        new Row(version, value.toStringUtf8()),
        (old, next) -> !world.byVersion || next.beats(old) ? next : old);
  }

  /** Compares some tables of a shard with the oracle. */
  void check(Shard copy, IntPredicate tables) {
    Map<Key, Row> expected = new HashMap<>(before.get((int) copy.nextOffset()));
    Map<Key, Row> found = new HashMap<>();
    try (ShardDump dump = copy.dump()) {
      for (; dump.isValid(); dump.next()) {
        found.put(
            new Key(dump.namespaceId(), dump.key().partitionKey().toStringUtf8()),
            new Row(dump.version().version(), dump.version().value().toStringUtf8()));
      }
    }
    expected.keySet().removeIf(key -> !tables.test(key.table));
    found.keySet().removeIf(key -> !tables.test(key.table));
    if (!expected.equals(found)) {
      Invariant.RECORDS_ARE_CORRECT.require(
          false,
          "shard %d at offset %d holds %s instead of %s"
              .formatted(shard, copy.nextOffset(), found, expected));
    }
  }
}
