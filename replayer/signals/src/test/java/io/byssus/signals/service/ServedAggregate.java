package io.byssus.signals.service;

import com.google.protobuf.ByteString;
import io.byssus.definitions.family.ResultAge;
import io.byssus.definitions.family.StoreReads;
import io.byssus.proto.kv.v1.GetRequest;
import io.byssus.proto.kv.v1.GetResponse;
import io.byssus.proto.kv.v1.MultiGetRequest;
import io.byssus.proto.kv.v1.MultiGetResponse;
import io.byssus.proto.kv.v1.MultiScanRequest;
import io.byssus.proto.kv.v1.MultiScanResponse;
import io.byssus.proto.kv.v1.ScanRecord;
import io.byssus.proto.kv.v1.ScanRequest;
import io.byssus.proto.kv.v1.ScanResponse;
import io.byssus.proto.kv.v1.ScanResult;
import io.byssus.proto.kv.v1.ScanShardRequest;
import io.byssus.proto.kv.v1.ScanShardResponse;
import io.byssus.proto.signals.v1.GetValuesRequest;
import io.byssus.proto.signals.v1.KeyValues;
import io.byssus.signals.spec.AggregateSpec;
import io.byssus.signals.values.AggregateRow;
import io.byssus.signals.values.Fold;
import io.byssus.signals.values.PastValues;
import io.byssus.tables.TableRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** The two namespaces of an Aggregate in memory, and the ways to read them. */
public final class ServedAggregate implements StoreReads {
  private final AggregateSpec spec;

  /** By the number of the table, a slash and the partition key. */
  private final Map<String, NavigableMap<String, ByteString>> records = new HashMap<>();

  public ServedAggregate(AggregateSpec spec) {
    this.spec = spec;
  }

  /** Applies a record of the table of rows (0) or of items (1). */
  public void apply(int table, TableRecord record) {
    if (record instanceof TableRecord.Written row) {
      of(table + "/" + row.key().partitionKey()).put(row.key().sortKey(), row.row());
    } else if (record instanceof TableRecord.Deleted row) {
      of(table + "/" + row.key().partitionKey()).remove(row.key().sortKey());
    }
  }

  private NavigableMap<String, ByteString> of(String key) {
    return records.computeIfAbsent(key, none -> new TreeMap<>());
  }

  /** The values in a key's row; those of no items if it has none. */
  public String row(String key) {
    ByteString row = of("0/" + key).get("");
    return row == null ? Fold.empty(spec) : AggregateRow.read(row.toStringUtf8()).values();
  }

  /** What GetValues returns for windows that end at a time. */
  public List<KeyValues> values(List<String> keys, long timeMs) {
    var request = GetValuesRequest.newBuilder().addAllKeys(keys).build();
    var source = new ValuesRead.Source("test", spec, "0", "1");
    return new ValuesRead(this, source, request, timeMs, new ValuesRead.Room(), new ResultAge())
        .run()
        .join();
  }

  /** The features of labels with ascending times. */
  public List<String> asOf(String key, List<Long> timesMs) {
    Fold fold = new Fold(spec, timesMs);
    of("1/" + key)
        .subMap(fold.from(), fold.to())
        .forEach((at, item) -> fold.add(at, item.toByteArray()));
    return fold.finish();
  }

  /** The features of labels with ascending times, with each row as it was committed then. */
  public List<PastValues.Result> committedAt(String key, List<Long> timesMs, long knownFromMs) {
    return PastValues.read(
        spec,
        timesMs,
        knownFromMs,
        (from, to, visitor) ->
            of("1/" + key)
                .subMap(from, to)
                .forEach((at, item) -> visitor.accept(at, item.toByteArray())));
  }

  /** The values of all records in the namespace of items. */
  public List<String> items() {
    return records.entrySet().stream()
        .filter(key -> key.getKey().startsWith("1/"))
        .flatMap(key -> key.getValue().values().stream())
        .map(ByteString::toStringUtf8)
        .toList();
  }

  @Override
  public CompletableFuture<GetResponse> get(GetRequest request) {
    ByteString value =
        of(request.getNamespace() + "/" + request.getKey().getPartitionKey().toStringUtf8())
            .get(request.getKey().getSortKey().toStringUtf8());
    var response = GetResponse.newBuilder();
    if (value != null) {
      response.getRecordBuilder().setValue(value);
    }
    return CompletableFuture.completedFuture(response.build());
  }

  @Override
  public CompletableFuture<MultiGetResponse> multiGet(MultiGetRequest request) {
    throw new AssertionError("rows are read one by one");
  }

  @Override
  public CompletableFuture<MultiScanResponse> multiScan(MultiScanRequest request) {
    var response = MultiScanResponse.newBuilder();
    for (ScanRequest scan : request.getScansList()) {
      response.addResults(ScanResult.newBuilder().setPage(page(request.getNamespace(), scan)));
    }
    return CompletableFuture.completedFuture(response.build());
  }

  private ScanResponse.Builder page(String table, ScanRequest scan) {
    ByteString start =
        scan.getPageToken().isEmpty() ? scan.getRange().getStart() : scan.getPageToken();
    String end = scan.hasRange() ? scan.getRange().getEnd().toStringUtf8() : "~";
    var page = ScanResponse.newBuilder();
    for (var record :
        of(table + "/" + scan.getPartitionKey().toStringUtf8())
            .subMap(start.toStringUtf8(), end)
            .entrySet()) {
      ByteString key = ByteString.copyFromUtf8(record.getKey());
      if (page.getRecordsCount() == scan.getLimit()) {
        return page.setNextPageToken(key);
      }
      page.addRecords(ScanRecord.newBuilder().setSortKey(key).setValue(record.getValue()));
    }
    return page;
  }

  @Override
  public CompletableFuture<List<ScanShardResponse>> scanShard(ScanShardRequest request) {
    throw new UnsupportedOperationException("values are read by key");
  }

  @Override
  public int shards() {
    return 1;
  }
}
