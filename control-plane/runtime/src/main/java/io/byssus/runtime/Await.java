package io.byssus.runtime;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Polls until a condition holds or a timeout expires. The first poll is immediate and the last one
 * is at the timeout. An exception from a poll ends the wait. The caller reports a timeout, because
 * only the caller can name what is missing.
 */
public final class Await {
  /** A timeout for waits that end only by their condition or an interrupt. */
  public static final Duration FOREVER = ChronoUnit.FOREVER.getDuration();

  private Await() {}

  /** One poll. */
  @FunctionalInterface
  public interface Poll<T, E extends Exception> {
    /** Returns the current value. */
    T get() throws E, InterruptedException;
  }

  /** Returns true as soon as the condition holds, or false at the timeout. */
  public static <E extends Exception> boolean until(
      Duration timeout, Duration interval, Poll<Boolean, E> condition)
      throws E, InterruptedException {
    return value(timeout, interval, condition, holds -> holds);
  }

  /** Returns the first value that is present, or empty at the timeout. */
  public static <T, E extends Exception> Optional<T> present(
      Duration timeout, Duration interval, Poll<Optional<T>, E> poll)
      throws E, InterruptedException {
    return value(timeout, interval, poll, Optional::isPresent);
  }

  /** Returns the first accepted value, or at the timeout the last one, which was not accepted. */
  public static <T, E extends Exception> T value(
      Duration timeout, Duration interval, Poll<T, E> poll, Predicate<? super T> accepted)
      throws E, InterruptedException {
    long start = System.nanoTime();
    long timeoutNanos = Math.max(0, TimeUnit.NANOSECONDS.convert(timeout));
    while (true) {
      T value = poll.get();
      long remaining = timeoutNanos - (System.nanoTime() - start);
      if (accepted.test(value) || remaining <= 0) {
        return value;
      }
      pause(Duration.ofNanos(Math.min(remaining, interval.toNanos())));
    }
  }

  /** Sleeps to limit a rate. To wait for an event, use {@link #until}. */
  public static void pause(Duration duration) throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    TimeUnit.NANOSECONDS.sleep(duration.toNanos());
  }

  /** Sleeps until {@link System#nanoTime} reaches the given value, to keep to a schedule. */
  public static void pauseUntil(long nanoTime) throws InterruptedException {
    pause(Duration.ofNanos(nanoTime - System.nanoTime()));
  }
}
