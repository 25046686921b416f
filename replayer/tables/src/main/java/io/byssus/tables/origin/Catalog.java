package io.byssus.tables.origin;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Reads the current table definitions of an {@link Origin}. Not thread-safe. A request throws
 * {@link IOException} if the system does not respond or rejects it.
 */
public interface Catalog extends AutoCloseable {
  /** Returns a table with all its columns, or one without columns if it does not exist. */
  Table table(String database, String name) throws IOException;

  /**
   * Returns the sort weights of each text. Two texts have equal weights if they are equal under the
   * collation. Running views store digests of the weights, so their form must not change.
   */
  default Map<String, List<String>> weights(String collation, Set<String> texts)
      throws IOException {
    throw new IOException("the source has no collation " + collation);
  }

  @Override
  default void close() {}
}
