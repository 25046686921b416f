package io.byssus.testkit;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Runs a test's blocking work on a thread of its own. {@link CompletableFuture} would use the
 * common pool, which has one thread on two cores, and which the SDK and {@link Process#onExit}
 * need.
 */
public final class Background {
  private Background() {}

  /** Starts work that has a result. */
  public static <T> CompletableFuture<T> supply(Supplier<T> work) {
    return CompletableFuture.supplyAsync(work, Background::start);
  }

  /** Starts work that has no result. */
  public static CompletableFuture<Void> run(Runnable work) {
    return CompletableFuture.runAsync(work, Background::start);
  }

  private static void start(Runnable task) {
    Thread.ofPlatform().name("test-background").daemon().start(task);
  }
}
