package io.byssus.server;

import com.google.protobuf.ByteString;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.internal.v1.ShardScanRequest;
import io.byssus.proto.internal.v1.ShardScanResponse;
import io.byssus.proto.internal.v1.ShardScanResult;
import io.byssus.proto.internal.v1.ShardScanResults;
import io.byssus.proto.internal.v1.ShardScans;
import io.byssus.proto.internal.v1.ShardView;
import io.byssus.proto.kv.v1.KeyError;
import io.byssus.proto.kv.v1.ReadContext;
import io.byssus.proto.kv.v1.ScanRecord;
import io.byssus.storage.Shard;
import io.byssus.storage.ShardScan;
import io.grpc.Context;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/** The scans of one shard that a multi-scan makes, each up to its limit or the answer's. */
record ScansOfShard(int namespaceId, ShardScans asked)
    implements MultiRead.OfShard<ShardScanResult, ShardScanResults> {
  /** Steps without a record, each over 1,000 expired ones: some 20 ms. */
  private static final int LONG_STRETCH = 40;

  @Override
  public ShardView view() {
    return asked.getView();
  }

  @Override
  public int size() {
    return asked.getScansCount();
  }

  /**
   * Goes on until it has a record, the end, or nobody who waits: an empty piece is the last. What
   * has records does not cross many expired ones for more, or to learn whether there are any.
   */
  @Override
  public ShardScanResult read(Shard shard, int index, IntPredicate room) {
    ShardScanRequest request = asked.getScans(index);
    ShardScanResponse.Builder piece = ShardScanResponse.newBuilder();
    int stretch = 0;
    try (ShardScan scan = SortKeyWalk.begin(shard, namespaceId, request)) {
      while (!scan.isEnd()) {
        if (scan.isRecord()) {
          if (isFull(piece, request.getLimit())) {
            return result(piece);
          }
          ScanRecord record = SortKeyWalk.record(scan);
          if (!room.test(record.getSerializedSize())) {
            return piece.getRecordsCount() == 0 ? failed(MultiRead.full()) : result(piece);
          }
          piece.addRecords(record);
          stretch = 0;
        } else if (Context.current().isCancelled()) {
          throw new ByssusException(ErrorCode.DEADLINE_PASSED, "the caller is no longer waiting");
        } else if (++stretch >= LONG_STRETCH && piece.getRecordsCount() > 0) {
          return result(piece);
        }
        scan.next();
      }
      return result(piece.setEnd(true));
    }
  }

  private static boolean isFull(ShardScanResponse.Builder piece, long limit) {
    return limit != 0 && Long.compareUnsigned(piece.getRecordsCount(), limit) >= 0;
  }

  private static ShardScanResult result(ShardScanResponse.Builder piece) {
    return ShardScanResult.newBuilder().setPiece(piece).build();
  }

  @Override
  public ShardScanResult failed(KeyError error) {
    return ShardScanResult.newBuilder().setError(error).build();
  }

  @Override
  public ShardScanResults results(List<ShardScanResult> results, Optional<ReadContext> context) {
    ShardScanResults.Builder whole = ShardScanResults.newBuilder().addAllResults(results);
    context.ifPresent(whole::setContext);
    return whole.build();
  }

  @Override
  public Stream<ByteString> values(ShardScanResult result) {
    return result.getPiece().getRecordsList().stream().map(ScanRecord::getValue);
  }
}
