package io.byssus.storage;

import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.Limits;
import io.byssus.model.Position;
import io.byssus.proto.kv.v1.NamespaceRecord;
import io.byssus.proto.kv.v1.ReadChangesRequest;
import io.byssus.proto.kv.v1.ReadChangesResponse;
import io.byssus.proto.kv.v1.ReadChunkRequest;
import io.byssus.proto.kv.v1.ReadChunkResponse;
import io.byssus.proto.kv.v1.Record;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Reads a shard's retained changes, and chunks of its records. Each read uses one snapshot of the
 * database, which includes the shard's position. Thread-safe.
 */
public final class ChangeReader {
  /** Covers what a response adds to a stored row. */
  private static final int ROW_OVERHEAD_BYTES = 32;

  private final ShardStore store;
  private final UseCount uses;
  private final ChangeTable table;

  ChangeReader(ShardStore store, UseCount uses, ChangeTable table) {
    this.store = store;
    this.uses = uses;
    this.table = table;
  }

  /** The change retention of each namespace that has one, in milliseconds, by namespace id. */
  public Map<Integer, Long> retentions() {
    return table.retentions();
  }

  /** The version of a namespace's rules in this shard; 0 if the shard has none. */
  public long rulesVersion(int namespaceId) {
    byte[] row = uses.during(() -> store.get(ShardKeys.rules(namespaceId)));
    return row == null ? 0 : ShardNamespace.decode(row).rules().getVersion();
  }

  /**
   * Returns a future that completes, on the applying thread, when a read may have a new result.
   * Call this before reading, and cancel the future if it is not needed.
   */
  public CompletableFuture<Void> nextChange(int namespaceId) {
    return table.waiters().next(namespaceId);
  }

  /**
   * Reads changes without waiting. The shard must have applied the request's position.
   *
   * @throws ByssusException CHANGES_NOT_RETAINED or CHANGES_LOST
   */
  public ReadChangesResponse changes(ReadChangesRequest request) {
    return inSnapshot(view -> changes(view, request));
  }

  private ReadChangesResponse changes(ShardStore.View view, ReadChangesRequest request) {
    int namespaceId = request.getNamespaceId();
    byte[] window = view.get(ShardKeys.window(namespaceId));
    if (window == null) {
      throw new ByssusException(
          ErrorCode.CHANGES_NOT_RETAINED,
          ("namespace '%s' does not retain its changes; run 'byssus namespaces update %<s"
                  + " --change-retention TIME'")
              .formatted(request.getNamespace()));
    }
    long applied = header(view).position();
    long after = request.getAfter();
    ReadChangesResponse.Builder page = ReadChangesResponse.newBuilder();
    if (after == Position.NONE) {
      return page.setPosition(applied).setCaughtUp(true).build();
    }
    checkRetained(request, ChangeWindow.decode(window).floor(), applied);
    byte[] from = ShardKeys.change(namespaceId, after + 1, request.getSkip());
    byte[] end = ShardKeys.endOf(ShardKeys.namespace(ShardKeys.CHANGES, namespaceId));
    try (ShardStore.Cursor cursor = store.cursor(from, end, view)) {
      for (int left = maxBytes(request.getMaxBytes()); cursor.isValid(); cursor.next()) {
        byte[] key = cursor.key();
        long position = ShardKeys.positionOfChange(key);
        if (left <= 0 || (request.getSkip() != 0 && position != after + 1)) {
          return page.setPosition(position - 1).setSkip(ShardKeys.indexOfChange(key)).build();
        }
        byte[] row = cursor.value();
        page.addChanges(ChangeRows.decode(position, row));
        left -= row.length + ROW_OVERHEAD_BYTES;
      }
    }
    return page.setPosition(applied).setCaughtUp(true).build();
  }

  private static void checkRetained(ReadChangesRequest request, long floor, long applied) {
    long after = request.getAfter();
    boolean replaced = Position.incarnation(after) != Position.incarnation(applied);
    if (replaced || Long.compareUnsigned(after, floor) < 0) {
      throw new ByssusException(
          ErrorCode.CHANGES_LOST,
          "the changes of namespace '%s' in shard %d after position %s are no longer available: %s"
              .formatted(
                  request.getNamespace(),
                  request.getShard(),
                  Position.of(after),
                  replaced
                      ? "the log was replaced; copy the shard again"
                      : "they are retained after position "
                          + Position.of(floor)
                          + " only; copy the shard again, and consider a longer change retention"));
    }
  }

  /** Reads the next records of a namespace. Expired records count toward the size. */
  public ReadChunkResponse chunk(ReadChunkRequest request) {
    return inSnapshot(view -> chunk(view, request));
  }

  private ReadChunkResponse chunk(ShardStore.View view, ReadChunkRequest request) {
    int namespaceId = request.getNamespaceId();
    ShardHeader header = header(view);
    byte[] prefix = ShardKeys.namespace(ShardKeys.DATA, namespaceId);
    byte[] from =
        request.hasAfter()
            ? ShardKeys.after(
                ShardKeys.record(
                    namespaceId,
                    request.getAfter().getPartitionKey(),
                    request.getAfter().getSortKey()))
            : prefix;
    ReadChunkResponse.Builder chunk = ReadChunkResponse.newBuilder().setPosition(header.position());
    try (ShardStore.Cursor cursor = store.cursor(from, ShardKeys.endOf(prefix), view)) {
      byte[] key = null;
      for (int left = maxBytes(request.getMaxBytes()); cursor.isValid(); cursor.next()) {
        if (left <= 0) {
          return chunk.setNext(ChangeRows.key(key)).build();
        }
        key = cursor.key();
        byte[] row = cursor.value();
        left -= key.length + row.length + ROW_OVERHEAD_BYTES;
        if (!RecordRows.isExpired(row, header.clockMillis())) {
          chunk.addRecords(record(key, RecordRows.decodeCurrent(row)));
        }
      }
    }
    return chunk.build();
  }

  private static NamespaceRecord record(byte[] recordKey, VersionEntry put) {
    return NamespaceRecord.newBuilder()
        .setKey(ChangeRows.key(recordKey))
        .setRecord(
            Record.newBuilder()
                .setValue(put.value())
                .setVersion(put.version())
                .setExpiresMs(put.expiresMillis()))
        .build();
  }

  private static int maxBytes(int requested) {
    return requested == 0 ? Limits.DEFAULT_CHUNK_BYTES : requested;
  }

  private static ShardHeader header(ShardStore.View view) {
    byte[] stored = view.get(ShardKeys.HEADER);
    return stored == null ? ShardHeader.EMPTY : ShardHeader.decode(stored);
  }

  private <T> T inSnapshot(Function<ShardStore.View, T> read) {
    return uses.during(
        () -> {
          try (ShardStore.View view = store.view()) {
            return read.apply(view);
          }
        });
  }
}
