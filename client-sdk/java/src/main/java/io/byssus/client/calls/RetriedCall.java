package io.byssus.client.calls;

import io.byssus.model.ErrorCode;
import io.grpc.MethodDescriptor;
import java.util.concurrent.ScheduledFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * One unary call that may be repeated freely, because it reads: attempts on one dispatcher after
 * the other until an answer comes, a reason not worth repeating, or the deadline.
 */
public final class RetriedCall<Q, R> implements LiveCalls.Call {
  private final Calls calls;
  private final MethodDescriptor<Q, R> method;
  private final Supplier<Q> request;
  private final CallTag tag;
  private final long deadline;
  private final Predicate<CallFailure> retry;
  private final Outcome<R> outcome;
  private final CallBackoff backoff;
  private final TokenRetry tokenRetry = new TokenRetry();

  // Guarded by this.
  private boolean ended;
  private CallFailure earlier;
  private Attempt<Q, R> attempt;
  private ScheduledFuture<?> wait;

  /** Takes the outcome of a call: one of the two, once, on a thread that must not block. */
  public record Outcome<R>(Consumer<R> onAnswer, Consumer<CallFailure> onFailure) {}

  /**
   * @param request asked for once per attempt
   * @param deadline on the clock of {@code calls}
   * @param retry which failures are worth another attempt
   */
  public RetriedCall(
      Calls calls,
      MethodDescriptor<Q, R> method,
      Supplier<Q> request,
      CallTag tag,
      long deadline,
      Predicate<CallFailure> retry,
      Outcome<R> outcome) {
    this.calls = calls;
    this.method = method;
    this.request = request;
    this.tag = tag;
    this.deadline = deadline;
    this.retry = retry;
    this.outcome = outcome;
    this.backoff = calls.backoff();
  }

  public void start() {
    calls.live().begin(this);
    attempt(null);
  }

  private void attempt(Dispatcher last) {
    long now = calls.now();
    Dispatcher dispatcher = calls.dispatchers().pick(last);
    Attempt<Q, R> next = new Attempt<>(dispatcher, method, new Answer(dispatcher, now));
    synchronized (this) {
      if (ended) {
        return;
      }
      attempt = next;
    }
    next.start(request.get(), tag, now, calls.attemptDeadline(now, deadline), Attempt.UNARY);
  }

  private final class Answer implements Attempt.Listener<R> {
    private final Dispatcher dispatcher;
    private final long allowedNanos;
    private R answer;

    Answer(Dispatcher dispatcher, long startedNanos) {
      this.dispatcher = dispatcher;
      this.allowedNanos = deadline - startedNanos;
    }

    @Override
    public void message(R message) {
      answer = message;
    }

    @Override
    public void ended(CallFailure failure) {
      if (failure == null && answer == null) {
        abort(CallFailure.local(ErrorCode.INTERNAL_FAULT, "the dispatcher sent no response"));
        return;
      }
      if (failure == null) {
        if (end()) {
          outcome.onAnswer().accept(answer);
        }
        return;
      }
      long delay = backoff.next(failure);
      boolean again = retry.test(failure) || tokenRetry.allows(failure);
      CallFailure reason = again ? failure.orEarlier(earlier, allowedNanos) : failure;
      if (!again || calls.now() + delay - deadline >= 0) {
        abort(reason);
        return;
      }
      synchronized (RetriedCall.this) {
        earlier = reason;
        if (!RetriedCall.this.ended) {
          wait = calls.later(() -> attempt(dispatcher), delay);
        }
      }
    }
  }

  @Override
  public void abort(CallFailure failure) {
    if (end()) {
      outcome.onFailure().accept(failure.orEarlier(earlier));
    }
  }

  private boolean end() {
    Attempt<Q, R> running;
    synchronized (this) {
      if (ended) {
        return false;
      }
      ended = true;
      running = attempt;
      if (wait != null) {
        wait.cancel(false);
      }
    }
    calls.live().end(this);
    if (running != null) {
      running.stop();
    }
    return true;
  }
}
