package io.byssus.kafka;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Ends this process with its parent, however that died: its standard input ends then. */
final class StandardInput {
  private static final Duration STOP_LIMIT = Duration.ofSeconds(3);

  private StandardInput() {}

  /** From now on the process stops in good order when its standard input ends. */
  static void exitAtItsEnd() {
    Thread.ofPlatform().name("exit-with-stdin").daemon().start(StandardInput::stopWhenItEnds);
  }

  private static void stopWhenItEnds() {
    try {
      while (System.in.read() != -1) {
        // What the parent says does not matter, only that it is there.
      }
    } catch (IOException e) {
      // A broken pipe is the end too.
    }
    Thread.ofPlatform().name("halt-after-limit").daemon().start(StandardInput::haltAfterLimit);
    System.exit(0);
  }

  private static void haltAfterLimit() {
    try {
      new CountDownLatch(1).await(STOP_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      // Halting early is no harm: the log is made to be killed.
    }
    Runtime.getRuntime().halt(0);
  }
}
