package io.byssus.runtime;

/**
 * Decides at which {@link FaultPoint}s a process misbehaves, so that tests can show that their
 * checks detect it. Loaded as a service. No shipped jar may implement this interface.
 */
public interface FaultInjector {
  /**
   * Returns whether the fault occurs now.
   *
   * @param offset the log offset of the affected record, or 0 if the point has none
   */
  boolean injects(FaultPoint point, long offset);

  /** Blocks the calling thread if a test delays the records that it is about to pass on. */
  void delay(FaultPoint point, String definition, int records) throws InterruptedException;
}
