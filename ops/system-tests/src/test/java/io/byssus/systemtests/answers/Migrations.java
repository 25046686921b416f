package io.byssus.systemtests.answers;

import static io.byssus.systemtests.answers.Table.BANS;
import static io.byssus.systemtests.answers.Table.KEY;
import static io.byssus.systemtests.answers.Table.ORDERS;
import static io.byssus.systemtests.answers.Table.SECRET;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Performs {@link Action}s on a {@link Shop}, and corrects them. The faults of one table are
 * corrected in reverse order. The shop's schema also names its publication and capture's login.
 */
final class Migrations {
  /** The column of {@link Action#ADD_COLUMN}. */
  static final String ADDED = "extra";

  private final Shop shop;
  private final boolean ownPublication;
  private final RandomGenerator random;
  private final Consumer<String> timeline;
  private final List<Fault> faults = new ArrayList<>();

  private record Fault(Action action, Table table, Correction correction) {}

  private interface Correction {
    void run() throws SQLException;
  }

  Migrations(Shop shop, boolean ownPublication, RandomGenerator random, Consumer<String> timeline) {
    this.shop = shop;
    this.ownPublication = ownPublication;
    this.random = random;
    this.timeline = timeline;
  }

  void perform(Action action) throws SQLException {
    Table table =
        switch (action) {
          case OVERSIZED_VALUE, UNUSABLE_VALUE -> ORDERS;
          case TRUNCATE -> BANS;
          case WITHHOLD -> oneOf(List.of(ORDERS, BANS));
          // Most readers use the orders.
          default -> oneOf(List.of(Table.ACCOUNTS, ORDERS, ORDERS, BANS));
        };
    while (faultsOf(table).stream().anyMatch(it -> it.action.conflictsWith(action))) {
      correct(table);
    }
    timeline.accept(action + " " + table);
    faults.add(new Fault(action, table, perform(action, table, shop.names.get(table))));
  }

  boolean hasFaults() {
    return !faults.isEmpty();
  }

  boolean has(Action action) {
    return faults.stream().anyMatch(fault -> fault.action == action);
  }

  /** Corrects the last fault of a random table. */
  void correctOne() throws SQLException {
    correct(oneOf(faults).table);
  }

  /** Whether the reader may be held now. Otherwise it must follow the database. */
  boolean mayHold(Reader reader) {
    return shop.isInvalid(reader)
        || faults.stream().anyMatch(fault -> fault.action.mayHold(reader.uses(fault.table)));
  }

  private void correct(Table table) throws SQLException {
    Fault fault = faultsOf(table).getLast();
    timeline.accept("correcting " + fault.action + " " + table);
    faults.remove(fault);
    fault.correction.run();
  }

  private List<Fault> faultsOf(Table table) {
    return faults.stream().filter(fault -> fault.table == table).toList();
  }

  private Correction perform(Action action, Table table, String name) throws SQLException {
    return switch (action) {
      case ADD_COLUMN ->
          reversible(
              "ALTER TABLE "
                  + name
                  + " ADD COLUMN "
                  + ADDED
                  + " int"
                  + oneOf(List.of("", " DEFAULT 7")),
              "ALTER TABLE " + name + " DROP COLUMN " + ADDED);
      case RENAME_COLUMN -> renameColumn(table, oneOf(plainColumns(table)));
      case DROP_COLUMN -> dropColumn(table, name);
      case RETYPE_COLUMN -> retype(table, oneOf(plainColumns(table)));
      case DROP_KEY -> dropKey(table, name);
      case RENAME_KEY -> renameColumn(table, KEY);
      case RETYPE_KEY -> retype(table, KEY);
      case RENAME_TABLE -> renameTable(table, name);
      case DROP_TABLE -> dropTable(table, name);
      case TRUNCATE -> truncateBans(name);
      case REVOKE_SELECT -> revoke(table, name);
      case WITHHOLD -> renameColumn(table, SECRET);
      case OVERSIZED_VALUE -> set(List.of(11, 21, 71), "note", "REPEAT('x', 1500000)", "'short'");
      case UNUSABLE_VALUE -> set(List.of(21, 72), "parts", "0", "1");
      case UNPUBLISH_TABLE, UNPUBLISH_ROWS, UNPUBLISH_COLUMNS -> unpublish(action, name);
      case UNPUBLISH_UPDATES ->
          reversible(
              publication("SET (publish = 'insert')"),
              publication("SET (publish = 'insert, update, delete, truncate')"));
    };
  }

  /** The columns that exist, without the key and the masked column. */
  private List<String> plainColumns(Table table) {
    return table.columns().stream()
        .filter(
            it -> shop.columns.get(table).containsKey(it) && !it.equals(KEY) && !it.equals(SECRET))
        .toList();
  }

  private Correction renameColumn(Table table, String column) throws SQLException {
    renameColumn(table, column, "new_" + column);
    return () -> renameColumn(table, column, column);
  }

  private void renameColumn(Table table, String column, String to) throws SQLException {
    String from = shop.columns.get(table).put(column, to);
    commit("ALTER TABLE %s RENAME COLUMN %s TO %s".formatted(shop.names.get(table), from, to));
  }

  private Correction dropColumn(Table table, String name) throws SQLException {
    String column = oneOf(plainColumns(table));
    String current = shop.columns.get(table).remove(column);
    commit("ALTER TABLE %s DROP COLUMN %s".formatted(name, current));
    return () -> {
      commit(
          "ALTER TABLE %s ADD COLUMN filling %s"
              .formatted(name, table.type(column, shop.postgres)));
      commit(
          "UPDATE %s t SET filling = (SELECT %s FROM %s.%s i WHERE i.id = t.%s)"
              .formatted(name, column, shop.intact, table, shop.key(table)));
      shop.columns.get(table).put(column, "filling");
      renameColumn(table, column, current);
    };
  }

  private Correction retype(Table table, String column) throws SQLException {
    String usual = table.type(column, shop.postgres);
    List<String> types =
        switch (column) {
          case "amount" -> List.of("bigint", "decimal(12, 2)", "varchar(20)");
          case "note" -> List.of(shop.postgres ? "varchar" : "longtext");
          default -> usual.equals("int") ? List.of("bigint") : List.of("varchar(200)", "text");
        };
    String template =
        shop.postgres
            ? "ALTER TABLE %1$s ALTER COLUMN %2$s TYPE %3$s USING %2$s::%3$s"
            : "ALTER TABLE %s MODIFY COLUMN %s %s";
    String name = shop.names.get(table);
    String current = shop.columns.get(table).get(column);
    return reversible(
        template.formatted(name, current, oneOf(types)), template.formatted(name, current, usual));
  }

  private Correction dropKey(Table table, String name) throws SQLException {
    String alter = "ALTER TABLE " + name;
    String add =
        alter + " ADD CONSTRAINT %s_key PRIMARY KEY (%s)".formatted(table, shop.key(table));
    // Without a replica identity, PostgreSQL would reject the application's updates.
    return shop.postgres
        ? reversible(
            alter + " DROP CONSTRAINT " + table + "_key, REPLICA IDENTITY FULL",
            add + ", REPLICA IDENTITY DEFAULT")
        : reversible(alter + " DROP PRIMARY KEY", add);
  }

  private Correction renameTable(Table table, String name) throws SQLException {
    String to = name + "_old";
    String template = "ALTER TABLE %s RENAME TO %s";
    shop.names.put(table, to);
    commit(template.formatted(name, shop.postgres ? table + "_old" : to));
    return () -> {
      shop.names.put(table, name);
      commit(template.formatted(to, shop.postgres ? table : name));
    };
  }

  /** The table returns with its rows, because an empty table would make any deletion right. */
  private Correction dropTable(Table table, String name) throws SQLException {
    shop.names.remove(table);
    commit("DROP TABLE " + name);
    return () -> {
      String target = shop.postgres ? name : shop.intact + ".restored";
      List<String> statements = new ArrayList<>();
      statements.add(table.create(target, table + "_key", shop.postgres));
      statements.add("INSERT INTO %s SELECT * FROM %s.%s".formatted(target, shop.intact, table));
      if (!shop.postgres) {
        statements.add("RENAME TABLE " + target + " TO " + name);
      } else if (ownPublication) {
        statements.add("GRANT SELECT ON " + name + " TO " + shop.schema);
        statements.add(publication("ADD TABLE " + name));
      }
      shop.names.put(table, name);
      commit(statements.toArray(String[]::new));
    };
  }

  private Correction truncateBans(String name) throws SQLException {
    commit("DELETE FROM " + shop.intact + "." + BANS, "TRUNCATE TABLE " + name);
    return () -> shop.commit(() -> shop.putBan(6, 1, 0));
  }

  private Correction revoke(Table table, String name) throws SQLException {
    // A MySQL login has the privilege twice, and the table's grant does not follow a rename.
    List<String> objects =
        shop.postgres ? List.of(name) : List.of(shop.schema + ".*", shop.schema + "." + table);
    for (String object : objects) {
      commit("REVOKE SELECT ON " + object + " FROM " + shop.schema);
    }
    return () -> {
      for (String object : objects) {
        // Unlike SELECT, CREATE can be granted on a table that does not exist.
        String privileges = shop.postgres || object.endsWith("*") ? "SELECT" : "SELECT, CREATE";
        commit("GRANT " + privileges + " ON " + object + " TO " + shop.schema);
      }
    };
  }

  private Correction set(List<Integer> ids, String column, String value, String usual)
      throws SQLException {
    int id = oneOf(ids);
    timeline.accept("  order %d: %s = %s".formatted(id, column, value));
    shop.commit(() -> shop.put(ORDERS, id, Map.of(column, value)));
    return () -> shop.commit(() -> shop.put(ORDERS, id, Map.of(column, usual)));
  }

  private Correction unpublish(Action action, String name) throws SQLException {
    String drop = publication("DROP TABLE " + name);
    String add = publication("ADD TABLE " + name);
    if (action == Action.UNPUBLISH_TABLE) {
      return reversible(drop, add);
    }
    commit(drop, add + (action == Action.UNPUBLISH_ROWS ? " WHERE (false)" : " (id)"));
    return () -> commit(drop, add);
  }

  private String publication(String change) {
    return "ALTER PUBLICATION " + shop.schema + " " + change;
  }

  private Correction reversible(String statement, String correction) throws SQLException {
    commit(statement);
    return () -> commit(correction);
  }

  private void commit(String... statements) throws SQLException {
    timeline.accept("  " + String.join("; ", statements));
    shop.commit(
        () -> {
          for (String statement : statements) {
            shop.execute(statement);
          }
        });
  }

  private <T> T oneOf(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
