package io.byssus.sinks.opensearch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.byssus.engine.feed.RowChange;
import io.byssus.keys.RowKey;
import io.byssus.opensearch.EmbeddedOpenSearch;
import io.byssus.sinks.NameTemplate;
import io.byssus.tables.TableRecord;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class SearchCopyTest {
  @Test
  void rowsAreReadExactlyAsTheyWereWrittenAndErrorsAreNoAbsence(@TempDir Path folder)
      throws Exception {
    try (var node = EmbeddedOpenSearch.start(folder)) {
      var server =
          new OpenSearchServer(
              new OpenSearchSpec(
                  node.url(),
                  Optional.empty(),
                  Optional.empty(),
                  Optional.empty(),
                  new NameTemplate(""),
                  Optional.empty()),
              secret -> secret);
      server.ask("PUT", "/rows-1", Map.of("aliases", Map.of("rows", Map.of())));
      Map<RowKey, ByteString> rows = new HashMap<>();
      List<RowChange> changes = new ArrayList<>();
      for (int i = 0; i < 70; i++) {
        RowKey key = RowKey.of(List.of("a/~é", "" + i));
        rows.put(
            key,
            ByteString.copyFromUtf8(
                "{\"z\":\"Zoë 🦪\",\"n\":1.1000000000000000000"
                    + i
                    + ",\"error\":{\"found\": true}}"));
        changes.add(
            new RowChange(
                key,
                new TableRecord.Written(key, rows.get(key), Optional.empty()),
                i,
                ByteString.EMPTY,
                0));
      }
      assertEquals(
          List.of(), new SearchIndex(server, "rows-1", "rows", false).write(changes).join());
      try (var copy = new SearchCopy(server, "rows-1")) {
        List<RowKey> keys = new ArrayList<>(rows.keySet());
        keys.add(5, RowKey.of(List.of("absent")));
        Map<RowKey, ByteString> read = new HashMap<>();
        copy.read(keys, true, read::put);
        assertEquals(rows, read);
        assertEquals(rows.keySet(), Set.copyOf(copy.nextKeys()));
        assertEquals(List.of(), copy.nextKeys());
        server.ask("POST", "/rows-1/_close", Map.of());
        assertTrue(
            assertThrows(IllegalStateException.class, () -> copy.read(keys, true, read::put))
                .getMessage()
                .contains("closed"));
      }
      assertTotalsNeedAMapping(server);
    }
  }

  /** The limits that the manual's page on types names. */
  private static void assertTotalsNeedAMapping(OpenSearchServer server) {
    List<String> totals =
        List.of("0", "987654321098765.43", "9".repeat(40), "9".repeat(40) + ".43", "\"NaN\"");
    assertEquals(totals.subList(0, 2), stored(server, "dynamic", Map.of(), totals));
    var total = Map.of("type", "double", "ignore_malformed", true);
    assertEquals(totals, stored(server, "mapped", Map.of("total", total), totals));
  }

  /** Writes each total as a document, and returns those that the index has. */
  private static List<String> stored(
      OpenSearchServer server, String alias, Map<String, Object> fields, List<String> totals) {
    String index = alias + "-1";
    server.ask(
        "PUT",
        "/" + index,
        Map.of("aliases", Map.of(alias, Map.of()), "mappings", Map.of("properties", fields)));
    List<RowChange> changes = new ArrayList<>();
    for (String total : totals) {
      RowKey key = RowKey.of(List.of(total));
      var row = ByteString.copyFromUtf8("{\"total\":" + total + "}");
      changes.add(
          new RowChange(
              key, new TableRecord.Written(key, row, Optional.empty()), 1, ByteString.EMPTY, 0));
    }
    new SearchIndex(server, index, alias, false).write(changes).join();
    List<String> stored = new ArrayList<>();
    try (var copy = new SearchCopy(server, index)) {
      copy.read(
          changes.stream().map(RowChange::key).toList(),
          true,
          (key, row) -> stored.add(row.toStringUtf8().replaceAll("\\{\"total\":|}", "")));
    }
    return stored;
  }
}
