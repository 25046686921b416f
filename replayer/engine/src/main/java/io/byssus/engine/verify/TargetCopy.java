package io.byssus.engine.verify;

import com.google.protobuf.ByteString;
import io.byssus.keys.RowKey;
import io.byssus.model.Limits;
import io.byssus.tables.TableRecord;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Reads the copy of a table that a sink's target keeps, to verify it. Not thread-safe. */
public interface TargetCopy extends AutoCloseable {

  /** What sinks receive for a row: its JSON, or a marker if that is too large. */
  static ByteString delivered(ByteString json) {
    return json.size() > Limits.MAX_VALUE_BYTES ? TableRecord.TooLarge.marker(json.size()) : json;
  }

  /** What the copy should contain for a row; empty if the target cannot store the row. */
  Optional<ByteString> expected(RowKey key, ByteString json);

  /**
   * Passes on the JSON of those rows that the copy has.
   *
   * @param exact whether the read must see every acknowledged write
   */
  void read(Collection<RowKey> keys, boolean exact, BiConsumer<RowKey, ByteString> rows);

  /** The next keys of the copy's rows, in any order and possibly repeated; empty at the end. */
  List<RowKey> nextKeys();

  /**
   * Prepares to remove rows that a snapshot of their keys would leave in the copy.
   *
   * @return removes some of these rows, unless the sink has written them since this call
   */
  default Consumer<Set<RowKey>> remover(Collection<RowKey> keys) {
    return rows -> {};
  }

  @Override
  void close();
}
