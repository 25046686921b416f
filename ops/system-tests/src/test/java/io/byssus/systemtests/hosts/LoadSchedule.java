package io.byssus.systemtests.hosts;

import io.byssus.client.ByssusClientException;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/** Runs the calls of the load, and records them. Its threads end with the JVM. */
final class LoadSchedule {
  /** Above the ids of the initial rows. */
  private static final int FIRST_NUMBER = 1_000;

  private static final long PROBE_INTERVAL_MILLIS = 250;

  private final CallLog log;
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  // The calls' deadlines bound the number of threads.
  private final ExecutorService callers = Executors.newCachedThreadPool();
  private final Map<Function, ExecutorService> watchers = new EnumMap<>(Function.class);

  /** A call with the next number of its series. */
  @FunctionalInterface
  interface NumberedCall {
    Object run(int number) throws Exception;
  }

  LoadSchedule(CallLog log) {
    this.log = log;
  }

  /** Starts calls at a steady rate, whether or not earlier ones have ended. */
  void every(long millis, Function function, NumberedCall call) {
    AtomicInteger next = new AtomicInteger(FIRST_NUMBER);
    Runnable start =
        () -> {
          int number = next.getAndIncrement();
          callers.execute(log.begin(function, () -> call.run(number)));
        };
    var unused = timer.scheduleWithFixedDelay(start, 0, millis, TimeUnit.MILLISECONDS);
  }

  /** Records a call that lasts until a change, and all earlier ones, have passed a pipeline. */
  synchronized void watch(Function pipeline, BooleanSupplier arrived) {
    Callable<Integer> wait =
        () -> {
          int failedProbes = 0;
          while (true) {
            try {
              if (arrived.getAsBoolean()) {
                return failedProbes;
              }
            } catch (ByssusClientException e) {
              failedProbes++;
            }
            Thread.sleep(PROBE_INTERVAL_MILLIS);
          }
        };
    watchers
        .computeIfAbsent(pipeline, any -> Executors.newSingleThreadExecutor())
        .execute(log.begin(pipeline, wait));
  }

  /** Starts no further calls. Open calls continue. */
  void stop() throws InterruptedException {
    timer.shutdown();
    if (!timer.awaitTermination(1, TimeUnit.MINUTES)) {
      throw new IllegalStateException("the load's timer did not stop");
    }
  }
}
