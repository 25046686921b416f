package io.byssus.bench.ceilings;

import java.io.IOException;
import java.io.OutputStream;

/** Ends a baseline's process with its parent. Baselines must not use Byssus' own classes. */
final class StandardInput {
  private StandardInput() {}

  /** Runs {@code exit} on a daemon thread when standard input has ended. */
  static void onEnd(Runnable exit) {
    Thread.ofPlatform().name("exit-with-stdin").daemon().start(() -> runAtEnd(exit));
  }

  private static void runAtEnd(Runnable exit) {
    try {
      System.in.transferTo(OutputStream.nullOutputStream());
    } catch (IOException e) {
      // A broken pipe also means that the parent has exited.
    }
    exit.run();
  }
}
