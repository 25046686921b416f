package io.byssus.dispatcher.reads;

import io.byssus.clustermap.reads.ScanSink;
import io.byssus.proto.kv.v1.ScanShardResponse;
import io.byssus.runtime.Rpcs;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Takes a scan's pieces for another part of this process, until they have so many bytes. */
final class CollectedScan implements ScanSink<ScanShardResponse> {
  private static final long MAX_BYTES = 4L << 20;

  private final CompletableFuture<List<ScanShardResponse>> result = new CompletableFuture<>();
  private final List<ScanShardResponse> pieces = new ArrayList<>();
  private long bytes;

  /** The pieces. */
  CompletableFuture<List<ScanShardResponse>> result() {
    return result;
  }

  @Override
  public void onNext(ScanShardResponse piece) {
    pieces.add(piece);
    bytes += piece.getSerializedSize();
    if (bytes >= MAX_BYTES) {
      onCompleted();
    }
  }

  @Override
  public void onError(Throwable failure) {
    result.completeExceptionally(Rpcs.toGrpc(failure));
  }

  @Override
  public void onCompleted() {
    result.complete(List.copyOf(pieces));
  }

  @Override
  public boolean isReady() {
    return true;
  }
}
