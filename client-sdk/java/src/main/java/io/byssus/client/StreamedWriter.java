package io.byssus.client;

import com.google.protobuf.ByteString;
import io.byssus.client.calls.CallFailure;
import io.byssus.client.calls.Calls;
import io.byssus.client.internal.Blocking;
import io.byssus.client.internal.writes.StreamedWrites;
import io.byssus.client.internal.writes.WriteRequest;
import io.byssus.model.ErrorCode;
import io.byssus.proto.kv.v1.WriteOperation;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Writes many records with back pressure. From {@link Namespace#writer()}; safe for use by several
 * threads. Close it.
 *
 * <pre>{@code
 * try (StreamedWriter writer = namespace.writer()) {
 *   for (Place place : places) {
 *     writer.put(Key.of(place.country(), place.name()), place.json(), listener);
 *   }
 * } // waits until every write has its outcome
 * }</pre>
 *
 * <p>Promises what single writes promise: each takes effect at most once, and the writes of one
 * record take effect in the order of the calls, those of {@link Namespace} included. Each has an
 * outcome of its own, told by a future or a {@link WriteListener}, both on the client's callback
 * executor: {@link WriteResult}, or the exception that a single write would have thrown. A write
 * whose deadline passes is told so within 100 ms of it, whatever the others do. Where a stream
 * breaks, the writes without an outcome are sent again on another dispatcher.
 *
 * <p>A call blocks while the limit of open writes is reached, at most until the write's deadline,
 * so a slow cluster slows its writers. Slow callbacks do too, because a write stays open until its
 * result is delivered. A write that times out while waiting fails with OVERLOADED, which is
 * delivered like any other result. Callbacks may write to a writer.
 *
 * <p>The writes of one record are sent one at a time, and a quota can be lower than the caller's
 * rate. Unless {@link WriterOptions#deadline} is set, writes that wait for these reasons do not
 * time out while other writes of the writer succeed.
 */
public final class StreamedWriter implements AutoCloseable {
  private final StreamedWrites writes;
  private volatile boolean closing;
  private volatile boolean closed;

  StreamedWriter(StreamedWrites writes) {
    this.writes = writes;
  }

  Optional<ByssusClientException> failure() {
    return writes.failure();
  }

  /** Sets a record's value, as UTF-8. */
  public CompletableFuture<WriteResult> put(Key key, String value) {
    return put(key, value.getBytes(StandardCharsets.UTF_8), OperationOptions.defaults());
  }

  /** Sets a record's value: at most 1 MiB, copied. */
  public CompletableFuture<WriteResult> put(Key key, byte[] value) {
    return put(key, value, OperationOptions.defaults());
  }

  /** Sets a record's value, with a condition, version or lifetime. */
  public CompletableFuture<WriteResult> put(Key key, byte[] value, OperationOptions options) {
    return told(listener -> put(key, value, options, listener));
  }

  /**
   * As {@link #put(Key, byte[], OperationOptions)}.
   *
   * @throws InvalidRequestException where it is past a limit; the listener is not told then
   * @throws NotWrittenException where the thread is interrupted while it waits for a place; the
   *     listener is not told then
   */
  public void put(Key key, byte[] value, OperationOptions options, WriteListener listener) {
    write(key, options.put(key.sort(), ByteString.copyFrom(value)), listener);
  }

  /** Removes a record; one that is absent is no error. */
  public CompletableFuture<WriteResult> delete(Key key) {
    return delete(key, OperationOptions.defaults());
  }

  /** Removes a record, under a condition or with a version. */
  public CompletableFuture<WriteResult> delete(Key key, OperationOptions options) {
    return told(listener -> delete(key, options, listener));
  }

  /**
   * As {@link #delete(Key, OperationOptions)}.
   *
   * @throws InvalidRequestException where it is past a limit; the listener is not told then
   * @throws NotWrittenException where the thread is interrupted while it waits for a place; the
   *     listener is not told then
   */
  public void delete(Key key, OperationOptions options, WriteListener listener) {
    write(key, options.delete(key.sort()), listener);
  }

  /** Adds to the number that a record's value is; the sum is the only one of the result's. */
  public CompletableFuture<WriteResult> increment(Key key, long delta) {
    return increment(key, delta, OperationOptions.defaults());
  }

  /** Adds to the number that a record's value is, under a condition or with a lifetime. */
  public CompletableFuture<WriteResult> increment(Key key, long delta, OperationOptions options) {
    return told(listener -> write(key, options.increment(key.sort(), delta), listener));
  }

  /** Changes several records of one partition key, all or none. */
  public CompletableFuture<WriteResult> write(WriteBatch batch) {
    return told(listener -> write(batch, listener));
  }

  /**
   * As {@link #write(WriteBatch)}.
   *
   * @throws InvalidRequestException where it is past a limit; the listener is not told then
   * @throws NotWrittenException where the thread is interrupted while it waits for a place; the
   *     listener is not told then
   */
  public void write(WriteBatch batch, WriteListener listener) {
    begin(
        WriteRequest.batch(batch.partitionKey(), batch.operations(), OperationOptions.defaults()),
        listener);
  }

  /**
   * Waits until every write that was begun has its outcome, and its caller was told. Not to be
   * called by a listener.
   *
   * @throws CallInterruptedException where the thread is interrupted; the writes go on
   */
  public void flush() {
    try {
      writes.awaitReported();
    } catch (InterruptedException e) {
      throw Blocking.interrupted(e);
    }
  }

  /**
   * Takes no more writes, except from callbacks, and waits until all have their outcomes. If the
   * thread is interrupted, the writes that are open fail instead, as when the client is closed. A
   * second time it does nothing.
   */
  @Override
  public void close() {
    closing = true;
    try {
      do {
        flush();
      } while (!writes.isIdle());
    } catch (CallInterruptedException e) {
      writes.abort(CallFailure.local(ErrorCode.SHUTTING_DOWN, "the writer was closed"));
      throw e;
    } finally {
      closed = true;
    }
  }

  private void write(Key key, WriteOperation operation, WriteListener listener) {
    begin(WriteRequest.of(key, operation), listener);
  }

  private void begin(WriteRequest request, WriteListener listener) {
    if (closed || (closing && !Calls.isInCallback())) {
      throw new IllegalStateException("the writer is closed");
    }
    writes.submit(request, listener);
  }

  /** A write that is told through a future. */
  private interface Beginning {
    void with(WriteListener listener);
  }

  private CompletableFuture<WriteResult> told(Beginning write) {
    CompletableFuture<WriteResult> future = new CompletableFuture<>();
    try {
      write.with(
          (result, failure) -> {
            if (failure == null) {
              future.complete(result);
            } else {
              future.completeExceptionally(failure);
            }
          });
    } catch (InvalidRequestException | NotWrittenException e) {
      writes.refused(e);
      future.completeExceptionally(e);
    }
    return future;
  }
}
