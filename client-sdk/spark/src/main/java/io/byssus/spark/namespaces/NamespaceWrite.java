package io.byssus.spark.namespaces;

import io.byssus.client.ByssusClient;
import io.byssus.client.admin.ConflictRule;
import io.byssus.client.admin.NamespaceDescription;
import java.time.Clock;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.connector.write.BatchWrite;
import org.apache.spark.sql.connector.write.DataWriter;
import org.apache.spark.sql.connector.write.DataWriterFactory;
import org.apache.spark.sql.connector.write.PhysicalWriteInfo;
import org.apache.spark.sql.connector.write.Write;
import org.apache.spark.sql.connector.write.WriterCommitMessage;
import org.apache.spark.sql.connector.write.streaming.StreamingDataWriterFactory;
import org.apache.spark.sql.connector.write.streaming.StreamingWrite;

/**
 * Merges rows into a namespace. Each task writes its records when it commits, so the job has
 * nothing to commit; a task that runs again writes the same records again.
 */
record NamespaceWrite(NamespaceOptions where, RecordColumns columns) implements Write {
  /** No record has it. */
  static final long NO_VERSION = 0;

  @Override
  public String description() {
    return "byssus " + where.namespace();
  }

  @Override
  public BatchWrite toBatch() {
    return new BatchWrite() {
      @Override
      public DataWriterFactory createBatchWriterFactory(PhysicalWriteInfo info) {
        return writers();
      }

      @Override
      public void commit(WriterCommitMessage[] messages) {}

      @Override
      public void abort(WriterCommitMessage[] messages) {}
    };
  }

  @Override
  public StreamingWrite toStreaming() {
    return new StreamingWrite() {
      @Override
      public StreamingDataWriterFactory createStreamingWriterFactory(PhysicalWriteInfo info) {
        return writers();
      }

      @Override
      public void commit(long epoch, WriterCommitMessage[] messages) {}

      @Override
      public void abort(long epoch, WriterCommitMessage[] messages) {}
    };
  }

  private Writers writers() {
    try (ByssusClient client = where.connect()) {
      return Writers.of(where, columns, client.admin().describeNamespace(where.namespace()), 0);
    }
  }

  /**
   * Makes the writers on the executors.
   *
   * @param namespace the name to write to
   * @param requiredId the id that the name must have; 0: any
   * @param version of rows that have none of their own; {@link #NO_VERSION} in a namespace where
   *     the log's order decides
   */
  record Writers(
      NamespaceOptions where, RecordColumns columns, String namespace, int requiredId, long version)
      implements DataWriterFactory, StreamingDataWriterFactory {
    /** The version is decided once, so that a task that runs again does not win against itself. */
    static long defaultVersion(NamespaceDescription target) {
      return target.conflictRule() == ConflictRule.VERSION
          ? Clock.systemUTC().millis()
          : NO_VERSION;
    }

    static Writers of(
        NamespaceOptions where,
        RecordColumns columns,
        NamespaceDescription target,
        int requiredId) {
      return new Writers(where, columns, target.name(), requiredId, defaultVersion(target));
    }

    @Override
    public DataWriter<InternalRow> createWriter(int partition, long task) {
      return new RecordWriter(this);
    }

    @Override
    public DataWriter<InternalRow> createWriter(int partition, long task, long epoch) {
      return new RecordWriter(this);
    }
  }
}
