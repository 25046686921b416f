package io.byssus.systemtests.harm;

import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Generates migrations of the {@link Application}'s tables, with the statements that Rails, Django
 * and Flyway issue. Each is valid after those that were generated before it.
 */
final class Migrations {
  /** A named sequence of steps. */
  record Migration(String name, List<Step> steps) {}

  /** The frameworks, with the statement by which each records a migration. */
  private enum Framework {
    RAILS("INSERT INTO schema_migrations (version) VALUES ('%d')"),
    DJANGO("INSERT INTO django_migrations (id, app, name) VALUES (%d, 'shop', 'auto')"),
    FLYWAY("INSERT INTO flyway_schema_history (installed_rank, type) VALUES (%d, 'SQL')");

    private final String history;

    Framework(String history) {
      this.history = history;
    }
  }

  private final Database database;
  private final boolean postgres;
  private final RandomGenerator random;
  private final int rows;
  private final List<String> addedColumns = new ArrayList<>();
  private final List<String> indexes = new ArrayList<>();
  private String users = "users";
  private String passwordColumn = "password_hash";
  private String passportColumn = "passport";
  private int number;

  Migrations(Database database, RandomGenerator random, int rows) {
    this.database = database;
    this.postgres = database instanceof Database.Postgres;
    this.random = random;
    this.rows = rows;
  }

  /** Whether the table {@code users} and its hidden columns still have their first names. */
  boolean usersKeepTheirNames() {
    return users.equals("users")
        && passwordColumn.equals("password_hash")
        && passportColumn.equals("passport");
  }

  /** Any migration. */
  Migration any() {
    return switch (random.nextInt(13)) {
      case 0, 1 -> addColumn();
      case 2, 3 -> addIndex();
      case 4 -> addedColumns.isEmpty() ? addColumn() : dropColumn();
      case 5 -> addedColumns.isEmpty() ? addColumn() : renameColumn();
      case 6 -> indexes.isEmpty() ? addIndex() : dropIndex();
      case 7, 8 -> changeMetadata();
      case 9 -> addConstraint();
      case 10 -> rebuild();
      case 11 -> backfill();
      default -> moveHiddenColumns();
    };
  }

  /** Widens the columns that the view filters, joins and adds, and sometimes the primary key. */
  Migration widen() {
    number++;
    List<String> columns = new ArrayList<>(List.of("shop_id", "cents"));
    List.of("fee", "id").stream().filter(column -> random.nextBoolean()).forEach(columns::add);
    String clause =
        postgres ? "ALTER COLUMN %1$s TYPE bigint USING %1$s::bigint" : "MODIFY %s bigint NOT NULL";
    String alteration = String.join(", ", columns.stream().map(clause::formatted).toList());
    return postgres || random.nextBoolean()
        ? atomic("widen " + columns, "ALTER TABLE orders " + alteration)
        : online(alteration);
  }

  /** Rebuilds the table of orders with a tool that copies it to a shadow table. */
  Migration rebuild() {
    number++;
    if (postgres) {
      return new Migration("pg_repack", ShadowTables.pgRepack(16_384 + number));
    }
    return online(random.nextBoolean() ? "ENGINE=InnoDB" : "ADD COLUMN " + newColumn() + " int");
  }

  private Migration online(String alteration) {
    return random.nextBoolean()
        ? new Migration("gh-ost " + alteration, ShadowTables.ghost(database, alteration, rows))
        : new Migration("pt-osc " + alteration, ShadowTables.percona(alteration, rows));
  }

  /** Renames a hidden column or its table, or copies the table. */
  Migration moveHiddenColumns() {
    number++;
    String table = users;
    String rename = "ALTER TABLE " + table + " RENAME COLUMN %s TO %s";
    String copy = "backup_" + number;
    String before;
    switch (random.nextInt(5)) {
      case 0 -> {
        before = passwordColumn;
        passwordColumn = "digest_" + number;
        return atomic("rename a masked column", rename.formatted(before, passwordColumn), touch());
      }
      case 1 -> {
        before = passportColumn;
        passportColumn = "document_" + number;
        return atomic(
            "rename a left-out column", rename.formatted(before, passportColumn), touch());
      }
      case 2 -> {
        users = "accounts_" + number;
        String sql = postgres ? "ALTER TABLE %s RENAME TO %s" : "RENAME TABLE %s TO %s";
        return atomic("rename the users", sql.formatted(table, users), touch());
      }
      case 3 -> {
        return atomic(
            "copy the users with LIKE",
            (postgres ? "CREATE TABLE %s (LIKE %s INCLUDING ALL)" : "CREATE TABLE %s LIKE %s")
                .formatted(copy, table),
            "INSERT INTO %s SELECT * FROM %s".formatted(copy, table));
      }
      default -> {
        return atomic(
            "copy the users with AS SELECT",
            "CREATE TABLE %s AS SELECT * FROM %s".formatted(copy, table),
            "ALTER TABLE %s ADD PRIMARY KEY (id)".formatted(copy));
      }
    }
  }

  private String touch() {
    return "UPDATE %s SET name = 'user of %d' WHERE id < 4".formatted(users, number);
  }

  /** Creates the table {@code notes}. */
  Migration createTable() {
    number++;
    return atomic(
        "create a table",
        "CREATE TABLE notes (id bigint NOT NULL PRIMARY KEY, body varchar(255))",
        "INSERT INTO notes VALUES (1, 'migrated')");
  }

  private String newColumn() {
    addedColumns.add("extra_" + number);
    return "extra_" + number;
  }

  private Migration addColumn() {
    number++;
    String column = newColumn();
    String add = "ALTER TABLE orders ADD COLUMN " + column;
    return switch (random.nextInt(3)) {
      case 0 -> atomic("add a column", add + " varchar(255)");
      case 1 -> atomic("add a column with a default", add + " decimal(10,2) DEFAULT 1.5 NOT NULL");
      // Django keeps defaults in the application.
      default ->
          atomic(
              "add a column and drop its default",
              add + " integer DEFAULT 3 NULL",
              "ALTER TABLE orders ALTER COLUMN %s %s"
                  .formatted(column, postgres ? "DROP DEFAULT" : "SET DEFAULT NULL"));
    };
  }

  private Migration dropColumn() {
    number++;
    return atomic("drop a column", "ALTER TABLE orders DROP COLUMN " + take(addedColumns));
  }

  private Migration renameColumn() {
    number++;
    return atomic(
        "rename a column",
        "ALTER TABLE orders RENAME COLUMN %s TO %s".formatted(take(addedColumns), newColumn()));
  }

  /** Adds an index; on PostgreSQL usually with {@code CONCURRENTLY}. */
  Migration addIndex() {
    number++;
    String index = "index_orders_" + number;
    indexes.add(index);
    String definition = index + " ON orders (" + (random.nextBoolean() ? "status)" : "shop_id)");
    if (!postgres || random.nextInt(4) == 0) {
      return atomic("add an index", "CREATE INDEX " + definition);
    }
    String create = "CREATE INDEX CONCURRENTLY " + definition;
    // A failed attempt leaves an invalid index.
    return recorded("add an index concurrently", retried(index, create));
  }

  private static Step retried(String index, String create) {
    return new Step(
        create,
        session -> Database.execute(session, "DROP INDEX CONCURRENTLY IF EXISTS " + index, create),
        List.of());
  }

  private Migration dropIndex() {
    number++;
    String index = take(indexes);
    return postgres
        ? recorded(
            "drop an index concurrently", Step.of("DROP INDEX CONCURRENTLY IF EXISTS " + index))
        : atomic("drop an index", "DROP INDEX " + index + " ON orders");
  }

  private Migration changeMetadata() {
    number++;
    return switch (random.nextInt(3)) {
      case 0 ->
          atomic(
              "change a default",
              "ALTER TABLE orders ALTER COLUMN status SET DEFAULT 'new " + number + "'");
      case 1 ->
          atomic(
              "change a comment",
              (postgres ? "COMMENT ON TABLE orders IS '%d'" : "ALTER TABLE orders COMMENT '%d'")
                  .formatted(number));
      default ->
          atomic(
              "lengthen a varchar",
              "ALTER TABLE orders %s varchar(%d)"
                  .formatted(postgres ? "ALTER COLUMN note TYPE" : "MODIFY note", 100 + number));
    };
  }

  private Migration addConstraint() {
    number++;
    String add = "ALTER TABLE orders ADD CONSTRAINT rule_" + number;
    if (!postgres) {
      return atomic("add a unique constraint", add + " UNIQUE (status, id)");
    }
    String rule =
        random.nextBoolean() ? " CHECK (cents >= 0)" : " FOREIGN KEY (shop_id) REFERENCES shops";
    return recorded(
        "add a constraint and validate it",
        Step.of(add + rule + " NOT VALID"),
        Step.of("ALTER TABLE orders VALIDATE CONSTRAINT rule_" + number));
  }

  private Migration backfill() {
    number++;
    int first = random.nextInt(rows);
    return atomic(
        "backfill",
        "UPDATE orders SET note = 'filled %d' WHERE id >= %d AND id < %d"
            .formatted(number, first, first + 200));
  }

  private String take(List<String> names) {
    return names.remove(random.nextInt(names.size()));
  }

  /** On PostgreSQL, the frameworks run a migration and its history entry in one transaction. */
  private Migration atomic(String name, String... statements) {
    Framework framework = framework();
    List<String> all = new ArrayList<>(List.of(statements));
    all.add(framework.history.formatted(number));
    return new Migration(
        framework + " " + name, postgres ? List.of(Step.transaction(all)) : Step.each(all));
  }

  /** A migration outside a transaction, as with Rails' {@code disable_ddl_transaction!}. */
  private Migration recorded(String name, Step... steps) {
    Framework framework = framework();
    List<Step> all = new ArrayList<>(List.of(steps));
    all.add(Step.of(framework.history.formatted(number)));
    return new Migration(framework + " " + name, all);
  }

  private Framework framework() {
    return Framework.values()[random.nextInt(Framework.values().length)];
  }
}
