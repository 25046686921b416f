package io.byssus.views.pipeline;

import com.google.common.cache.CacheBuilder;
import com.google.protobuf.ByteString;
import io.byssus.views.pipeline.RowStore.Referring;
import io.byssus.views.pipeline.RowStore.RowWrite;
import io.byssus.views.pipeline.RowStore.StoredRow;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentMap;

/**
 * Caches the mirrored rows and the short lists of references of a view's owner. Reads stay
 * linearizable as long as other writers only make changes that the owner makes too. Thread-safe.
 *
 * <p>A read reserves its entry first, so that a write which overtakes it cancels it. A write
 * replaces only a cached older row, because it could lose to a tombstone or to a row that is not
 * cached.
 */
public final class CachingRowStore implements RowStore {
  private static final int ENTRY_BYTES = 320;
  private static final int MAX_REFERENCES = 256;

  /** All views of a process share an eighth of its heap. */
  private static final ConcurrentMap<Slot, Cached> CACHE =
      CacheBuilder.newBuilder()
          .maximumWeight(Runtime.getRuntime().maxMemory() / 8)
          .weigher((Slot slot, Cached cached) -> ENTRY_BYTES + slot.bytes() + cached.bytes())
          .<Slot, Cached>build()
          .asMap();

  private final RowStore store;

  /** Identifies the valid entries; null while the cache is disabled. */
  private volatile Object term;

  /** A row, or the references to it that have a {@link Link#prefix}. */
  private record Slot(Object term, RowId row, String prefix) {
    int bytes() {
      return row.key().partitionKey().length() + row.key().sortKey().length();
    }
  }

  private interface Cached {
    default int bytes() {
      return 0;
    }
  }

  private static final class Reservation implements Cached {}

  /** {@code stored} is null if the row does not exist. */
  private record Row(StoredRow stored) implements Cached {
    @Override
    public int bytes() {
      return stored == null
          ? 0
          : stored.json().map(ByteString::size).orElse(0) + 2 * weight(stored.row().owed());
    }
  }

  private record References(Referring query, List<String> texts) implements Cached {
    @Override
    public int bytes() {
      return weight(texts);
    }

    boolean satisfies(Referring other) {
      return query.after().equals(other.after())
          && query.descending() == other.descending()
          && (query.limit() == other.limit()
              || texts.size() < Math.min(query.limit(), other.limit()));
    }
  }

  /** Starts disabled. */
  public CachingRowStore(RowStore store) {
    this.store = store;
  }

  private static int weight(List<String> texts) {
    return texts.stream().mapToInt(text -> 48 + text.length()).sum();
  }

  /** Starts to cache. Failed writes and those of earlier owners must have been repeated. */
  public synchronized void enable() {
    term = term == null ? new Object() : term;
  }

  /** Discards all entries, and caches nothing until {@link #enable}. */
  @SuppressWarnings("ReferenceEquality")
  public synchronized void disable() {
    Object ended = term;
    term = null;
    if (ended != null) {
      CACHE.keySet().removeIf(slot -> slot.term == ended);
    }
  }

  @Override
  public Map<RowId, StoredRow> rows(Collection<RowId> ids) {
    Object current = term;
    if (current == null) {
      return store.rows(ids);
    }
    var reservation = new Reservation();
    Map<RowId, StoredRow> rows = new LinkedHashMap<>();
    List<RowId> missed = new ArrayList<>();
    for (RowId id : ids) {
      var slot = new Slot(current, id, "");
      if (!(CACHE.get(slot) instanceof Row cached)) {
        CACHE.put(slot, reservation);
        missed.add(id);
      } else if (cached.stored != null) {
        rows.put(id, cached.stored);
      }
    }
    Map<RowId, StoredRow> read = store.rows(missed);
    missed.forEach(
        id -> CACHE.replace(new Slot(current, id, ""), reservation, new Row(read.get(id))));
    rows.putAll(read);
    return rows;
  }

  @Override
  public List<List<String>> referring(List<Referring> queries) {
    Object current = term;
    if (current == null) {
      return store.referring(queries);
    }
    var reservation = new Reservation();
    List<List<String>> results = new ArrayList<>();
    List<Integer> missed = new ArrayList<>();
    for (Referring query : queries) {
      Slot slot = slot(current, query);
      if (CACHE.get(slot) instanceof References cached && cached.satisfies(query)) {
        results.add(cached.texts);
      } else {
        CACHE.put(slot, reservation);
        missed.add(results.size());
        results.add(List.of());
      }
    }
    Iterator<List<String>> read =
        store.referring(missed.stream().map(queries::get).toList()).iterator();
    for (int i : missed) {
      List<String> texts = List.copyOf(read.next());
      results.set(i, texts);
      if (texts.size() <= MAX_REFERENCES) {
        CACHE.replace(
            slot(current, queries.get(i)), reservation, new References(queries.get(i), texts));
      }
    }
    return results;
  }

  private static Slot slot(Object term, Referring query) {
    return new Slot(term, query.target(), query.link().prefix());
  }

  @Override
  public void write(List<RowWrite> writes) {
    try {
      store.write(writes);
    } catch (RuntimeException | Error e) {
      // The writes can still take effect.
      disable();
      throw e;
    }
    Object current = term;
    if (current != null) {
      writes.forEach(write -> update(current, write));
    }
  }

  private static void update(Object term, RowWrite write) {
    var slot = new Slot(term, write.target(), Link.prefixOf(write.sortKey()));
    boolean replaced =
        write.value().isPresent()
            && CACHE.get(slot) instanceof Row old
            && old.stored != null
            && old.stored.version() < write.version()
            && CACHE.replace(
                slot,
                old,
                new Row(StoredRow.of(write.version(), write.value().get().toByteArray())));
    if (!replaced) {
      CACHE.remove(slot);
    }
  }
}
