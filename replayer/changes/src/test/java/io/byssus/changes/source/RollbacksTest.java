package io.byssus.changes.source;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.HashSet;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Rows that the binlog contains although they were rolled back are never emitted. */
@Tag("integration")
class RollbacksTest {
  private static final String TABLES =
      """
      CREATE TABLE t(id INT PRIMARY KEY, v VARCHAR(1000));
      CREATE TABLE plain(id INT PRIMARY KEY) ENGINE = MyISAM;
      CREATE TABLE bystander(id INT PRIMARY KEY);
      INSERT INTO bystander VALUES (1);
      """;

  @Test
  void onlyCommittedRowsAreEmitted() throws Exception {
    try (var db = new Scenario(Servers.mariadb(), "rollbacks", TABLES)) {
      db.execute(
          """
          BEGIN;
          INSERT INTO t VALUES (-1, '');
          CREATE TEMPORARY TABLE a(i INT);
          ROLLBACK;
          BEGIN;
          INSERT INTO t VALUES (1, '');
          SAVEPOINT `Outer`;
          INSERT INTO t VALUES (-2, '');
          SAVEPOINT nested;
          INSERT INTO plain VALUES (1);
          DELETE FROM t;
          ROLLBACK TO nested;
          INSERT INTO t VALUES (-3, '');
          ROLLBACK TO `outer`;
          INSERT INTO t VALUES (2, '');
          SAVEPOINT `Outer`;
          INSERT INTO t VALUES (-4, '');
          ROLLBACK TO `Outer`;
          COMMIT;
          XA START 'undone';
          INSERT INTO t VALUES (-5, '');
          XA END 'undone';
          XA PREPARE 'undone';
          XA ROLLBACK 'undone';
          XA START 'done', 'branch', 7;
          INSERT INTO t VALUES (3, '');
          XA END 'done', 'branch', 7;
          XA PREPARE 'done', 'branch', 7;
          XA COMMIT 'done', 'branch', 7;
          XA START 'short';
          INSERT INTO t VALUES (4, '');
          XA END 'short';
          XA COMMIT 'short' ONE PHASE;
          """);
      db.settle();
      assertEquals(inserts(1, 2, 3, 4), db.changes("t"));
      assertEquals(0, db.rowsRead("t"));

      prepare(db, "kept", 5);
      prepare(db, "dropped", -6);
      db.settle();
      db.capture().stopTask();
      db.execute("XA ROLLBACK 'dropped'", "XA COMMIT 'kept'");
      db.settle();
      db.assertMirrored();
      assertEquals(inserts(1, 2, 3, 4), db.changes("t"));
      assertEquals(1, db.rowsRead("bystander"));
    }
  }

  /** That release emits nothing for an XA COMMIT, so its task is replaced by its offset. */
  @Test
  @Tag("slow")
  void aCommitThatAnEarlierReleasePassedIsRepaired() throws Exception {
    try (var db = new Scenario(Servers.mariadb(), "mixed_releases", TABLES)) {
      prepare(db, "passed", 1);
      db.settle();
      db.capture().stopTask();
      db.execute("XA COMMIT 'passed'");
      try (Connection connection = Servers.mariadb().connect();
          Statement statement = connection.createStatement();
          ResultSet end = statement.executeQuery("SHOW MASTER STATUS")) {
        end.next();
        String file = end.getString(1);
        long position = end.getLong(2);
        try (ResultSet gtids = statement.executeQuery("SELECT @@gtid_binlog_pos")) {
          gtids.next();
          db.capture().skipAsEarlierRelease(file, position, gtids.getString(1));
        }
      }
      db.settle();
      db.assertMirrored();

      db.capture().stopTask();
      db.settle();
      assertEquals(1, db.rowsRead("t"));
      assertEquals(1, db.rowsRead("bystander"));
    }
  }

  @Test
  @Tag("slow")
  void aTransactionLargerThanTheBufferIsEmittedOnceAcrossRestarts() throws Exception {
    try (var db = new Scenario(Servers.mariadb(), "large_rollback", TABLES)) {
      db.execute(
          """
          BEGIN;
          INSERT INTO t SELECT seq, REPEAT('a', 1000) FROM seq_1_to_5000;
          SAVEPOINT s;
          CREATE TEMPORARY TABLE a(i INT);
          UPDATE t SET v = 'rolled back';
          ROLLBACK TO s;
          INSERT INTO t SELECT seq, REPEAT('b', 1000) FROM seq_5001_to_6000;
          COMMIT;
          """);
      for (int restart = 0; restart < 2; restart++) {
        for (int before = db.changes("t").size(); db.changes("t").size() == before; ) {
          db.poll();
        }
        assertTrue(db.changes("t").size() < 6000, "the restart is within the transaction");
        db.capture().stopTask();
      }
      db.settle();
      assertEquals(6000, db.changes("t").size());
      assertEquals(6000, new HashSet<>(db.changes("t")).size());
      db.assertMirrored();
    }
  }

  /** A prepared transaction outlives its session. */
  private static void prepare(Scenario db, String xid, int id) {
    db.execute(
        "XA START '" + xid + "'",
        "INSERT INTO t VALUES (" + id + ", '')",
        "XA END '" + xid + "'",
        "XA PREPARE '" + xid + "'");
  }

  private static List<String> inserts(Integer... ids) {
    return List.of(ids).stream().map(id -> "c{\"id\":" + id + ",\"v\":\"\"}").toList();
  }
}
