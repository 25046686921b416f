package io.byssus.dispatcher.reads;

import io.byssus.clustermap.reads.ScanSink;
import io.byssus.runtime.Rpcs;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToIntFunction;

/** Takes a scan's pieces for another part of this process, until they have so many bytes. */
final class CollectedScan<A> implements ScanSink<A> {
  private final long mostBytes;
  private final ToIntFunction<A> size;
  private final CompletableFuture<List<A>> result = new CompletableFuture<>();
  private final List<A> pieces = new ArrayList<>();
  private long bytes;

  CollectedScan(long mostBytes, ToIntFunction<A> size) {
    this.mostBytes = mostBytes;
    this.size = size;
  }

  /** The pieces. */
  CompletableFuture<List<A>> result() {
    return result;
  }

  @Override
  public void onNext(A piece) {
    pieces.add(piece);
    bytes += size.applyAsInt(piece);
    if (bytes >= mostBytes) {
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
