package io.byssus.storage.sort;

import java.io.Closeable;
import java.io.IOException;

/** Rows in the bytewise order of their keys. A key may be repeated. Not thread-safe. */
public interface SortedRows extends Closeable {
  /** The next row; null at the end. */
  Row next() throws IOException;
}
