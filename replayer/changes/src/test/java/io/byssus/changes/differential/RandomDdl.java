package io.byssus.changes.differential;

import io.byssus.changes.differential.Catalog.Column;
import io.byssus.changes.differential.Catalog.Table;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** Random schema changes. Statements that a server rejects are part of the workload. */
final class RandomDdl {
  /** Few names, so that they are reused and topics stay few. */
  private static final List<String> TABLES = List.of("t1", "t2", "t3", "odd näme");

  private static final List<String> COLUMNS =
      List.of(
          "a",
          "b",
          "c",
          "d",
          "e",
          "f",
          "Mixed",
          "`order`",
          "`two words`",
          "`größe`",
          "`q``t`",
          "`a.b`",
          "compressed",
          "inet6",
          "`1`",
          "period",
          "`x,y`");

  private final Choices choose;
  private final Session session;
  private final RandomTypes types;
  private final RandomValues values;
  private final RandomWrites writes;
  private final RandomMigrations migrations;

  RandomDdl(Choices choose, Session session, RandomTypes types, RandomWrites writes) {
    this.choose = choose;
    this.session = session;
    this.types = types;
    this.writes = writes;
    values = new RandomValues(choose);
    migrations = new RandomMigrations(choose);
  }

  void createDatabase(String database) throws SQLException {
    session.require("CREATE DATABASE " + database + types.charset());
  }

  /** Creates a table under a free name, if there is one, and fills it. */
  void createTable(String database) throws SQLException {
    String name = freeName(database);
    for (int i = 0; i < 3; i++) {
      if (execute("CREATE TABLE " + choose.maybe(4, "IF NOT EXISTS ") + name + definition())) {
        fill(database);
        return;
      }
    }
  }

  private void fill(String database) throws SQLException {
    for (Table table : session.tables(database)) {
      writes.insert(table, choose.between(2, 4));
    }
  }

  private String freeName(String database) throws SQLException {
    List<String> used = session.tables(database).stream().map(Table::name).toList();
    String name = TABLES.stream().filter(t -> !used.contains(t)).findFirst().orElse("t1");
    return database + "." + Catalog.quote(name);
  }

  private String definition() {
    List<String> names = new ArrayList<>(COLUMNS);
    String columns =
        choose.several(
            2, 5, ", ", () -> names.remove(choose.between(0, names.size() - 1)) + " " + column());
    String key =
        switch (choose.between(0, 13)) {
          case 0 -> "id INT NOT NULL, %s";
          case 1 -> "id " + types.key() + " NOT NULL, %s, UNIQUE KEY uk (id)";
          case 2 ->
              "id "
                  + choose.of("SERIAL", "INT SERIAL DEFAULT VALUE", "INT UNIQUE", "INT KEY")
                  + ", %s";
          case 3, 4 -> "id INT, %s, k " + types.key() + ", PRIMARY KEY (k, id DESC)";
          case 5 -> "%s, id " + types.key() + ", CONSTRAINT pk PRIMARY KEY USING BTREE (ID)";
          case 6 ->
              "id INT PRIMARY KEY, %s, g BIGINT AS (id * 2) " + choose.of("VIRTUAL", "STORED");
          case 7 -> "id " + choose.of("TINYTEXT", "TINYBLOB") + ", %s, PRIMARY KEY (id(5))";
          default -> "id " + types.key() + " PRIMARY KEY, %s";
        };
    String options =
        choose.maybe(5, " ENGINE=" + choose.of("MyISAM", choose.mysql() ? "MyISAM" : "Aria"))
            + types.charset()
            + choose.maybe(8, " COMMENT 'a (comment), with ''quotes'' and COMPRESSED'")
            + choose.maybe(10, choose.of(" ROW_FORMAT=COMPACT", " STATS_PERSISTENT=0"))
            + choose.maybe(
                16, choose.mysql() ? " /*!80016 ENCRYPTION='N' */" : " WITH SYSTEM VERSIONING")
            + choose.maybe(10, " /*!50100 PARTITION BY KEY (id) PARTITIONS 2 */");
    return " (" + key.replace("%s", columns) + ")" + options;
  }

  private String column() {
    String type = types.any();
    boolean geometry = type.matches(".*(GEOM|POINT|LINE|POLY).*");
    return type
        + choose.maybe(geometry ? 100 : 4, " NOT NULL")
        + choose.maybe(4, defaultValue(type))
        + choose.maybe(20, " INVISIBLE")
        + choose.maybe(25, " UNIQUE")
        + choose.maybe(10, " COMMENT 'x, y) -- z'");
  }

  private String defaultValue(String type) {
    if (type.matches("(DATETIME|TIMESTAMP)")) {
      return " DEFAULT "
          + choose.of("0", "'2001-02-03 04:05:06'", "'2001-02-00'", "20010203040506");
    }
    if (type.matches(
        "(?s).*(GEOM|POINT|LINE|POLY|UUID|INET|ENUM|SET\\(|DATE|TIMEST|JSON|\\(0).*")) {
      return "";
    }
    return " DEFAULT " + choose.of("0", "'1'", "1e0", "b'1'", "x'31'", "TRUE", "(0 + 1)", "+1");
  }

  /** Executes DDL, sometimes in comments or with a prefix that does not change its meaning. */
  private boolean execute(String sql) throws SQLException {
    boolean plain = !sql.contains("/*");
    return session.attempt(
        switch (choose.between(0, 19)) {
          case 0 -> plain ? "/*!50001 " + sql + " */" : sql;
          case 1 -> plain && !choose.mysql() ? "/*M!100100 " + sql + " */" : sql;
          case 2 -> "/* migration; DROP TABLE t1 */ " + sql;
          case 3 -> "-- it's a note\n" + sql + " # end";
          case 4 -> sql + " /*!999999 , DROP COLUMN id */";
          case 5 -> choose.mysql() ? sql : "SET STATEMENT lock_wait_timeout=60 FOR " + sql;
          default -> sql;
        });
  }

  /** One schema change in a database; {@code other} is one that tables may move to and from. */
  void change(String database, String other) throws SQLException {
    List<Table> tables = session.tables(database);
    if (tables.isEmpty()) {
      createTable(database);
      return;
    }
    Table table = choose.of(tables);
    if (table.key().isEmpty() && choose.oneIn(2)) {
      alter(table, key(table));
      return;
    }
    switch (choose.between(0, 22)) {
      case 20, 21, 22 -> {
        for (String sql : migrations.child(table, freeName(choose.oneIn(4) ? other : database))) {
          if (!execute(sql)) {
            break;
          }
        }
      }
      case 0 -> createTable(database);
      case 1, 2, 3 -> alter(table, key(table));
      case 4, 5, 6 -> replaceTable(table, choose.of(tables), other);
      case 7, 8 -> partitions(table, choose.oneIn(2) ? database : other);
      case 9 -> alter(table, tableOption(table));
      case 10 -> shadow(table);
      case 11, 12 -> otherObject(table, other);
      default ->
          alter(table, choose.several(1, choose.oneIn(3) ? 2 : 1, ", ", () -> columns(table)));
    }
  }

  /** Several small migrations of one table with writes between them. Most keep all values. */
  void migrate(String database) throws SQLException {
    int index = choose.between(0, TABLES.size());
    for (int i = choose.between(1, 4); i > 0; i--) {
      List<Table> tables = session.tables(database);
      if (!tables.isEmpty()) {
        Table table = tables.get(index % tables.size());
        session.require("SET @mode = @@sql_mode");
        session.require("SET sql_mode = " + choose.of("''", "'STRICT_TRANS_TABLES'", "@mode"));
        execute(migrations.statement(table));
        session.require("SET sql_mode = @mode");
        writes.change(session.tables(database).get(index % tables.size()));
      }
    }
  }

  private void alter(Table table, String clauses) throws SQLException {
    String name = choose.oneIn(2) ? Catalog.quote(table.name()) : table.quoted();
    session.require("USE " + table.database());
    execute("ALTER TABLE " + name + " " + clauses);
  }

  private String columns(Table table) {
    String one = choose.of(table.columns()).quoted();
    Column second = choose.of(table.columns());
    String two = second.quoted();
    String fresh = choose.of(COLUMNS);
    String place = choose.of("", "", " FIRST", " AFTER " + two);
    String ifAbsent = choose.mysql() ? "" : choose.maybe(3, "IF NOT EXISTS ");
    return switch (choose.between(0, 11)) {
      case 0, 1 -> "ADD " + choose.maybe(2, "COLUMN ") + ifAbsent + fresh + " " + column() + place;
      case 2 -> "ADD (" + fresh + " " + column() + ", z " + column() + ")";
      case 3 -> "DROP " + choose.maybe(2, "COLUMN ") + one;
      case 4 -> "MODIFY " + two + " " + retyped(second) + place;
      case 5 -> "CHANGE " + two + " " + fresh + " " + retyped(second) + place;
      case 6 -> "RENAME COLUMN " + one + " TO " + fresh;
      case 7 -> "RENAME COLUMN " + one + " TO " + two + ", RENAME COLUMN " + two + " TO " + one;
      case 8 -> "ADD " + one + " " + column() + place + ", DROP " + one;
      case 9 -> "DROP " + one + ", ADD " + one + " " + column() + place;
      case 10 -> "ALTER " + two + choose.of(" DROP DEFAULT", " SET DEFAULT " + values.of(second));
      default -> "MODIFY " + two + " " + second.declared() + choose.of(" FIRST", " AFTER " + one);
    };
  }

  private String retyped(Column column) {
    if (column.key()) {
      return choose.of("BIGINT", "VARCHAR(60)", "INTEGER UNSIGNED") + " NOT NULL";
    }
    return choose.oneIn(2) ? column() : column.declared().replace(" unsigned", "");
  }

  private String key(Table table) {
    List<Column> candidates =
        table.columns().stream()
            .filter(c -> c.type().matches(".*int|date.*|uuid|binary") || c.key())
            .toList();
    String column = candidates.isEmpty() ? "id" : choose.of(candidates).quoted();
    if (table.key().isEmpty()) {
      return choose.of(
          "ADD PRIMARY KEY (" + column + ")",
          "ADD n INT AUTO_INCREMENT PRIMARY KEY FIRST",
          "ADD n SERIAL",
          "ADD UNIQUE KEY uk (" + column + ")");
    }
    return choose.of(
        "DROP PRIMARY KEY",
        "DROP PRIMARY KEY",
        "DROP INDEX `PRIMARY`",
        "DROP KEY uk",
        "DROP PRIMARY KEY, ADD PRIMARY KEY (" + column + ")",
        "DROP PRIMARY KEY, ADD n INT AUTO_INCREMENT PRIMARY KEY",
        "ADD UNIQUE KEY uk (" + column + ")",
        "ADD INDEX (" + column + "), ALGORITHM=COPY");
  }

  private String tableOption(Table table) {
    // MySQL does not convert labels to UTF-16, but reinterprets their bytes. A SET value is then no
    // valid text, and two labels of a key can become equal.
    boolean corrupts =
        choose.mysql()
            && table.columns().stream()
                .anyMatch(c -> c.type().equals("set") || (c.key() && c.type().equals("enum")));
    String wide = corrupts ? "utf8mb3" : "utf16";
    return choose.of(
        "CONVERT TO CHARACTER SET " + choose.of("utf8mb4", "latin1", wide, "cp1251", "binary"),
        "DEFAULT" + choose.of(" CHARSET latin2", " COLLATE koi8r_bin") + ", ADD y VARCHAR(9)",
        "ENGINE=" + choose.of("InnoDB", "MyISAM"),
        "FORCE",
        "ADD CONSTRAINT CHECK (1 < 2)",
        "AUTO_INCREMENT = 100, COMMENT = 'x'",
        choose.mysql() ? "ADD INDEX ((1 + id)) INVISIBLE" : "NOWAIT ADD y INT",
        choose.mysql() ? "ADD y INT, ALGORITHM=INSTANT" : "ADD SYSTEM VERSIONING",
        choose.mysql() ? "ALTER id SET INVISIBLE" : "DROP SYSTEM VERSIONING");
  }

  private void replaceTable(Table table, Table second, String other) throws SQLException {
    String name = table.quoted();
    String free = freeName(table.database());
    String away = other + ".moved";
    switch (choose.between(0, 10)) {
      case 0 -> execute("DROP TABLE " + choose.maybe(2, "IF EXISTS absent, ") + name);
      case 1 -> execute("TRUNCATE " + choose.maybe(2, "TABLE ") + name);
      case 2 -> execute("RENAME TABLE " + name + " TO " + choose.of(free, away));
      case 3 -> execute("ALTER TABLE " + name + " ADD y INT, RENAME " + choose.of(free, away));
      case 4 ->
          execute(
              "RENAME TABLE %1$s TO %3$s, %2$s TO %1$s, %3$s TO %2$s"
                  .formatted(name, second.quoted(), away));
      case 5 -> execute("CREATE TABLE " + free + " (n SERIAL) SELECT * FROM " + name);
      case 6 ->
          execute(
              (choose.mysql() ? "CREATE TABLE IF NOT EXISTS " : "CREATE OR REPLACE TABLE ")
                  + name
                  + definition());
      case 7 -> {
        // As online schema change tools do it.
        execute("CREATE TABLE " + away + " LIKE " + name);
        session.attempt("INSERT INTO " + away + " SELECT * FROM " + name);
        execute("ALTER TABLE " + away + " ADD y " + column() + " FIRST");
        execute("RENAME TABLE %1$s TO %3$s.old, %2$s TO %1$s".formatted(name, away, other));
        execute("DROP TABLE IF EXISTS " + other + ".old, " + away);
      }
      case 8 -> {
        if (session.attempt("DROP DATABASE " + table.database())) {
          createDatabase(table.database());
          session.require("USE " + table.database());
          createTable(table.database());
        }
      }
      default -> {
        execute("DROP TABLE " + name);
        createTable(table.database());
      }
    }
  }

  @SuppressWarnings("InlineFormatString")
  private void partitions(Table table, String database) throws SQLException {
    String name = table.quoted();
    String plain = freeName(database);
    String column = table.key().isEmpty() ? "id" : table.key().get(0).quoted();
    String range =
        " PARTITION BY RANGE (%s) (PARTITION p0 VALUES LESS THAN (15), PARTITION p1 VALUES LESS"
            + " THAN MAXVALUE)";
    if (!execute("ALTER TABLE " + name + range.formatted(column))) {
      execute("ALTER TABLE " + name + " PARTITION BY KEY (" + column + ") PARTITIONS 2");
    }
    String partition = choose.of("p0", "p1");
    switch (choose.between(0, 5)) {
      case 0 -> alter(table, "TRUNCATE PARTITION " + partition);
      case 1 -> alter(table, choose.of("DROP PARTITION p0", "COALESCE PARTITION 1"));
      // Not CONVERT PARTITION: MariaDB 11.4.5 can crash on later writes to the table.
      case 2 -> alter(table, "REMOVE PARTITIONING");
      default -> {
        if (execute("CREATE TABLE " + plain + " LIKE " + name)) {
          execute("ALTER TABLE " + plain + " REMOVE PARTITIONING");
        }
        alter(table, "EXCHANGE PARTITION " + partition + " WITH TABLE " + plain);
      }
    }
  }

  /** A temporary table hides the real one, which must not change. */
  private void shadow(Table table) throws SQLException {
    if (session.attempt("CREATE TEMPORARY TABLE " + table.quoted() + " (other INT PRIMARY KEY)")) {
      session.attempt(
          "INSERT INTO " + table.quoted() + " VALUES (" + RandomValues.NEVER_COMMITTED + ")");
      session.attempt(
          choose.of("TRUNCATE " + table.quoted(), "ALTER TABLE " + table.quoted() + " ADD x INT"));
      session.require("DROP " + choose.maybe(2, "TEMPORARY ") + "TABLE " + table.quoted());
    }
  }

  private void otherObject(Table table, String other) throws SQLException {
    String name = table.quoted();
    String in = table.database();
    switch (choose.between(0, 8)) {
      case 0 -> execute("CREATE OR REPLACE VIEW " + in + ".v AS SELECT * FROM " + name);
      case 1 ->
          execute(
              "CREATE PROCEDURE " + in + ".p() BEGIN DROP TABLE t1; ALTER TABLE t2 ADD x INT; END");
      case 2 ->
          execute(
              "CREATE TRIGGER " + in + ".g BEFORE INSERT ON " + name + " FOR EACH ROW SET @n = 1");
      case 3 -> session.attempt(choose.of("ANALYZE", "OPTIMIZE", "REPAIR") + " TABLE " + name);
      case 4 -> session.attempt("FLUSH BINARY LOGS");
      case 5 -> execute("CREATE UNIQUE INDEX uk ON " + name + " (id)");
      case 6 -> execute("DROP INDEX " + choose.of("uk", "`PRIMARY`", "id") + " ON " + name);
      case 7 -> {
        execute("ALTER DATABASE " + in + choose.of(" COLLATE latin1_bin", " CHARACTER SET cp1250"));
        createTable(in);
      }
      default -> {
        execute("CREATE SEQUENCE " + other + ".numbers NOCACHE");
        session.attempt("DO NEXTVAL(" + other + ".numbers)");
      }
    }
  }
}
