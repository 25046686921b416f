package io.byssus.runtime;

import io.byssus.clustermap.Threads;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;

/**
 * Ends this process when its standard input does, which is how a child process dies with its
 * parent, however the parent died: the operating system closes the pipe. The stop is an orderly one
 * of at most 3 s.
 */
public final class ExitWithStdin {
  private static final Duration STOP_LIMIT = Duration.ofSeconds(3);

  private ExitWithStdin() {}

  /** Starts to watch. Needs {@link ProcessLifecycle#stopOnSignals}. */
  public static void watch(ProcessLifecycle lifecycle) {
    Threads.start("exit-with-stdin", () -> waitForEnd(System.in, lifecycle));
  }

  private static void waitForEnd(InputStream in, ProcessLifecycle lifecycle) {

    try {
      in.transferTo(OutputStream.nullOutputStream());
    } catch (IOException e) {
      // A broken pipe is the end too.
    }
    lifecycle.endWithin(STOP_LIMIT);
  }
}
