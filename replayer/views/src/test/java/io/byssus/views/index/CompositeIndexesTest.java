package io.byssus.views.index;

import static io.byssus.views.index.IndexesTest.refused;
import static io.byssus.views.index.MemoryIndex.query;
import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.byssus.keys.RowKey;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.Limits;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.kv.v1.MultiScanRequest;
import io.byssus.proto.kv.v1.MultiScanResponse;
import io.byssus.proto.views.v1.FindRequest;
import io.byssus.proto.views.v1.FindResponse;
import io.byssus.proto.views.v1.QueryRequest;
import io.byssus.tables.TableRecord.TooLarge;
import io.byssus.views.pipeline.RowIndexer;
import io.byssus.views.pipeline.RowIndexer.Changes;
import io.byssus.views.pipeline.RowState;
import io.byssus.views.pipeline.RowStore.RowWrite;
import io.byssus.views.spec.ViewNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The limits and errors of composite indexes, lists, merged values and filters. */
class CompositeIndexesTest {
  private static final String INDEXES =
      "[{name: two, by: [a, b]}, {name: tag, each: tags, by: tags, orderBy: {n: number desc}},"
          + " {name: text, orderBy: {s: text desc}}]";

  private final List<Integer> scanned = new ArrayList<>();
  private final MemoryIndex index =
      new MemoryIndex(INDEXES) {
        @Override
        public CompletableFuture<MultiScanResponse> multiScan(MultiScanRequest request) {
          MultiScanResponse.Builder all = super.multiScan(request).join().toBuilder();
          scanned.add(
              all.getResultsList().stream().mapToInt(r -> r.getPage().getRecordsCount()).sum());
          // The store leaves out results that do not fit into a response.
          all.getResultsBuilderList().stream()
              .skip(600)
              .forEach(r -> r.getErrorBuilder().setReason("OVERLOADED"));
          return CompletableFuture.completedFuture(all.build());
        }
      };

  @Test
  void invalidDefinitionsAreRefused() {
    refused("indexes: [{name: a, by: [a, [b]]}]", "a list is not a field");
    refused("indexes: [{name: a, by: [a, null]}]", "by: missing");
    refused("indexes: [{name: a, by: [a,b,c,d,e,f,g,h,i]}]", "at most 8 fields");
    refused("indexes: [{name: a, orderBy: [{a: text down}]}]", "number desc nulls first");
    refused("indexes: [{name: a, each: tags, by: tag}]", "no field uses the element");
    refused("document: {a: row.a}, indexes: [{name: a, each: b, by: b}]", "has no field b");
    refused("having: row.a = 1", "use == to compare");
  }

  @Test
  void aFindRequestHasTheFieldsOfAQueryRequest() {
    for (var field : FindRequest.getDescriptor().getFields()) {
      var same = QueryRequest.getDescriptor().findFieldByNumber(field.getNumber());
      assertEquals(
          List.of(field.getName(), field.getType()), List.of(same.getName(), same.getType()));
    }
    assertEquals(
        List.of(""),
        IndexQuery.of(FindRequest.newBuilder().setView("v").setIndex("i").setBy("").build())
            .request()
            .getByList());
  }

  @Test
  void listsBeyondTheLimitsAndOtherValuesAreCounted() {
    index.put(1, tagged(1, 1_000, ""));
    index.put(2, tagged(2, 1_001, ""));
    index.put(3, tagged(3, 300, "x".repeat(500)));
    index.put(4, "{\"tags\":\"0\"}");
    index.put(5, "{\"tags\":[[\"1\"],{\"a\":[]},null,0]}");
    index.put(6, "{\"s\":\"" + "\\u0000".repeat(1_024) + "\"}");
    index.put(
        new RowKey("k".repeat(Limits.MAX_VIEW_KEY_BYTES), ""),
        "{\"s\":\"" + "é".repeat(512) + "\"}");
    assertEquals(List.of("1", "5"), index.find(query("tag").addBy("0")));
    assertEquals(
        List.of(
            "index tag omits 2 mistyped documents (first key: 4)",
            "index tag omits 2 oversized documents (first key: 2)",
            "index text omits 1 oversized document (first key: 6)"),
        index.plan.warnings(index).stream().map(text -> text.replaceAll("\\): .*", ")")).toList());
  }

  @Test
  void aBatchWithManyChangesOfALongListFitsIntoTheStore() {
    List<RowState> changes =
        IntStream.rangeClosed(1, 100)
            .mapToObj(
                n ->
                    index.plan.row(
                        new RowKey("1", ""),
                        n,
                        Optional.of(ByteString.copyFromUtf8(tagged(n, 1_000, "")))))
            .toList();
    var indexer = new RowIndexer(index.plan, index);
    indexer.index(List.of(new Changes(changes.subList(0, 1), List.of(), false)));
    indexer.index(List.of(new Changes(changes.subList(99, 100), changes.subList(1, 99), false)));
    assertEquals(1_001, index.entries().count());
    assertEquals(List.of(100L), index.entries().map(RowWrite::version).distinct().toList());
  }

  @Test
  void aMergeReadsFewEntriesOfEachValue() {
    // The first 20 documents all have the same tag.
    IntStream.range(0, 5_000)
        .forEach(n -> index.put(n, "{\"n\":%d,\"tags\":[%d]}".formatted(n, n / 50)));
    FindResponse page = index.page(tags(100).setLimit(20)).join();
    assertEquals("4980", page.getDocuments(19).getPartitionKey());
    assertEquals(0, scanned.removeFirst(), "the first scan looks for omitted documents");
    assertTrue(
        scanned.size() <= 3 && scanned.stream().mapToInt(n -> n).sum() < 350, scanned::toString);
  }

  @Test
  void valuesThatShareAllDocumentsEndAPageEarly() {
    IntStream.range(0, 200).forEach(n -> index.put(n, tagged(n, 600, "")));
    assertTrue(index.page(tags(600).setLimit(200)).join().getScanLimitReached());
    assertEquals(
        IntStream.range(0, 200).mapToObj(n -> "" + (199 - n)).toList(),
        index.find(tags(600).setLimit(200)));
  }

  @Test
  void aCostlyFilterOrLargeDocumentsEndAPageEarly() {
    IntStream.range(0, 40).forEach(n -> index.put(n, tagged(n, 200, "")));
    var costly = query("text").setFilter("doc.tags.all(a, doc.tags.all(b, a != '')) && doc.n < 0");
    assertTrue(index.page(costly).join().getScanLimitReached());

    String large = "{\"a\":1,\"b\":1,\"text\":\"" + "x".repeat(1_000_000) + "\"}";
    IntStream.range(0, 9).forEach(n -> index.put(n, large));
    var all = query("two").addBy("1").addBy("1").setFilter("doc.a == 1");
    FindResponse page = index.page(all).join();
    assertTrue(page.getSerializedSize() <= 4 << 20);
    assertFalse(page.getNextPageToken().isEmpty());
    assertEquals(9, index.find(all).size());
  }

  @Test
  void listsAreNotRecheckedOnNetworkThreads() {
    index.put(1, tagged(1, 1_000, ""));
    List<Runnable> pending = new ArrayList<>();
    CompletableFuture<FindResponse> page =
        new IndexSearch(index, pending::add)
            .find(
                IndexQuery.of(tags(1).build()),
                new IndexedGeneration(
                    new ViewNames("test", "v", 7),
                    index.plan,
                    NamespaceEntry.getDefaultInstance()));
    assertFalse(page.isDone());
    while (!pending.isEmpty()) {
      pending.remove(0).run();
    }
    assertEquals(1, page.join().getDocumentsCount());
  }

  @Test
  void mistakesInQueriesAreNamed() {
    index.put(1, tagged(1, 1_000, ""));
    index.put(2, tagged(2, 1, ""));
    invalid(
        query("two").addBy("1"),
        "incomplete group of values; index two needs a value of a, then of b");
    invalid(tags(1_001), "selects 1001 values, but the limit is 1000");
    invalid(tags(1).setParams("{}"), "params is only allowed with a filter");
    invalid(tags(1).setScanLimit(10_001), "the limit is 10000");
    invalid(tags(1).setFilter("row.n > 1"), "variables doc and params");
    invalid(tags(1).setFilter("doc.m > 1"), "correct the name, or test it with has()");
    invalid(tags(1).setFilter("doc.n > params.min"), "params has no value for min");
    invalid(
        tags(1).setFilter("doc.n > params.min").setParams("[1]"), "params must be a JSON object");
    invalid(
        tags(1).setFilter("doc.n > params.min").setParams("{\"min\":\"1 || true\"}"),
        "fails on the document 2");
    invalid(tags(1).setFilter("doc.tags.all(a, doc.tags.all(b, a != ''))"), "cost limit");
    var first = tags(1).setFilter("doc.n > params.min").setParams("{\"min\":0}").setLimit(1);
    String token = index.page(first).join().getNextPageToken();
    invalid(first.setPageToken(token).setParams("{\"min\":1}"), "does not belong to this query");
  }

  @Test
  void anErrorObjectInADocumentFailsNoFilteredQuery() {
    String oversized = TooLarge.marker(2_000_000).toStringUtf8();
    String small = "{\"n\":1}";
    String document = "{\"s\":\"a\",\"one\":%s,\"many\":[%s]}";
    index.put(1, oversized);
    index.put(2, "{\"byssus_error\":\"DOCUMENT_FAILED\",\"reason\":\"too many rows\"}");
    index.put(3, document.formatted(oversized, small));
    index.put(4, document.formatted(small, oversized));
    index.put(5, document.formatted(small, small));

    assertEquals(List.of("4", "5"), index.find(query("text").setFilter("doc.one.n == 1")));
    assertEquals(
        List.of("3", "5"), index.find(query("text").setFilter("doc.many.all(m, m.n == 1)")));
    assertEquals(List.of("3", "4", "5"), index.find(query("text")));
    invalid(query("text").setFilter("doc.one.m == 1"), "fails on the document 4");
  }

  private void invalid(QueryRequest.Builder request, String expected) {
    Throwable thrown = assertThrows(RuntimeException.class, () -> index.page(request).join());
    var error =
        assertInstanceOf(
            ByssusException.class, thrown instanceof ByssusException ? thrown : thrown.getCause());
    assertEquals(ErrorCode.INVALID_REQUEST, error.code());
    assertTrue(error.getMessage().contains(expected), error::getMessage);
  }

  private static QueryRequest.Builder tags(int count) {
    return query("tag").addAllBy(IntStream.range(0, count).mapToObj(String::valueOf).toList());
  }

  private static String tagged(int n, int tags, String suffix) {
    return "{\"n\":%d,\"tags\":[%s]}"
        .formatted(
            n,
            IntStream.range(0, tags).mapToObj(i -> "\"" + i + suffix + "\"").collect(joining(",")));
  }
}
