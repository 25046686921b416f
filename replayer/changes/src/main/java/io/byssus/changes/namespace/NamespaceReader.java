package io.byssus.changes.namespace;

import io.byssus.changes.database.TableReader;
import io.byssus.client.ByssusClientException;
import io.byssus.client.Consistency;
import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.client.NamespaceChanges;
import io.byssus.client.NamespaceNotFoundException;
import io.byssus.client.ReadOptions;
import io.byssus.client.RecordChunk;
import io.byssus.client.Scan;
import io.byssus.client.StoredRecord;
import io.byssus.keys.KeyExpression;
import io.byssus.keys.TableName;
import io.byssus.model.Position;
import io.byssus.tables.flow.RowQuery;
import io.byssus.tables.origin.DatabaseException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Reads the current records of a namespace for verification, ordered by shard and then by key. It
 * does not read the retained changes, but converts records to rows as the stream does.
 */
final class NamespaceReader implements TableReader {
  /** Bounds a multi-get to 32 MiB of values. */
  private static final int MAX_KEYS = 32;

  private final Namespace source;
  private final TableName table;
  private NamespaceChanges namespace;

  NamespaceReader(Namespace source, TableName table) {
    this.source = source;
    this.table = table;
  }

  @Override
  public boolean open(TableName other) throws DatabaseException {
    try {
      namespace = source.changes();
      return table.equals(other);
    } catch (NamespaceNotFoundException e) {
      return false;
    } catch (ByssusClientException e) {
      throw new DatabaseException(DatabaseException.Kind.OTHER, e);
    }
  }

  @Override
  public List<String> keyNames() {
    return List.of(KeyExpression.PARTITION_KEY, KeyExpression.SORT_KEY);
  }

  @Override
  public void after(List<String> last, int limit, BiConsumer<List<String>, byte[]> rows)
      throws DatabaseException {
    Optional<Key> after = last.isEmpty() ? Optional.empty() : key(last);
    int shard = after.map(key -> NamespaceCopy.shard(namespace, key.partitionKey())).orElse(0);
    try {
      for (int left = limit; left > 0 && shard < namespace.shardCount(); shard++) {
        Position latest = namespace.position(shard);
        do {
          RecordChunk chunk = namespace.scan(shard, after, latest, NamespaceCopy.CHUNK_BYTES);
          List<StoredRecord> records = chunk.records();
          records.subList(0, Math.min(left, records.size())).forEach(record -> pass(record, rows));
          left -= records.size();
          after = chunk.next();
        } while (left > 0 && after.isPresent());
      }
    } catch (ByssusClientException e) {
      throw new DatabaseException(DatabaseException.Kind.OTHER, e);
    }
  }

  @Override
  public void withKeys(Collection<List<String>> keys, BiConsumer<List<String>, byte[]> rows)
      throws DatabaseException {
    get(keys, Consistency.LINEARIZABLE, record -> pass(record, rows));
  }

  @Override
  public void keys(Collection<List<String>> keys, Consumer<List<String>> present)
      throws DatabaseException {
    // A key that seems to be missing is read again by withKeys.
    get(keys, Consistency.EVENTUAL, record -> present.accept(RecordRows.columns(record.key())));
  }

  @Override
  public boolean matching(RowQuery query, BiConsumer<List<String>, byte[]> rows)
      throws DatabaseException {
    if (!query.columns().equals(List.of(KeyExpression.PARTITION_KEY))
        || !query.orderBy().isEmpty()) {
      return false;
    }
    int left = query.limit();
    for (Key key :
        query.values().stream()
            .flatMap(texts -> key(List.of(texts.get(0), "")).stream())
            .toList()) {
      try (var records =
          source.scan(
              Scan.of(key.partitionKey()),
              ReadOptions.defaults().withConsistency(Consistency.LINEARIZABLE))) {
        for (; left > 0 && records.hasNext(); left--) {
          pass(records.next(), rows);
        }
      } catch (ByssusClientException e) {
        throw new DatabaseException(DatabaseException.Kind.OTHER, e);
      }
    }
    return true;
  }

  private void get(Collection<List<String>> texts, Consistency level, Consumer<StoredRecord> found)
      throws DatabaseException {
    List<Key> keys = texts.stream().flatMap(key -> key(key).stream()).toList();
    try {
      for (int i = 0; i < keys.size(); i += MAX_KEYS) {
        List<Key> some = keys.subList(i, Math.min(keys.size(), i + MAX_KEYS));
        source
            .multiGet(some, ReadOptions.defaults().withConsistency(level))
            .records()
            .values()
            .forEach(found);
      }
    } catch (ByssusClientException e) {
      throw new DatabaseException(DatabaseException.Kind.OTHER, e);
    }
  }

  private static void pass(StoredRecord record, BiConsumer<List<String>, byte[]> rows) {
    rows.accept(RecordRows.columns(record.key()), RecordRows.of(record).columns());
  }

  private static Optional<Key> key(List<String> columns) {
    return KeyText.parse(columns.get(0))
        .filter(first -> first.length > 0)
        .flatMap(first -> KeyText.parse(columns.get(1)).map(second -> Key.of(first, second)));
  }

  @Override
  public void close() {}
}
