package io.byssus.changes.verify;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.byssus.client.Consistency;
import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.client.NamespaceNotFoundException;
import io.byssus.client.ReadOptions;
import io.byssus.client.ScanAll;
import io.byssus.client.ScanAllCursor;
import io.byssus.client.StoredRecord;
import io.byssus.tables.RowKey;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A mirror in a namespace. One that does not exist yet is empty. For one thread. */
final class NamespaceMirror implements Mirror {
  private static final int FIRST_KEYS = 16;
  private static final int MOST_KEYS = 512;
  private static final long USUAL_BYTES = 2L << 20;

  private final Namespace namespace;

  /** How many records are asked for at a time: fewer of large ones. */
  private int keysAtATime = FIRST_KEYS;

  NamespaceMirror(Namespace namespace) {
    this.namespace = namespace;
  }

  @Override
  public Map<RowKey, ByteString> read(Collection<RowKey> keys, boolean exact) {
    ReadOptions options =
        ReadOptions.defaults()
            .withConsistency(exact ? Consistency.LINEARIZABLE : Consistency.EVENTUAL);
    Map<RowKey, ByteString> found = new HashMap<>();
    List<Key> left = keys.stream().map(k -> Key.of(k.partitionKey(), k.sortKey())).toList();
    try {
      while (!left.isEmpty()) {
        List<Key> some = left.subList(0, Math.min(keysAtATime, left.size()));
        long bytes = 0;
        for (StoredRecord record : namespace.multiGet(some, options).records().values()) {
          bytes += record.valueBytes();
          found.put(key(record), RowDigest.of(UnsafeByteOperations.unsafeWrap(record.value())));
        }
        left = left.subList(some.size(), left.size());
        keysAtATime =
            bytes > USUAL_BYTES
                ? Math.max(1, keysAtATime / 2)
                : Math.min(MOST_KEYS, keysAtATime * 2);
      }
    } catch (NamespaceNotFoundException e) {
      return Map.of();
    }
    return found;
  }

  @Override
  public Keys keys() {
    ReadOptions options = ReadOptions.defaults().withConsistency(Consistency.EVENTUAL);
    ScanAllCursor all = namespace.scanAll(ScanAll.defaults().withParallelism(1), options);
    return new Keys() {
      @Override
      public boolean hasNext() {
        try {
          return all.hasNext();
        } catch (NamespaceNotFoundException e) {
          return false;
        }
      }

      @Override
      public RowKey next() {
        return key(all.next());
      }

      @Override
      public void close() {
        all.close();
      }
    };
  }

  private static RowKey key(StoredRecord record) {
    return new RowKey(record.key().partitionKeyUtf8(), record.key().sortKeyUtf8());
  }
}
