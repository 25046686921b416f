package io.byssus.systemtests.harm;

import io.byssus.fakes.PlantedFault;
import io.byssus.runtime.FaultPoint;

/**
 * Stalls the task of one change source in the middle of a snapshot, as an overloaded Kafka does. A
 * snapshot of a few thousand rows then lasts as long as one of millions. Thread-safe.
 */
final class SlowConsumer implements AutoCloseable {
  private static final int RECORDS_BEFORE_STALL = 500;

  private final String source;
  private final PlantedFault fault;
  private boolean armed;
  private int records;

  SlowConsumer(String source) {
    this.source = source;
    fault = PlantedFault.delay(FaultPoint.SLOW_CONSUMER, this::pass);
  }

  /** Stalls the task once it has polled some more records. */
  synchronized void arm() {
    armed = true;
    records = 0;
  }

  /** Whether the task has neither stalled nor been released since {@link #arm}. */
  synchronized boolean isAboutToStall() {
    return armed && records < RECORDS_BEFORE_STALL;
  }

  synchronized void release() {
    armed = false;
    notifyAll();
  }

  private synchronized void pass(String definition, int polled) throws InterruptedException {
    if (definition.equals(source)) {
      records += polled;
      while (armed && !isAboutToStall()) {
        wait();
      }
    }
  }

  @Override
  public void close() {
    release();
    fault.close();
  }
}
