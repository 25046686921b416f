package io.byssus.changes.source;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.byssus.changes.database.Row;
import io.byssus.changes.database.RowJson;
import io.byssus.changes.database.TableCopy;
import io.byssus.changes.source.TopicRecords.Position;
import io.byssus.engine.KeyIndexes;
import io.byssus.keys.RowKey;
import io.byssus.keys.TableName;
import io.byssus.tables.origin.DatabaseException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.connect.source.SourceRecord;

/**
 * Writes the rows of one {@link TableCopy}, except those that the stream has changed since the copy
 * was opened. It then deletes the rows that the topic has and the copy lacks, because subscribers
 * cannot derive those from the end of a snapshot. Not thread-safe.
 */
final class CopyWriter implements AutoCloseable {
  private static final int MAX_BYTES = 8 << 20;
  private static final int MAX_KEYS_IN_MEMORY = 100_000;

  /** Limits the time of a call that finds few rows to delete among many. */
  private static final int MAX_COMPARED_ROWS = 10_000;

  /**
   * The rows that are deleted unless the copy has them.
   *
   * @param partitionKeys empty for the whole table
   * @param begin the ends of the topic's partitions when the snapshot started
   * @param ends the same when this copy was opened, which may continue an earlier one
   */
  record Earlier(TopicKeys topic, List<String> partitionKeys, List<Long> begin, List<Long> ends) {}

  private final TableName table;
  private final TableCopy copy;
  private final TopicRecords out;
  private final Earlier earlier;
  private final String schemaDigest;

  /** The keys whose last record is current, so that the copy must neither write nor delete them. */
  private final KeyIndexes.Index current = new KeyIndexes(MAX_KEYS_IN_MEMORY).open();

  private Iterator<Row> published;
  private boolean indexed;
  private long rows;

  /**
   * Creates a writer.
   *
   * @param earlier null if no deletes are written
   */
  CopyWriter(TableName table, TableCopy copy, TopicRecords out, Earlier earlier) {
    this.table = table;
    this.copy = copy;
    this.out = out;
    this.earlier = earlier;
    indexed = earlier == null;
    schemaDigest = Hashing.sha256().hashString(copy.schema(), UTF_8).toString().substring(0, 16);
  }

  /** The digest of {@link TableCopy#schema}. */
  String schemaDigest() {
    return schemaDigest;
  }

  /** Records a change from the stream. */
  void changed(RowKey key) throws IOException {
    if (!copy.isStreamed() || earlier != null) {
      try {
        current.put(encode(key), 0);
      } catch (UncheckedIOException e) {
        throw e.getCause();
      }
    }
  }

  private boolean isCurrent(Row row) throws IOException {
    try {
      return current.get(encode(row.key())).isPresent();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  /** The length keeps the keys ("1", "23") and ("12", "3") apart. */
  static ByteString encode(RowKey key) {
    return ByteString.copyFromUtf8(
        key.partitionKey().length() + " " + key.partitionKey() + key.sortKey());
  }

  /** Whether it writes deletes. */
  boolean deletes() {
    return earlier != null;
  }

  /** Whether it is still reading the topic, and so has written nothing. */
  boolean isIndexing() {
    return !indexed;
  }

  /** The number of rows that have been written. */
  long rows() {
    return rows;
  }

  /**
   * Adds a bounded number of records. The stream must have reached the copy's position.
   *
   * @return whether the copy is complete
   */
  boolean write(long millis, Position position, List<SourceRecord> records)
      throws DatabaseException, IOException {
    indexed = indexed || earlier.topic.read(table, earlier.partitionKeys, earlier.ends);
    var source = new Change.Source(table, copy.position(), millis, schemaDigest);
    int bytes = 0;
    while (indexed && bytes < MAX_BYTES && copy.isNextReady()) {
      Row row = copy.next();
      if (row == null) {
        return earlier == null || deleteMissing(millis, position, records);
      }
      if (!isCurrent(row)) {
        bytes += out.row(new Change("r", null, row, source, millis), position, records);
        rows++;
        if (earlier != null) {
          earlier.topic.rewritten(table, row.key());
        }
      }
    }
    return false;
  }

  private boolean deleteMissing(long millis, Position position, List<SourceRecord> records)
      throws IOException {
    if (published == null) {
      published = earlier.topic.rows(table, earlier.partitionKeys, earlier.begin);
    }
    try {
      for (int i = 0; i < MAX_COMPARED_ROWS && published.hasNext(); i++) {
        Row row = published.next();
        if (!isCurrent(row) && hasCurrentKey(row)) {
          var source = new Change.Source(table, copy.position(row.key()), millis);
          out.row(new Change("d", null, row, source, millis), position, records);
        }
      }
      return !published.hasNext();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  /** Consumers could apply a delete with other or reordered key columns to a row that exists. */
  private boolean hasCurrentKey(Row row) throws IOException {
    Optional<List<String>> columns = copy.keyColumns();
    return columns.isEmpty() || columns.get().equals(RowJson.names(row.keyJson()));
  }

  @Override
  public void close() {
    current.close();
  }
}
