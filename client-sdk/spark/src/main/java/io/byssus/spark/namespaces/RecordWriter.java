package io.byssus.spark.namespaces;

import io.byssus.client.ByssusClient;
import io.byssus.client.ByssusClientException;
import io.byssus.client.Criticality;
import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.client.OperationOptions;
import io.byssus.client.StreamedWriter;
import io.byssus.client.WriteFailure;
import io.byssus.client.WriteResult;
import io.byssus.client.WriterOptions;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.spark.TaskContext;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.connector.write.DataWriter;
import org.apache.spark.sql.connector.write.WriterCommitMessage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the rows of one task; the task ends when every record is acknowledged.
 *
 * <p>Spark can run several attempts of a task at once, and it does not wait for one that it has
 * killed. So that such an attempt cannot replace the records of a later batch, nothing is sent
 * before {@link #commit}, which Spark permits to one attempt at a time and to none after the stage
 * has ended. An attempt that is killed during its commit drops its open writes.
 */
final class RecordWriter implements DataWriter<InternalRow> {
  private static final Logger log = LoggerFactory.getLogger(RecordWriter.class);
  private static final int MAX_OPEN_WRITES = 8_192;
  private static final int MAX_OPEN_BYTES = 64 << 20;
  private static final Duration KILL_CHECK_INTERVAL = Duration.ofMillis(10);

  /**
   * A load may wait for its quota, and has the lowest priority. The writer's limits are above this
   * class's, because a wait inside the writer would not notice that the task was killed.
   */
  private static final WriterOptions OPTIONS =
      WriterOptions.defaults()
          .withDeadline(Duration.ofMinutes(2))
          .withCriticality(Criticality.SHEDDABLE)
          .withWaitForDiskSpace(why -> log.warn("Waiting for disk space: {}", why))
          .withMaxOpen(2 * MAX_OPEN_WRITES, 4L * MAX_OPEN_BYTES);

  private final NamespaceWrite.Writers settings;
  private final TaskContext task = TaskContext.get();
  private final RecordSpool spool;
  private final Semaphore room = new Semaphore(MAX_OPEN_BYTES);
  private final AtomicReference<IOException> failure = new AtomicReference<>();

  private long rows;

  record Written(long rows) implements WriterCommitMessage {}

  RecordWriter(NamespaceWrite.Writers settings) {
    this.settings = settings;
    try {
      this.spool = new RecordSpool();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot create a file in Spark's local directories", e);
    }
  }

  @Override
  public void write(InternalRow row) throws IOException {
    RecordColumns columns = settings.columns();
    Key key = columns.key(row);
    spool.add(key, columns.value(row, key), columns.version(row, settings.version()));
    rows++;
  }

  @Override
  public WriterCommitMessage commit() throws IOException {
    if (spool.isEmpty()) {
      return new Written(rows);
    }
    // Closing the client ends the writer without the flush that closing the writer would do.
    try (ByssusClient client = settings.where().connect()) {
      Namespace namespace = client.namespace(settings.namespace());
      StreamedWriter writer =
          settings.requiredId() == 0
              ? namespace.writer(OPTIONS)
              : namespace.writer(OPTIONS, settings.requiredId());
      try {
        spool.drainTo((key, value, version) -> send(writer, key, value, version));
      } finally {
        // Also after a failure: the next attempt must not overlap with writes of this one.
        acquire(MAX_OPEN_BYTES);
      }
    }
    requireNoFailure();
    return new Written(rows);
  }

  private void send(StreamedWriter writer, Key key, byte[] value, long version) throws IOException {
    requireNoFailure();
    OperationOptions options = OperationOptions.defaults();
    if (settings.version() != NamespaceWrite.NO_VERSION) {
      options = options.withVersion(version);
    }
    int weight = Math.min(MAX_OPEN_BYTES, Math.max(MAX_OPEN_BYTES / MAX_OPEN_WRITES, value.length));
    acquire(weight);
    try {
      writer.put(
          key,
          value,
          options,
          (result, failed) -> {
            ended(key, result, failed);
            room.release(weight);
          });
    } catch (RuntimeException e) {
      room.release(weight);
      throw e;
    }
  }

  /** Waits for room among the open writes; throws as soon as the task is killed. */
  private void acquire(int weight) throws IOException {
    try {
      do {
        task.killTaskIfInterrupted();
      } while (!room.tryAcquire(weight, KILL_CHECK_INTERVAL.toMillis(), TimeUnit.MILLISECONDS));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      IOException interrupted = new InterruptedIOException("interrupted while writing records");
      interrupted.initCause(e);
      throw interrupted;
    }
  }

  private void ended(Key key, WriteResult result, ByssusClientException failed) {
    if (failed != null) {
      failure.compareAndSet(
          null, new IOException(key + " was not written: " + failed.getMessage(), failed));
    } else if (!result.tookEffect()) {
      WriteFailure why = result.failure().orElseThrow();
      failure.compareAndSet(null, new IOException(key + " was not written: " + why));
    }
  }

  private void requireNoFailure() throws IOException {
    if (failure.get() != null) {
      throw new IOException(failure.get().getMessage(), failure.get());
    }
  }

  /** No write is open here. What a failed commit wrote merges with what the next attempt writes. */
  @Override
  public void abort() {}

  @Override
  public void close() throws IOException {
    spool.close();
  }
}
