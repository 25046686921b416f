package io.byssus.views.spec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.runtime.config.ConfigException;
import io.byssus.runtime.config.ConfigProblem;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.namespace.NamespaceOrigin;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ViewSpecTest {
  private static final String VIEW =
      """
      apiVersion: byssus/v1
      kind: View
      metadata: {name: films}
      spec:
        from: sakila
        table: sakila.film
      """;

  @Test
  void aViewIsATreeOfTables() {
    ViewSpec view =
        read(
            """
              where: row.length > 60
              joins:
                - {name: language, one: sakila.language, by: language_id}
                - many: sakila.film_actor
                  by: film_id
                  orderBy: actor_id
                  limit: 3
                  joins: [{from: people, one: people.actor, by: actor_id}]
              document:
                title: row.title
                actors: [size(row.film_actor), "row.film_actor.map(a, a.actor.name)"]
            """);
    var actor =
        new ViewJoin(
            "actor",
            new ViewTable("people", "people.actor"),
            false,
            List.of("actor_id"),
            List.of(),
            "true",
            Optional.empty(),
            false,
            ViewJoin.UNLIMITED,
            List.of());
    assertEquals(List.of(actor), view.joins().get(1).joins());
    assertEquals("film_actor", view.joins().get(1).name());
    assertEquals(3, view.joins().get(1).limit());
    assertEquals(
        List.of("size(row.film_actor)", "row.film_actor.map(a, a.actor.name)"),
        view.document().get("actors"));
    assertEquals(4, view.tables().count());
  }

  @Test
  void whatIsWrongIsNamedWithItsLine() {
    problems(
        """
          joins:
            - {name: language, by: language_id}
            - {one: sakila.actor, by: actor_id, limit: 3}
            - {name: 1st, many: sakila.inventory, by: film_id}
          document:
            title: row.title +
            size: {of: size(row.film)), list: [1, nothing]}
        """,
        "8: spec.joins[0].one: missing: set 'one' to a table that the parent row references",
        "9: spec.joins[1].limit: is only allowed with 'many'",
        "10: spec.joins[2].name: \"1st\" is not a name",
        "12: spec.document.title: ",
        "13: spec.document.size.of: ",
        "13: spec.document.size.list[1]: ");
    problems(
        """
          joins:
            - {name: a, one: sakila.actor, by: x}
            - {name: a, one: sakila.film, by: y}
        """,
        "7: spec.joins: two joins are named a; rename one");
  }

  @Test
  void joinsThatLeadBackToThemselvesEndSomewhere() {
    problems(
        """
          joins: &again
            - {name: next, one: sakila.film, by: next_id, joins: *again}
        """,
        "7: spec"
            + ".joins[0]".repeat(8)
            + ".joins: a list is not allowed here: joins can be at most 8");
  }

  @Test
  void tablesThatNobodyCapturesAreAWarning() {
    Map<DefinitionName, Object> inputs =
        Map.of(
            new DefinitionName("ChangeSource", "sakila"),
            new ChangeSourceSpec(
                new NamespaceOrigin("film"), List.of("sakila.film"), List.of(), List.of(), 4));
    assertEquals(
        List.of("ChangeSource sakila does not capture sakila.language"),
        ViewSpec.KIND.warnings(
            read("  joins: [{one: sakila.language, by: language_id}]\n"), inputs));
  }

  private static ViewSpec read(String rest) {
    return (ViewSpec) Definitions.read(VIEW + rest).get(0).spec();
  }

  private static void problems(String rest, String... expected) {
    List<ConfigProblem> found = assertThrows(ConfigException.class, () -> read(rest)).problems();
    assertEquals(expected.length, found.size(), found::toString);
    for (int i = 0; i < expected.length; i++) {
      String problem = found.get(i).line() + ": " + found.get(i).text();
      assertTrue(expected[i].isEmpty() || problem.startsWith(expected[i]), problem);
    }
  }
}
