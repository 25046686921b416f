package io.byssus.views.verify;

import com.google.common.collect.Lists;
import io.byssus.client.Key;
import io.byssus.client.MultiGetResult.KeyResult;
import io.byssus.client.Namespace;
import io.byssus.client.StoredRecord;
import io.byssus.keys.RowKey;
import io.byssus.model.Limits;
import io.byssus.tables.TableRecord;
import io.byssus.views.pipeline.DocumentBuilder;
import io.byssus.views.pipeline.EmittedDocuments;
import io.byssus.views.rows.StoredRows;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Compares served documents with what they must be, while rows change. Keeps only their hashes. */
final class DocumentCheck {
  private static final int MOST_ROUNDS = 10;

  /** Documents may have a mebibyte each. */
  private static final int READ_AT_ONCE = 100;

  private final DocumentBuilder builder;
  private final Namespace served;
  private final Runnable arrival;

  /**
   * @param arrival waits until everything is served that was captured when it was called
   */
  DocumentCheck(DocumentBuilder builder, Namespace served, Runnable arrival) {
    this.builder = builder;
    this.served = served;
    this.arrival = arrival;
  }

  /** Those that are not served. */
  Set<RowKey> absent(Collection<RowKey> ids) {
    Map<RowKey, Long> none = new LinkedHashMap<>();
    ids.forEach(id -> none.put(id, EmittedDocuments.hash(Optional.empty())));
    none.keySet().removeAll(differing(none));
    return none.keySet();
  }

  /** Those that differ now; most of them are only on their way. */
  Set<RowKey> suspects(Collection<RowKey> ids) {
    return differing(expected(ids));
  }

  /**
   * Those of some documents that really differ: they stayed what they must be until all had
   * arrived, and are not served so. One that changes all the time is not judged.
   */
  Set<RowKey> wrong(Collection<RowKey> suspects) {
    Set<RowKey> wrong = new LinkedHashSet<>();
    Set<RowKey> left = new LinkedHashSet<>(suspects);
    for (int round = 0; round < MOST_ROUNDS && !left.isEmpty(); round++) {
      Map<RowKey, Long> before = expected(left);
      arrival.run();
      Map<RowKey, Long> after = expected(differing(before));
      left.clear();
      after.forEach((id, hash) -> (hash.equals(before.get(id)) ? wrong : left).add(id));
    }
    return wrong;
  }

  private Map<RowKey, Long> expected(Collection<RowKey> ids) {
    Map<RowKey, Long> hashes = new LinkedHashMap<>();
    builder.build(
        ids,
        part ->
            part.forEach(
                (id, json) ->
                    hashes.put(id, EmittedDocuments.hash(json.map(DocumentCheck::stored)))));
    return hashes;
  }

  private Set<RowKey> differing(Map<RowKey, Long> expected) {
    List<Key> keys =
        expected.keySet().stream().map(id -> Key.of(id.partitionKey(), id.sortKey())).toList();
    Set<RowKey> differing = new LinkedHashSet<>();
    for (List<Key> some : Lists.partition(keys, READ_AT_ONCE)) {
      for (KeyResult result : served.multiGet(some, StoredRows.BACKGROUND).results()) {
        if (result.failure().isPresent()) {
          throw result.failure().get();
        }
        var id = new RowKey(result.key().partitionKeyUtf8(), result.key().sortKeyUtf8());
        if (expected.get(id) != EmittedDocuments.hash(result.record().map(StoredRecord::value))) {
          differing.add(id);
        }
      }
    }
    return differing;
  }

  private static byte[] stored(byte[] json) {
    return json.length > Limits.MAX_VALUE_BYTES
        ? TableRecord.TooLarge.marker(json.length).toByteArray()
        : json;
  }
}
