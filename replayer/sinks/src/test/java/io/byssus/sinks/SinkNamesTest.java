package io.byssus.sinks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.keys.TableName;
import io.byssus.model.NamespaceNames;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SinkNamesTest {
  private static final SinkNames NAMES = new SinkNames("c", "mirror", 7);

  @Test
  void usualTablesHaveReadableNamespaces() {
    assertEquals(
        "_sink-7-mirror-sakila--film-actor",
        NAMES.namespace(new TableName("sakila", "film_actor")));
  }

  @Test
  void eachTableHasItsOwn() {
    List<TableName> tables =
        List.of(
            new TableName("a", "b_c"),
            new TableName("a_b", "c"),
            new TableName("a", "b__c"),
            new TableName("a", "b-c"),
            new TableName("a", "B_c"),
            new TableName("a", "Überweisung"),
            new TableName("a", "überweisung"),
            new TableName("a", "x".repeat(64)),
            new TableName("a", "x".repeat(63) + "y"));
    Set<String> names = new HashSet<>();
    for (TableName table : tables) {
      String name = NAMES.namespace(table);
      assertTrue(NamespaceNames.problem(name).isEmpty(), name);
      assertTrue(name.startsWith(NAMES.namespacePrefix()), name);
      assertTrue(names.add(name), name);
    }
  }
}
