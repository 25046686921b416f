package io.byssus.signals.spec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.Endpoints;
import io.byssus.definitions.Needs;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.signals.trial.DefinitionTrial;
import io.byssus.tables.ChangeSourceSpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The settings with which a definition reads a table. */
final class TableSourceTest {
  private static String yaml(String kind, String spec) {
    return "apiVersion: byssus/v1\nkind: %s\nmetadata: {name: test}\nspec: {%s}\n"
        .formatted(kind, spec);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          Signal  | from: shop                                          | table: missing
          Signal  | topic: a, table: shop.a                             | only allowed with 'from'
          Signal  | topic: a, from: View/a                              | only one of
          Signal  | from: View/a, table: shop.a                         | has only one table
          Signal  | from: Veiw/a                                        | did you mean View/a
          Signal  | from: View/a, changes: [upsert]                     | insert, update or delete
          Signal  | from: View/a, changes: [insert], time: event.at     | cannot be combined with 'changes'
          Signal  | from: View/a, history: [a.jsonl]                    | only allowed with 'topic'
          Signal  | topic: a, join: {from: View/a, latest: true, within: 1d} | only allowed with 'time'
          Segment | topic: a, while: row.ok                             | needs a table
          Segment | from: View/a, while: row.ok, lasts: 1d              | cannot be combined with 'while'
          Segment | topic: a, enter: event.ok                           | lasts: missing
          Segment | from: shop, table: shop.a, enter: source == 'a', lasts: 1d | there is no source 'a'
          """)
  void aContradictionIsRefused(String kind, String spec, String problem) {
    String message =
        assertThrows(RuntimeException.class, () -> Definitions.read(yaml(kind, spec))).getMessage();
    assertTrue(message.contains(problem), message);
  }

  @Test
  void tablesNeedPermissionsAndAppearInTheGraph() {
    SignalSpec spec =
        Definitions.readStored(
            yaml("Signal", "sources: [{from: shop, table: shop.a}, {from: Segment/b}]"),
            SignalSpec.KIND);
    assertEquals(List.of(Endpoints.table("shop", "shop.a")), SignalSpec.KIND.reads(spec));
    assertEquals(
        new Needs().serves("test").readsResults(new DefinitionName("Segment", "b")).toList(),
        SignalSpec.KIND.needs("test", spec).toList());

    Object source =
        Definitions.readStored(yaml("ChangeSource", "namespace: other"), ChangeSourceSpec.KIND);
    assertEquals(
        List.of("ChangeSource shop does not capture shop.a"),
        SignalSpec.KIND.warnings(spec, Map.of(new DefinitionName("ChangeSource", "shop"), source)));
  }

  @Test
  void samplesCanStandForRowsButNotForChanges() {
    String table = "from: shop, table: shop.a";
    SignalSpec rows = Definitions.readStored(yaml("Signal", table), SignalSpec.KIND);
    assertEquals(Optional.empty(), DefinitionTrial.whyNot(rows));
    assertEquals(List.of("shop.a"), DefinitionTrial.sampled(rows));
    SignalSpec changes =
        Definitions.readStored(yaml("Signal", table + ", changes: [insert]"), SignalSpec.KIND);
    assertTrue(DefinitionTrial.whyNot(changes).orElseThrow().contains("shop.a"));
  }
}
