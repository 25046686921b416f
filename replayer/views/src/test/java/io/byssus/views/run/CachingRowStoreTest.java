package io.byssus.views.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.byssus.keys.RowKey;
import io.byssus.testkit.RandomRuns;
import io.byssus.views.pipeline.CachingRowStore;
import io.byssus.views.pipeline.Link;
import io.byssus.views.pipeline.RowId;
import io.byssus.views.pipeline.RowStore;
import io.byssus.views.pipeline.RowStore.Referring;
import io.byssus.views.pipeline.RowStore.RowWrite;
import io.byssus.views.pipeline.RowStore.StoredRow;
import io.byssus.views.rows.MemoryRows;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class CachingRowStoreTest {
  @Test
  @Tag("random")
  void readsEqualTheStoreOnceOverlappingCallsHaveEnded() {
    assertTrue(
        RandomRuns.of("CachingRowStoreTest", 200, 50_000).run(seed -> new Run(seed.random()).run())
            > 0);
  }

  @Test
  void anUpdatedRowIsNotReadAgain() {
    var store = new MemoryRows();
    var cache = new CachingRowStore(store);
    cache.enable();
    for (long version = 1; version <= 3; version++) {
      cache.write(
          List.of(
              new RowStore.RowWrite(
                  row(0), "", version, Optional.of(ByteString.copyFromUtf8("{}")))));
      assertEquals(version, cache.rows(List.of(row(0))).get(row(0)).version());
    }
    assertEquals(1, store.reads);
  }

  private static RowId row(int id) {
    return new RowId(0, new RowKey("" + id, ""));
  }

  /**
   * A store in which other calls run before and after each call takes effect, and whose writes can
   * fail.
   */
  private static final class Run implements RowStore {
    private final MemoryRows store = new MemoryRows();
    private final CachingRowStore cache = new CachingRowStore(this);
    private final RandomGenerator random;
    private int overlaps;
    private int version;

    Run(RandomGenerator random) {
      this.random = random;
    }

    void run() {
      for (int step = 0; step < 40; step++) {
        cache.enable();
        overlaps = random.nextInt(5);
        call();
        overlaps = 0;
        List<RowId> ids = List.of(row(random.nextInt(2)));
        assertEquals(store.rows(ids), cache.rows(ids));
        List<Referring> queries = List.of(query(), query());
        assertEquals(store.referring(queries), cache.referring(queries));
      }
      cache.disable();
    }

    private Link link() {
      return new Link(
          random.nextInt(2), 0, List.of(), List.of(), 0, Optional.empty(), Optional.empty());
    }

    private Referring query() {
      Link link = link();
      String after = random.nextInt(8) == 0 ? link.text("", row(1).key()) : "";
      return new Referring(row(0), link, after, random.nextInt(8) == 0, 1 + random.nextInt(4));
    }

    private void call() {
      switch (random.nextInt(4)) {
        case 0 -> cache.rows(List.of(row(0), row(1)));
        case 1 -> cache.referring(List.of(query()));
        default -> change();
      }
    }

    private void change() {
      var write =
          new RowWrite(
              row(random.nextInt(2)),
              random.nextBoolean() ? "" : link().text("", row(random.nextInt(3)).key()),
              ++version + random.nextLong(8),
              Optional.of(ByteString.copyFromUtf8("{\"v\":" + random.nextInt(9) + "}"))
                  .filter(any -> random.nextInt(3) > 0));
      try {
        cache.write(List.of(write));
      } catch (CancellationException unacknowledged) {
        store.write(List.of(write));
      }
    }

    private <T> T overlapped(Supplier<T> effect) {
      overlap();
      T result = effect.get();
      overlap();
      return result;
    }

    private void overlap() {
      while (random.nextBoolean() && overlaps-- > 0) {
        call();
      }
    }

    @Override
    public Map<RowId, StoredRow> rows(Collection<RowId> ids) {
      return overlapped(() -> store.rows(ids));
    }

    @Override
    public List<List<String>> referring(List<Referring> queries) {
      return overlapped(() -> store.referring(queries));
    }

    @Override
    public void write(List<RowWrite> writes) {
      overlap();
      if (random.nextInt(20) == 0) {
        throw new CancellationException();
      }
      store.write(writes);
      overlap();
    }
  }
}
