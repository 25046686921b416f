package io.byssus.tables.trial;

import static io.byssus.keys.KeyExpression.PARTITION_KEY;
import static io.byssus.keys.KeyExpression.SORT_KEY;

import com.google.protobuf.ByteString;
import io.byssus.client.ByssusClientException;
import io.byssus.client.Consistency;
import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.client.ReadOptions;
import io.byssus.client.Scan;
import io.byssus.client.ScanAll;
import io.byssus.client.StoredRecord;
import io.byssus.keys.RowKey;
import io.byssus.keys.TableName;
import io.byssus.model.Limits;
import io.byssus.tables.TableInput;
import io.byssus.tables.flow.RowLookup;
import io.byssus.tables.flow.RowQuery;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Reads the results of a definition from the namespace that serves them, exactly as stored. */
final class ResultLookup implements RowLookup {
  private static final ReadOptions LATEST =
      ReadOptions.defaults().withConsistency(Consistency.LINEARIZABLE);

  private final TableInput results;
  private final Namespace namespace;

  ResultLookup(TableInput results, Namespace namespace) {
    this.results = results;
    this.namespace = namespace;
  }

  @Override
  public boolean read(TableName table, RowQuery query, BiConsumer<RowKey, ByteString> rows)
      throws IOException {
    Consumer<StoredRecord> found =
        record ->
            rows.accept(
                new RowKey(record.key().partitionKeyUtf8(), record.key().sortKeyUtf8()),
                ByteString.copyFrom(record.value()));
    try {
      if (query.columns().isEmpty()) {
        try (var records = namespace.scanAll(ScanAll.defaults().withParallelism(1))) {
          pass(records, query.limit(), found);
        }
      } else if (query.columns().equals(List.of(PARTITION_KEY))) {
        for (RowKey key : keys(query)) {
          try (var records = namespace.scan(Scan.of(key.partitionKey()), LATEST)) {
            pass(records, query.limit(), found);
          }
        }
      } else if (query.columns().equals(List.of(PARTITION_KEY, SORT_KEY))) {
        for (RowKey key : keys(query)) {
          namespace.get(Key.of(key.partitionKey(), key.sortKey()), LATEST).ifPresent(found);
        }
      } else {
        return false;
      }
      return true;
    } catch (ByssusClientException e) {
      throw new IOException(
          "failed to read %s; check that it serves: %s".formatted(results, e.getMessage()), e);
    }
  }

  private static List<RowKey> keys(RowQuery query) {
    return query.values().stream()
        .map(RowKey::of)
        .filter(key -> key.bytes() <= Limits.MAX_KEY_BYTES)
        .toList();
  }

  private static void pass(Iterator<StoredRecord> records, int limit, Consumer<StoredRecord> to) {
    for (int i = 0; i < limit && records.hasNext(); i++) {
      to.accept(records.next());
    }
  }

  @Override
  public void close() {}
}
