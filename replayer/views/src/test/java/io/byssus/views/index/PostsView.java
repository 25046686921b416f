package io.byssus.views.index;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.byssus.expressions.JsonValues;
import io.byssus.expressions.ValueType;
import io.byssus.keys.RowKey;
import io.byssus.tables.types.TableType;
import io.byssus.views.pipeline.DocumentBuilder;
import io.byssus.views.pipeline.DocumentTemplate;
import io.byssus.views.pipeline.DocumentType;
import io.byssus.views.pipeline.RowId;
import io.byssus.views.pipeline.RowIndexer;
import io.byssus.views.pipeline.RowIndexer.Changes;
import io.byssus.views.pipeline.RowState;
import io.byssus.views.pipeline.ViewLayout;
import io.byssus.views.pipeline.ViewPlan;
import io.byssus.views.spec.ViewSpec;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** A view of posts with their authors and labels, from the changes of rows to the indexes. */
final class PostsView {
  static final int POSTS = 0;
  static final int AUTHORS = 1;
  static final int LABELS = 2;

  private static final String JOINS =
      "joins: [{name: author, one: s.authors, by: author_id}, {name: labels, many: s.labels, by:"
          + " post_id}]";

  final MemoryIndex index;

  /** The keys of the documents that have changed. */
  final Set<String> changed = new HashSet<>();

  private final ViewPlan plan;
  private final RowIndexer indexer;
  private final Set<RowKey> notified = new HashSet<>();
  private final DocumentBuilder builder;
  private long version;

  PostsView(String having, String indexes) {
    ViewSpec spec =
        MemoryIndex.spec("%s, having: \"%s\", indexes: %s".formatted(JOINS, having, indexes));
    var types =
        Map.of(
            spec.root(),
            type(
                "{'author_id':'integer','state':'text','price':'decimal(2 places)',"
                    + "'created':'timestamp','title':'text','tags':['text']}"),
            spec.joins().get(0).table(),
            type("{'banned':'boolean','karma':'integer'}"),
            spec.joins().get(1).table(),
            type("{'post_id':'integer','name':'text','weight':'integer'}"));
    ViewLayout layout = ViewLayout.plain(spec).with(types);
    var rows = new MemoryIndex("[]");
    plan = new ViewPlan(spec, layout);
    indexer = new RowIndexer(plan, rows, found -> notified.addAll(found.documents()), 1_000);
    builder = new DocumentBuilder(plan, rows, new DocumentTemplate(spec, Optional.empty(), layout));
    index =
        new MemoryIndex(new IndexPlan(spec.indexes(), Optional.of(DocumentType.of(spec, types))));
  }

  private static TableType type(String columns) {
    var row =
        (ValueType.Row)
            ValueType.fromJson(JsonValues.read(columns.replace('\'', '"').getBytes(UTF_8)));
    return new TableType(row.with("id", ValueType.INTEGER), List.of(ValueType.INTEGER), false);
  }

  /** Changes or deletes a row, and updates the documents that the view notifies. */
  void put(int table, int id, Optional<Map<String, Object>> row) {
    var state =
        new RowState(
            new RowId(table, new RowKey("" + id, "")),
            ++version,
            row.map(JsonValues::write).map(ByteString::copyFrom));
    indexer.index(List.of(new Changes(List.of(state), List.of(), false)));
    builder
        .build(notified)
        .forEach(
            (key, json) -> serve(key, json.map(bytes -> new String(bytes, UTF_8)).orElse(null)));
    notified.clear();
    assertEquals("", plan.filterProblem());
  }

  private void serve(RowKey key, String document) {
    if (!Objects.equals(index.documents.get(key), document)) {
      changed.add(key.partitionKey());
      index.put(key, document);
    }
  }
}
