package io.byssus.server;

import com.google.protobuf.ByteString;
import io.byssus.proto.internal.v1.ShardScanRequest;
import io.byssus.proto.internal.v1.ShardScanResponse;
import io.byssus.proto.kv.v1.ReadContext;
import io.byssus.proto.kv.v1.ScanRecord;
import io.byssus.storage.Shard;
import io.byssus.storage.ShardScan;
import io.byssus.storage.SortKeyRange;
import io.byssus.storage.StoredRecord;
import java.util.Optional;
import java.util.stream.Stream;

/** The records of one partition key, in either direction. */
final class SortKeyWalk implements RecordWalk<ShardScanResponse> {
  private final ShardScanRequest request;
  private ShardScanResponse.Builder piece = ShardScanResponse.newBuilder();

  SortKeyWalk(ShardScanRequest request) {
    this.request = request;
  }

  private static Optional<ByteString> end(ShardScanRequest request) {
    Optional<ByteString> end = Optional.of(request.getEnd()).filter(sortKey -> !sortKey.isEmpty());
    if (!request.hasBefore()) {
      return end;
    }
    ByteString before = request.getBefore();
    return end.filter(
            sortKey -> ByteString.unsignedLexicographicalComparator().compare(sortKey, before) <= 0)
        .or(() -> Optional.of(before));
  }

  @Override
  public int namespaceId() {
    return request.getNamespaceId();
  }

  @Override
  public ShardScan begin(Shard shard) {
    return begin(shard, request.getNamespaceId(), request);
  }

  /** Begins to read what a request selects of a namespace. */
  static ShardScan begin(Shard shard, int namespaceId, ShardScanRequest request) {
    return shard.scan(
        namespaceId,
        request.getPartitionKey(),
        new SortKeyRange(
            request.getStart(), request.getAfterStart(), end(request), request.getReverse()));
  }

  @Override
  public int take(ShardScan scan) {
    ScanRecord record = record(scan);
    piece.addRecords(record);
    return record.getSerializedSize();
  }

  /** The record at which a scan stands. */
  static ScanRecord record(ShardScan scan) {
    StoredRecord stored = scan.record();
    return ScanRecord.newBuilder()
        .setSortKey(scan.sortKey())
        .setValue(stored.value())
        .setVersion(stored.version())
        .setExpiresMs(stored.expiresMillis())
        .build();
  }

  @Override
  public ShardScanResponse piece(boolean end, ReadContext context) {
    ShardScanResponse whole = piece.setEnd(end).setContext(context).build();
    piece = ShardScanResponse.newBuilder();
    return whole;
  }

  @Override
  public long limit() {
    return request.getLimit();
  }

  @Override
  public Stream<ByteString> values() {
    return piece.getRecordsList().stream().map(ScanRecord::getValue);
  }
}
