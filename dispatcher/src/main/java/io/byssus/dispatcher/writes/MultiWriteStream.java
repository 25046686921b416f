package io.byssus.dispatcher.writes;

import io.byssus.model.ByssusException;
import io.byssus.proto.access.v1.Level;
import io.byssus.proto.kv.v1.MultiWriteRequest;
import io.byssus.proto.kv.v1.WriteEntry;
import io.byssus.proto.kv.v1.WriteStreamResponse;
import io.byssus.runtime.access.Caller;
import io.byssus.runtime.access.NamespaceIds;
import io.byssus.runtime.quotas.QuotaGate;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A {@code MultiWrite} call: each entry has its own terms. */
final class MultiWriteStream extends WriteStream<MultiWriteRequest> {
  /** The SDK gives one namespace at most half of the window. */
  private static final int WINDOWS = 2;

  /**
   * The quota admits an entry whole, on credit. Large entries are therefore split into chunks of
   * this fraction of a second's quota.
   */
  private static final int CHUNKS_PER_SECOND = 20;

  private final Caller writer = Caller.current().checkingEachRequest();
  private final NamespaceIds names = new NamespaceIds(parts.router::image);
  private boolean open;

  MultiWriteStream(
      WriteParts parts,
      ServerCallStreamObserver<WriteStreamResponse> caller,
      Consumer<WriteStream<?>> gone) {
    super(parts, caller, WINDOWS, gone);
  }

  @Override
  CompletableFuture<Void> receive(MultiWriteRequest message) {
    if (!open) {
      open = true;
      results.opened(opened().build(), true);
    }
    checkNumbers(message.getEntriesList());
    for (WriteEntry entry : message.getEntriesList()) {
      try {
        // The name selects the namespace. The id is only compared with that namespace's.
        writer.check(names.named(Level.WRITE, entry.getNamespace()));
        WriteChecks.check(entry);
      } catch (ByssusException e) {
        refuse(entry, e);
        continue;
      }
      take(entry, chunkUnits(entry));
    }
    return CompletableFuture.completedFuture(null);
  }

  private long chunkUnits(WriteEntry entry) {
    return parts
        .router
        .image()
        .namespace(entry.getNamespaceId())
        .filter(QuotaGate::counts)
        .map(namespace -> QuotaGate.lowestLimit(namespace, callerName()))
        .map(limit -> Math.max(1, limit / CHUNKS_PER_SECOND))
        .orElse(Long.MAX_VALUE);
  }
}
