package io.byssus.storage;

import io.byssus.model.Position;
import io.byssus.proto.kv.v1.Key;
import io.byssus.proto.kv.v1.Record;
import io.byssus.proto.kv.v1.RecordChange;
import io.byssus.proto.kv.v1.RecordChangeKind;
import io.byssus.proto.log.v1.LogRecord;
import io.byssus.proto.log.v1.Operation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The expected changes of a shard: the differences between what {@link ShardModel} shows to readers
 * before and after each log record. It has no index, batches or segments.
 */
final class ChangeModel {
  /** A change is trimmed at most this long after its retention, for retentions of up to 16 s. */
  private static final long TRIM_DELAY_MILLIS = 1_000;

  /** The namespaces that have a change retention. */
  final Map<Integer, History> histories = new HashMap<>();

  private final ShardModel shard = new ShardModel();
  long position;

  /** Expirations that a write had to report, because the limit had left them in the backlog. */
  int expiredByWrites;

  /** The changes of a namespace since its retention was switched on. */
  static final class History {
    final List<RecordChange> changes = new ArrayList<>();
    final TreeMap<RecordKey, Record> reported = new TreeMap<>(ShardModel.ORDER);

    /** A read from this position on must succeed. */
    long surelyRetainedAfter;

    /** A read from before this position must fail. */
    long surelyLostBefore;
  }

  void apply(LogRecord record, long offset, long appendTime) {
    List<LogRecord> writes = ShardModel.singles(record);
    // The body is left out first, so that a retention begins with the state before the write.
    shard.apply(
        writes.isEmpty() ? record : record.toBuilder().clearBody().build(), offset, appendTime);
    position = Position.pack(shard.incarnation, offset);
    histories.keySet().removeIf(id -> retention(id) == 0);
    for (int id : shard.rules.keySet()) {
      if (retention(id) != 0) {
        History history = histories.computeIfAbsent(id, this::begin);
        age(history, retention(id));
        expire(history, record.hasTick() ? 10_000 : 100 * Math.max(1, writes.size()));
      }
    }
    for (LogRecord write : writes) {
      int appliedBefore = shard.appliedWrites;
      shard.apply(write, offset, appendTime);
      History history = histories.get(record.getNamespaceId());
      if (history != null && shard.appliedWrites > appliedBefore) {
        write.getWrite().getOperationsList().forEach(each -> compare(history, write, each));
      }
    }
  }

  private long retention(int id) {
    return shard.rules.containsKey(id) ? shard.rules.get(id).getChangeRetentionMs() : 0;
  }

  private History begin(int id) {
    History history = new History();
    history.reported.putAll(records(id));
    history.surelyRetainedAfter = position - 1;
    history.surelyLostBefore = position - 1;
    return history;
  }

  private void age(History history, long retention) {
    for (RecordChange change : history.changes) {
      long overdue = shard.clock - change.getTimeMs() - retention;
      if (overdue >= 0) {
        history.surelyRetainedAfter = Math.max(history.surelyRetainedAfter, change.getPosition());
      }
      if (overdue >= TRIM_DELAY_MILLIS) {
        history.surelyLostBefore = Math.max(history.surelyLostBefore, change.getPosition());
      }
    }
  }

  private void expire(History history, int limit) {
    history.reported.keySet().stream()
        .filter(key -> isExpired(history.reported.get(key)))
        .sorted(Comparator.comparing(key -> history.reported.get(key).getExpiresMs()))
        .limit(limit)
        .toList()
        .forEach(key -> expire(history, key));
  }

  private void expire(History history, RecordKey key) {
    Record version = version(history.reported.remove(key).getVersion());
    add(history, RecordChangeKind.RECORD_EXPIRED, key, version);
  }

  private boolean isExpired(Record record) {
    return record != null && record.getExpiresMs() != 0 && record.getExpiresMs() <= shard.clock;
  }

  private void compare(History history, LogRecord write, Operation operation) {
    RecordKey key = new RecordKey(write.getWrite().getPartitionKey(), operation.getSortKey());
    if (isExpired(history.reported.get(key))) {
      expiredByWrites++;
      expire(history, key);
    }
    Record now = visible(shard.records.get(write.getNamespaceId()).get(key));
    if (now == null) {
      if (history.reported.remove(key) != null) {
        long version = operation.getVersion() == 0 ? position : operation.getVersion();
        add(history, RecordChangeKind.RECORD_DELETED, key, version(version));
      }
    } else if (!now.equals(history.reported.put(key, now))) {
      add(history, RecordChangeKind.RECORD_PUT, key, now);
    }
  }

  private void add(History history, RecordChangeKind kind, RecordKey key, Record record) {
    history.changes.add(
        RecordChange.newBuilder()
            .setKind(kind)
            .setKey(Key.newBuilder().setPartitionKey(key.partitionKey()).setSortKey(key.sortKey()))
            .setRecord(record)
            .setPosition(position)
            .setTimeMs(shard.clock)
            .build());
  }

  private static Record version(long version) {
    return Record.newBuilder().setVersion(version).build();
  }

  /** The records of a namespace that readers see now. */
  TreeMap<RecordKey, Record> records(int id) {
    TreeMap<RecordKey, Record> records = new TreeMap<>(ShardModel.ORDER);
    shard
        .records
        .getOrDefault(id, new TreeMap<>())
        .forEach(
            (key, record) -> {
              if (record.current().isPresent()) {
                records.put(key, visible(record));
              }
            });
    return records;
  }

  private static Record visible(ModelRecord record) {
    return record
        .current()
        .map(
            current ->
                Record.newBuilder()
                    .setValue(current.value())
                    .setVersion(record.currentVersion())
                    .setExpiresMs(current.expires())
                    .build())
        .orElse(null);
  }
}
