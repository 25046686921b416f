package io.byssus.dispatcher.reads;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.reads.CallDeadline;
import io.byssus.clustermap.reads.ScanRelay;
import io.byssus.dispatcher.calls.NamespaceResolver;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.runtime.access.CallerName;
import io.byssus.runtime.quotas.QuotaGate;
import io.grpc.Context;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntSupplier;

/** Resolves the namespace of a read, charges its quota and counts it. */
record ReadAdmission(NamespaceResolver namespaces, QuotaGate quotas) {
  /** Makes a read in the caller's context, when the quota allows it. */
  <T extends MessageLite> CompletableFuture<T> read(
      String name,
      int expectedId,
      ByteString partitionKey,
      CallDeadline deadline,
      Function<NamespaceEntry, CompletableFuture<T>> read) {
    Context context = Context.current();
    String caller = CallerName.current();
    return namespaces
        .readable(name, deadline)
        .thenCompose(
            namespace -> {
              ClusterImage.checkId(namespace, expectedId);
              return quotas
                  .requests()
                  .read(
                      namespace.getRules().getNamespaceId(),
                      caller,
                      partitionKey,
                      () -> charged(context, namespace, caller, deadline, read));
            });
  }

  /**
   * Like {@link #read}, for a read of the change feed, which waits for changes and is not counted.
   */
  <T extends MessageLite> CompletableFuture<T> poll(
      String name,
      int expectedId,
      CallDeadline deadline,
      Function<NamespaceEntry, CompletableFuture<T>> read) {
    Context context = Context.current();
    String caller = CallerName.current();
    return namespaces
        .readable(name, deadline)
        .thenCompose(
            namespace -> {
              ClusterImage.checkId(namespace, expectedId);
              return charged(context, namespace, caller, deadline, read);
            });
  }

  /** Completes when a streamed scan may start. */
  CompletableFuture<NamespaceEntry> scan(
      String name, String caller, ByteString partitionKey, CallDeadline deadline) {
    return namespaces
        .readable(name, deadline)
        .thenCompose(
            namespace ->
                quotas
                    .enter(namespace, caller, 1, deadline.remainingNanos())
                    .whenComplete(
                        (entered, refusal) ->
                            quotas
                                .requests()
                                .scan(
                                    namespace.getRules().getNamespaceId(),
                                    caller,
                                    partitionKey,
                                    refusal != null))
                    .thenApply(entered -> namespace));
  }

  /** Every chunk costs by its size. The unit paid at the start counts toward the last one. */
  ScanRelay.Toll toll(NamespaceEntry namespace, String caller) {
    return new ScanRelay.Toll() {
      @Override
      public CompletableFuture<Void> pay(IntSupplier bytes) {
        return quotas.goOn(namespace, caller, count(bytes.getAsInt()));
      }

      @Override
      public void payLast(IntSupplier bytes) {
        quotas.payMore(namespace, caller, count(bytes.getAsInt()) - 1);
      }

      private long count(int bytes) {
        quotas.requests().scanned(namespace.getRules().getNamespaceId(), caller, bytes);
        return QuotaGate.readUnits(bytes);
      }
    };
  }

  private <T extends MessageLite> CompletableFuture<T> charged(
      Context context,
      NamespaceEntry namespace,
      String caller,
      CallDeadline deadline,
      Function<NamespaceEntry, CompletableFuture<T>> read) {
    return QuotaGate.counts(namespace)
        ? quotas
            .enter(namespace, caller, 1, deadline.remainingNanos())
            .thenCompose(entered -> in(context, namespace, read))
            .whenComplete((answer, failure) -> payRest(namespace, caller, answer))
        : in(context, namespace, read);
  }

  private static <T> CompletableFuture<T> in(
      Context context,
      NamespaceEntry namespace,
      Function<NamespaceEntry, CompletableFuture<T>> read) {
    Context before = context.attach();
    try {
      return read.apply(namespace);
    } finally {
      context.detach(before);
    }
  }

  private void payRest(NamespaceEntry namespace, String caller, MessageLite answer) {
    if (answer != null) {
      quotas.payMore(namespace, caller, QuotaGate.readUnits(answer.getSerializedSize()) - 1);
    }
  }
}
