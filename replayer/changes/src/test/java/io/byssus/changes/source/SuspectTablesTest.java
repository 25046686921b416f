package io.byssus.changes.source;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.changes.database.DatabaseCheck;
import java.sql.Connection;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tables that change without row events, or whose rows cannot be decoded, are read again. */
@Tag("slow")
class SuspectTablesTest {
  private static final String BYSTANDER =
      "CREATE TABLE bystander(id INT PRIMARY KEY);\nINSERT INTO bystander VALUES (1)";

  private static final String TABLES =
      """
      CREATE TABLE swapped(id INT PRIMARY KEY, a INT, b INT);
      INSERT INTO swapped VALUES (1, 10, 20);
      CREATE TABLE grown(id INT PRIMARY KEY);
      CREATE TABLE keyed(v INT);
      INSERT INTO keyed VALUES (7);
      CREATE TABLE keyless(id INT PRIMARY KEY);
      INSERT INTO keyless VALUES (1);
      CREATE TABLE rekeyed(id INT PRIMARY KEY, v INT NOT NULL);
      INSERT INTO rekeyed VALUES (1, 5), (2, 5), (3, 6);
      CREATE TABLE parts(id INT PRIMARY KEY) PARTITION BY RANGE (id) (PARTITION a VALUES LESS THAN (10),
        PARTITION b VALUES LESS THAN (20), PARTITION c VALUES LESS THAN (30), PARTITION d VALUES LESS THAN (40));
      INSERT INTO parts VALUES (1), (11), (21), (31);
      CREATE TABLE exchanged(id INT PRIMARY KEY);
      INSERT INTO exchanged VALUES (2);
      CREATE TABLE `größe`(id INT PRIMARY KEY, v DECIMAL(5, 2));
      INSERT INTO `größe` VALUES (1, 1.55);
      CREATE TABLE OTHER.outside(id INT PRIMARY KEY, z INT);
      INSERT INTO OTHER.outside VALUES (9, 9);
      CREATE TABLE replaced(id INT PRIMARY KEY);
      INSERT INTO replaced VALUES (1);
      CREATE TABLE viewed(id INT PRIMARY KEY);
      INSERT INTO viewed VALUES (1);
      CREATE TABLE counted SELECT * FROM viewed;
      ALTER TABLE counted ADD PRIMARY KEY (id);
      """;

  private static final List<String> STEPS =
      List.of(
          """
          ALTER TABLE swapped CHANGE a b INT, CHANGE b a INT;
          INSERT INTO swapped(id, a, b) VALUES (2, 21, 11);
          ALTER TABLE grown ADD a INTEGER UNSIGNED DEFAULT 3;
          INSERT INTO grown VALUES (1, 4294967295);
          ALTER TABLE keyed ADD id INT AUTO_INCREMENT PRIMARY KEY;
          ALTER TABLE keyless DROP PRIMARY KEY;
          ALTER IGNORE TABLE rekeyed DROP PRIMARY KEY, ADD PRIMARY KEY (v);
          ALTER TABLE parts EXCHANGE PARTITION a WITH TABLE exchanged;
          /*!40000 ALTER TABLE `größe` MODIFY v DECIMAL(5, 1) */ /*!99999 , DROP v */;
          CREATE SEQUENCE s;
          CREATE TABLE made(id BIGINT PRIMARY KEY DEFAULT NEXT VALUE FOR s, t TEXT COMPRESSED,
            v VARCHAR(300) COMPRESSED) COLLATE latin1_german1_ci;
          INSERT INTO made(t, v) VALUES (REPEAT('ä', 500), REPEAT('ö', 300)), ('ü', ''), (NULL, 'x');
          CREATE TABLE OTHER.c(id INT PRIMARY KEY, v TEXT COMPRESSED);
          INSERT INTO OTHER.c VALUES (1, 'a');
          """,
          """
          ALTER TABLE swapped ADD a INT FIRST, DROP a;
          INSERT INTO swapped(id, a, b) VALUES (3, 22, 12);
          ALTER TABLE grown ADD COLUMN b VARCHAR(9) FIRST, ADD INDEX (b);
          INSERT INTO grown VALUES ('b', 2, 2);
          UPDATE keyed SET v = 8;
          INSERT INTO keyless VALUES (2);
          ALTER TABLE parts TRUNCATE PARTITION b;
          ALTER TABLE parts DROP PARTITION c;
          RENAME TABLE replaced TO OTHER.old, OTHER.outside TO replaced;
          INSERT INTO replaced VALUES (10, 10);
          RENAME TABLE viewed TO behind;
          CREATE VIEW viewed AS SELECT * FROM behind;
          RENAME TABLE counted TO OTHER.counted;
          CREATE SEQUENCE counted;
          CREATE TABLE selected(PRIMARY KEY (id)) SELECT * FROM grown;
          """);

  @Test
  void definitionsAreFollowedWhileCaptureKeepsUp() throws Exception {
    try (var db = new Scenario(Servers.mariadb(), "ddl_live", TABLES, BYSTANDER)) {
      for (String step : STEPS) {
        db.execute(step);
        db.settle();
        db.assertMirrored();
      }
      assertFollowed(db);
      assertTrue(db.changes("swapped").contains("c{\"id\":2,\"b\":11,\"a\":21}"));
      assertTrue(
          db.warnings().stream()
              .anyMatch(w -> w.matches("ddl_live.exchanged is suspect .* EXCHANGE PARTITION a .*")),
          db.warnings().toString());
    }
  }

  @Test
  void definitionsAreFollowedWhenTheCatalogIsNewerThanTheBinlog() throws Exception {
    try (var db = new Scenario(Servers.mariadb(), "ddl_behind", TABLES, BYSTANDER)) {
      db.capture().stopTask();
      STEPS.forEach(step -> db.execute(step, "FLUSH BINARY LOGS"));
      db.catchUp();
      db.capture().stopTask();
      db.settle();
      db.assertMirrored();
      assertFollowed(db);
      // The row between the two statements has no known definition, and comes with the snapshot.
      assertEquals(List.of("c{\"a\":22,\"id\":3,\"b\":12}"), db.changes("swapped"));
    }
  }

  private static void assertFollowed(Scenario db) throws Exception {
    assertEquals(
        List.of("c{\"id\":1,\"a\":4294967295}", "c{\"b\":\"b\",\"id\":2,\"a\":2}"),
        db.changes("grown"));
    assertEquals(List.of("u{\"v\":8,\"id\":1}"), db.changes("keyed"));
    // The snapshot deletes the row of the earlier table, before or after the insert.
    assertEquals(
        List.of("c{\"id\":10,\"z\":10}", "dnull"),
        db.changes("replaced").stream().sorted().toList());
    assertEquals(
        List.of(
            "c{\"id\":\"1\",\"t\":\"" + "ä".repeat(500) + "\",\"v\":\"" + "ö".repeat(300) + "\"}",
            "c{\"id\":\"2\",\"t\":\"ü\",\"v\":\"\"}",
            "c{\"id\":\"3\",\"t\":null,\"v\":\"x\"}"),
        db.changes("made"));
    assertEquals(List.of(2L, 2L), List.of(db.schemas("größe"), db.schemas("rekeyed")));
    assertEquals(DatabaseCheck.NO_KEY, db.error("keyless"));
    assertEquals("", db.error("keyed") + db.error("s"));
    assertEquals(1, db.rowsRead("bystander"));
  }

  @Test
  void binaryLabelsKeepTheirPositionsAndAKeyWithEqualLabelsIsRefused() throws Exception {
    try (var db =
        new Scenario(
            Servers.mysql(),
            "labels",
            "SET sql_mode = ''",
            "CREATE TABLE t(id INT PRIMARY KEY, e ENUM('a', '😀', 'b', 'c')) CHARSET binary",
            "CREATE TABLE twice(e ENUM('a', 'a') PRIMARY KEY)",
            "CREATE TABLE empty_member(e SET('a', '') PRIMARY KEY)",
            "INSERT INTO twice VALUES (1), (2)")) {
      db.execute("INSERT INTO t VALUES (1, 'b'), (2, '😀')");
      db.settle();
      assertEquals(List.of("c{\"id\":1,\"e\":\"b\"}", "c{\"id\":2,\"e\":\"😀\"}"), db.changes("t"));
      for (String table : List.of("twice", "empty_member")) {
        assertTrue(db.error(table).startsWith("its key column e has"), db.error(table));
      }
    }
  }

  @Test
  void createTableIfNotExistsOfAnExistingTableCostsNoSnapshotAndNoChange() throws Exception {
    String create = "CREATE TABLE IF NOT EXISTS t(id INT PRIMARY KEY)";
    try (var db = new Scenario(Servers.mysql(), "existing", create, "INSERT INTO t VALUES (1)")) {
      db.capture().stopTask();
      db.execute(create, "INSERT INTO t VALUES (2)", create, "DELETE FROM t WHERE id = 2", create);
      db.settle();
      assertEquals(List.of("c{\"id\":2}", "d{\"id\":2}"), db.changes("t"));
      assertEquals(1, db.rowsRead("t"));

      db.capture().stopTask();
      db.execute(
          "DROP TABLE t",
          "CREATE TABLE IF NOT EXISTS t(v INT, id INT PRIMARY KEY)",
          "INSERT INTO t VALUES (4, 3)",
          create);
      db.settle();
      db.assertMirrored();
      assertEquals("c{\"v\":4,\"id\":3}", db.changes("t").get(2));
    }
  }

  @Test
  void cascadesOfForeignKeysReachTheMirrors() throws Exception {
    String tables =
        """
        CREATE TABLE OTHER.tenant(id INT PRIMARY KEY);
        CREATE TABLE user(id INT PRIMARY KEY, tenant INT, name CHAR(9),
          FOREIGN KEY (tenant) REFERENCES OTHER.tenant(id) ON DELETE CASCADE);
        CREATE TABLE post(id INT PRIMARY KEY, user INT, reply_to INT,
          FOREIGN KEY (user) REFERENCES user(id) ON DELETE CASCADE ON UPDATE CASCADE,
          FOREIGN KEY (reply_to) REFERENCES post(id) ON DELETE SET NULL);
        INSERT INTO OTHER.tenant VALUES (1), (2);
        INSERT INTO user VALUES (1, 1, 'a'), (2, 2, 'b'), (3, 2, 'c');
        INSERT INTO post VALUES (1, 1, NULL), (2, 2, 1), (3, 3, 2), (4, 3, 3);
        """;
    try (var db = new Scenario(Servers.mariadb(), "cascades", tables, BYSTANDER)) {
      db.execute("UPDATE user SET name = 'renamed'");
      db.settle();
      assertEquals(4, db.rowsRead("post"), "no referenced column has changed");
      db.execute("ALTER TABLE user MODIFY name CHAR(20) NOT NULL");
      for (String statement :
          List.of(
              "UPDATE user SET id = 20 WHERE id = 2",
              "DELETE FROM OTHER.tenant WHERE id = 1",
              "DELETE FROM post WHERE id = 3")) {
        db.execute(statement);
        db.settle();
        db.assertMirrored();
      }
      db.capture().stopTask();
      db.execute("DELETE FROM OTHER.tenant", "RENAME TABLE OTHER.tenant TO OTHER.customer");
      db.settle();
      db.assertMirrored();
      assertEquals(1, db.rowsRead("bystander"));
      assertEquals(List.of(1L, 1L), List.of(db.schemas("user"), db.schemas("post")));
    }
  }

  @Test
  void changesWithoutUsableRowEventsAreReadFromTheTable() throws Exception {
    String tables =
        """
        CREATE TABLE t(id INT PRIMARY KEY, v CHAR(9), w INT);
        CREATE TABLE audit(id INT PRIMARY KEY);
        CREATE TRIGGER audited AFTER INSERT ON t FOR EACH ROW INSERT INTO audit VALUES (NEW.id);
        CREATE TABLE OTHER.sums(n INT);
        INSERT INTO t VALUES (1, 'a', 1);
        """;
    try (var db = new Scenario(Servers.mariadb(), "unlogged", tables)) {
      db.execute("SET binlog_format = STATEMENT", "INSERT INTO OTHER.sums SELECT SUM(w) FROM t");
      db.settle();
      assertEquals(1, db.rowsRead("t"));
      for (String statements :
          List.of(
              "SET binlog_format = STATEMENT;\nINSERT INTO t VALUES (2, 'secret', 2)",
              "SET binlog_format = STATEMENT;\nCREATE TEMPORARY TABLE t(i INT);\nTRUNCATE t",
              "SET binlog_row_image = MINIMAL;\nUPDATE t SET w = w + 1",
              """
              SET sql_log_bin = 0;
              ALTER TABLE t DROP v;
              SET sql_log_bin = 1;
              UPDATE t SET w = 9
              """)) {
        db.execute(statements);
        db.settle();
        db.assertMirrored();
      }
      String warnings = db.warnings().toString();
      assertTrue(warnings.contains("set binlog_format = ROW"), warnings);
      assertTrue(warnings.contains("set binlog_row_image = FULL"), warnings);
      assertTrue(!warnings.contains("secret"), warnings);
    }
  }

  @Test
  void aLockedTableHoldsUpNoOther() throws Exception {
    String tables = "CREATE TABLE a(id INT PRIMARY KEY);\nINSERT INTO a VALUES (1)";
    try (var db = new Scenario(Servers.mariadb(), "locked", tables, BYSTANDER)) {
      try (Connection connection = Servers.mariadb().connect();
          Statement session = connection.createStatement()) {
        session.execute("ALTER TABLE locked.a ADD v INT DEFAULT 1");
        session.execute("LOCK TABLES locked.a WRITE");
        db.execute("ALTER TABLE bystander ADD v INT DEFAULT 2");
        db.capture().until(r -> String.valueOf(r.value()).contains("{\"id\":1,\"v\":2}"));
      }
      db.settle();
      assertEquals(List.of("{id=1, v=1}"), List.copyOf(db.mirror("a")));
    }
  }
}
