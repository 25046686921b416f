package io.byssus.clustermap.reads;

import io.byssus.clustermap.replicas.ReadLevel;
import io.byssus.clustermap.scans.PageTokens;
import io.byssus.model.Position;
import io.byssus.proto.internal.v1.ShardScanNamespaceRequest;
import io.byssus.proto.internal.v1.ShardScanNamespaceResponse;
import io.byssus.proto.internal.v1.ShardServiceGrpc;
import io.byssus.proto.internal.v1.ShardView;
import io.byssus.proto.kv.v1.Key;
import io.byssus.proto.kv.v1.ReadContext;
import io.byssus.proto.kv.v1.ScanShardResponse;
import io.grpc.MethodDescriptor;
import java.util.Optional;

/**
 * What is left of a scan over the records of a namespace that one shard holds.
 *
 * @param last the last record that was read; empty: none
 * @param hash what page tokens are made with
 */
record NamespaceScan(
    int namespaceId,
    int shard,
    ReadLevel level,
    Optional<Key> last,
    long left,
    long atLeast,
    long hash)
    implements ScanPlan<ShardScanNamespaceRequest, ShardScanNamespaceResponse, ScanShardResponse> {

  @Override
  public MethodDescriptor<ShardScanNamespaceRequest, ShardScanNamespaceResponse> method() {
    return ShardServiceGrpc.getScanNamespaceMethod();
  }

  @Override
  public ShardScanNamespaceRequest request(ShardView view) {
    ShardScanNamespaceRequest.Builder request =
        ShardScanNamespaceRequest.newBuilder()
            .setView(view)
            .setNamespaceId(namespaceId)
            .setLimit(ScanPlan.limit(left));
    last.ifPresent(request::setAfter);
    return request.build();
  }

  @Override
  public int records(ShardScanNamespaceResponse piece) {
    return piece.getRecordsCount();
  }

  @Override
  public int bytes(ShardScanNamespaceResponse piece) {
    return piece.getSerializedSize();
  }

  @Override
  public boolean end(ShardScanNamespaceResponse piece) {
    return piece.getEnd();
  }

  @Override
  public ReadContext context(ShardScanNamespaceResponse piece) {
    return piece.getContext();
  }

  @Override
  public NamespaceScan after(ShardScanNamespaceResponse piece) {
    int records = piece.getRecordsCount();
    return new NamespaceScan(
        namespaceId,
        shard,
        level.continued(),
        records == 0 ? last : Optional.of(piece.getRecords(records - 1).getKey()),
        ScanPlan.leftAfter(left, records),
        Position.later(atLeast, piece.getContext().getPosition()),
        hash);
  }

  @Override
  public ScanShardResponse answer(ShardScanNamespaceResponse piece) {
    ScanShardResponse.Builder answer =
        ScanShardResponse.newBuilder()
            .addAllRecords(piece.getRecordsList())
            .setContext(piece.getContext());
    if (!piece.getEnd()) {
      last.ifPresent(key -> answer.setNextPageToken(PageTokens.afterKey(hash, key, atLeast)));
    }
    return answer.build();
  }
}
