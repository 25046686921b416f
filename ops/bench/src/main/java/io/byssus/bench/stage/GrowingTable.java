package io.byssus.bench.stage;

import java.sql.SQLException;

/** A database server with the table {@link CapturedDatabase#ROWS}, into which rows are inserted. */
public interface GrowingTable extends AutoCloseable {
  /** The server's port on loopback. */
  int port();

  /** The number of rows, which is also the key of the next one. */
  long rows();

  /** Inserts rows of 100 bytes, at most a thousand in a transaction. */
  void insert(int more) throws SQLException;

  @Override
  void close() throws SQLException;
}
