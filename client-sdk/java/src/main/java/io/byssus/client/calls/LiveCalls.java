package io.byssus.client.calls;

import io.byssus.model.ErrorCode;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The calls of a client that have not ended, so that closing the client ends every one of them:
 * none may wait for a timer or a connection that is gone.
 */
public final class LiveCalls {
  private final Set<Call> live = ConcurrentHashMap.newKeySet();

  /** Results and callbacks share one count, because each can start the other before it ends. */
  final PendingWork all = new PendingWork(null);

  private final PendingWork results = new PendingWork(all);
  private volatile boolean draining;
  private volatile boolean closed;

  /** A call that can be ended from outside. */
  public interface Call {
    /** Ends the call with this failure, unless it has ended. */
    void abort(CallFailure failure);
  }

  /** Notes a call that begins; aborts it at once where the client is closed. */
  public void begin(Call call) {
    live.add(call);
    if (closed) {
      call.abort(clientClosed());
    }
  }

  public void end(Call call) {
    live.remove(call);
  }

  /** The writes and asynchronous reads that have no result yet. */
  public PendingWork results() {
    return results;
  }

  /**
   * Waits for {@link #results} and their callbacks, which can start further writes. A callback that
   * calls this does not wait for callbacks, because they may need its thread.
   */
  public void drain(long timeoutNanos) throws InterruptedException {
    draining = true;
    long deadline = System.nanoTime() + timeoutNanos;
    (Calls.isInCallback() ? results : all).await(deadline);
  }

  /** While the client closes, only callbacks may start writes. */
  public boolean refusesWrites() {
    return draining && !Calls.isInCallback();
  }

  public boolean isClosed() {
    return closed;
  }

  /** Aborts every call, and from then on each that begins. */
  public void close() {
    closed = true;
    live.forEach(call -> call.abort(clientClosed()));
  }

  public static CallFailure clientClosed() {
    return CallFailure.local(ErrorCode.SHUTTING_DOWN, "the client was closed");
  }
}
