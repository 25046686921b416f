package io.byssus.views.index;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonToken;
import com.google.protobuf.ByteString;
import io.byssus.expressions.JsonValues;
import io.byssus.expressions.ValueType;
import io.byssus.keys.RowKey;
import io.byssus.proto.kv.v1.ScanRequest;
import io.byssus.proto.kv.v1.SortKeyRange;
import io.byssus.tables.types.OrderedText;
import io.byssus.tables.types.TableType;
import io.byssus.tables.types.Values;
import io.byssus.views.pipeline.Link;
import io.byssus.views.pipeline.Reference;
import io.byssus.views.pipeline.RowId;
import io.byssus.views.spec.ViewIndex;
import io.byssus.views.spec.ViewIndex.FieldType;
import io.byssus.views.spec.ViewIndex.Order;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The entries of one index. An entry is a {@link Reference} from a document to the texts of its
 * {@code by} fields, so the entries with the same texts are the records of one partition key. Their
 * sort keys consist of the ordered values and the document's key.
 */
final class DocumentIndex {
  /** The limit for all fields together. With escapes and the document's key, an entry fits. */
  static final int MAX_BYTES = 1_024;

  static final int MAX_ELEMENTS = 1_000;

  /** The limit for a document's entries, so that those of all indexes fit into one record. */
  static final int MAX_ENTRIES_KIB = 128;

  // Documents that are left out have entries under these keys, which no value has. They are
  // therefore counted exactly, also after restarts and corrections.
  static final RowKey MISTYPED = new RowKey("omitted", "mistyped");
  static final RowKey OVERSIZED = new RowKey("omitted", "oversized");

  /** Only a descending text that consists mostly of escaped characters exceeds this. */
  private static final int MAX_ENCODED_BYTES = 2 * MAX_BYTES + 100;

  private final ViewIndex spec;
  private final Link link;
  private final List<ValueType> byTypes;
  private final List<String> fields;

  /**
   * @param number the position in the view's list of indexes
   * @param documents their type; empty in a generation without types
   */
  DocumentIndex(int number, ViewIndex spec, Optional<TableType> documents) {
    this.spec = spec;
    this.fields = spec.fields();
    this.byTypes =
        spec.by().stream()
            .map(field -> documents.map(all -> type(all, field)).orElse(ValueType.UNKNOWN))
            .toList();
    Optional<String> ordered = spec.orderBy().stream().map(Order::field).findFirst();
    this.link =
        new Link(number, IndexPlan.DOCUMENTS, List.of(), List.of(), number + 1, ordered, documents);
  }

  ValueType type(TableType documents, String field) {
    return spec.isInElement(field)
        ? type(type(documents.row(), list()).item(), inElement(field))
        : type(documents.row(), ViewIndex.path(field));
  }

  private static ValueType type(ValueType outer, List<String> path) {
    ValueType type = outer;
    for (String name : path) {
      type = type.field(name);
    }
    return type;
  }

  private List<String> list() {
    return ViewIndex.path(spec.each().orElseThrow());
  }

  private List<String> inElement(String field) {
    List<String> path = ViewIndex.path(field);
    return path.subList(list().size(), path.size());
  }

  ViewIndex spec() {
    return spec;
  }

  Link link() {
    return link;
  }

  /** The key under which the entries for one text of each {@code by} field are stored. */
  RowKey target(List<String> texts) {
    var key = new StringJoiner("/");
    for (int i = 0; i < texts.size(); i++) {
      String text = Values.key(texts.get(i), byTypes.get(i));
      key.add(texts.size() == 1 ? text : RowKey.escaped(text));
    }
    return new RowKey(key.toString(), "");
  }

  RowId row(RowKey target) {
    return new RowId(link.to(), target);
  }

  /** Scans that find an entry if the index omits a document. */
  List<ScanRequest> omittedScans() {
    var entries =
        SortKeyRange.newBuilder()
            .setStart(ByteString.copyFromUtf8(link.prefix()))
            .setEnd(ByteString.copyFromUtf8(link.end()));
    return Stream.of(MISTYPED, OVERSIZED)
        .map(
            reason ->
                ScanRequest.newBuilder()
                    .setPartitionKey(ByteString.copyFromUtf8(row(reason).text()))
                    .setRange(entries)
                    .setLimit(1)
                    .build())
        .toList();
  }

  /** The distinct entries of a document. */
  List<Reference> entries(byte[] document) {
    if (spec.each().isEmpty()) {
      return entry(fields.stream().map(field -> read(document, field)).toList()).stream().toList();
    }
    Optional<FieldValue> list = FieldValue.read(document, list());
    if (list.isEmpty()) {
      return List.of();
    }
    return list.get().token() == JsonToken.START_ARRAY
        ? elementEntries(document)
        : List.of(omitted(MISTYPED));
  }

  private static Optional<FieldValue> read(byte[] document, String field) {
    return FieldValue.read(document, ViewIndex.path(field));
  }

  private List<Reference> elementEntries(byte[] document) {
    List<List<Optional<FieldValue>>> columns = new ArrayList<>();
    for (String field : fields) {
      columns.add(
          spec.isInElement(field)
              ? FieldValue.readEach(document, list(), inElement(field), MAX_ELEMENTS + 1)
              : Collections.nCopies(MAX_ELEMENTS + 1, read(document, field)));
    }
    int elements = columns.stream().mapToInt(List::size).min().orElseThrow();
    if (elements > MAX_ELEMENTS) {
      return List.of(omitted(OVERSIZED));
    }
    List<Reference> entries =
        IntStream.range(0, elements)
            .mapToObj(i -> entry(columns.stream().map(column -> column.get(i)).toList()))
            .flatMap(Optional::stream)
            .distinct()
            .toList();
    int stored = JsonValues.write(entries.stream().map(Reference::text).toList()).length;
    return stored > MAX_ENTRIES_KIB * 1_024 ? List.of(omitted(OVERSIZED)) : entries;
  }

  /** The entry for a value of each field; empty if a {@code by} field is null. */
  private Optional<Reference> entry(List<Optional<FieldValue>> values) {
    List<Optional<FieldValue>> group = values.subList(0, byTypes.size());
    List<Optional<FieldValue>> ordered = values.subList(byTypes.size(), values.size());
    if (group.stream().anyMatch(Optional::isEmpty)) {
      return Optional.empty();
    }
    RowKey target = target(group.stream().map(value -> value.orElseThrow().text()).toList());
    int size = ordered.stream().flatMap(Optional::stream).mapToInt(one -> bytes(one.text())).sum();
    if (bytes(target.partitionKey()) + size > MAX_BYTES) {
      return Optional.of(omitted(OVERSIZED));
    }
    Optional<String> order = order(ordered);
    if (order.isEmpty()
        || !values.stream().flatMap(Optional::stream).allMatch(FieldValue::isScalar)) {
      return Optional.of(omitted(MISTYPED));
    }
    return Optional.of(
        bytes(OrderedText.escaped(target.partitionKey()) + order.get()) > MAX_ENCODED_BYTES
            ? omitted(OVERSIZED)
            : new Reference(link, order.get(), target));
  }

  /** Encodes the ordered values; empty if one does not have its field's type. */
  private Optional<String> order(List<Optional<FieldValue>> values) {
    var order = new StringBuilder();
    for (int i = 0; i < values.size(); i++) {
      Order field = spec.orderBy().get(i);
      Optional<String> encoded =
          values.get(i).isEmpty()
              ? Optional.of(IndexOrder.encodeNull(field))
              : values
                  .get(i)
                  .filter(
                      one ->
                          field.type() != FieldType.TEXT || one.token() == JsonToken.VALUE_STRING)
                  .flatMap(one -> IndexOrder.encode(field, one.text()));
      if (encoded.isEmpty()) {
        return encoded;
      }
      order.append(encoded.get());
    }
    return Optional.of(order.toString());
  }

  private Reference omitted(RowKey reason) {
    return new Reference(link, "", reason);
  }

  static int bytes(String text) {
    return text.getBytes(UTF_8).length;
  }
}
