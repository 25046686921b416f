package io.byssus.sinks.opensearch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.definitions.family.Ownership;
import io.byssus.engine.feed.RowChange;
import io.byssus.engine.feed.RowChanges;
import io.byssus.engine.feed.Sweep;
import io.byssus.engine.feed.TablePartition;
import io.byssus.keys.TableName;
import io.byssus.opensearch.EmbeddedOpenSearch;
import io.byssus.sinks.ModelTable;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class DeleteRetentionTest {
  private static final TableName TABLE = new TableName("shop", "orders");

  @TempDir static Path folder;
  private static EmbeddedOpenSearch node;
  private static SearchClient client;
  private static OpenSearchServer search;

  @BeforeAll
  static void start() throws Exception {
    node = EmbeddedOpenSearch.start(folder);
    client = new SearchClient(node.url());
    search = client.server;
  }

  @AfterAll
  static void stop() throws Exception {
    node.close();
  }

  @Test
  void theWeekOfEarlierReleasesIsShortenedWhichFreesHeap() {
    var table = new ModelTable(1);
    var from = new TablePartition(TABLE, 0, 1, false, false);
    var ownership = Ownership.of("id", "test");
    var retention = new DeleteRetention(Optional.empty());
    try (var target =
        new OpenSearchTarget(search, 3, () -> ownership, retention, name -> "heap", false)) {
      List<RowChange> rows = IntStream.range(0, 20_000).mapToObj(i -> table.put(i, "a")).toList();
      target.write(from, new RowChanges(rows)).join();
      target.sweep(from, new Sweep(20_000, List.of())).join();
      assertEquals(0, client.count("/heap-3", "a"));
      search.ask("PUT", "/heap-3/_settings", Map.of("index.gc_deletes", "604800s"));
      assertTrue(settings("heap-3").contains("gc_deletes=604800s"));
      long before = versionMapBytes();

      await()
          .until(
              () ->
                  target.serve(Set.of(TABLE)).isEmpty()
                      && settings("heap-3").contains("gc_deletes=300s"));
      assertEquals(Map.of("index.gc_deletes", "300s"), retention.settings());

      // The period also applies to existing markers. The test shortens it to one second.
      search.ask("PUT", "/heap-3/_settings", Map.of("index.gc_deletes", "1s"));
      await().until(() -> versionMapBytes() < before / 100);
      System.out.printf("20000 deletions: %d bytes, then %d%n", before, versionMapBytes());

      search.ask("PUT", "/heap-3/_settings", Map.of("index.gc_deletes", "7d"));
      new DeleteRetention(Optional.empty()).shorten(search, "heap-3");
      assertFalse(settings("heap-3").contains("gc_deletes=300s"));
    }
  }

  private static long versionMapBytes() {
    search.ask("POST", "/heap-3/_refresh", Map.of());
    Object value = search.ask("GET", "/heap-3/_stats/segments", Map.of()).body();
    for (String field : List.of("_all", "total", "segments", "version_map_memory_in_bytes")) {
      value = ((Map<?, ?>) value).get(field);
    }
    return (Long) value;
  }

  private static String settings(String index) {
    return search.ask("GET", "/" + index + "/_settings", Map.of()).body().toString();
  }

  private static ConditionFactory await() {
    return Awaitility.await().atMost(Duration.ofMinutes(2)).pollInterval(Duration.ofMillis(200));
  }
}
