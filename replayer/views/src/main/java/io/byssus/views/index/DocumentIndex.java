package io.byssus.views.index;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonToken;
import io.byssus.expressions.ValueType;
import io.byssus.tables.RowKey;
import io.byssus.tables.types.TableType;
import io.byssus.tables.types.Values;
import io.byssus.views.pipeline.Link;
import io.byssus.views.pipeline.Reference;
import io.byssus.views.pipeline.RowId;
import io.byssus.views.spec.ViewIndex;
import io.byssus.views.spec.ViewIndex.FieldType;
import io.byssus.views.spec.ViewIndex.Order;
import java.util.List;
import java.util.Optional;

/**
 * The entries of one index. An entry is a {@link Reference} from a document to the text of its
 * {@code by} field, so the entries with the same text are the records of one partition key. Their
 * sort keys consist of the ordered value and the document's key.
 */
final class DocumentIndex {
  /** The limit for both fields together. With escapes and the document's key, an entry fits. */
  static final int MAX_BYTES = 1_024;

  // Documents that are left out have entries under these keys, which no value has. They are
  // therefore counted exactly, also after restarts and corrections.
  static final RowKey MISTYPED = new RowKey("omitted", "mistyped");
  static final RowKey OVERSIZED = new RowKey("omitted", "oversized");

  private static final Optional<FieldValue> CONSTANT =
      Optional.of(new FieldValue(JsonToken.VALUE_STRING, ""));

  private final ViewIndex spec;
  private final Link link;
  private final ValueType byType;
  private final Optional<List<String>> by;
  private final Optional<List<String>> orderBy;

  /**
   * @param number the position in the view's list of indexes
   * @param documents their type; empty in a generation without types
   */
  DocumentIndex(int number, ViewIndex spec, Optional<TableType> documents) {
    this.spec = spec;
    this.byType =
        spec.by()
            .flatMap(field -> documents.map(type -> type(type, field)))
            .orElse(ValueType.UNKNOWN);
    Optional<String> ordered = spec.orderBy().map(Order::field);
    this.link =
        new Link(number, IndexPlan.DOCUMENTS, List.of(), List.of(), number + 1, ordered, documents);
    this.by = spec.by().map(ViewIndex::path);
    this.orderBy = ordered.map(ViewIndex::path);
  }

  static ValueType type(TableType documents, String field) {
    ValueType type = documents.row();
    for (String name : ViewIndex.path(field)) {
      type = type.field(name);
    }
    return type;
  }

  ViewIndex spec() {
    return spec;
  }

  Link link() {
    return link;
  }

  /** The key under which the entries for a text of {@code by} are stored. */
  RowKey target(String text) {
    return new RowKey(Values.key(text, byType), "");
  }

  RowId row(RowKey target) {
    return new RowId(link.to(), target);
  }

  /** The entry of a document; empty if an indexed field is missing or null. */
  Optional<Reference> entry(byte[] document) {
    Optional<FieldValue> group = by.isEmpty() ? CONSTANT : FieldValue.read(document, by.get());
    Optional<FieldValue> value =
        orderBy.isEmpty() ? CONSTANT : FieldValue.read(document, orderBy.get());
    return group.isEmpty() || value.isEmpty()
        ? Optional.empty()
        : Optional.of(entry(group.get(), value.get()));
  }

  private Reference entry(FieldValue group, FieldValue value) {
    if (bytes(target(group.text()).partitionKey()) + bytes(value.text()) > MAX_BYTES) {
      return new Reference(link, "", OVERSIZED);
    }
    FieldType type = spec.orderBy().map(Order::type).orElse(FieldType.TEXT);
    boolean fits =
        group.isScalar()
            && value.isScalar()
            && (type != FieldType.TEXT || value.token() == JsonToken.VALUE_STRING);
    Optional<String> order = fits ? IndexOrder.encode(type, value.text()) : Optional.empty();
    return new Reference(
        link, order.orElse(""), order.isPresent() ? target(group.text()) : MISTYPED);
  }

  static int bytes(String text) {
    return text.getBytes(UTF_8).length;
  }
}
