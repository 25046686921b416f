package io.byssus.cli.signals;

import io.byssus.client.Namespace;
import io.byssus.client.Scan;
import io.byssus.client.ScanAll;
import io.byssus.client.ScanAllCursor;
import io.byssus.client.ScanCursor;
import io.byssus.keys.RowKey;
import io.byssus.signals.values.PastValues;
import java.util.List;
import java.util.Optional;

/** Reads an Aggregate's items from a cluster. */
record NamespaceItems(Namespace items) implements ItemStore {
  private static Scan scan(String key) {
    return Scan.of(RowKey.of(List.of(key, "")).partitionKey());
  }

  @Override
  public PastValues.Items of(String key) {
    return (from, to, visitor) -> {
      try (ScanCursor cursor = items.scan(scan(key).range(from, to))) {
        cursor.forEach(item -> visitor.accept(item.key().sortKeyUtf8(), item.value()));
      }
    };
  }

  @Override
  public boolean has(String key) {
    try (ScanCursor cursor = items.scan(scan(key).limit(1))) {
      return cursor.hasNext();
    }
  }

  @Override
  public Optional<String> anyKey() {
    try (ScanAllCursor cursor = items.scanAll(ScanAll.defaults().withParallelism(1))) {
      return cursor.hasNext()
          ? Optional.of(RowKey.firstColumn(cursor.next().key().partitionKeyUtf8()))
          : Optional.empty();
    }
  }
}
