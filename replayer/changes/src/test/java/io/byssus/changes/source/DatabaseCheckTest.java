package io.byssus.changes.source;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.changes.database.Database;
import io.byssus.changes.database.DatabaseCheck;
import io.byssus.keys.TableName;
import io.byssus.mariadb.DatabaseServer;
import io.byssus.mariadb.EmbeddedMariaDb;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.mysql.DatabaseConnection.Engine;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("integration")
class DatabaseCheckTest {
  private final EmbeddedMariaDb database = Servers.mariadb();

  @Test
  void tablesThatCannotBeCapturedAreNamedAndOthersAre() {
    database.execute(
        "CREATE DATABASE checked",
        "CREATE TABLE checked.good(id INT PRIMARY KEY)",
        "CREATE TABLE checked.unique_only(id INT NOT NULL UNIQUE)",
        "CREATE TABLE checked.keyless(id INT)",
        "CREATE TABLE checked.long_key(a VARBINARY(1500), b VARBINARY(1500), PRIMARY KEY(a, b))",
        "CREATE TABLE checked.child(id INT PRIMARY KEY, parent INT,"
            + " FOREIGN KEY (parent) REFERENCES checked.good(id) ON DELETE CASCADE)");
    DatabaseCheck check = check(Map.of(), "checked.*");
    assertEquals(List.of(), check.problems());
    assertEquals(
        Set.of("checked.good", "checked.unique_only", "checked.child"), check.tables().keySet());
    assertEquals(
        Set.of(new TableName("checked", "keyless"), new TableName("checked", "long_key")),
        check.leftOut().keySet());
    assertEquals(
        List.of(
            "the binlog does not record foreign key cascades, so a table is read again whenever one"
                + " may have changed its rows (completely, unless the foreign key leads its primary"
                + " key). Tables with cascading foreign keys (1): checked.child (child_ibfk_1)"),
        check.warnings());
  }

  @Test
  void aLoginThatFailsNamesTheUser() {
    assertProblem("rejected user 'capture'", Map.of("database.password", "wrong"));
    assertProblem("cannot be queried", Map.of("database.port", "1"));
  }

  @Test
  void missingRightsComeWithTheStatementThatGrantsThem() {
    database.execute("CREATE USER weak", "GRANT SELECT ON *.* TO weak");
    assertProblem(
        "GRANT REPLICATION SLAVE, REPLICATION CLIENT ON *.* TO 'weak'",
        Map.of("database.user", "weak", "database.password", ""));
  }

  @ParameterizedTest
  @CsvSource({"MARIADB, minimal.*", "MYSQL, *.*"})
  void captureNeedsNeitherReloadNorLockTables(Engine engine, String readable) throws Exception {
    DatabaseServer server = Servers.of(engine);
    server.execute(
        "CREATE DATABASE minimal",
        "CREATE TABLE minimal.t(id INT PRIMARY KEY) SELECT 1 AS id",
        "CREATE USER minimal IDENTIFIED BY '" + DatabaseServer.CAPTURE_PASSWORD + "'",
        "GRANT REPLICATION SLAVE, REPLICATION CLIENT ON *.* TO minimal",
        "GRANT SELECT ON " + readable + " TO minimal");
    try (var capture = Capture.of("minimal-" + server.port(), Capture.spec(server, "minimal.t"))) {
      capture.config().put("database.user", "minimal");
      var table = new MirroredTable(capture, "minimal", "t");
      table.awaitSnapshots(1);
      server.execute("INSERT INTO minimal.t VALUES (2)");
      table.awaitEqual(server);
    }
  }

  @Test
  void lockTablesDoesNotReplaceReloadIfMySqlsCommitsAreInvisible() {
    DatabaseServer mysql = Servers.mysql();
    mysql.execute(
        "CREATE DATABASE blind",
        "CREATE TABLE blind.t(id INT PRIMARY KEY)",
        "CREATE USER blind",
        "GRANT LOCK TABLES, REPLICATION SLAVE, REPLICATION CLIENT ON *.* TO blind",
        "GRANT SELECT ON blind.* TO blind");
    Map<String, String> login =
        Map.of(
            "database.port", "" + mysql.port(), "database.user", "blind", "database.password", "");
    DatabaseCheck check = check(login, "blind.t");
    String problem = check.problems().get(0);
    assertTrue(problem.endsWith("execute: GRANT RELOAD ON *.* TO 'blind'"), problem);
    assertEquals(List.of(), check.serverProblems(), "a running capture continues");
    mysql.execute(problem.substring(problem.indexOf("GRANT ")));
    assertEquals(List.of(), check(login, "blind.t").problems());
  }

  @Test
  void theSuggestedGrantWorksForAnAccountWithAHost() {
    database.execute("CREATE USER near@'127.0.0.%'", "GRANT SELECT ON *.* TO near@'127.0.0.%'");
    Map<String, String> login = Map.of("database.user", "near", "database.password", "");
    String problem = check(login, "no_such.*").serverProblems().get(0);
    database.execute(problem.substring(problem.indexOf("GRANT ")));
    assertEquals(List.of(), check(login, "no_such.*").serverProblems());
  }

  @Test
  void warningsAboutManyTablesDoNotDisplaceAMisspeltSecret() {
    database.execute("CREATE DATABASE crowded", "CREATE TABLE crowded.users(id INT PRIMARY KEY)");
    for (int i = 0; i < 60; i++) {
      database.execute(
          "CREATE TABLE crowded.t"
              + i
              + "(id ENUM('', 'a') PRIMARY KEY, owner INT,"
              + " FOREIGN KEY (owner) REFERENCES crowded.users(id) ON DELETE CASCADE)");
    }
    ChangeSourceSpec all = Capture.spec(database.port(), "crowded.*");
    var spec =
        new ChangeSourceSpec(
            all.origin(), all.tables(), List.of(), List.of("crowded.users.snn"), 1);
    List<String> warnings = ChangeSourceConfig.database(config(spec)).check().warnings();
    assertTrue(warnings.get(0).startsWith("'maskColumns' has crowded.users.snn"), warnings.get(0));
    assertTrue(
        warnings.get(1).contains("(60): crowded.t0 (t0_ibfk_1), crowded.t1 "), warnings.get(1));
    assertEquals(62, warnings.size());
  }

  @Test
  void entriesThatMatchNothingAreWarnedOf() {
    database.execute(
        "CREATE DATABASE typos",
        "CREATE TABLE typos.users(id INT PRIMARY KEY, password_hash TEXT, ssn TEXT, bio TEXT)");
    var spec =
        new ChangeSourceSpec(
            Capture.spec(database.port(), "typos.*").origin(),
            List.of("typos.USERS", "tpyos.*", "typos.grö$e"),
            List.of("typos.users.snn", "typos.*.bio"),
            List.of("typos.users.pasword_hash", "typos.users.SSN"),
            1);
    DatabaseCheck check = ChangeSourceConfig.database(config(spec)).check();
    assertEquals(List.of(), check.problems());
    assertEquals(
        List.of(
            "'tables' has tpyos.*",
            "'tables' has typos.grö$e",
            "'leaveOutColumns' has typos.users.snn",
            "'maskColumns' has typos.users.pasword_hash"),
        check.warnings().stream().map(w -> w.substring(0, w.indexOf(", which matched"))).toList());
  }

  @Test
  void anEntryOfAnUnreadableTableIsAcceptedOnlyIfItIsOptional() {
    database.execute("CREATE DATABASE busy", "CREATE TABLE busy.t(id INT PRIMARY KEY, ssn TEXT)");
    ChangeSourceSpec all = Capture.spec(database.port(), "busy.*");
    var spec =
        new ChangeSourceSpec(all.origin(), all.tables(), List.of("busy.t.snn"), List.of(), 1);
    Database server = ChangeSourceConfig.database(config(spec));
    DatabaseCheck check = server.check();
    // The result of a check that could not read the table's definition.
    check.columns().clear();
    assertTrue(server.unmatchedEntries(check).get(0).contains("columns of busy.t cannot be read"));
    Database marked = ChangeSourceConfig.database(config(OptionalColumns.of(spec)));
    assertEquals(List.of(), marked.unmatchedEntries(marked.check()));
  }

  @Test
  void columnsThatIdentifyARowCannotBeHidden() {
    database.execute(
        "CREATE DATABASE hidden",
        "CREATE TABLE hidden.t(id INT PRIMARY KEY, pay INT, name TEXT, phone TEXT)");
    var spec = Capture.spec(database.port(), "hidden.t");
    var hiding =
        new ChangeSourceSpec(
            spec.origin(),
            spec.tables(),
            List.of("hidden.t.id", "hidden.t.phone"),
            List.of("hidden.t.name", "hidden.t.pay"),
            1);
    List<String> problems = ChangeSourceConfig.database(config(hiding)).check().problems();
    assertEquals(2, problems.size(), problems.toString());
    assertTrue(problems.get(0).startsWith("hidden.t.id is part of the primary key"));
    assertTrue(problems.get(1).startsWith("hidden.t.pay is not a text column"));
  }

  @Test
  void aReplicaWhoseBinlogLacksWhatItReplicatesIsAProblem(@TempDir Path folder) throws Exception {
    List<String> options = List.of("--server-id=2");
    try (var replica = EmbeddedMariaDb.start(folder.resolve("replica"), 0, options)) {
      replica.execute(
          "CHANGE MASTER TO MASTER_HOST='127.0.0.1', MASTER_USER='root', MASTER_PORT="
              + database.port(),
          "START SLAVE SQL_THREAD");
      assertProblem("log_slave_updates=ON", Map.of("database.port", "" + replica.port()));
    }
  }

  @Test
  void aListThatMatchesNothingIsAProblem() {
    String problem = check(Map.of(), "no_such.*").problems().get(0);
    assertTrue(problem.startsWith("no table that the user may read matches"), problem);
  }

  private void assertProblem(String part, Map<String, String> changed) {
    String problems = check(changed, "mysql_none.*", "*.*").problems().toString();
    assertTrue(problems.contains(part), problems);
  }

  private DatabaseCheck check(Map<String, String> changed, String... tables) {
    Map<String, String> config = config(Capture.spec(database.port(), tables));
    config.putAll(changed);
    return ChangeSourceConfig.database(config).check();
  }

  private static Map<String, String> config(ChangeSourceSpec spec) {
    Map<String, String> config =
        new HashMap<>(ChangeSourceConfig.of("test", "check", 1, spec, new KafkaClients("none:1")));
    config.put("database.password", EmbeddedMariaDb.CAPTURE_PASSWORD);
    return config;
  }
}
