package io.byssus.changes.namespace;

import io.byssus.client.ByssusClientException;
import io.byssus.client.DeadlineExceededException;
import io.byssus.client.OverloadedException;
import io.byssus.client.UnavailableException;
import io.byssus.clustermap.Backoff;
import java.time.Duration;
import org.apache.kafka.connect.errors.ConnectException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which failed reads a running task retries. Any other failure ends the task, and the next
 * task checks the namespace again.
 */
final class ClusterErrors {
  private static final Logger log = LoggerFactory.getLogger(ClusterErrors.class);

  private ClusterErrors() {}

  static Backoff backoff() {
    return new Backoff(Duration.ofMillis(100), Duration.ofSeconds(2));
  }

  /** The error that ends a task. It has no cause, because the status would repeat its message. */
  static ConnectException failure(String namespace, ByssusClientException e) {
    return new ConnectException("failed to read namespace '" + namespace + "': " + e.getMessage());
  }

  /** Throws the failure unless the same read can succeed later. */
  static void requireTransient(RuntimeException failure) {
    if (!(failure instanceof UnavailableException
        || failure instanceof OverloadedException
        || failure instanceof DeadlineExceededException)) {
      throw failure;
    }
    log.info("Retrying a read of a captured namespace: {}", failure.getMessage());
  }
}
