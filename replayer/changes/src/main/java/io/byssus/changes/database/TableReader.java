package io.byssus.changes.database;

import io.byssus.tables.TableName;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;

/** Reads the current rows of one table at a time. A key is the texts of its columns. */
public interface TableReader extends AutoCloseable {
  /**
   * Selects a table and reads its current definition.
   *
   * @return false if the table does not exist or has no key
   */
  boolean open(TableName table) throws DatabaseException;

  /** The schema of keys. */
  Schema keySchema();

  /** The schema of changes, which describes the columns. */
  Schema envelopeSchema();

  /** The number of key columns. */
  int keyColumns();

  /**
   * Reads up to {@code limit} rows in key order, after {@code last} or, if empty, from the start.
   */
  void after(List<String> last, int limit, Consumer<Row> rows) throws DatabaseException;

  /** Reads the rows that have these keys. */
  void withKeys(Collection<List<String>> keys, Consumer<Row> rows) throws DatabaseException;

  /** Reports which of these keys have a row. */
  void keys(Collection<List<String>> keys, Consumer<Struct> present) throws DatabaseException;

  @Override
  void close();
}
