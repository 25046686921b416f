package io.byssus.signals.service;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.byssus.definitions.family.ResultAge;
import io.byssus.definitions.family.StoreReads;
import io.byssus.expressions.JsonValues;
import io.byssus.keys.RowKey;
import io.byssus.model.ByssusException;
import io.byssus.model.GrpcErrors;
import io.byssus.proto.kv.v1.GetRequest;
import io.byssus.proto.kv.v1.GetResponse;
import io.byssus.proto.kv.v1.MultiScanRequest;
import io.byssus.proto.kv.v1.ScanRecord;
import io.byssus.proto.kv.v1.ScanRequest;
import io.byssus.proto.kv.v1.ScanResponse;
import io.byssus.proto.kv.v1.ScanResult;
import io.byssus.proto.kv.v1.SortKeyRange;
import io.byssus.proto.signals.v1.GetValuesRequest;
import io.byssus.proto.signals.v1.KeyValues;
import io.byssus.signals.spec.AggregateSpec;
import io.byssus.signals.values.AggregateRow;
import io.byssus.signals.values.Fold;
import io.byssus.tables.types.Values;
import io.grpc.Context;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Reads the values of one Aggregate for some keys. A key's row is returned only before its {@code
 * until}, because timers are seconds late and stop in an outage. Otherwise its items are folded.
 */
final class ValuesRead {
  /** A key with more items in its windows gets its row instead, marked as stale. */
  static final int MAX_ITEMS = 10_000;

  private static final int MAX_RESPONSE_BYTES = 3 << 20;

  /** Limits the memory of rows that arrive after the response has become too large. */
  private static final int ROWS_AT_ONCE = 64;

  /** Most keys without a current row are idle, and a small first page completes many at once. */
  private static final int FIRST_PAGE = 16;

  /** Limits the memory of the folds that need further pages. */
  private static final int MAX_LONG_FOLDS = 4;

  private final StoreReads reads;
  private final Source source;
  private final GetValuesRequest request;
  private final long timeMs;
  private final Room room;
  private final ResultAge age;
  private final Context context = Context.current();
  private final List<Key> keys;
  private volatile String empty;

  /** A generation of an Aggregate, with the own names of its two namespaces. */
  record Source(String name, AggregateSpec spec, String rows, String items) {}

  /** Limits the size of one response. */
  static final class Room {
    private final AtomicLong bytes = new AtomicLong();

    void take(int size) {
      if (bytes.addAndGet(size) > MAX_RESPONSE_BYTES) {
        throw ByssusException.invalid(
            "keys", "have more than 3 MiB of values; read fewer keys in one call");
      }
    }
  }

  /** A read of windows that end at {@code timeMs}. */
  ValuesRead(
      StoreReads reads,
      Source source,
      GetValuesRequest request,
      long timeMs,
      Room room,
      ResultAge age) {
    this.reads = reads;
    this.source = source;
    this.request = request;
    this.timeMs = timeMs;
    this.room = room;
    this.age = age;
    this.keys = request.getKeysList().stream().map(Key::new).toList();
  }

  CompletableFuture<List<KeyValues>> run() {
    return readRows(0)
        .thenCompose(done -> fold(key -> key.items == 0, keys.size()))
        .thenCompose(done -> fold(key -> true, MAX_LONG_FOLDS))
        .thenApply(done -> keys.stream().map(key -> key.result).toList());
  }

  private CompletableFuture<Void> readRows(int from) {
    int to = Math.min(keys.size(), from + ROWS_AT_ONCE);
    var read =
        CompletableFuture.allOf(
            keys.subList(from, to).stream()
                .map(this::readRow)
                .toArray(CompletableFuture<?>[]::new));
    return to == keys.size() ? read : read.thenCompose(done -> readRows(to));
  }

  private CompletableFuture<Void> readRow(Key key) {
    var get = GetRequest.newBuilder().setNamespace(source.rows()).setOptions(request.getOptions());
    get.getKeyBuilder().setPartitionKey(key.partitionKey);
    return inContext(() -> reads.get(get.build())).thenAccept(key::addRow);
  }

  /** Reads a page of items for each of some open keys, until no selected key is open. */
  private CompletableFuture<Void> fold(Predicate<Key> selected, int atOnce) {
    List<Key> open =
        keys.stream()
            .filter(key -> key.result == null && selected.test(key))
            .limit(atOnce)
            .toList();
    if (open.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    // The id in the options is that of the rows, whose reads have checked it.
    var pages =
        MultiScanRequest.newBuilder()
            .setNamespace(source.items())
            .setOptions(request.getOptions().toBuilder().clearNamespaceId());
    open.forEach(key -> pages.addScans(key.itemScan()));
    return inContext(() -> reads.multiScan(pages.build()))
        .thenCompose(
            response -> {
              for (int i = 0; i < open.size(); i++) {
                ScanResult result = response.getResults(i);
                if (result.hasError()) {
                  throw GrpcErrors.fromKeyError(result.getError());
                }
                open.get(i).addItems(result.getPage());
              }
              return fold(selected, atOnce);
            });
  }

  private <T> T inContext(Supplier<T> read) {
    Context before = context.attach();
    try {
      return read.get();
    } finally {
      context.detach(before);
    }
  }

  private String empty() {
    empty = empty == null ? Fold.empty(source.spec()) : empty;
    return empty;
  }

  /** The progress of one key. */
  private final class Key {
    private final String key;
    private final ByteString partitionKey;
    private ByteString token = ByteString.EMPTY;
    private AggregateRow row;
    private Fold fold;
    private int items;
    private KeyValues result;

    Key(String key) {
      this.key = key;
      this.partitionKey =
          ByteString.copyFromUtf8(
              RowKey.of(List.of(Values.key(key, source.spec().key()), "")).partitionKey());
    }

    void addRow(GetResponse response) {
      age.add(response.getContext());
      if (response.hasRecord()) {
        row = AggregateRow.read(response.getRecord().getValue().toStringUtf8());
        room.take(row.values().length());
      }
      if (row != null && row.isCurrentAt(timeMs)) {
        finish(row.values(), false);
      } else if (row != null && isTooLarge()) {
        finish(row.values(), true);
      } else if (source.spec().isOverTable()) {
        finish(empty(), false);
      }
    }

    /** A busy key's row is always past its until. This saves a scan of the limit for each read. */
    private boolean isTooLarge() {
      if (timeMs - row.untilMs() > AggregateSpec.READ_MARGIN.toMillis()) {
        return false;
      }
      Map<String, Object> values = JsonValues.readObject(row.values().getBytes(UTF_8));
      return source.spec().windows().stream()
          .anyMatch(
              window ->
                  values.get("count" + window.suffix()) instanceof Long count && count > MAX_ITEMS);
    }

    ScanRequest.Builder itemScan() {
      fold = fold == null ? new Fold(source.spec(), List.of(timeMs)) : fold;
      return ScanRequest.newBuilder()
          .setPartitionKey(partitionKey)
          .setPageToken(token)
          .setRange(
              SortKeyRange.newBuilder()
                  .setStart(ByteString.copyFromUtf8(fold.from()))
                  .setEnd(ByteString.copyFromUtf8(fold.to())))
          .setLimit(items == 0 ? FIRST_PAGE : SignalService.MAX_RESULTS);
    }

    void addItems(ScanResponse page) {
      age.add(page.getContext());
      for (ScanRecord item : page.getRecordsList()) {
        fold.add(item.getSortKey().toStringUtf8(), item.getValue().toByteArray());
      }
      items += page.getRecordsCount();
      token = page.getNextPageToken();
      if (token.isEmpty()) {
        finish(fold.finish().get(0), false);
      } else if (items > MAX_ITEMS) {
        finish(row == null ? empty() : row.values(), true);
      }
    }

    private void finish(String values, boolean stale) {
      result =
          KeyValues.newBuilder()
              .setName(source.name())
              .setKey(key)
              .setValues(values)
              .setStale(stale)
              .build();
      room.take(result.getSerializedSize() - (row == null ? 0 : row.values().length()));
      fold = null;
    }
  }
}
