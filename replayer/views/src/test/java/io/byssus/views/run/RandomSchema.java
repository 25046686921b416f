package io.byssus.views.run;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Random tables that reference each other's primary and unique keys, and random statements on them.
 * Every row has a unique {@code serial_no}, which identifies it in documents, and an {@code
 * amount}.
 */
final class RandomSchema {
  private static final KeyType INT = new KeyType("INT", "", List.of());

  final List<Table> tables = new ArrayList<>();
  final List<Relation> relations = new ArrayList<>();
  final String collation;
  private final RandomGenerator random;
  private final List<String> collations;
  private final List<String> charCollations;
  private int serial;

  /** The first of the keys is the primary key. */
  record Table(String name, Map<String, KeyType> columns, List<List<String>> keys) {
    List<String> primaryKey() {
      return keys.get(0);
    }
  }

  /**
   * Columns that reference a key.
   *
   * @param declared whether there is a foreign key
   */
  record Relation(
      Table holder, List<String> by, Table target, List<String> references, boolean declared) {}

  RandomSchema(RandomGenerator random, List<String> collations, List<String> charCollations) {
    this.charCollations = charCollations;
    this.random = random;
    this.collations = collations;
    this.collation = pick(collations);
    for (int n = 2 + random.nextInt(3); n > 0; n--) {
      Table table = table("t" + tables.size());
      for (String prefix : List.of("id", "code", "alias").subList(0, 1 + random.nextInt(3))) {
        addKey(table, prefix);
      }
      tables.add(table);
    }
    for (Table table : tables) {
      for (int n = 1 + random.nextInt(2); n > 0; n--) {
        relations.add(relate(table, pick(tables)));
      }
    }
  }

  private static Table table(String name) {
    Map<String, KeyType> columns = new LinkedHashMap<>();
    columns.put("serial_no", INT);
    columns.put("amount", INT);
    return new Table(name, columns, new ArrayList<>());
  }

  private void addKey(Table table, String prefix) {
    List<String> key = new ArrayList<>();
    for (int n = List.of(1, 1, 1, 1, 2, 2, 3).get(random.nextInt(7)); n > 0; n--) {
      key.add(prefix + n);
      table.columns.put(prefix + n, KeyType.random(random, collations, charCollations));
    }
    table.keys.add(key);
  }

  private Relation relate(Table holder, Table target) {
    List<String> key = pick(target.keys);
    boolean declared = random.nextBoolean();
    List<String> by = new ArrayList<>();
    for (String column : key) {
      KeyType type = target.columns.get(column);
      by.add("ref" + holder.columns.size());
      holder.columns.put(
          by.get(by.size() - 1),
          !declared && random.nextInt(3) == 0 ? type.comparable(collation) : type);
    }
    return new Relation(holder, by, target, key, declared);
  }

  /** Adds a table for very many rows, which {@link #fill} inserts, that reference a table. */
  Relation addLedger(Table target) {
    Table ledger = table("ledger");
    ledger.keys.add(List.of("serial_no"));
    Relation relation = relate(ledger, target);
    relations.add(relation);
    return relation;
  }

  /** Inserts rows into the ledger that all reference one row. */
  String fill(Relation ledger, int rows) {
    return "INSERT IGNORE INTO ledger (serial_no, amount, %s) SELECT n, n %% 7, %s FROM (SELECT * FROM %s ORDER BY serial_no LIMIT 1) t, JSON_TABLE(CONCAT('[0', REPEAT(',0', %d), ']'), '$[*]' COLUMNS (n FOR ORDINALITY)) numbers"
        .formatted(
            String.join(", ", ledger.by),
            String.join(", ", ledger.references),
            ledger.target.name,
            rows - 1);
  }

  /** The statements that create the tables; they need foreign key checks to be off. */
  List<String> definitions() {
    return relations.stream().map(Relation::holder).distinct().map(this::definition).toList();
  }

  private String definition(Table table) {
    var parts = new StringJoiner(", ", "CREATE TABLE " + table.name + " (", ")");
    table.columns.forEach((name, type) -> parts.add(name + " " + type.declaration()));
    for (List<String> key : table.keys) {
      String kind = key.equals(table.primaryKey()) ? "PRIMARY KEY" : "UNIQUE";
      parts.add(kind + " (" + String.join(", ", key) + ")");
    }
    for (Relation relation : relations) {
      if (relation.declared && relation.holder.name.equals(table.name)) {
        parts.add(
            "FOREIGN KEY (%s) REFERENCES %s (%s)"
                .formatted(
                    String.join(", ", relation.by),
                    relation.target.name,
                    String.join(", ", relation.references)));
      }
    }
    return parts.toString();
  }

  /** A statement that may change rows of a table. Dangling references are allowed. */
  String change(Table table, boolean insert) {
    List<String> columns = List.copyOf(table.columns.keySet());
    String some = " WHERE serial_no % 5 = " + random.nextInt(5) + " ORDER BY serial_no LIMIT 2";
    int kind = insert ? 0 : random.nextInt(14);
    if (kind < 3) {
      return IntStream.range(0, insert ? 20 : 3)
          .mapToObj(n -> columns.stream().map(column -> value(table, column)).toList())
          .map(values -> "(" + String.join(", ", values) + ")")
          .collect(Collectors.joining(", ", "INSERT IGNORE INTO " + table.name + " VALUES ", ""));
    }
    if (kind < 5) {
      return "DELETE FROM " + table.name + some;
    }
    if (kind >= 10) {
      return reference(pick(relations.stream().filter(r -> r.holder.equals(table)).toList()));
    }
    String column = pick(columns.subList(1, columns.size()));
    return "UPDATE IGNORE " + table.name + " SET " + column + " = " + value(table, column) + some;
  }

  /** Points some rows to existing ones, which random values of composite keys seldom do. */
  private String reference(Relation relation) {
    var assignments = new StringJoiner(", ");
    for (int i = 0; i < relation.by.size(); i++) {
      String column = relation.by.get(i);
      String form =
          relation.holder.columns.get(column).sql().contains("CHAR")
              ? pick(List.of("%s", "UPPER(%s)", "LOWER(%s)", "CONCAT(%s, ' ')"))
              : "%s";
      assignments.add("h." + column + " = " + form.formatted("t." + relation.references.get(i)));
    }
    return "UPDATE IGNORE %s h JOIN (SELECT * FROM %s ORDER BY serial_no LIMIT %d, 1) t SET %s WHERE h.serial_no %% 4 = %d"
        .formatted(
            relation.holder.name,
            relation.target.name,
            random.nextInt(5),
            assignments,
            random.nextInt(4));
  }

  private String value(Table table, String column) {
    if (column.equals("serial_no")) {
      return Integer.toString(++serial);
    }
    if (column.equals("amount")) {
      return Integer.toString(random.nextInt(-3, 12));
    }
    boolean nullable = !table.primaryKey().contains(column);
    return nullable && random.nextInt(10) == 0
        ? "NULL"
        : pick(table.columns.get(column).literals());
  }

  <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
