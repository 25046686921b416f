package io.byssus.views.pipeline;

import com.google.protobuf.ByteString;
import io.byssus.expressions.JsonValues;
import io.byssus.keys.RowKey;
import io.byssus.views.spec.ViewJoin;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Computes documents from mirrored rows: a call for each table that is joined, whatever the number
 * of documents. For one thread.
 */
public final class DocumentBuilder {
  /** Of rows as JSON; as documents are made of them they take some ten times that. */
  private static final long MAX_BATCH_BYTES = 6 << 20;

  /** Of the rows of a single document. */
  private static final long MAX_DOCUMENT_MEBIBYTES = 16;

  private static final int FIRST_AT_ONCE = 250;
  private static final int MOST_AT_ONCE = 10_000;

  private final ViewPlan plan;
  private final RowStore store;
  private final RowReader reader;
  private final DocumentTemplate template;
  private final Optional<RowLoader> loader;

  /** So many documents fit into memory, as it seems. */
  private int atOnce = FIRST_AT_ONCE;

  /** Fills a store that does not have all rows. */
  @FunctionalInterface
  public interface RowLoader {
    /** Stores the rows that a join adds to these rows of its parent table. */
    void load(ViewJoin join, List<ByteString> parents);
  }

  /** Computes documents of a view from a store that has all rows. */
  public DocumentBuilder(ViewPlan plan, RowStore store, DocumentTemplate template) {
    this(plan, store, template, Optional.empty());
  }

  /** Computes documents of a view, and calls the loader before each join. */
  public DocumentBuilder(
      ViewPlan plan, RowStore store, DocumentTemplate template, Optional<RowLoader> loader) {
    this.loader = loader;
    this.plan = plan;
    this.store = store;
    this.reader = new RowReader(store);
    this.template = template;
  }

  /**
   * Computes documents.
   *
   * @param ids the root rows, each once
   * @return a JSON object for each; empty where there is no document
   */
  public Map<RowKey, Optional<byte[]>> build(Collection<RowKey> ids) {
    Map<RowKey, Optional<byte[]>> documents = new LinkedHashMap<>();
    build(ids, documents::putAll);
    return documents;
  }

  /** The same in parts, each of as many documents as there is memory for. */
  public void build(Collection<RowKey> ids, Consumer<Map<RowKey, Optional<byte[]>>> parts) {
    List<RowKey> all = List.copyOf(ids);
    int next = 0;
    while (next < all.size()) {
      List<RowKey> some = all.subList(next, Math.min(all.size(), next + atOnce));
      JoinedRows rows =
          new JoinedRows(
              plan,
              store,
              reader,
              loader,
              some.size() == 1 ? MAX_DOCUMENT_MEBIBYTES << 20 : MAX_BATCH_BYTES);
      Optional<Map<RowKey, Map<String, Object>>> found = rows.read(some);
      if (found.isEmpty() && some.size() == 1) {
        String why =
            "the rows joined for this document exceed "
                + MAX_DOCUMENT_MEBIBYTES
                + " MiB; set a limit on the view's 'many' joins, or exclude large columns in the"
                + " change source";
        parts.accept(Map.of(all.get(next++), Optional.of(template.marker(why))));
        continue;
      }
      if (found.isEmpty()) {
        atOnce = some.size() / 2;
        continue;
      }
      next += some.size();
      if (rows.bytes() < MAX_BATCH_BYTES / 4) {
        atOnce = Math.min(MOST_AT_ONCE, 2 * atOnce);
      }
      Map<RowKey, Optional<byte[]>> documents = new LinkedHashMap<>();
      for (RowKey id : some) {
        documents.put(
            id,
            Optional.ofNullable(found.get().get(id))
                .map(template::write)
                .or(() -> rows.error(id).map(error -> JsonValues.write(error.toMap()))));
      }
      parts.accept(documents);
    }
  }
}
