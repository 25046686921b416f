package io.byssus.server.restore;

import io.byssus.client.ByssusClientException;
import io.byssus.client.InvalidRequestException;
import io.byssus.clustermap.Backoff;
import io.byssus.proto.operations.v1.OperationProgress;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.time.Duration;
import java.util.Locale;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports the progress of a restore, and retries its steps. For the restore's thread only. */
final class RestoreProgress {
  private static final Logger log = LoggerFactory.getLogger(RestoreProgress.class);
  private static final Duration FIRST_DELAY = Duration.ofMillis(100);
  private static final Duration MAX_DELAY = Duration.ofSeconds(5);

  private final Consumer<OperationProgress> listener;
  private int shards;
  private int shardsDone;
  private long records;

  /** One attempt of a step. */
  @FunctionalInterface
  interface Attempt<T> {
    /**
     * Returns the step's result.
     *
     * @throws IOException if a later attempt may succeed
     */
    T run() throws IOException, InterruptedException;
  }

  RestoreProgress(int shardsDone, int shards, Consumer<OperationProgress> listener) {
    this.shardsDone = shardsDone;
    this.shards = shards;
    this.listener = listener;
  }

  void total(int count) {
    shards = count;
  }

  /** Reports the current step. */
  void step(String action) {
    listener.accept(
        OperationProgress.newBuilder()
            .setDone(shardsDone)
            .setTotal(shards)
            .setUnit("shards")
            .setStep(records() + " restored; " + action)
            .build());
  }

  /**
   * Repeats a step without a time limit while it fails with an {@link IOException} or with a
   * cluster error other than an invalid request. The reported step includes the last failure.
   */
  <T> T retry(String action, Attempt<T> attempt) throws InterruptedException {
    Backoff backoff = new Backoff(FIRST_DELAY, MAX_DELAY);
    step(action);
    for (boolean first = true; ; first = false) {
      requireNotInterrupted();
      try {
        return attempt.run();
      } catch (InvalidRequestException e) {
        throw e;
      } catch (IOException | ByssusClientException e) {
        requireNotInterrupted();
        // The message of a file system exception may consist of the path alone.
        boolean bare = e.getMessage() == null || e instanceof FileSystemException;
        String cause = bare ? e.toString() : e.getMessage();
        if (first) {
          log.warn("Restore step failed and will be retried: step=\"{}\" cause={}", action, cause);
        }
        step(action + " failed and will be retried: " + cause);
        backoff.sleep();
      }
    }
  }

  private static void requireNotInterrupted() throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
  }

  /** Counts records whose writes were acknowledged. */
  void restored(int count) {
    records += count;
  }

  void shardDone() {
    shardsDone++;
  }

  /** The number of restored records, with its unit. */
  String records() {
    return String.format(Locale.ROOT, "%,d record%s", records, records == 1 ? "" : "s");
  }
}
