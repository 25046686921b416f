package io.byssus.views.verify;

import com.google.protobuf.ByteString;
import io.byssus.definitions.family.OperationTask;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.keys.RowKey;
import io.byssus.views.pipeline.DocumentBuilder;
import io.byssus.views.pipeline.RowId;
import io.byssus.views.pipeline.RowStore;
import io.byssus.views.pipeline.RowStore.Referring;
import io.byssus.views.pipeline.RowStore.RowWrite;
import io.byssus.views.pipeline.RowStore.StoredRow;
import io.byssus.views.rows.StoredRows;
import io.byssus.views.run.ViewInputs;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Tells which rows make a document. */
public final class ViewExplanation {
  /** The kind of operation. */
  public static final String KIND = "explain";

  private static final int MOST_LETTERS = 16_000;

  private ViewExplanation() {}

  /** Notes the rows that are read. */
  private record NotingStore(RowStore store, Map<RowId, StoredRow> read) implements RowStore {
    @Override
    public Map<RowId, StoredRow> rows(Collection<RowId> ids) {
      Map<RowId, StoredRow> rows = store.rows(ids);
      read.putAll(rows);
      return rows;
    }

    @Override
    public List<List<String>> referring(List<Referring> questions) {
      return store.referring(questions);
    }

    @Override
    public void write(List<RowWrite> writes) {
      throw new UnsupportedOperationException("explaining a document must not write rows");
    }
  }

  public static String run(
      OperationTask task, RunnableGeneration generation, ReplayerContext context) {
    ViewInputs inputs = ViewInputs.of(generation, context);
    RowKey id =
        new RowKey(
            task.arguments().getOrDefault("partition_key", ""),
            task.arguments().getOrDefault("sort_key", ""));
    String rows = inputs.names().rowNamespace();
    try (StoredRows stored = new StoredRows(context.client().namespace(rows), () -> false)) {
      var noting = new NotingStore(stored, new LinkedHashMap<>());
      var template = inputs.template(context);
      Optional<byte[]> document =
          new DocumentBuilder(inputs.plan(), noting, template).build(List.of(id)).get(id);
      var text = new StringBuilder();
      noting.read.forEach((row, found) -> text.append(line(inputs, row, found)));
      text.append(
          document
              .map(json -> "document: " + new String(json, StandardCharsets.UTF_8))
              .orElse(
                  "there is no document: its row does not exist, or 'where' or 'having' excludes"
                      + " it"));
      return text.length() > MOST_LETTERS
          ? text.substring(0, MOST_LETTERS) + " …"
          : text.toString();
    }
  }

  private static String line(ViewInputs inputs, RowId row, RowStore.StoredRow found) {
    String key = row.key().partitionKey();
    return "%s %s (offset %d): %s%n"
        .formatted(
            inputs.plan().tables().get(row.table()).table(),
            row.key().sortKey().isEmpty() ? key : key + "/" + row.key().sortKey(),
            found.version() - 1,
            found.json().map(ByteString::toStringUtf8).orElse("deleted"));
  }
}
