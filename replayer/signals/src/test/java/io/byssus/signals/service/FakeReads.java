package io.byssus.signals.service;

import com.google.protobuf.ByteString;
import io.byssus.definitions.family.StoreReads;
import io.byssus.proto.kv.v1.GetRequest;
import io.byssus.proto.kv.v1.GetResponse;
import io.byssus.proto.kv.v1.Key;
import io.byssus.proto.kv.v1.MultiGetRequest;
import io.byssus.proto.kv.v1.MultiGetResponse;
import io.byssus.proto.kv.v1.MultiScanRequest;
import io.byssus.proto.kv.v1.MultiScanResponse;
import io.byssus.proto.kv.v1.NamespaceRecord;
import io.byssus.proto.kv.v1.Record;
import io.byssus.proto.kv.v1.ScanRecord;
import io.byssus.proto.kv.v1.ScanRequest;
import io.byssus.proto.kv.v1.ScanResponse;
import io.byssus.proto.kv.v1.ScanResult;
import io.byssus.proto.kv.v1.ScanShardRequest;
import io.byssus.proto.kv.v1.ScanShardResponse;
import io.byssus.signals.values.Failures;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/** Answers in pages of three records: less than the store does. */
final class FakeReads implements StoreReads {
  private static final int SHARDS = 3;

  final TreeMap<String, String> records = new TreeMap<>();
  final Set<String> failed = new TreeSet<>();
  String member = "{}";
  int splitIncarnation;

  @Override
  public int splitIncarnation() {
    return splitIncarnation;
  }

  @Override
  public CompletableFuture<GetResponse> get(GetRequest request) {
    var response = GetResponse.newBuilder();
    if (failed.contains(request.getKey().getPartitionKey().toStringUtf8())) {
      response.getRecordBuilder().setValue(ByteString.copyFromUtf8(Failures.ROW.toJson()));
    }
    return CompletableFuture.completedFuture(response.build());
  }

  @Override
  public CompletableFuture<MultiGetResponse> multiGet(MultiGetRequest request) {
    throw new AssertionError("queries only scan");
  }

  @Override
  public CompletableFuture<MultiScanResponse> multiScan(MultiScanRequest request) {
    MultiScanResponse.Builder answer = MultiScanResponse.newBuilder();
    request
        .getScansList()
        .forEach(scan -> answer.addResults(ScanResult.newBuilder().setPage(page(scan))));
    return CompletableFuture.completedFuture(answer.build());
  }

  private ScanResponse page(ScanRequest scan) {
    String prefix = scan.getPartitionKey().toStringUtf8() + " ";
    String start = prefix + scan.getRange().getStart().toStringUtf8();
    String end = prefix + scan.getRange().getEnd().toStringUtf8();
    var selected = new TreeMap<>(records.subMap(start, end.equals(prefix) ? prefix + "~" : end));
    List<String> keys =
        new ArrayList<>(
            scan.getReverse() ? selected.descendingKeySet() : selected.navigableKeySet());
    int from = scan.getPageToken().isEmpty() ? 0 : scan.getPageToken().byteAt(0);
    int to = (int) Math.min(Math.min(keys.size(), from + 3), from + scan.getLimit());
    ScanResponse.Builder page = ScanResponse.newBuilder();
    for (String key : keys.subList(from, to)) {
      page.addRecords(
          ScanRecord.newBuilder()
              .setSortKey(ByteString.copyFromUtf8(key.substring(prefix.length())))
              .setValue(ByteString.copyFromUtf8(records.get(key))));
    }
    if (to < keys.size()) {
      page.setNextPageToken(ByteString.copyFrom(new byte[] {(byte) to}));
    }
    return page.build();
  }

  /** Each shard has the members whose number it is, and one has none. */
  @Override
  public CompletableFuture<List<ScanShardResponse>> scanShard(ScanShardRequest request) {
    ScanShardResponse.Builder piece = ScanShardResponse.newBuilder();
    int from = request.getPageToken().isEmpty() ? 0 : request.getPageToken().byteAt(0);
    int all = request.getShard() == 1 ? 0 : 5;
    int to = (int) Math.min(all, from + request.getLimit());
    for (int i = from; i < to; i++) {
      String user = request.getShard() + "-" + i;
      piece.addRecords(
          NamespaceRecord.newBuilder()
              .setKey(Key.newBuilder().setPartitionKey(ByteString.copyFromUtf8(user)))
              .setRecord(Record.newBuilder().setValue(ByteString.copyFromUtf8(member))));
    }
    if (to < all) {
      piece.setNextPageToken(ByteString.copyFrom(new byte[] {(byte) to}));
    }
    return CompletableFuture.completedFuture(List.of(piece.build()));
  }

  @Override
  public int shards() {
    return SHARDS;
  }
}
