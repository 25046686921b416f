package io.byssus.views.pipeline;

import com.google.protobuf.ByteString;
import io.byssus.keys.RowKey;
import io.byssus.views.pipeline.RowStore.Referring;
import io.byssus.views.pipeline.RowStore.RowWrite;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Finds mirrored rows by the first column of their primary key, which is how a partial snapshot
 * names them. A row whose key has more columns has a reference under its first one.
 */
public final class KeyIndex {
  private static final int PAGE_SIZE = 1_000;

  /** No link of a plan has this number. Only its sort keys are used. */
  private static final Link LINK =
      new Link(-1, 0, List.of(), List.of(), 0, Optional.empty(), Optional.empty());

  private KeyIndex() {}

  /** The index entry of a row; empty if its key has only one column. */
  static Optional<RowWrite> entry(RowId row, long version, Optional<ByteString> value) {
    return row.key().sortKey().isEmpty()
        ? Optional.empty()
        : Optional.of(
            new RowWrite(
                first(row.table(), row.key().partitionKey()),
                LINK.text("", row.key()),
                version,
                value));
  }

  private static RowId first(int table, String partitionKey) {
    return new RowId(table, new RowKey(partitionKey, ""));
  }

  /**
   * Lists the mirrored rows with the given partition keys, a page at a time.
   *
   * @param until rows with a higher version are left out
   */
  public static void rows(
      RowStore store,
      int table,
      List<String> partitionKeys,
      long until,
      Consumer<List<RowKey>> reader) {
    List<RowId> found =
        partitionKeys.stream()
            .distinct()
            .map(key -> first(table, key))
            .filter(row -> RowId.fits(row.key()))
            .toList();
    reader.accept(older(store, found, until));
    List<Referring> open = found.stream().map(row -> page(row, "", found.size())).toList();
    while (!open.isEmpty()) {
      List<List<String>> pages = store.referring(open);
      List<RowId> rows = new ArrayList<>();
      List<Referring> next = new ArrayList<>();
      for (int i = 0; i < open.size(); i++) {
        List<String> page = pages.get(i);
        page.forEach(text -> rows.add(new RowId(table, LINK.key(text))));
        if (page.size() == open.get(i).limit()) {
          next.add(page(open.get(i).target(), page.get(page.size() - 1), open.size()));
        }
      }
      reader.accept(older(store, rows, until));
      open = next;
    }
  }

  private static Referring page(RowId first, String after, int scans) {
    return new Referring(first, LINK, after, false, Math.max(2, PAGE_SIZE / scans));
  }

  private static List<RowKey> older(RowStore store, List<RowId> rows, long until) {
    return store.rows(rows).entrySet().stream()
        .filter(row -> row.getValue().version() <= until)
        .map(row -> row.getKey().key())
        .toList();
  }
}
