package io.byssus.runtime;

import io.byssus.clustermap.Backoff;
import io.byssus.clustermap.Threads;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.WakeupException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns one thread and runs a step on it repeatedly until it is closed.
 *
 * <pre>{@code
 * loop = ServiceLoop.named("ticks").interval(PERIOD).build(this::step);
 * loop.start();
 * }</pre>
 *
 * <p>If a step throws an exception or a {@link LinkageError} (a broken plug-in), the loop records
 * and logs the failure and runs the step again after the back-off. Any other {@link Error} is
 * reported in the same way, and ends the loop.
 *
 * <p>A step that holds a resource, such as a Kafka consumer, opens it in a {@code try} block and
 * works {@code while (loop.isOpen())}, calling {@link #succeeded} after progress and {@link #pause}
 * when idle. After a failure the next step then opens a new resource.
 */
public final class ServiceLoop implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ServiceLoop.class);

  private static final Duration COALESCING_PAUSE = Duration.ofMillis(50);

  private final Builder settings;
  private final Step step;
  private final Thread thread;
  private final Backoff backoff;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition signal = lock.newCondition();
  private boolean woken;
  private boolean exiting;
  private boolean failedInStep;
  private volatile boolean open = true;
  private volatile String lastError = "";

  /** The work of one iteration, or of the loop's end. */
  @FunctionalInterface
  public interface Step {
    /** Runs on the loop's thread. */
    void run() throws Exception;
  }

  /** The settings of a loop. */
  public static final class Builder {
    private final String name;
    private Duration initialDelay = Duration.ZERO;
    private Duration interval = Duration.ZERO;
    private Duration minPause = Duration.ZERO;
    private Duration firstBackoff;
    private Duration maxBackoff;
    private Duration closeTimeout = Duration.ofSeconds(5);
    private Consumer<Throwable> onFailure = failure -> {};
    private Runnable unblock;
    private Step onExit = () -> {};

    private Builder(String name) {
      this.name = name;
    }

    /** The pause before the first step. Default: none. */
    public Builder initialDelay(Duration delay) {
      initialDelay = delay;
      return this;
    }

    /** The pause after each step. Default: none, for steps that block. */
    public Builder interval(Duration pause) {
      interval = pause;
      return this;
    }

    /**
     * Limits the steps that {@link ServiceLoop#wakeUp} causes to 20 a second: a wake-up does not
     * shorten a pause below 50 ms, and one step follows all wake-ups in that time.
     */
    public Builder coalesceWakeUps() {
      minPause = COALESCING_PAUSE;
      return this;
    }

    /**
     * The growing pause after a failure, which {@link ServiceLoop#wakeUp} does not shorten.
     * Default: the interval; without one, 100 ms to 5 s.
     */
    public Builder backoff(Duration first, Duration max) {
      firstBackoff = first;
      maxBackoff = max;
      return this;
    }

    /** Called on the loop's thread with each failure, before the back-off. Must not throw. */
    public Builder onFailure(Consumer<Throwable> listener) {
      onFailure = listener;
      return this;
    }

    /**
     * How {@link ServiceLoop#close} ends a blocked step, for example {@code consumer::wakeup}; an
     * empty action lets the step finish. Default: it interrupts the thread.
     */
    public Builder unblockWith(Runnable action) {
      unblock = action;
      return this;
    }

    /** Runs on the loop's thread after the last step, with the interrupt status cleared. */
    public Builder onExit(Step cleanUp) {
      onExit = cleanUp;
      return this;
    }

    /** How long {@link ServiceLoop#close} waits for the thread. Default: 5 s. */
    public Builder closeTimeout(Duration timeout) {
      closeTimeout = timeout;
      return this;
    }

    /** Returns a loop that is not started yet. The builder must not be used again. */
    public ServiceLoop build(Step step) {
      if (firstBackoff == null && interval.isZero()) {
        backoff(Duration.ofMillis(100), Duration.ofSeconds(5));
      }
      return new ServiceLoop(this, step);
    }
  }

  /** Begins a loop whose thread and log lines have this name. */
  public static Builder named(String name) {
    return new Builder(name);
  }

  private ServiceLoop(Builder settings, Step step) {
    this.settings = settings;
    this.step = step;
    this.backoff =
        settings.firstBackoff == null
            ? null
            : new Backoff(settings.firstBackoff, settings.maxBackoff);
    this.thread = Threads.unstarted(settings.name, this::run);
  }

  /** Starts the thread and returns this loop. */
  public ServiceLoop start() {
    thread.start();
    return this;
  }

  /** Returns false once the loop is stopped or closed. */
  public boolean isOpen() {
    return open;
  }

  /** The message of the last failure; empty if there was none, or a success since. */
  public String lastError() {
    return lastError;
  }

  /** Ends the current pause, or the next one if a step is running. Any thread may call it. */
  public void wakeUp() {
    lock.lock();
    try {
      woken = true;
      signal.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Pauses within a step until the time has passed, or the loop is woken or closed.
   *
   * @return {@link #isOpen}
   */
  public boolean pause(Duration duration) {
    return await(TimeUnit.NANOSECONDS.convert(duration), true);
  }

  /** Resets the back-off and the last error from within a step, as the step's return does. */
  public void succeeded() {
    lastError = "";
    if (backoff != null) {
      backoff.reset();
    }
  }

  /**
   * Handles a failure from within a step as if the step had thrown it: records it, logs it and
   * waits for the back-off. For failures after which the step's resources are still usable.
   */
  public void failed(Throwable thrown) {
    failedInStep = true;
    Throwable failure =
        thrown instanceof ExecutionException && thrown.getCause() != null
            ? thrown.getCause()
            : thrown;
    if (!open) {
      if (!isCancellation(failure)) {
        log.info("{} failed while stopping: {}", settings.name, failure.toString());
      }
      return;
    }
    String message = Objects.requireNonNullElse(failure.getMessage(), "");
    message = message.isEmpty() ? failure.toString() : message;
    if (message.equals(lastError)) {
      log.debug("{} failed again and will retry", settings.name, failure);
    } else if (failure instanceof RetriableException
        || failure.getCause() instanceof RetriableException) {
      log.info("{} will retry a Kafka request: {}", settings.name, failure.toString());
    } else {
      log.warn("{} failed and will retry: {}", settings.name, failure.toString(), failure);
    }
    lastError = message;
    settings.onFailure.accept(failure);
    if (backoff == null) {
      pause(settings.interval);
    } else {
      await(backoff.nextNanos(), false);
    }
  }

  /** Ends the loop after the current step, without unblocking it or waiting for it. */
  public void stop() {
    open = false;
    wakeUp();
  }

  /** Stops the loop, unblocks its step and waits for the thread up to the close timeout. */
  @Override
  public void close() {
    stop();
    if (Thread.currentThread() == thread) {
      return;
    }
    if (settings.unblock == null) {
      interrupt();
    } else {
      settings.unblock.run();
    }
    Threads.join(thread, settings.closeTimeout);
  }

  /** Interrupts the current step, but never the exit action; for {@link Builder#unblockWith}. */
  public void interrupt() {
    lock.lock();
    try {
      if (!exiting) {
        thread.interrupt();
      }
    } finally {
      lock.unlock();
    }
  }

  private void run() {
    try {
      if (!settings.initialDelay.isZero()) {
        pause(settings.initialDelay);
      }
      while (open) {
        runStep();
      }
    } catch (Error e) {
      log.error("{} has stopped after a fatal error; restart this process", settings.name, e);
      lastError = e.toString();
      settings.onFailure.accept(e);
    } finally {
      exit();
    }
  }

  private void runStep() {
    failedInStep = false;
    try {
      step.run();
    } catch (Exception | LinkageError e) {
      failed(e);
      return;
    }
    if (!failedInStep) {
      succeeded();
    }
    if (!settings.interval.isZero()) {
      pause(settings.interval);
    }
  }

  private void exit() {
    lock.lock();
    try {
      open = false;
      exiting = true;
      Thread.interrupted();
    } finally {
      lock.unlock();
    }
    try {
      settings.onExit.run();
    } catch (Exception e) {
      log.warn("{} failed to release its resources", settings.name, e);
    }
  }

  private boolean await(long nanos, boolean wakeable) {
    lock.lock();
    try {
      long start = System.nanoTime();
      long wokenNanos = wakeable ? Math.min(nanos, settings.minPause.toNanos()) : nanos;
      while (open) {
        long limit = woken ? wokenNanos : nanos;
        long elapsed = System.nanoTime() - start;
        if (elapsed >= limit) {
          break;
        }
        long unused = signal.awaitNanos(limit - elapsed);
      }
    } catch (InterruptedException e) {
      // The caller checks whether the loop is open; any other interrupt only ends this pause.
    } finally {
      woken = false;
      lock.unlock();
    }
    return open;
  }

  private static boolean isCancellation(Throwable failure) {
    return failure instanceof InterruptedException
        || failure instanceof InterruptException
        || failure instanceof WakeupException;
  }
}
