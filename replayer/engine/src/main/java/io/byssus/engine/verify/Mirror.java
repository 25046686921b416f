package io.byssus.engine.verify;

import com.google.protobuf.ByteString;
import io.byssus.keys.RowKey;
import io.byssus.tables.flow.SourceRows;
import java.util.Collection;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** The copy of a table that is compared with it. */
public interface Mirror {
  /**
   * The digests of rows; those that are not there are left out.
   *
   * @param exact whether everything is to be seen that was acknowledged before
   */
  Map<RowKey, ByteString> read(Collection<RowKey> keys, boolean exact);

  /** The keys of all rows, in any order. */
  Iterator<RowKey> keys();

  /** The digest that a row should have here; empty if this mirror cannot store it. */
  Optional<ByteString> expected(SourceRows.Row row);

  /** See {@link TargetCopy#remover}. */
  default Consumer<Set<RowKey>> remover(Collection<RowKey> keys) {
    return rows -> {};
  }
}
