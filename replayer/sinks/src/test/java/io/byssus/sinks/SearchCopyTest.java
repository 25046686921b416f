package io.byssus.sinks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.byssus.opensearch.EmbeddedOpenSearch;
import io.byssus.tables.RowKey;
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
              new SinkSpec.OpenSearch(
                  node.url(),
                  Optional.empty(),
                  Optional.empty(),
                  Optional.empty(),
                  "",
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
        copy.read(keys, read::put);
        assertEquals(rows, read);
        assertEquals(rows.keySet(), Set.copyOf(copy.nextKeys()));
        assertEquals(List.of(), copy.nextKeys());
        server.ask("POST", "/rows-1/_close", Map.of());
        assertTrue(
            assertThrows(IllegalStateException.class, () -> copy.read(keys, read::put))
                .getMessage()
                .contains("closed"));
      }
    }
  }
}
