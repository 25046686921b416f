package io.byssus.sinks.opensearch;

import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.byssus.definitions.family.Ownership;
import io.byssus.engine.feed.RefusedRow;
import io.byssus.engine.feed.RowChange;
import io.byssus.engine.feed.RowChanges;
import io.byssus.engine.feed.SinkTarget;
import io.byssus.engine.feed.Sweep;
import io.byssus.engine.feed.TablePartition;
import io.byssus.keys.RowKey;
import io.byssus.keys.TableName;
import io.byssus.opensearch.EmbeddedOpenSearch;
import io.byssus.ports.FreePorts;
import io.byssus.sinks.Clusters;
import io.byssus.sinks.SinkTargetContract;
import io.byssus.tables.TableRecord;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class OpenSearchTargetTest implements SinkTargetContract {
  private static final Optional<Duration> WEEK = Optional.of(Duration.ofDays(7));
  private static final TablePartition FIRST = new TablePartition(TABLE, 0, 1, false, false);
  private static final TablePartition LATER = new TablePartition(TABLE, 0, 1, true, false);

  @TempDir private static Path folder;
  private static EmbeddedOpenSearch node;
  private static OpenSearchServer direct;
  private static int generations;

  private int generation;
  private SinkTarget target;

  @BeforeAll
  static void start() throws Exception {
    node = EmbeddedOpenSearch.start(folder);
    direct = new SearchClient(node.url()).server;
  }

  @AfterAll
  static void stop() throws Exception {
    node.close();
  }

  @BeforeEach
  void open() {
    generation = ++generations;
    target = target(node.url(), generation);
  }

  @AfterEach
  void close() {
    target.close();
  }

  private static OpenSearchTarget target(String url, int generation) {
    // All generations are untagged, as those of earlier releases are.
    Map<Integer, Ownership.Entry> stored = new TreeMap<>();
    IntStream.range(0, 1_000).forEach(number -> stored.put(number, new Ownership.Entry("", false)));
    var ownership = new Ownership(Ownership.of("id", "test").lineage(), "test", stored);
    return target(url, generation, ownership, "search-");
  }

  private static OpenSearchTarget target(
      String url, int generation, Ownership ownership, String prefix) {
    return new OpenSearchTarget(
        new SearchClient(url).server,
        generation,
        () -> ownership,
        new DeleteRetention(WEEK),
        table -> prefix + table.table(),
        false);
  }

  private String index() {
    return "search-orders-" + generation;
  }

  @Override
  public SinkTarget target() {
    // Documents are JSON objects: the contract's texts are put into a field of one.
    return new SinkTarget() {
      @Override
      public CompletableFuture<List<RefusedRow>> write(TablePartition from, RowChanges changes) {
        return target.write(
            from,
            new RowChanges(changes.latest().stream().map(OpenSearchTargetTest::asObject).toList()));
      }

      @Override
      public CompletableFuture<Void> sweep(TablePartition from, Sweep sweep) {
        return target.sweep(from, sweep);
      }

      @Override
      public void close() {}
    };
  }

  private static RowChange asObject(RowChange row) {
    return row.state() instanceof TableRecord.Written written
        ? row(row.key(), "{\"text\":\"" + written.row().toStringUtf8() + "\"}", row.offset())
        : row;
  }

  @Override
  public Map<String, String> held() {
    direct.ask("POST", "/" + index() + "/_refresh", Map.of());
    Map<?, ?> found =
        (Map<?, ?>) direct.ask("GET", "/" + index() + "/_search", Map.of()).body().get("hits");
    Map<String, String> held = new TreeMap<>();
    for (Object hit : (List<?>) found.get("hits")) {
      Map<?, ?> fields = (Map<?, ?>) hit;
      held.put("" + fields.get("_id"), "" + ((Map<?, ?>) fields.get("_source")).get("text"));
    }
    return held;
  }

  private static RowChange row(RowKey key, String json, long offset) {
    return new RowChange(
        key,
        new TableRecord.Written(key, ByteString.copyFromUtf8(json), Optional.empty()),
        offset,
        ByteString.EMPTY,
        0);
  }

  private static RowChange row(String id, String json, long offset) {
    return row(RowKey.of(List.of(id)), json, offset);
  }

  private List<RefusedRow> write(TablePartition from, RowChange... rows) {
    return target.write(from, new RowChanges(List.of(rows))).join();
  }

  private String failure(TablePartition from) {
    return assertThrows(
            CompletionException.class, () -> write(from, row("1", "{\"text\":\"late\"}", 50)))
        .getCause()
        .getMessage();
  }

  @Test
  void aDocumentThatDoesNotFitIsRefusedWithTheReasonAndItsOlderStateGoes() {
    write(FIRST, row("1", "{\"text\":\"old\",\"n\":1}", 0), row("2", "{\"text\":\"b\"}", 1));
    List<RefusedRow> refused =
        write(
            FIRST, row("1", "{\"text\":\"new\",\"n\":\"x\"}", 2), row("3", "{\"text\":\"c\"}", 3));
    assertEquals(1, refused.size());
    assertEquals(2, refused.get(0).row().offset());
    String why = refused.get(0).why();
    assertTrue(why.startsWith("OpenSearch rejected the document: failed to parse field [n]"), why);
    assertEquals("old", held().get("1"));
    target.discard(FIRST, List.of(refused.get(0).row())).join();
    assertEquals(Map.of("2", "b", "3", "c"), held());
    String alias = "byssus-test-" + generation + "-search-orders";
    var replayed = List.of(row("1", "{\"text\":\"replayed\"}", 2));
    assertEquals(List.of(), new SearchIndex(direct, index(), alias, true).write(replayed).join());
    assertEquals("replayed", held().get("1"));
  }

  @Test
  void aTableOfTheSameNameInAnotherDatabaseDoesNotShareTheIndex() {
    write(FIRST, row("1", "{\"text\":\"a\"}", 0));
    var other = new TablePartition(new TableName("archive", TABLE.table()), 0, 1, false, false);
    assertTrue(failure(other).contains("holds a table other than archive.orders"));
    target.close();
    target = target(node.url(), generation);
    assertTrue(failure(other).contains("holds a table other than archive.orders"));
    write(FIRST, row("2", "{\"text\":\"b\"}", 1));
    assertEquals(Map.of("1", "a", "2", "b"), held());
  }

  @Test
  void aKeyThatIsTooLongForOpenSearchIsRefusedAlone() {
    List<RefusedRow> refused =
        write(FIRST, row("x".repeat(513), "{}", 0), row("a/b", "{\"text\":\"slash\"}", 1));
    assertEquals(
        "the OpenSearch document id has 513 bytes; the limit is 512", refused.get(0).why());
    assertEquals(Map.of("a~1b", "slash"), held());
  }

  @Test
  void manyLargeDocumentsAreSentInParts() {
    String text = "x".repeat(1 << 20);
    RowChange[] rows = new RowChange[12];
    for (int i = 0; i < rows.length; i++) {
      rows[i] = row("" + i, "{\"text\":\"" + text + "\"}", i);
    }
    assertEquals(List.of(), write(FIRST, rows));
    direct.ask("POST", "/" + index() + "/_refresh", Map.of());
    assertEquals(12L, direct.ask("GET", "/" + index() + "/_count", Map.of()).body().get("count"));
  }

  @Test
  void anIndexThatForgetsDeletionsTooSoonIsNotWrittenTo() {
    write(FIRST, row("1", "{\"text\":\"a\"}", 0));
    direct.ask("PUT", "/" + index() + "/_settings", Map.of("index.gc_deletes", "10m"));
    target.close();
    target = target(node.url(), generation);
    assertEquals(
        "index "
            + index()
            + " remembers deletions for only 10m, so a repeated write could restore deleted"
            + " documents: set its index.gc_deletes to 604800s, or lower rememberDeletes in"
            + " the sink",
        failure(LATER));
    direct.ask("PUT", "/" + index() + "/_settings", Map.of("index.gc_deletes", "7d"));
    write(LATER, row("1", "{\"text\":\"b\"}", 1));
    assertEquals(Map.of("1", "b"), held());
  }

  @Test
  void anIndexThatWasDeletedIsNotMadeAnewWithAPartOfItsDocuments() {
    write(FIRST, row("1", "{\"text\":\"a\"}", 0));
    direct.ask("DELETE", "/" + index(), Map.of());
    String deleted =
        "index " + index() + " was deleted with its documents; delete the sink and apply it again";
    assertEquals(deleted, failure(LATER));
    target.close();
    target = target(node.url(), generation);
    assertEquals(deleted, failure(LATER));
  }

  @Test
  void aClosedIndexStallsWritesAndDeletions() {
    write(FIRST, row("1", "{\"text\":\"a\"}", 0), row("2", "{\"text\":\"b\"}", 1));
    direct.ask("POST", "/" + index() + "/_close", Map.of());
    assertTrue(failure(LATER).contains("index_closed_exception"));
    assertThrows(CompletionException.class, () -> write(LATER, deletion("2", 51)));
    direct.ask("POST", "/" + index() + "/_open", Map.of());
    assertEquals(List.of(), write(LATER, row("1", "{\"text\":\"c\"}", 50), deletion("2", 51)));
    assertEquals(Map.of("1", "c"), held());
  }

  @ParameterizedTest
  @ValueSource(strings = {"index.default_pipeline", "index.final_pipeline"})
  void aMissingPipelineIsLeftToTheOutageGuardAndDeletesNothing(String setting) {
    write(FIRST, row("1", "{\"text\":\"a\"}", 0));
    direct.ask("PUT", "/" + index() + "/_settings", Map.of(setting, "absent"));
    RefusedRow refused = write(LATER, row("1", "{}", 50)).get(0);
    assertTrue(refused.byTarget() && refused.why().contains("pipeline with id [absent] does not"));
    assertEquals(Map.of("1", "a"), held());
  }

  @Test
  void documentsThatLuceneOrTheMappingCannotHoldAreDeadLetters() {
    write(FIRST, row("1", "{\"text\":\"a\",\"object\":{\"a\":1}}", 0));
    direct.ask(
        "PUT",
        "/" + index() + "/_mapping",
        Map.of("properties", Map.of("tag", Map.of("type", "keyword"))));
    String fields =
        IntStream.range(0, 1_100).mapToObj(i -> "\"f" + i + "\":1").collect(joining(",", "{", "}"));
    List<RefusedRow> refused =
        write(
            LATER,
            row("2", "{\"tag\":\"" + "x".repeat(40_000) + "\"}", 1),
            row("3", fields, 2),
            row("4", "{\"mixed\":[1,\"x\"]}", 3),
            row("5", "{\"object\":1}", 4),
            row("6", "{\"_id\":1}", 5),
            row("7", "{\"both\":[1,{\"a\":1}]}", 6),
            row("8", "{\"\":1}", 7),
            row("9", "{\"deep\":".repeat(30) + "1" + "}".repeat(30), 8));
    assertEquals(8, refused.size(), refused::toString);
    assertEquals(Map.of("1", "a"), held());
  }

  @Test
  void deletionsInADeletedIndexFailAndLeaveNoIndexAfterRemoval() {
    write(FIRST, row("1", "{\"text\":\"a\"}", 0));
    direct.ask("DELETE", "/" + index(), Map.of());
    Throwable failure =
        assertThrows(CompletionException.class, () -> write(LATER, deletion("1", 1)));
    assertTrue(failure.getMessage().contains("was deleted"), failure.getMessage());
    ((OpenSearchTarget) target).remove();
    assertEquals(Map.of(), direct.ask("GET", "/byssus-test-" + generation + "-*", Map.of()).body());
  }

  private static RowChange deletion(String id, long offset) {
    RowKey key = RowKey.of(List.of(id));
    return new RowChange(key, new TableRecord.Deleted(key), offset, ByteString.EMPTY, 0);
  }

  @Test
  void readersAreLedToTheGenerationThatServes() {
    write(FIRST, row("1", "{\"text\":\"old\"}", 0));
    awaitAlias(target);
    assertEquals(Set.of(index()), led());
    generation = ++generations;
    try (OpenSearchTarget later = target(node.url(), generation)) {
      later.write(FIRST, new RowChanges(List.of(row("1", "{\"text\":\"new\"}", 0)))).join();
      awaitAlias(later);
      assertEquals(Set.of(index()), led());
      later.remove();
      later.remove();
      assertEquals(404, direct.ask("GET", "/" + index(), Map.of(), 404).status());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "original"})
  void onlyATakeOverGivesAClusterTheAliasAndIndexOfAnother(String creator) {
    Ownership original =
        creator.isEmpty()
            ? Ownership.of("original", "test")
            : Clusters.tagging(creator, generation);
    Ownership drill = Clusters.restored(Map.entry(generation, creator), generation + 10_000, false);
    Ownership successor =
        Clusters.restored(Map.entry(generation, creator), generation + 10_000, true);
    String prefix = "shared" + creator + "-";
    try (var first = target(node.url(), generation, original, prefix);
        var namesake =
            target(node.url(), generation, Clusters.tagging("other", generation), prefix);
        var rehearsed = target(node.url(), generation + 10_000, drill, prefix);
        var rebuilt = target(node.url(), generation + 10_000, successor, prefix);
        var inherited = target(node.url(), generation, successor, prefix)) {
      var rows = new RowChanges(List.of(row("1", "{}", 0)));
      List.of(first, namesake, rebuilt).forEach(each -> each.write(FIRST, rows).join());
      Awaitility.await()
          .until(() -> first.serve(Set.of(TABLE)).isEmpty() && !named(prefix + "orders").isEmpty());
      Set<String> originals = named(prefix + "orders");
      assertTrue(rehearsed.indexOfAnotherCluster().isPresent());
      for (SinkTarget other : List.of(namesake, rehearsed)) {
        Awaitility.await().until(() -> other.serve(Set.of(TABLE)).contains("another cluster"));
      }
      namesake.remove();
      assertEquals(originals, named(prefix + "orders"));

      Set<String> own = Set.of(prefix + "orders-" + (generation + 10_000) + "-" + successor.tag());
      Awaitility.await()
          .until(
              () -> rebuilt.serve(Set.of(TABLE)).isEmpty() && named(prefix + "orders").equals(own));
      inherited.remove();
      assertEquals(own, named(prefix + "*"));
    }
  }

  @Test
  void theAliasOfADeletedUntaggedGenerationIsTakenAfterTheAdvisedStep() {
    direct.ask("PUT", "/kept-orders-7", Map.of("aliases", Map.of("kept-orders", Map.of())));
    try (var again = target(node.url(), generation, Clusters.tagging("id", generation), "kept-")) {
      again.write(FIRST, new RowChanges(List.of(row("1", "{}", 0)))).join();
      Awaitility.await().until(() -> again.serve(Set.of(TABLE)).contains("DELETE /kept-orders-7"));
      direct.ask("DELETE", "/kept-orders-7", Map.of());
      Awaitility.await().atMost(1, MINUTES).until(() -> again.serve(Set.of(TABLE)).isEmpty());
      assertEquals(1, named("kept-orders").size());
    }
  }

  private static Set<String> named(String pattern) {
    OpenSearchServer.Answer answer = direct.ask("GET", "/" + pattern, Map.of(), 404);
    return answer.found() ? answer.body().keySet() : Set.of();
  }

  private void awaitAlias(SinkTarget serving) {
    Awaitility.await()
        .until(() -> serving.serve(Set.of(TABLE)).isEmpty() && led().equals(Set.of(index())));
  }

  private static Set<String> led() {
    OpenSearchServer.Answer answer = direct.ask("GET", "/_alias/search-orders", Map.of(), 404);
    return answer.found() ? answer.body().keySet() : Set.of();
  }

  @Test
  void oneThatIsAwayIsNamed() throws Exception {
    String nobody = "http://127.0.0.1:" + FreePorts.nextUntilExit();
    target.close();
    target = target(nobody, generation);
    String message = failure(FIRST);
    assertTrue(message.startsWith("OpenSearch at " + nobody + " cannot be reached"), message);
  }
}
