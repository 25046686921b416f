package io.byssus.changes.postgres;

import static io.byssus.changes.postgres.RandomTypes.oneOf;

import io.byssus.changes.postgres.RandomTypes.ColumnType;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * Generates the statements for one table. Every write sets {@code revision} to a larger number, and
 * {@code origin} identifies the table across renames.
 */
final class RandomTable {
  private static final int IDS = 30;
  private static final String REVISION = "revision = nextval('revisions')";

  /** A DDL statement, and what changes here if it succeeds. */
  record Ddl(String sql, Runnable applied) {}

  String name;

  private final RandomGenerator random;
  private final String origin;
  private final ColumnType keyType;
  private final boolean partitioned;
  private final Map<String, ColumnType> columns = new LinkedHashMap<>();
  private int created;
  private int ids = IDS;

  RandomTable(RandomGenerator random, String name) {
    this.random = random;
    this.name = name;
    origin = name;
    keyType = oneOf(random, RandomTypes.KEYS);
    partitioned = random.nextInt(3) == 0;
    columns.put("large", new ColumnType("text", false, RandomTypes::large));
    for (int i = random.nextInt(8); i > 0; i--) {
      columns.put("c" + created++, oneOf(random, RandomTypes.ALL));
    }
  }

  String create() {
    String sql =
        ("CREATE TABLE %s (id int NOT NULL, k %s NOT NULL, origin text DEFAULT '%s', revision"
             + " bigint DEFAULT nextval('revisions'), n int DEFAULT 0%s, CONSTRAINT %s_key PRIMARY"
             + " KEY (%s))")
            .formatted(
                name,
                keyType.sql(),
                origin,
                columns.entrySet().stream()
                    .map(c -> ", " + c.getKey() + " " + c.getValue().sql())
                    .collect(Collectors.joining()),
                origin,
                key());
    return partitioned
        ? sql
            + " PARTITION BY RANGE (id); "
            + partition(0)
            + "; "
            + partition(1)
            + "; "
            + partition(2)
        : sql;
  }

  private String key() {
    return oneOf(random, List.of("id", "k, id", "id, k"));
  }

  private String partition(int number) {
    return "CREATE TABLE %s_p%d PARTITION OF %s %s".formatted(origin, number, name, bounds(number));
  }

  private static String bounds(int number) {
    return "FOR VALUES FROM (%d) TO (%d)".formatted(number * IDS / 3, (number + 1) * IDS / 3);
  }

  /** An insert, an update or a delete. */
  String write() {
    int id = random.nextInt(ids);
    String rows = random.nextInt(4) == 0 ? "id % 4 = " + id % 4 : "id = " + id;
    String update = "UPDATE " + name + " SET " + REVISION + ", %s WHERE %s";
    return switch (random.nextInt(12)) {
      case 0, 1, 2, 3 -> insert(id);
      case 4, 5, 6 -> update.formatted("n = n + 1", rows);
      case 7, 8 -> update.formatted(assignment(), rows);
      case 9 -> update.formatted("id = (id + %d) %% %d".formatted(random.nextInt(ids), ids), rows);
      case 10 -> update.formatted("k = " + keyType.random(random), rows);
      default -> "DELETE FROM " + name + " WHERE " + rows;
    };
  }

  private String assignment() {
    String column = oneOf(random, List.copyOf(columns.keySet()));
    return column + " = " + value(columns.get(column));
  }

  private String value(ColumnType type) {
    return random.nextInt(8) == 0 ? "NULL" : type.random(random);
  }

  private String insert(int id) {
    List<String> rows = new ArrayList<>();
    for (int i = random.nextInt(4); i >= 0; i--) {
      rows.add(
          "(%d, %s, %s)"
              .formatted(
                  (id + i) % ids,
                  keyType.random(random),
                  columns.values().stream().map(this::value).collect(Collectors.joining(", "))));
    }
    return "INSERT INTO %s (id, k, %s) VALUES %s ON CONFLICT DO NOTHING"
        .formatted(name, String.join(", ", columns.keySet()), String.join(", ", rows));
  }

  /** A statement that changes rows without row events, or changes how they are streamed. */
  Ddl alter() {
    String alter = "ALTER TABLE " + name + " ";
    String fresh = "c" + created++;
    String old = oneOf(random, List.copyOf(columns.keySet()));
    ColumnType type = oneOf(random, RandomTypes.ALL);
    String value = type.random(random);
    Runnable add = () -> columns.put(fresh, type);
    return switch (random.nextInt(partitioned ? 20 : 11)) {
      case 0 -> new Ddl(alter + "ADD " + fresh + " " + type.sql(), add);
      case 1 -> new Ddl(alter + "ADD %s %s DEFAULT %s".formatted(fresh, type.sql(), value), add);
      case 2 ->
          old.equals("large")
              ? ddl("VACUUM FULL " + name)
              : new Ddl(alter + "DROP " + old, () -> columns.remove(old));
      case 3 ->
          new Ddl(
              alter
                  + "ALTER %s DROP DEFAULT, ALTER %s TYPE %s USING %s"
                      .formatted(old, old, type.sql(), value),
              () -> columns.put(old, type));
      case 4 -> ddl(alter + "ALTER n TYPE int USING n + 1000");
      case 5 ->
          ddl(
              alter
                  + "DROP CONSTRAINT %s_key, ADD CONSTRAINT %s_key PRIMARY KEY (%s)"
                      .formatted(origin, origin, key()));
      case 6 -> ddl(alter + "REPLICA IDENTITY " + oneOf(random, List.of("FULL", "DEFAULT")));
      case 7 -> ddl(alter + "ADD " + fresh + " bigint GENERATED ALWAYS AS (revision * 2) STORED");
      case 8 ->
          old.equals("large")
              ? ddl(alter + "ADD " + fresh + " float8 DEFAULT random()")
              : new Ddl(
                  alter + "RENAME " + old + " TO " + fresh,
                  () -> columns.put(fresh, columns.remove(old)));
      case 9, 10 -> ddl("TRUNCATE " + name);
      case 11, 12, 13, 14 -> new Ddl(partition(3 * ids / IDS), () -> ids += IDS / 3);
      default -> ddl(alterPartition(alter, random.nextInt(3)));
    };
  }

  /** A statement that keeps all values, or changes some and restores the definition. */
  Ddl migrate() {
    String alter = "ALTER TABLE " + name + " ";
    String column = oneOf(random, List.copyOf(columns.keySet()));
    return ddl(
        switch (random.nextInt(8)) {
          case 0 -> "CREATE INDEX ON " + name + " (n)";
          case 1 -> alter + "ALTER n SET DEFAULT " + random.nextInt(9);
          case 2 -> alter + "ALTER n " + oneOf(random, List.of("SET", "DROP")) + " NOT NULL";
          case 3 ->
              alter
                  + "ALTER origin TYPE "
                  + oneOf(random, List.of("text", "varchar", "varchar(99)"));
          case 4 -> "VACUUM FULL " + name;
          case 5 -> alter + "ALTER " + column + " SET STATISTICS 5, ADD CHECK (id >= 0)";
          case 6 -> alter + "ALTER n TYPE int USING n + 7";
          default ->
              "%1$sRENAME %2$s TO x; UPDATE %3$s SET %4$s; %1$sRENAME x TO %2$s"
                  .formatted(alter, column, name, REVISION);
        });
  }

  private String alterPartition(String alter, int number) {
    String partition = origin + "_p" + number;
    return switch (random.nextInt(4)) {
      case 0 -> "TRUNCATE " + partition;
      case 1 -> "DROP TABLE %s; %s".formatted(partition, partition(number));
      case 2 -> "ALTER TABLE " + partition + " REPLICA IDENTITY FULL";
      default ->
          "%1$sDETACH PARTITION %2$s; DELETE FROM %2$s WHERE id %% 2 = 0; %1$sATTACH PARTITION %2$s %3$s"
              .formatted(alter, partition, bounds(number));
    };
  }

  static Ddl ddl(String sql) {
    return new Ddl(sql, () -> {});
  }
}
