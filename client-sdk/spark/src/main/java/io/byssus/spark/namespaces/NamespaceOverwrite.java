package io.byssus.spark.namespaces;

import io.byssus.client.ByssusClient;
import io.byssus.client.DeadlineExceededException;
import io.byssus.client.NamespaceLoad;
import io.byssus.client.UnavailableException;
import io.byssus.client.admin.NamespaceDescription;
import java.util.Arrays;
import java.util.function.Consumer;
import org.apache.spark.sql.connector.write.BatchWrite;
import org.apache.spark.sql.connector.write.DataWriterFactory;
import org.apache.spark.sql.connector.write.PhysicalWriteInfo;
import org.apache.spark.sql.connector.write.Write;
import org.apache.spark.sql.connector.write.WriterCommitMessage;
import org.apache.spark.sql.connector.write.streaming.StreamingWrite;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * Replaces all records of a namespace through the log. The tasks write to a staging namespace,
 * which takes the name when the driver commits the job. A task attempt that outlives the job cannot
 * change the result, because the staging name no longer exists then.
 *
 * @param minRecords the job fails if it has fewer rows
 * @param discardWrites whether the job succeeds even if the namespace receives writes meanwhile
 */
record NamespaceOverwrite(
    NamespaceOptions where, RecordColumns columns, long minRecords, boolean discardWrites)
    implements Write {

  static long minRecords(CaseInsensitiveStringMap options) {
    String text = options.getOrDefault("minRecords", "1").strip();
    if (!text.matches("[0-9]{1,18}")) {
      throw new IllegalArgumentException(
          "option minRecords must be a whole number of at least 0, got '" + text + "'");
    }
    return Long.parseLong(text);
  }

  /** Reads the option {@code discardWrites}. */
  static boolean discardWrites(CaseInsensitiveStringMap options) {
    String text = options.getOrDefault("discardWrites", "false").strip();
    if (!text.matches("(?i)true|false")) {
      throw new IllegalArgumentException(
          "option discardWrites must be true or false, got '" + text + "'");
    }
    return Boolean.parseBoolean(text);
  }

  @Override
  public String description() {
    return "byssus " + where.namespace() + ", overwrite";
  }

  @Override
  public BatchWrite toBatch() {
    return new Job();
  }

  @Override
  public StreamingWrite toStreaming() {
    throw new UnsupportedOperationException(
        "a stream cannot overwrite a Byssus namespace; use the output mode append, or overwrite"
            + " the namespace in foreachBatch");
  }

  /** Commits a load of either path, if it has enough rows. */
  void commit(NamespaceLoad load, long rows, Consumer<String> waiting) {
    if (rows < minRecords) {
      throw new IllegalStateException(
          ("namespace '%s' was not replaced: the job has %d rows, and the option minRecords is"
                  + " %d. Check the input, or lower that limit")
              .formatted(where.namespace(), rows, minRecords));
    }
    if (discardWrites) {
      load.discardWrites();
    }
    try {
      load.commit(waiting);
    } catch (UnavailableException | DeadlineExceededException e) {
      throw new IllegalStateException(
          ("the switch was not confirmed; it was made only if 'byssus namespaces describe"
                  + " %s' shows id %d: %s")
              .formatted(where.namespace(), load.staging().id(), e.getMessage()),
          e);
    }
  }

  /** Runs on the driver, which renews the load while the tasks run. */
  private final class Job implements BatchWrite {
    private ByssusClient client;
    private NamespaceLoad load;

    @Override
    public DataWriterFactory createBatchWriterFactory(PhysicalWriteInfo info) {
      client = where.connect();
      try {
        load = client.loads().start(where.namespace());
      } catch (RuntimeException e) {
        client.close();
        throw e;
      }
      NamespaceDescription staging = load.staging();
      return NamespaceWrite.Writers.of(where, columns, staging, staging.id());
    }

    @Override
    public void commit(WriterCommitMessage[] messages) {
      long rows = Arrays.stream(messages).mapToLong(m -> ((RecordWriter.Written) m).rows()).sum();
      NamespaceOverwrite.this.commit(load, rows, waitingFor -> {});
      client.close();
    }

    /** Spark also calls this after a failed commit. It never undoes a switch. */
    @Override
    public void abort(WriterCommitMessage[] messages) {
      try {
        load.close();
      } finally {
        client.close();
      }
    }
  }
}
