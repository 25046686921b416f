package io.byssus.server;

import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;

/**
 * Runs the cache misses of one message on reader threads. A read from the page cache costs less
 * than waking a thread, so one thread takes them in turn. Each read that waits for the disk adds
 * another thread.
 */
final class DiskReads implements Runnable {
  private static final long SLOW_NANOS = 100_000;

  private final Queue<Runnable> reads;
  private final Executor readers;
  private final Runnable respond;

  /** {@code respond} sends the results that are available. */
  DiskReads(List<Runnable> reads, Executor readers, Runnable respond) {
    this.reads = new ConcurrentLinkedQueue<>(reads);
    this.readers = readers;
    this.respond = respond;
  }

  @Override
  public void run() {
    for (Runnable read = reads.poll(); read != null; read = reads.poll()) {
      long start = System.nanoTime();
      read.run();
      if (System.nanoTime() - start > SLOW_NANOS && !reads.isEmpty()) {
        respond.run();
        readers.execute(this);
      }
    }
    respond.run();
  }
}
