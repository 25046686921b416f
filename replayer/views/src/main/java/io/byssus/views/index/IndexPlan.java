package io.byssus.views.index;

import com.google.protobuf.ByteString;
import io.byssus.expressions.JsonValues;
import io.byssus.keys.RowKey;
import io.byssus.tables.types.TableType;
import io.byssus.tables.types.Values;
import io.byssus.views.pipeline.Reference;
import io.byssus.views.pipeline.RowId;
import io.byssus.views.pipeline.RowIndexer;
import io.byssus.views.pipeline.RowState;
import io.byssus.views.pipeline.RowStore;
import io.byssus.views.pipeline.RowStore.Referring;
import io.byssus.views.spec.ViewIndex;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The indexes of a view, as a {@link RowIndexer} maintains them. The row that is mirrored for a
 * document only lists the document's entries.
 */
public final class IndexPlan implements RowIndexer.Links {
  /** The table number of the mirrored rows. The indexes have the following numbers. */
  static final int DOCUMENTS = 0;

  private static final String ENTRIES = "entries";
  private static final int MAX_COUNTED = 1_000;

  private final List<DocumentIndex> indexes;
  private final Optional<TableType> documents;

  /**
   * Plans the indexes of a view.
   *
   * @param documents their type; empty in a generation without types
   */
  public IndexPlan(List<ViewIndex> specs, Optional<TableType> documents) {
    this.documents = documents;
    indexes =
        IntStream.range(0, specs.size())
            .mapToObj(i -> new DocumentIndex(i, specs.get(i), documents))
            .toList();
  }

  List<DocumentIndex> indexes() {
    return indexes;
  }

  /** The type of the documents. */
  TableType documents() {
    return documents.orElse(TableType.UNKNOWN);
  }

  /**
   * The row to mirror for a state of a document.
   *
   * @param document empty if it was deleted
   */
  public RowState row(RowKey key, long version, Optional<ByteString> document) {
    return new RowState(new RowId(DOCUMENTS, key), version, document.map(this::entries));
  }

  private ByteString entries(ByteString document) {
    byte[] json = document.toByteArray();
    List<String> entries =
        indexes.stream()
            .flatMap(index -> index.entries(json).stream())
            .map(Reference::text)
            .toList();
    return ByteString.copyFrom(JsonValues.write(Map.of(ENTRIES, entries)));
  }

  @Override
  public Set<Reference> references(int table, ByteString json) {
    Set<Reference> references = new LinkedHashSet<>();
    for (Object entry : (List<?>) JsonValues.readObject(json.toByteArray()).get(ENTRIES)) {
      references.add(reference((String) entry));
    }
    return references;
  }

  @Override
  public Reference reference(String text) {
    return indexes.get(Integer.parseInt(text.substring(0, text.indexOf('/')))).link().parse(text);
  }

  /** Names the indexed fields that the database compares differently. */
  public List<String> collationWarnings() {
    List<String> warnings = new ArrayList<>();
    for (DocumentIndex index : indexes) {
      ViewIndex spec = index.spec();
      spec.fields().stream()
          .flatMap(
              field ->
                  documents
                      .flatMap(
                          type ->
                              Values.collationWarning(
                                  "the field " + field + " of index " + spec.name(),
                                  index.type(type, field)))
                      .stream())
          .forEach(warnings::add);
    }
    return warnings;
  }

  /** Counts the documents that are currently left out for a mistyped or oversized field. */
  public List<String> warnings(RowStore store) {
    List<Referring> scans = new ArrayList<>();
    for (DocumentIndex index : indexes) {
      for (RowKey omitted : List.of(DocumentIndex.MISTYPED, DocumentIndex.OVERSIZED)) {
        scans.add(new Referring(index.row(omitted), index.link(), "", false, MAX_COUNTED + 1));
      }
    }
    List<List<String>> found = store.referring(scans);
    return IntStream.range(0, scans.size())
        .filter(i -> !found.get(i).isEmpty())
        .mapToObj(i -> warning(scans.get(i), found.get(i)))
        .toList();
  }

  /** Why indexes leave out a document that has their fields. */
  public List<String> omissions(byte[] document) {
    List<String> omissions = new ArrayList<>();
    for (DocumentIndex index : indexes) {
      for (Reference entry : index.entries(document)) {
        if (List.of(DocumentIndex.MISTYPED, DocumentIndex.OVERSIZED).contains(entry.target())) {
          omissions.add(
              "index %s omits the document: %s"
                  .formatted(index.spec().name(), rules(index.spec(), entry.target())));
        }
      }
    }
    return omissions;
  }

  private String warning(Referring scan, List<String> entries) {
    ViewIndex index = indexes.get(scan.link().number()).spec();
    return String.format(
        Locale.ROOT,
        "index %s omits %s%,d %s document%s (first key: %s): %s",
        index.name(),
        entries.size() > MAX_COUNTED ? "more than " : "",
        Math.min(entries.size(), MAX_COUNTED),
        scan.target().key().sortKey(),
        entries.size() == 1 ? "" : "s",
        show(scan.link().key(entries.get(0))),
        rules(index, scan.target().key()));
  }

  private static String rules(ViewIndex index, RowKey reason) {
    List<String> rules = new ArrayList<>();
    if (reason.equals(DocumentIndex.OVERSIZED)) {
      rules.add("the indexed fields may have at most 1 KiB together");
      index
          .each()
          .ifPresent(
              list ->
                  rules.add(
                      String.format(
                          Locale.ROOT,
                          "%s at most %,d elements, whose entries have at most %d KiB",
                          list,
                          DocumentIndex.MAX_ELEMENTS,
                          DocumentIndex.MAX_ENTRIES_KIB)));
    } else {
      index.each().ifPresent(list -> rules.add(list + " must be a list"));
      for (String by : index.by()) {
        String name = index.isInElement(by) ? "each element's " + by : by;
        rules.add(name + " must be text, a number or a boolean");
      }
      if (index.each().isEmpty() && !index.by().isEmpty()) {
        rules.add("a list needs 'each'");
      }
      index
          .orderBy()
          .forEach(by -> rules.add(by.field() + " must be " + IndexOrder.describe(by.type())));
    }
    return String.join(", and ", rules)
        + (reason.equals(DocumentIndex.MISTYPED) ? "; an error value has no type" : "");
  }

  /** A document's key, for messages. */
  static String show(RowKey key) {
    return key.partitionKey() + (key.sortKey().isEmpty() ? "" : "/" + key.sortKey());
  }
}
