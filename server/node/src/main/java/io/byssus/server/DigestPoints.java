package io.byssus.server;

import io.byssus.storage.Shard;
import io.byssus.wal.DecodedRecord;
import io.byssus.wal.LogEntry;
import io.byssus.wal.LogRecordCodec;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Applies a replica's log entries, and pauses after each Digest record for which a task waits, so
 * that the task sees exactly that position. Without a task, no entry is inspected. Thread-safe.
 */
final class DigestPoints {
  private static final int MAX_RECORD_BYTES = 64;

  private final Map<Long, Consumer<Shard>> waiting = new ConcurrentHashMap<>();

  /** Runs an action on the applying thread, after the first Digest record with an id. */
  void await(long id, Consumer<Shard> action) {
    waiting.put(id, action);
  }

  void forget(long id) {
    waiting.remove(id);
  }

  void apply(Shard shard, List<LogEntry> entries) {
    int from = 0;
    for (int i = 0; i < entries.size() && !waiting.isEmpty(); i++) {
      Optional<Consumer<Shard>> action = digestId(entries.get(i)).map(waiting::remove);
      if (action.isPresent()) {
        shard.apply(entries.subList(from, i + 1));
        from = i + 1;
        action.get().accept(shard);
      }
    }
    shard.apply(entries.subList(from, entries.size()));
  }

  private static Optional<Long> digestId(LogEntry entry) {
    return entry.bytes() != null
            && entry.bytes().length <= MAX_RECORD_BYTES
            && LogRecordCodec.decode(entry.bytes()) instanceof DecodedRecord.Readable readable
            && readable.record().hasDigest()
        ? Optional.of(readable.record().getDigest().getId())
        : Optional.empty();
  }
}
