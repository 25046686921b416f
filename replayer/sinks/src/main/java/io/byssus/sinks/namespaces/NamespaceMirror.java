package io.byssus.sinks.namespaces;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.byssus.client.Consistency;
import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.client.NamespaceNotFoundException;
import io.byssus.client.ReadOptions;
import io.byssus.client.ScanAll;
import io.byssus.client.ScanAllCursor;
import io.byssus.client.Session;
import io.byssus.client.StoredRecord;
import io.byssus.engine.feed.LongKeys;
import io.byssus.engine.verify.TargetCopy;
import io.byssus.keys.RowKey;
import io.byssus.model.Limits;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/** A table's rows in a namespace. A namespace that does not exist yet is empty. */
final class NamespaceMirror implements TargetCopy {
  private static final int FIRST_KEYS = 16;
  private static final int MAX_KEYS = 512;
  private static final long USUAL_BYTES = 2L << 20;

  private final Namespace namespace;

  /** Unlike EVENTUAL, this excludes a reopened replica that has not caught up. */
  private final ReadOptions caughtUp =
      ReadOptions.defaults().withConsistency(Consistency.SESSION).withSession(new Session());

  /** How many records are asked for at a time: fewer of large ones. */
  private int keysAtATime = FIRST_KEYS;

  private ScanAllCursor scan;

  NamespaceMirror(Namespace namespace) {
    this.namespace = namespace;
  }

  @Override
  public Optional<ByteString> expected(RowKey key, ByteString json) {
    if (key.bytes() > Limits.MAX_KEY_BYTES) {
      return Optional.empty();
    }
    return Optional.of(TargetCopy.delivered(json));
  }

  @Override
  public void read(Collection<RowKey> keys, boolean exact, BiConsumer<RowKey, ByteString> rows) {
    ReadOptions options =
        exact ? ReadOptions.defaults().withConsistency(Consistency.LINEARIZABLE) : caughtUp;
    List<Key> left =
        keys.stream()
            .filter(k -> k.bytes() <= Limits.MAX_KEY_BYTES)
            .map(k -> Key.of(k.partitionKey(), k.sortKey()))
            .toList();
    try {
      while (!left.isEmpty()) {
        List<Key> some = left.subList(0, Math.min(keysAtATime, left.size()));
        long bytes = 0;
        for (StoredRecord record : namespace.multiGet(some, options).records().values()) {
          bytes += record.valueBytes();
          rows.accept(key(record), UnsafeByteOperations.unsafeWrap(record.value()));
        }
        left = left.subList(some.size(), left.size());
        keysAtATime =
            bytes > USUAL_BYTES
                ? Math.max(1, keysAtATime / 2)
                : Math.min(MAX_KEYS, keysAtATime * 2);
      }
    } catch (NamespaceNotFoundException e) {
      // The sink creates the namespace with its first write.
    }
  }

  @Override
  public List<RowKey> nextKeys() {
    if (scan == null) {
      scan = namespace.scanAll(ScanAll.defaults().withParallelism(1), caughtUp);
    }
    List<RowKey> keys = new ArrayList<>();
    try {
      while (keys.size() < MAX_KEYS && scan.hasNext()) {
        Optional.of(key(scan.next())).filter(key -> !LongKeys.isStandIn(key)).ifPresent(keys::add);
      }
    } catch (NamespaceNotFoundException e) {
      return List.of();
    }
    return Collections.unmodifiableList(keys);
  }

  @Override
  public void close() {
    if (scan != null) {
      scan.close();
    }
  }

  private static RowKey key(StoredRecord record) {
    return new RowKey(record.key().partitionKeyUtf8(), record.key().sortKeyUtf8());
  }
}
