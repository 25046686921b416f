package io.byssus.changes.source;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.keys.TableName;
import io.byssus.mariadb.DatabaseServer;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.ColumnUse;
import io.byssus.tables.SnapshotRequest;
import io.byssus.tables.mysql.DatabaseConnection.Engine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.apache.kafka.connect.errors.ConnectException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Migrations of a table with hidden columns on MariaDB and MySQL. */
@Tag("slow")
class HiddenColumnsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final String ADA = "{\"id\":1,\"name\":\"Ada\",\"hash\":\"***\"";

  private final List<Capture.Written> records = new ArrayList<>();

  /** The number of users at each cut that has their names, without repetitions. */
  private final List<Integer> counts = new ArrayList<>();

  private boolean held;
  private DatabaseServer server;
  private String database;
  private ChangeSourceSpec spec;
  private Capture capture;

  @AfterEach
  void noRecordHasAHiddenValue() {
    if (capture != null) {
      capture.close();
    }
    assertEquals(List.of(), records.stream().filter(r -> r.toString().contains("SECRET")).toList());
  }

  @ParameterizedTest
  @EnumSource
  void shadowTablesAreSkippedAndCopiesAreWithheld(Engine engine) throws Exception {
    start(engine, "hidden_copy");
    execute(
        "CREATE TABLE _users_gho LIKE users",
        "ALTER TABLE _users_gho ADD city TEXT",
        "INSERT INTO _users_gho SELECT *, 'Rome' FROM users",
        "CREATE TABLE backup LIKE users",
        "INSERT INTO backup SELECT * FROM users",
        "CREATE TABLE part (PRIMARY KEY (id)) SELECT id, passport FROM users",
        "CREATE TABLE aliased (PRIMARY KEY (id)) SELECT id, hash AS h FROM users",
        "CREATE TABLE harmless (PRIMARY KEY (id)) SELECT id, name FROM users",
        "CREATE TABLE tmp_users (PRIMARY KEY (id)) SELECT * FROM users");
    await(Map.of("1", "{\"id\":1,\"name\":\"Ada\"}"), () -> mirror("harmless"));
    execute(
        "RENAME TABLE users TO _users_del, _users_gho TO users",
        "RENAME TABLE aliased TO moved",
        "UPDATE moved SET h = 'SECRET-2'");
    await(Map.of("1", ADA + ",\"city\":\"Rome\"}"), () -> mirror("users"));
    await(List.of("backup", "moved", "part"), this::withheld);
    for (String table : List.of("_users_gho", "_users_del", "tmp_users")) {
      assertFalse(capture.hasTopic(new TableName(database, table)), table);
    }

    capture.stopTask();
    int beforeRequest = records.size();
    capture.request(new SnapshotRequest(Optional.empty(), List.of()));
    execute("UPDATE users SET city = 'Oslo'", "UPDATE part SET passport = 'SECRET-3'");
    await(
        true,
        () ->
            records.stream()
                .skip(beforeRequest)
                .filter(Capture.Written::isEnd)
                .map(end -> end.table().table())
                .toList()
                .containsAll(List.of("harmless", "users")));
    await(Map.of("1", ADA + ",\"city\":\"Oslo\"}"), () -> mirror("users"));
    assertEquals(List.of("backup", "moved", "part"), withheld());
    assertTrue(warnings().contains("such as hidden_copy._users_del"), warnings());
  }

  @ParameterizedTest
  @EnumSource
  void aTableIsWithheldWhileItsHiddenColumnHasAnotherName(Engine engine) throws Exception {
    start(engine, "renamed");
    execute("ALTER TABLE users RENAME COLUMN hash TO digest", "UPDATE users SET name = 'Bea'");
    await(List.of("users"), this::withheld);
    await(Map.of(), () -> mirror("users"));
    awaitCuts(true, () -> held);
    assertFalse(records.toString().contains("truncated"), records::toString);
    assertTrue(capture.parts().get(1).getError().contains("add renamed.users.digest to 'mask"));
    assertTrue(warnings().contains(CaptureStatus.NO_TABLES), warnings());
    capture.request(SnapshotRequest.ofWatermark(new TableName(database, "users"), "verifying"));
    await(true, () -> records.toString().contains("verifying"));

    capture.stopTask();
    execute("UPDATE users SET name = 'Ada'", "ALTER TABLE users CHANGE digest hash TEXT");
    await(Map.of("1", ADA + "}"), () -> mirror("users"));
    assertEquals(List.of(), withheld());
    assertFalse(warnings().contains(CaptureStatus.NO_TABLES), warnings());

    capture.stopTask();
    execute(
        "ALTER TABLE users CHANGE passport papers TEXT, ADD passport TEXT AFTER hash",
        "UPDATE users SET name = 'Cy'",
        "RENAME TABLE users TO people",
        "CREATE TABLE last (id INT PRIMARY KEY)",
        "INSERT INTO last VALUES (1)");
    await(1, () -> mirror("last").size());
    assertEquals(List.of("people"), withheld());
  }

  @ParameterizedTest
  @EnumSource
  void aListedTableIsWithheldIfItAndItsHiddenColumnWereRenamed(Engine engine) throws Exception {
    start(engine, "listed");
    capture.stopTask();
    execute(
        "RENAME TABLE users TO accounts",
        "ALTER TABLE accounts DROP passport, RENAME COLUMN hash TO digest",
        "CREATE TABLE last (id INT PRIMARY KEY)",
        "INSERT INTO last VALUES (1)");
    await(1, () -> mirror("last").size());
    assertEquals(List.of("accounts"), withheld());
  }

  @ParameterizedTest
  @EnumSource
  void aShadowTableCannotMoveHiddenValuesToAVisibleColumn(Engine engine) throws Exception {
    start(engine, "swapped");
    migrateInShadow("DROP passport", "id, name, hash");
    execute("UPDATE users SET name = 'Bea'");
    await(Map.of("1", ADA.replace("Ada", "Bea") + "}"), () -> mirror("users"));
    migrateInShadow("DROP name, CHANGE hash name TEXT", "id, hash");
    await(List.of("users"), this::withheld);
    await(true, () -> records.toString().contains("truncated"));
  }

  @ParameterizedTest
  @EnumSource
  void onlyANewGenerationIsStoppedByAnEntryThatMatchesNothing(Engine engine) throws Exception {
    start(engine, "stale");
    execute("ALTER TABLE users DROP passport", "UPDATE users SET name = 'Bea'");
    await(true, () -> mirror("users").toString().contains("Bea"));
    capture.stopTask();
    execute("UPDATE users SET name = 'Cy'");
    await(true, () -> mirror("users").toString().contains("Cy"));
    assertTrue(warnings().contains("has stale.users.passport, which matched no"), warnings());

    capture.close();
    execute("ALTER TABLE users ADD pasport TEXT", "UPDATE users SET pasport = 'SECRET-2'");
    capture = Capture.of("stale-" + engine, 2, spec);
    String refusal = assertThrows(ConnectException.class, capture::poll).getMessage();
    assertTrue(refusal.contains("(did you mean stale.users.pasport?)"), refusal);
    assertFalse(capture.hasTopic(new TableName(database, "users")));
  }

  @Test
  void laterGenerationsKeepATableWithheld() throws Exception {
    start(Engine.MARIADB, "edited");
    execute("ALTER TABLE users RENAME COLUMN hash TO digest");
    await(List.of("users"), this::withheld);
    execute("CREATE TABLE last (id INT PRIMARY KEY)");
    for (int generation : List.of(9, 10)) {
      capture.close();
      capture = Capture.of("edited-" + Engine.MARIADB, generation, OptionalColumns.of(spec));
      await(true, capture::isReady);
      assertEquals(List.of("users"), withheld());
    }
  }

  @ParameterizedTest
  @EnumSource
  void theLetterCaseOfAnyAlphabetIsIgnored(Engine engine) throws Exception {
    start(engine, "cased");
    execute(
        "ALTER TABLE users ADD `größe` TEXT, ADD `ИМЯ` TEXT",
        "UPDATE users SET `größe` = 'SECRET-2', `ИМЯ` = 'SECRET-3'");
    await(true, () -> mirror("users").toString().contains("größe"));
    execute("UPDATE users SET name = 'Bea'");
    await(true, () -> mirror("users").toString().contains("Bea"));
    assertEquals(Map.of("1", ADA.replace("Ada", "Bea") + ",\"größe\":\"***\"}"), mirror("users"));
    capture.stopTask();
    records.addAll(capture.poll());
    assertFalse(warnings().contains("matched no column"), warnings());
  }

  @ParameterizedTest
  @EnumSource
  void rowsWhoseColumnCouldNotBeHiddenStayUnpublishedAfterTheCorrection(Engine engine)
      throws Exception {
    start(engine, "corrected");
    awaitCuts(List.of(1), () -> counts);
    execute("ALTER TABLE users DROP PRIMARY KEY, ADD PRIMARY KEY (passport(9))");
    await(Map.of(), () -> mirror("users"));
    try (TableRows verification = Capture.rows(spec)) {
      assertFalse(verification.open(new TableName(database, "users")));
    }
    stopAfterTheLastStatement("first");
    execute(
        "UPDATE users SET name = 'Bea'",
        "ALTER TABLE users DROP PRIMARY KEY, ADD PRIMARY KEY (id)");
    await(Map.of("1", ADA.replace("Ada", "Bea") + "}"), () -> mirror("users"));

    execute("UPDATE users SET hash = '4111111111111111'", "ALTER TABLE users MODIFY hash BIGINT");
    await(Map.of(), () -> mirror("users"));
    stopAfterTheLastStatement("second");
    execute("UPDATE users SET name = 'Ada'", "ALTER TABLE users MODIFY hash TEXT");
    // The snapshot then takes several polls.
    capture.chunkRows(1);
    for (int id = 2; id <= 9; id++) {
      execute("INSERT INTO users (id, passport) VALUES (" + id + ", '')");
    }
    awaitCuts(List.of(1, 9), () -> counts);
    assertEquals(ADA + "}", mirror("users").get("1"));
    assertFalse(records.toString().contains("4111111111111111"), records::toString);

    for (String next : List.of("ALTER TABLE users ADD PRIMARY KEY (id)", "DROP TABLE users")) {
      execute("ALTER TABLE users DROP PRIMARY KEY", "DELETE FROM users ORDER BY id DESC LIMIT 1");
      awaitCuts(true, () -> held);
      capture.stopTask();
      held = false;
      awaitCuts(true, () -> held);
      execute(next);
      awaitCuts(List.of(1, 9, 8), () -> counts);
    }
    stopAfterTheLastStatement("third");
    held = false;
    awaitCuts(true, () -> held);
    assertEquals(List.of(1, 9, 8), counts, "a dropped table is in no cut");
  }

  private <T> void awaitCuts(T expected, Callable<T> actual) throws Exception {
    var users = new TableName(database, "users");
    String topic = capture.requestCuts(users.toString()).get(0);
    capture.onCut =
        cut -> {
          held = cut.isUncapturable(topic);
          if (cut.covers(topic, new ColumnUse(Set.of("name"), false))) {
            List<Long> ends = cut.offsets().get(topic);
            int count =
                Mirror.of(
                        users,
                        records.stream().filter(r -> r.offset() < ends.get(r.partition())).toList())
                    .size();
            if (counts.isEmpty() || counts.get(counts.size() - 1) != count) {
              counts.add(count);
            }
          }
        };
    await(
        expected,
        () -> {
          capture.requestCuts(users.toString());
          return actual.call();
        });
  }

  private void stopAfterTheLastStatement(String marker) throws Exception {
    execute(
        "CREATE TABLE " + marker + " (id INT PRIMARY KEY)",
        "INSERT INTO " + marker + " VALUES (1)");
    await(1, () -> mirror(marker).size());
    capture.stopTask();
  }

  private void migrateInShadow(String clauses, String columns) {
    execute(
        "CREATE TABLE _users_gho LIKE users",
        "ALTER TABLE _users_gho " + clauses,
        "INSERT INTO _users_gho SELECT " + columns + " FROM users",
        "RENAME TABLE users TO _users_del, _users_gho TO users",
        "DROP TABLE _users_del");
  }

  @Test
  void aSourceWhoseTablesWereDroppedSaysSo() throws Exception {
    start(Engine.MARIADB, "emptied");
    execute("DROP TABLE users");
    await(true, () -> warnings().contains(CaptureStatus.NO_TABLES));
    capture.stopTask();
    await(true, () -> warnings().contains(CaptureStatus.NO_TABLES));
  }

  private void start(Engine engine, String name) throws Exception {
    server = Servers.of(engine);
    database = name;
    server.execute("CREATE DATABASE " + name);
    execute(
        "CREATE TABLE users (id INT PRIMARY KEY, name TEXT, hash TEXT, passport TEXT)",
        "INSERT INTO users VALUES (1, 'Ada', 'SECRET-0', 'SECRET-1')",
        "CREATE TABLE tmp_first (PRIMARY KEY (id)) SELECT * FROM users");
    spec =
        new ChangeSourceSpec(
            Capture.spec(server).origin(),
            List.of(name + ".*", name + ".accounts"),
            List.of(name + ".TMP_*"),
            List.of(name + ".users.passport", name + ".users.имя"),
            List.of(name + ".users.hash", name + ".users.GRÖßE"),
            3,
            0,
            List.of(name + ".users.имя", name + ".users.GRÖßE"));
    capture = Capture.of(name + "-" + engine, spec);
    await(Map.of("1", ADA + "}"), () -> mirror("users"));
    await(true, capture::isReady);
  }

  private void execute(String... statements) {
    server.execute(
        Stream.concat(Stream.of("USE " + database), Stream.of(statements)).toArray(String[]::new));
  }

  private <T> void await(T expected, Callable<T> actual) throws Exception {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    T found;
    do {
      records.addAll(capture.poll());
      found = actual.call();
    } while (!expected.equals(found) && System.nanoTime() - deadline < 0);
    assertEquals(expected, found, () -> capture.parts().toString());
  }

  private Map<String, String> mirror(String table) {
    return Mirror.of(new TableName(database, table), records);
  }

  private List<String> withheld() {
    return capture.parts().stream()
        .filter(part -> part.getError().startsWith("it is withheld"))
        .map(PartStatus::getPart)
        .map(part -> TableName.parse(part).table())
        .toList();
  }

  private String warnings() {
    return capture.parts().get(0).getWarningsList().toString();
  }
}
