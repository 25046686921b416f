package io.byssus.mergequeue.run;

import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Callers who wait for something without a thread. Asked again whenever something has changed. */
final class Waiters {
  private final Set<Waiter<?>> waiting = new LinkedHashSet<>();

  private record Waiter<T>(
      long untilNanos,
      Supplier<Optional<T>> question,
      Supplier<T> atLast,
      CompletableFuture<T> answer) {
    /** Returns whether it waits no more. */
    boolean ask(long nowNanos) {
      if (answer.isDone()) {
        return true;
      }
      try {
        Optional<T> found = question.get();
        if (found.isPresent()) {
          answer.complete(found.get());
        } else if (nowNanos - untilNanos >= 0) {
          answer.complete(atLast.get());
        }
      } catch (RuntimeException e) {
        answer.completeExceptionally(e);
      }
      return answer.isDone();
    }
  }

  /**
   * Waits for an answer.
   *
   * @param question answers, or empty: not yet
   * @param atLast the answer when the time is over
   */
  synchronized <T> CompletableFuture<T> await(
      long nowNanos, long waitNanos, Supplier<Optional<T>> question, Supplier<T> atLast) {
    var waiter = new Waiter<>(nowNanos + waitNanos, question, atLast, new CompletableFuture<T>());
    if (!waiter.ask(nowNanos)) {
      waiting.add(waiter);
    }
    return waiter.answer();
  }

  /** Asks all. */
  synchronized void ask(long nowNanos) {
    waiting.removeIf(waiter -> waiter.ask(nowNanos));
  }

  synchronized void fail(RuntimeException reason) {
    waiting.forEach(waiter -> waiter.answer().completeExceptionally(reason));
    waiting.clear();
  }
}
