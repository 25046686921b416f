package io.byssus.client.internal.writes;

import io.byssus.client.WriteOptions;
import io.byssus.client.WriteResult;
import io.byssus.client.calls.Calls;
import io.byssus.client.calls.NamespaceDirectory;
import io.byssus.client.internal.Blocking;
import io.byssus.client.internal.CallDefaults;
import io.byssus.client.internal.Failures;
import io.byssus.client.internal.WriteTerms;
import io.byssus.client.stamps.OpenWrites;
import io.byssus.client.stamps.RecordOrder;
import io.byssus.client.stamps.WriterSession;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Starts the writes of a client and holds what they share.
 *
 * @param calls how attempts are made
 * @param directory finds namespaces
 * @param defaults completes the options of a write
 * @param writer numbers the writes
 * @param open bounds them
 */
public record WritePath(
    Calls calls,
    NamespaceDirectory directory,
    CallDefaults defaults,
    WriterSession writer,
    OpenWrites open) {
  /** Writes and waits for the result. */
  public WriteResult write(RecordOrder order, WriteRequest<?> request, WriteOptions options) {
    WriteTerms terms = defaults.write(options, calls.now());
    boolean entered;
    try {
      entered = open.enter(request.bytes(), terms.deadline() - calls.now());
    } catch (InterruptedException e) {
      throw Blocking.interruptedBeforeSending(e);
    }
    if (!entered) {
      throw Failures.notWritten(open.full(), terms.requestId());
    }
    return Blocking.write(new WriteCall<>(this, order, request, terms).start());
  }

  /** Starts a write; fails at once if too many writes are open. */
  public <T> CompletableFuture<T> writeAsync(
      RecordOrder order,
      WriteRequest<?> request,
      WriteOptions options,
      Function<WriteResult, T> mapper) {
    WriteTerms terms = defaults.write(options, calls.now());
    if (!open.tryEnter(request.bytes())) {
      return CompletableFuture.failedFuture(Failures.notWritten(open.full(), terms.requestId()));
    }
    return calls.onCallbackExecutor(new WriteCall<>(this, order, request, terms).start(), mapper);
  }
}
