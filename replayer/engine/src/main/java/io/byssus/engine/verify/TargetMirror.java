package io.byssus.engine.verify;

import com.google.protobuf.ByteString;
import io.byssus.keys.RowKey;
import io.byssus.tables.flow.SourceRows;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The mirror that a sink's target keeps.
 *
 * @param published converts a row of the source to the row that its topic has
 */
public record TargetMirror(TargetCopy copy, UnaryOperator<ByteString> published) implements Mirror {
  @Override
  public Map<RowKey, ByteString> read(Collection<RowKey> keys, boolean exact) {
    Map<RowKey, ByteString> digests = new HashMap<>();
    copy.read(keys, exact, (key, row) -> digests.put(key, RowDigest.of(row)));
    return digests;
  }

  @Override
  public Optional<ByteString> expected(SourceRows.Row row) {
    return copy.expected(row.key(), published.apply(row.json())).map(RowDigest::of);
  }

  @Override
  public Consumer<Set<RowKey>> remover(Collection<RowKey> keys) {
    return copy.remover(keys);
  }

  @Override
  public Iterator<RowKey> keys() {
    return Stream.iterate(copy.nextKeys(), page -> !page.isEmpty(), page -> copy.nextKeys())
        .flatMap(List::stream)
        .iterator();
  }
}
