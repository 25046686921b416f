package io.byssus.changes.hiding;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.changes.database.ColumnNotice;
import io.byssus.changes.database.ColumnNotice.Columns;
import io.byssus.keys.TableName;
import io.byssus.tables.TableSelection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A table is written as {@code NAME:COLUMN,…}, or as {@code NAME#ID:COLUMN,…} if it has an id. The
 * source hides {@code users.email} and {@code users.mail}, and names the table {@code named}.
 */
class HiddenColumnGuardTest {
  private static final TableSelection SELECTION =
      new TableSelection(
          List.of("d.*", "d.named"), List.of(), List.of("d.users.mail"), List.of("d.users.EMAIL"));

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          users:id,name,email shops:id,email,url                      |
          users:id,name,email copy:id,name,Email,more                 | copy
          users:id,name,email users_2025:id,email                     | users_2025
          users:id,name,email named:id,name,email                     |
          people:id,name,email                                        | people
          """)
  void aNewSourceWithholdsOnlyProbableCopies(String tables, String withheld) {
    var guard = new HiddenColumnGuard(SELECTION, null);
    guard.start(tables(tables), false, Set.of());
    assertWithheld(withheld, guard);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          users:id,name,email   | users:id,Name,email        | false
          users:id,name,email   | users:id,email             | false
          users:id,name,email   | users:id,name,e            | true
          users:id,name,email   | users:id,name              | true
          users:id,name,email   | users:id,email,name        | true
          users:id,name,email   | report:id,alias            | true
          users#1:id,name,email | users#1:id,name,email,city | false
          users#1:id,name,email | report#2:id,total          | false
          users#1:id,name,email | users#1:id,name,e          | true
          users#1:id,name,email | users#1:id,email,name      | true
          users#1:id,name,email | people#1:id,a,b            | true
          users#1:id,name,email | copy#2:id,name,email       | true
          """)
  void aReaderThatIsAheadOfTheStreamGetsNoHiddenValues(
      String reported, String current, boolean refused) {
    var capture = new HiddenColumnGuard(SELECTION, null);
    capture.start(tables(reported), false, Set.of());
    var reader = new HiddenColumnGuard(SELECTION, capture.save().orElseThrow());
    tables(current)
        .forEach(
            (name, columns) -> assertEquals(refused, reader.obstacle(name, columns).isPresent()));
  }

  @Test
  void aTableThatAnEarlierReleaseCapturedStaysCaptured() {
    var guard = new HiddenColumnGuard(SELECTION, null);
    guard.start(tables("users:id,email a:id,email b:id,email"), true, Set.of(name("a")));
    assertWithheld("b", guard);
  }

  @Test
  void anUpgradedSourceMayLagBehindTheAdditionOfAHiddenColumn() {
    var guard = new HiddenColumnGuard(SELECTION, null);
    guard.start(tables("users:id,name,email"), true, Set.of(name("users")));
    apply("users:id,name", guard);
    apply("users:id,name,email", guard);
    assertWithheld(null, guard);
  }

  /**
   * The steps are a table, {@code -GONE}, {@code TABLE:OLD>NEW,…} or {@code +TABLE} for a query.
   */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          report:id,email,total                                       | report
          report:id,name,total                                        |
          report:id,email -report                                     |
          named:id,email,total                                        |
          named:id,name,email                                         | named
          users_copy:id,name,address                                  | users_copy
          +report:id,alias -report moved:id,alias                     | moved
          +report:id,name report:id,name                              |
          +shops:id,email shops:id,email                              | shops
          tmp:email>e tmp:id,e                                        | tmp
          orders:id,total,email                                       |
          -shops shops:id,email,url,city                              |
          shops:email>contact shops:id,contact,url new:id,contact     |
          shops:id,name,email                                         | shops
          users:email>e                                               | users
          USERS:Email>e users:id,name,e                               | users
          users:email>e users:e>f users:id,name,f                     | users
          users:email>e users:id,name,e users:e>email                 |
          users:email>e users:id,name,e users:e>                      |
          users:email>name,name>email users:id,email,name             | users
          users:email>mail users:id,name,mail,city                    |
          users:email> users:id,name,city                             |
          users:id,name,e                                             | users
          users:id,name,mail                                          |
          users:id,title,email,city                                   |
          -users users:id,name,e                                      | users
          _users_gho:email>e users:id,name,e,email                    | users
          _shops_gho:email>e users:id,name,email,e                    |
          users#1:id,name,email users#1:id,name,,city                 |
          users#1:id,name,email users#1:id,name,e,email               | users
          users#1:id,name,email users#2:id,name,e                     | users
          users#1:id,name,email -users people#1:id,a,b                | people
          users#1:id,name,email -users named#1:id,name,e              | named
          users:email>e -users named:id,name,e                        | named
          -users named:email>e named:id,name,e                        | named
          users:email>mail -users named:id,mail                       | named
          -users named:email>mail named:id,name,mail                  | named
          named:id users:email>e named:id,name,e -users               | named
          named:id -users named:email>e named:id,name,e               | named
          _users_gho:name>,email>name users:id,name                   | users
          _users_gho:name>email,email>name users:id,name,email        | users
          users:id,name,email,url tmp:email>url _users_gho:url>url |
          _users_gho:email> users:id,name                             |
          users:id,name                                               | users
          users#1:id,name,email users#2:id,name                       | users
          users:id,mail,email _users_gho:email>,mail>email users:id,email |
          users:id,email,mail _users_gho:mail>,email>mail users:id,mail |
          users#1:id,name,email,mail users#2:id,name,email            |
          users:email>mail named:id,mail                              |
          x:id,total,email orders:id,total,email -x                   | orders
          x:id,total,email -x orders:id,total,email                   | orders
          named:id x:id,email named:id,email -x                       | named
          x:id,email -x orders:id,total,email                         |
          -orders orders:id,total,email                               | orders
          orders#1:id,total orders#2:id,total,email                   | orders
          users#1:id,name,email users#2:id,name,e,email               | users
          users#1:id,name,email users#2:id,name,email,city            |
          users:id,name,city,email                                    |
          users:id,name report:name,total                             | users
          users#1:id,name users#1:id,name,a report#2:name,total       | users
          users:id,name -users people:id,name                         | people
          """)
  void hiddenValuesAreFollowedAcrossRestarts(String steps, String withheld) {
    var guard = new HiddenColumnGuard(SELECTION, null);
    guard.start(tables("users:id,name,email shops:id,email,url orders:id,total"), false, Set.of());
    Map<String, ?> stored = guard.save().orElseThrow();
    for (String step : steps.split(" ", -1)) {
      apply(step, guard);
      stored = guard.save().orElse(stored);
      guard = new HiddenColumnGuard(SELECTION, stored);
      guard.start(Map.of(), true, Set.of());
    }
    assertWithheld(withheld, guard);
  }

  @Test
  void aRenameIsFoundIfTheLogIsLost() {
    var guard = new HiddenColumnGuard(SELECTION, null);
    guard.start(tables("users:id,email copy:id,email"), false, Set.of());
    guard.start(tables("users:id,e"), false, Set.of(name("users")));
    assertEquals(
        Map.of(
            name("users"),
            "it is withheld to keep hidden columns hidden: e may contain the values of"
                + " d.users.email; add d.users.e to 'maskColumns' or 'leaveOutColumns', or add"
                + " d.users to 'exclude'; if the values are not confidential, add d.users to"
                + " 'tables' without a wildcard"),
        guard.withheld());
  }

  @Test
  void aRenameIsFoundIfTheLogIsLostAndTheNameWasReused() {
    var guard = new HiddenColumnGuard(SELECTION, null);
    guard.start(tables("users:id,email"), false, Set.of());
    guard.start(tables("users:id,e,email"), false, Set.of());
    assertWithheld("users", guard);
  }

  @Test
  void aNewGenerationInheritsTheDoubtsOfALockedTable() {
    var first = new HiddenColumnGuard(SELECTION, null);
    first.start(tables("users:id,email"), false, Set.of());
    apply("users:email>e", first);
    var next = new HiddenColumnGuard(SELECTION, null);
    next.inherit(first.save().orElseThrow(), Map.of());
    next.start(Map.of(), false, Set.of());
    assertWithheld(null, next);
    apply("users:id,e", next);
    assertWithheld("users", next);
  }

  @Test
  void aRenameOfATableAndItsColumnIsFoundIfTheLogIsLost() {
    var guard = new HiddenColumnGuard(SELECTION, null);
    guard.start(tables("users:id,name,email"), false, Set.of());
    guard.start(tables("named:id,name,e orders:id,total"), false, Set.of());
    assertWithheld("named", guard);
  }

  /** The definitions are {@code TABLES/MASKS}; the first one masks {@code users.email}. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          *     | users:email>e      | users:id,e     | */email                     | users
          *     | users:email>e      | users:id,e     | */other */other             | users
          *     | users:email>e      | users:id,e     | */email,e                   |
          *     | users:email>e      | users:id,e     | users/email                 |
          users | users:email>e      | users:id,e     | users,orders/email          | users
          users | users:email>e      | users:id,e     | users/other                 |
          users | users:email>e      | users:id,e     | users/email,e users/email   |
          users | users:id,email     | users:id,e     | users/email                 | users
          users | users:id,email     | users:id,e     | users/email,e               |
          users | users:id,email     | users:id,email | users/email,later           |
          users | _users_gho:email>e | users:id,e     | users/email                 | users
          *     | report:a,email     | report:a,email users:id,email | */email      | report
          users | users:id,email     | shops:a,email users:id,email  | */email      |
          """)
  void aNewGenerationInheritsWhatItsDefinitionDoesNotResolve(
      String selected, String step, String current, String definitions, String withheld) {
    var guard = new HiddenColumnGuard(selection(selected + "/email"), null);
    guard.start(tables("users:id,email"), false, Set.of());
    apply(step, guard);
    for (String definition : definitions.split(" ", -1)) {
      Map<String, ?> stored = guard.save().orElseThrow();
      guard = new HiddenColumnGuard(selection(definition), null);
      guard.inherit(stored, tables(current));
      guard.start(tables(current), false, Set.of());
    }
    assertWithheld(withheld, guard);
  }

  private static TableSelection selection(String definition) {
    String[] parts = definition.split("/", -1);
    return new TableSelection(
        Stream.of(parts[0].split(",", -1)).map(table -> "d." + table).toList(),
        List.of(),
        List.of(),
        Stream.of(parts[1].split(",", -1)).map(column -> "d.users." + column).toList());
  }

  private static void apply(String step, HiddenColumnGuard guard) {
    if (step.startsWith("-")) {
      guard.gone(name(step.substring(1)));
      return;
    }
    var table = tables(step.replace("+", "")).entrySet().iterator().next();
    List<String> names = table.getValue().names();
    ColumnNotice.Event event = table.getValue();
    if (step.startsWith("+")) {
      event = new ColumnNotice.CreatedFromQuery(names);
    } else if (step.contains(">")) {
      event =
          new ColumnNotice.Renamed(
              names.stream()
                  .map(pair -> pair.split(">", -1))
                  .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1])));
    }
    guard.apply(table.getKey(), event);
  }

  private static Map<TableName, Columns> tables(String text) {
    Map<TableName, Columns> tables = new LinkedHashMap<>();
    for (String table : text.split(" ", -1)) {
      String[] parts = table.split("[#:]", -1);
      List<String> names = List.of(parts[parts.length - 1].split(",", -1));
      tables.put(name(parts[0]), new Columns(parts.length > 2 ? parts[1] : "", names));
    }
    return tables;
  }

  private static TableName name(String table) {
    return new TableName("d", table);
  }

  private static void assertWithheld(String table, HiddenColumnGuard guard) {
    assertEquals(table == null ? Set.of() : Set.of(name(table)), guard.withheld().keySet());
  }
}
