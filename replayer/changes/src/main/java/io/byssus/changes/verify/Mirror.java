package io.byssus.changes.verify;

import com.google.protobuf.ByteString;
import io.byssus.tables.RowKey;
import java.util.Collection;
import java.util.Iterator;
import java.util.Map;

/** The copy of a table that is compared with it. */
interface Mirror {
  /**
   * The digests of rows; those that are not there are left out.
   *
   * @param exact whether everything is to be seen that was acknowledged before
   */
  Map<RowKey, ByteString> read(Collection<RowKey> keys, boolean exact);

  /** The keys of all rows, in any order. */
  Keys keys();

  /** Keys that are read while they are taken. */
  interface Keys extends Iterator<RowKey>, AutoCloseable {
    @Override
    void close();
  }
}
