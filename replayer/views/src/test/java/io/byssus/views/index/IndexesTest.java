package io.byssus.views.index;

import static io.byssus.views.index.MemoryIndex.query;
import static io.byssus.views.index.MemoryIndex.spec;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.clustermap.ClusterImage;
import io.byssus.keys.RowKey;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.Limits;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.internal.v1.ClusterMap;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.kv.v1.Consistency;
import io.byssus.proto.kv.v1.MultiGetRequest;
import io.byssus.proto.kv.v1.MultiGetResponse;
import io.byssus.proto.kv.v1.ResultCondition.Code;
import io.byssus.proto.views.v1.QueryRequest;
import io.byssus.runtime.config.ConfigException;
import io.byssus.tables.LargeValues;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class IndexesTest {
  private static final String INDEXES =
      "[{name: n, by: g, orderBy: {v: number}}, {name: g, by: g}, {name: t, orderBy: {t: time}},"
          + " {name: s, orderBy: {s: text}}]";

  private final MemoryIndex index = new MemoryIndex(INDEXES);

  @Test
  void anEmptyListOfIndexesChangesNothing() {
    assertEquals(spec("partitions: 4"), spec("indexes: []"));
  }

  @Test
  void invalidIndexesAreRefused() {
    refused("indexes: [{name: a}]", "needs 'by', 'orderBy' or both");
    refused("indexes: [{name: a, orderBy: []}]", "needs 'by', 'orderBy' or both");
    refused("indexes: [{name: a, orderBy: null}]", "needs 'by', 'orderBy' or both");
    refused("indexes: [{name: a, orderBy: {}}]", "one field with its type");
    assertEquals(
        1,
        assertThrows(ConfigException.class, () -> spec("indexes: [{name: a, orderBy: a}]"))
            .problems()
            .size());
    refused("indexes: [{by: a}]", "name: missing");
    refused("indexes: [{name: a, by: a}, {name: a, by: b}]", "two indexes are named a");
    refused("indexes: [{name: a, by: a..b}]", "is not a field");
    refused("indexes: [{name: a, orderBy: {a: int}}]", "number, text or time");
    refused("indexes: [{name: a, orderBy: {a: text, b: text}}]", "one field with its type");
    refused("indexes: [" + "{name: a, by: a},".repeat(6) + "]", "at most 5 indexes");
    refused("document: {a: row.a}, indexes: [{name: a, by: b}]", "the document has no field b");
  }

  static void refused(String settings, String expected) {
    String problems =
        assertThrows(ConfigException.class, () -> spec(settings)).problems().toString();
    assertTrue(problems.contains(expected), problems);
  }

  @Test
  void invalidDatesAndEpochMillisecondsAreOrderedAmongTimes() {
    List<String> times =
        List.of(
            "\"0000-00-00T00:00:00Z\"",
            "-1",
            "\"1970-01-01\"",
            "1",
            "\"2021-01-31T23:59:59.999999\"",
            "\"2021-02-00\"",
            "\"1612137600000\"",
            "\"2021-02-01 00:00:00.000001\"",
            "\"2021-02-31\"",
            "\"2021-03-01T00:00:00Z\"",
            "\"+10000-01-01T00:00:00Z\"");
    for (int i = 0; i < times.size(); i++) {
      index.put(times.size() - i, "{\"t\":" + times.get(i) + "}");
    }
    assertEquals(ids(times.size()), index.find(query("t").setReverse(true)));
    assertEquals(
        List.of("5"), index.find(query("t").setFrom("2021-02-01").setThrough("2021-02-01")));
    assertEquals(
        List.of("9", "8", "7", "6"), index.find(query("t").setFrom("0").setTo("1612137600000")));
  }

  @Test
  void omittedDocumentsAreCountedUntilTheyAreCorrected() {
    index.put(1, "{\"g\":\"a\",\"v\":\"many\"}");
    index.put(2, "{\"g\":\"a\",\"v\":[1]}");
    index.put(3, "{\"g\":\"a\",\"v\":null}");
    index.put(4, "{\"s\":\"" + "é".repeat(513) + "\"}");
    index.put(5, "{\"t\":\"yesterday\"}");
    index.put(6, "{\"s\":\"\\ud800\"}");
    assertEquals(
        List.of(
            "index n omits 2 mistyped documents (first key: 1)",
            "index t omits 1 mistyped document (first key: 5)",
            "index s omits 1 mistyped document (first key: 6)",
            "index s omits 1 oversized document (first key: 4)"),
        index.plan.warnings(index).stream().map(text -> text.replaceAll("\\): .*", ")")).toList());
    assertEquals(List.of("3"), index.find(query("n").addBy("a")));
    IntStream.rangeClosed(1, 6).forEach(id -> index.put(id, id < 3 ? null : "{}"));
    assertEquals(List.of(), index.plan.warnings(index));
  }

  @Test
  void pagesAreIncompleteWhileAnErrorValueHidesADocument() {
    String error = LargeValues.ERROR.toJson();
    index.put(1, "{\"g\":\"a\",\"v\":1,\"x\":" + error + "}");
    assertEquals(Code.INCOMPLETE, condition(query("n").addBy("a").setFilter("doc.x != 1")));
    for (String unknown :
        List.of(error, "{\"g\":\"a\",\"v\":" + error + "}", "{\"v\":2,\"g\":" + error + "}")) {
      index.put(2, unknown);
      assertEquals(List.of("1"), index.find(query("n").addBy("a")));
      assertEquals(Code.INCOMPLETE, condition(query("n").addBy("a")));
      index.put(2, "{\"g\":\"b\"}");
      assertEquals(Code.CODE_UNSPECIFIED, condition(query("n").addBy("a").setFilter("doc.v == 1")));
    }
  }

  private Code condition(QueryRequest.Builder request) {
    return index.page(request).join().getResultCondition().getCode();
  }

  @Test
  void nullFollowsEveryTextAndSatisfiesNoBound() {
    String highest = Character.toString(Character.MAX_CODE_POINT);
    index.put(1, "{\"s\":null}");
    index.put(2, "{\"s\":\"" + highest.repeat(5) + "\"}");
    index.put(3, "{\"s\":\"" + highest.repeat(4) + "1\"}");
    index.put(4, "{\"s\":\"" + highest + "\"}");
    index.put(5, "{\"s\":\"\"}");
    index.put(6, "{}");
    assertEquals(List.of("5", "4", "3", "2", "1", "6"), index.find(query("s").setLimit(1)));
    assertEquals(List.of("4", "3", "2"), index.find(query("s").setAbove("")));
    assertEquals(List.of("5", "4", "3", "2"), index.find(query("s").setThrough(highest.repeat(9))));
  }

  @Test
  void theLongestKeyAndValueFitIntoAnEntry() {
    String key = "k".repeat(Limits.MAX_VIEW_KEY_BYTES);
    index.put(new RowKey(key, ""), "{\"s\":\"" + "\\u0000".repeat(1_024) + "\"}");
    assertEquals(List.of(key), index.find(query("s")));
  }

  @Test
  void documentsThatDoNotFitIntoOneResponseFollowInLaterPages() {
    String large = "{\"g\":true,\"text\":\"" + "x".repeat(1_000_000) + "\"}";
    IntStream.rangeClosed(1, 8).forEach(id -> index.put(id, large));
    assertEquals(ids(8), index.find(query("g").addBy("true")));
  }

  @Test
  void anEmptyPageCountsTowardsTheQuotaAndTheReadDefaultsApply() {
    List<MultiGetRequest> charged = new ArrayList<>();
    var metered =
        new MemoryIndex(INDEXES) {
          @Override
          public CompletableFuture<MultiGetResponse> multiGet(MultiGetRequest request) {
            charged.add(request);
            return super.multiGet(request);
          }
        };
    NamespaceEntry.Builder namespace = NamespaceEntry.newBuilder();
    namespace.getQuotaBuilder().setUnitsPerSecond(1);
    namespace.getReadDefaultsBuilder().setConsistency(Consistency.LINEARIZABLE);
    assertEquals(0, metered.page(query("s"), namespace.build()).join().getDocumentsCount());
    assertEquals("_view-v-7", charged.get(0).getNamespace());
    assertEquals(Consistency.LINEARIZABLE, charged.get(0).getOptions().getConsistency());
  }

  @Test
  void mistakesInQueriesAreNamed() {
    index.put(1, "{\"g\":\"a\",\"v\":1}");
    index.put(2, "{\"g\":\"a\",\"v\":2}");
    String token = index.page(query("n").addBy("a").setLimit(1)).join().getNextPageToken();
    assertEquals(
        Optional.of(7),
        IndexQuery.of(query("n").addBy("a").setPageToken(token).build()).generation());
    invalid(query("x"), "whose serving generation has [n, g, t, s]");
    invalid(query("n"), "by is missing; index n needs a value of g");
    invalid(query("t").addBy(""), "by is not allowed");
    invalid(query("g").addBy("a").setTo("1"), "to is not allowed");
    invalid(query("n").addBy("a").setFrom("ten"), "ordered by v, which is a number");
    invalid(query("t").setAbove("2026-13-01"), "ordered by t, which is a time");
    invalid(query("t").setTo("2026"), "to is '2026', which is too small for milliseconds");
    invalid(query("t").setFrom("20260329"), "write a time, such as 2026-03-29");
    invalid(query("t").setThrough("1774751400"), "If t holds years or seconds");
    invalid(query("s").setLimit(1_001), "the limit is 1000");
    invalid(query("s").setFrom("x".repeat(1_025)), "the limit is 1024");
    invalid(query("s").setPageToken("?"), "does not belong to this query");
    invalid(query("n").addBy("b").setPageToken(token), "does not belong to this query");
    invalid(query("n").addBy("a").setReverse(true).setPageToken(token), "does not belong");
  }

  private void invalid(QueryRequest.Builder request, String expected) {
    ByssusException error = assertThrows(ByssusException.class, () -> index.page(request).join());
    assertEquals(ErrorCode.INVALID_REQUEST, error.code());
    assertTrue(error.getMessage().contains(expected), error::getMessage);
  }

  @Test
  void aDocumentThatHasMovedIsReturnedOnceAtItsNewPlaceBeforeItIsIndexedAgain() {
    var prices = new MemoryIndex("[{name: price, orderBy: {price: number}}]");
    for (int id = 1; id <= 4; id++) {
      prices.put(id, "{\"price\":" + id * 10 + "}");
    }
    prices.documents.put(new RowKey("1", ""), "{\"price\":35}");

    assertEquals(List.of("2", "3", "1", "4"), prices.find(MemoryIndex.query("price")));
    assertEquals(
        List.of("4", "1", "3", "2"), prices.find(MemoryIndex.query("price").setReverse(true)));
    assertEquals(List.of("2", "3"), prices.find(MemoryIndex.query("price").setThrough("30")));

    var first = prices.page(MemoryIndex.query("price").setLimit(2)).join();
    prices.put(1, "{\"price\":35}");
    assertEquals(1, first.getDocumentsCount());
    assertEquals("2", first.getDocuments(0).getPartitionKey());
    var rest =
        prices.page(MemoryIndex.query("price").setPageToken(first.getNextPageToken())).join();
    assertEquals(
        List.of("3", "1", "4"),
        rest.getDocumentsList().stream().map(found -> found.getPartitionKey()).toList());
  }

  @Test
  void aTokenKeepsItsGenerationUntilThatIsRemoved() {
    ClusterMap.Builder map = ClusterMap.newBuilder();
    map.addNamespacesBuilder().getRulesBuilder().setNamespaceId(1).setName("_view-v-7");
    map.addNamespacesBuilder()
        .setServedAs("v")
        .getRulesBuilder()
        .setNamespaceId(2)
        .setName("_view-v-8");
    var generations =
        new IndexedGenerations(
            () -> ClusterImage.of(map.build()),
            view -> Generation.newBuilder().setState(GenerationState.BUILDING).build(),
            (view, number) ->
                Optional.of(
                    Generation.newBuilder()
                        .setYaml(MemoryIndex.yaml("indexes: " + INDEXES))
                        .build()),
            Runnable::run);
    assertEquals(8, generations.find("v", Optional.empty()).join().names().generation());
    assertEquals(7, generations.find("v", Optional.of(7)).join().names().generation());
    map.removeNamespaces(0);
    assertEquals(ErrorCode.GENERATION_NOT_KEPT, code(generations.find("v", Optional.of(7))));
    assertEquals(ErrorCode.NAMESPACE_NOT_FOUND, code(generations.find("new", Optional.empty())));
  }

  private static ErrorCode code(CompletableFuture<?> failed) {
    Throwable cause = assertThrows(CompletionException.class, failed::join).getCause();
    return assertInstanceOf(ByssusException.class, cause).code();
  }

  private static List<String> ids(int count) {
    return IntStream.rangeClosed(1, count).mapToObj(String::valueOf).toList();
  }
}
