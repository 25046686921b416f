package io.byssus.systemtests.harm;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The statements with which gh-ost, pt-online-schema-change and pg_repack rebuild the table {@code
 * orders}. The first two copy only the columns that the table has at first.
 */
final class ShadowTables {
  private static final int CHUNK_ROWS = 1_000;
  private static final String COLUMNS = String.join(", ", Application.COLUMNS);

  private ShadowTables() {}

  /** gh-ost with its atomic cut-over. One statement stands for its replay of the binlog. */
  static List<Step> ghost(Database database, String alteration, int rows) {
    List<String> before =
        new ArrayList<>(
            List.of(
                """
                create /* gh-ost */ table `shop`.`_orders_ghc` (id bigint unsigned auto_increment,
                  last_update timestamp not null DEFAULT CURRENT_TIMESTAMP
                    ON UPDATE CURRENT_TIMESTAMP,
                  hint varchar(64) charset ascii not null, value varchar(4096) charset ascii not null,
                  primary key(id), unique key hint_uidx(hint)) auto_increment=256\
                """,
                "create /* gh-ost */ table `shop`.`_orders_gho` like `shop`.`orders`",
                "alter /* gh-ost */ table `shop`.`_orders_gho` " + alteration,
                "insert /* gh-ost */ into `shop`.`_orders_ghc` (id, hint, value)"
                    + " values (2, 'state', 'GhostTableMigrated')"));
    before.addAll(chunks("insert /* gh-ost `shop`.`orders` */ ignore into _orders_gho", rows));
    before.add(
        "replace /* gh-ost `shop`.`_orders_gho` */ into _orders_gho (%s) select %s from orders"
                .formatted(COLUMNS, COLUMNS)
            + " where id > "
            + rows);
    before.add(
        "create /* gh-ost */ table `shop`.`_orders_del` (id int auto_increment primary key)"
            + " engine=InnoDB comment='ghost-cut-over-sentry'");
    List<Step> steps = new ArrayList<>(Step.each(before));
    steps.add(
        new Step(
            "the cut-over of gh-ost",
            session -> cutOver(database, session),
            List.of(
                "unlock tables",
                "create table if not exists _orders_del (id int auto_increment primary key)")));
    steps.add(Step.of("drop /* gh-ost */ table if exists `shop`.`_orders_ghc`"));
    steps.add(Step.of("drop /* gh-ost */ table if exists `shop`.`_orders_del`"));
    return steps;
  }

  /** One session locks the table until another session's rename waits for it. */
  private static void cutOver(Database database, Connection locking)
      throws SQLException, InterruptedException {
    try (Connection renaming = database.connect()) {
      Database.execute(
          locking, "lock /* gh-ost */ tables `shop`.`orders` write, `shop`.`_orders_del` write");
      var rename =
          new FutureTask<Void>(
              () -> {
                Database.execute(
                    renaming,
                    "rename /* gh-ost */ table `shop`.`orders` to `shop`.`_orders_del`,"
                        + " `shop`.`_orders_gho` to `shop`.`orders`");
                return null;
              });
      new Thread(rename, "gh-ost-rename").start();
      while (!rename.isDone() && !isRenameWaiting(locking)) {
        TimeUnit.MILLISECONDS.sleep(10);
      }
      Database.execute(
          locking,
          "drop /* gh-ost */ table if exists `shop`.`_orders_del`",
          "unlock /* gh-ost */ tables");
      rename.get();
    } catch (ExecutionException e) {
      throw (SQLException) e.getCause();
    }
  }

  private static boolean isRenameWaiting(Connection session) throws SQLException {
    try (Statement statement = session.createStatement();
        ResultSet waiting =
            statement.executeQuery(
                "select id from information_schema.processlist"
                    + " where state like '%metadata lock%' and info like 'rename%'")) {
      return waiting.next();
    }
  }

  /** pt-online-schema-change, whose triggers copy the application's writes. */
  static List<Step> percona(String alteration, int rows) {
    String trigger =
        "CREATE TRIGGER `pt_osc_shop_orders_%s` AFTER %s ON `shop`.`orders` FOR EACH ROW"
            + " BEGIN DECLARE CONTINUE HANDLER FOR 1146 begin end; %s END";
    String delete = "DELETE IGNORE FROM `shop`.`_orders_new` WHERE %s`_orders_new`.id <=> OLD.id;";
    String replace =
        "REPLACE INTO `shop`.`_orders_new` (%s) VALUES (NEW.%s);"
            .formatted(COLUMNS, String.join(", NEW.", Application.COLUMNS));
    List<Step> steps = new ArrayList<>();
    steps.add(new Step("CREATE TABLE _orders_new", ShadowTables::createFromDefinition, List.of()));
    List<String> statements =
        new ArrayList<>(
            List.of(
                "ALTER TABLE `shop`.`_orders_new` " + alteration,
                trigger.formatted("del", "DELETE", delete.formatted("")),
                trigger.formatted(
                    "upd", "UPDATE", delete.formatted("!(OLD.id <=> NEW.id) AND ") + replace),
                trigger.formatted("ins", "INSERT", replace)));
    statements.addAll(chunks("INSERT LOW_PRIORITY IGNORE INTO `shop`.`_orders_new`", rows));
    statements.add("ANALYZE TABLE `shop`.`_orders_new` /* pt-online-schema-change */");
    statements.add(
        "RENAME TABLE `shop`.`orders` TO `shop`.`_orders_old`,"
            + " `shop`.`_orders_new` TO `shop`.`orders`");
    statements.add("DROP TABLE IF EXISTS `shop`.`_orders_old`");
    Stream.of("del", "upd", "ins")
        .map("DROP TRIGGER IF EXISTS `shop`.`pt_osc_shop_orders_%s`"::formatted)
        .forEach(statements::add);
    steps.addAll(Step.each(statements));
    return steps;
  }

  /** Unlike {@code LIKE}, this statement does not name the original table. */
  private static void createFromDefinition(Connection session) throws SQLException {
    try (Statement statement = session.createStatement();
        ResultSet definition = statement.executeQuery("SHOW CREATE TABLE `shop`.`orders`")) {
      definition.next();
      Database.execute(
          session, definition.getString(2).replaceFirst("`orders`", "`shop`.`_orders_new`"));
    }
  }

  private static List<String> chunks(String insert, int rows) {
    List<String> chunks = new ArrayList<>();
    for (int last = 0; last <= rows; last += CHUNK_ROWS) {
      chunks.add(
          "%s (%s) SELECT %s FROM orders FORCE INDEX (`PRIMARY`) WHERE id > %d AND id <= %d"
                  .formatted(insert, COLUMNS, COLUMNS, last, last + CHUNK_ROWS)
              + " LOCK IN SHARE MODE");
    }
    return chunks;
  }

  /**
   * pg_repack without its C extension: the trigger is written in PL/pgSQL, and {@code CLUSTER}
   * replaces the table's files, as {@code repack_swap} does.
   *
   * @param oid the number in the names of the objects that pg_repack creates
   */
  static List<Step> pgRepack(int oid) {
    String lock = "LOCK TABLE shop.orders IN ACCESS EXCLUSIVE MODE";
    return Stream.of(
            List.of(
                lock,
                "CREATE TYPE repack.pk_# AS (id bigint)",
                "CREATE TABLE repack.log_# (id bigserial PRIMARY KEY, pk repack.pk_#,"
                    + " row shop.orders)",
                """
                CREATE FUNCTION repack.repack_trigger() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
                  INSERT INTO repack.log_# (pk, "row") VALUES (ROW(OLD.id), NEW); RETURN NULL;
                END $$\
                """,
                "CREATE TRIGGER repack_trigger AFTER INSERT OR DELETE OR UPDATE ON shop.orders"
                    + " FOR EACH ROW EXECUTE PROCEDURE repack.repack_trigger()",
                "ALTER TABLE shop.orders ENABLE ALWAYS TRIGGER repack_trigger",
                "ALTER TABLE repack.log_# SET (autovacuum_enabled = off)"),
            List.of(
                "DELETE FROM repack.log_#",
                "CREATE TABLE repack.table_# AS SELECT * FROM ONLY shop.orders WITH NO DATA",
                "INSERT INTO repack.table_# SELECT * FROM ONLY shop.orders"),
            List.of("CREATE UNIQUE INDEX index_# ON repack.table_# USING btree (id)"),
            // A large table takes long enough for capture to find the tables of pg_repack.
            List.of("SELECT pg_sleep(1.5)"),
            List.of(
                lock,
                "DELETE FROM repack.table_# WHERE id IN (SELECT (pk).id FROM repack.log_#)",
                "DELETE FROM repack.log_#",
                "CLUSTER shop.orders USING orders_pkey"),
            List.of(
                lock,
                "DROP FUNCTION repack.repack_trigger CASCADE",
                "DROP TABLE IF EXISTS repack.log_# CASCADE",
                "DROP TYPE IF EXISTS repack.pk_# CASCADE",
                "DROP TABLE IF EXISTS repack.table_# CASCADE"),
            List.of("ANALYZE shop.orders"))
        .map(statements -> statements.stream().map(sql -> sql.replace("#", "" + oid)).toList())
        .map(Step::transaction)
        .toList();
  }
}
