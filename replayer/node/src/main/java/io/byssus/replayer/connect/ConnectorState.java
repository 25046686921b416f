package io.byssus.replayer.connect;

/**
 * What is known of a connector.
 *
 * @param running whether it has tasks, and all run
 * @param nodeId where, of several tasks the first; empty: nowhere
 * @param error why it does not run; empty: nothing is wrong
 * @param ofWorker whether the error is Kafka Connect's own
 */
public record ConnectorState(boolean running, String nodeId, String error, boolean ofWorker) {
  /** A connector whose worker has no error. */
  public ConnectorState(boolean running, String nodeId, String error) {
    this(running, nodeId, error, false);
  }
}
