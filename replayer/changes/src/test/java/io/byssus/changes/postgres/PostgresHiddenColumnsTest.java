package io.byssus.changes.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.byssus.databases.PostgresProcess;
import io.byssus.keys.TableName;
import io.byssus.ports.FreePorts;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.testkit.Program;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Migrations of a table with hidden columns. */
@Tag("slow")
class PostgresHiddenColumnsTest {
  private static final String USERS = "public.users";

  @Test
  void hiddenColumnsStayHidden(@TempDir Path folder) throws Exception {
    try (var server =
        PostgresProcess.start(
            Program.POSTGRESQL.require(), folder.resolve("data"), FreePorts.nextUntilExit())) {
      server.execute(
          "CREATE TABLE users (id int PRIMARY KEY, name text, passport text, hash text)",
          "INSERT INTO users VALUES (1, 'Ada', 'SECRET-0', 'SECRET-1')",
          copy("users_2025"),
          copy("tmp_users"));
      var spec =
          new ChangeSourceSpec(
              Mirrors.origin(server.port()),
              List.of("*.*"),
              List.of("public.tmp_*"),
              List.of(USERS + ".passport"),
              List.of(USERS + ".hash"),
              2,
              0,
              List.of());
      try (var mirrors = new Mirrors(spec)) {
        awaitUser(mirrors, "Ada");
        shadowTablesAreSkipped(server, mirrors);
        aWithheldTableThatReturnsKeepsItsRows(server, mirrors);
        renamesAreFollowed(server, mirrors);
        assertEquals(
            List.of(),
            mirrors.records.stream().filter(r -> r.toString().contains("SECRET")).toList());
      }
    }
  }

  private static void shadowTablesAreSkipped(PostgresProcess server, Mirrors mirrors)
      throws Exception {
    List<String> skipped = List.of("repack.table_16385", "public.pgosc_st_users_1a2b3c");
    server.execute(
        "CREATE SCHEMA repack",
        copy(skipped.get(0)),
        copy(skipped.get(1)),
        "CREATE TABLE part AS SELECT id, hash FROM users; ALTER TABLE part ADD PRIMARY KEY (id)");
    mirrors.untilEquals(List.of("public.part", "public.users_2025"), mirrors::failing);
    server.execute(
        """
        UPDATE pgosc_st_users_1a2b3c SET name = 'Bea';
        ALTER TABLE users RENAME TO pgosc_op_table_users;
        ALTER TABLE pgosc_st_users_1a2b3c RENAME TO users
        """);
    awaitUser(mirrors, "Bea");
    for (String table : skipped) {
      assertFalse(mirrors.capture.hasTopic(TableName.parse(table)), table);
    }

    server.execute(
        "ALTER TABLE users ADD _pgroll_new_hash text; UPDATE users SET _pgroll_new_hash = hash");
    mirrors.untilEquals(
        true, () -> mirrors.rows(USERS).toString().contains("\"_pgroll_new_hash\":\"***\""));
    server.execute(
        "ALTER TABLE users DROP hash; ALTER TABLE users RENAME _pgroll_new_hash TO hash",
        "DROP TABLE part, users_2025");
    awaitUser(mirrors, "Bea");
    mirrors.untilEquals(List.of(), mirrors::failing);
  }

  private static void aWithheldTableThatReturnsKeepsItsRows(PostgresProcess server, Mirrors mirrors)
      throws Exception {
    List<String> rows = mirrors.rows(USERS);
    server.execute("ALTER TABLE users RENAME hash TO parked");
    mirrors.untilEquals(List.of(USERS), mirrors::failing);
    server.execute("ALTER TABLE users RENAME TO away");
    mirrors.untilEquals(true, () -> mirrors.failing().contains("public.away"));
    server.execute("ALTER TABLE away RENAME TO users");
    mirrors.untilEquals(List.of(USERS), mirrors::failing);

    assertEquals(rows, mirrors.kept(USERS));

    server.execute("ALTER TABLE users RENAME parked TO hash");
    mirrors.untilEquals(rows, () -> mirrors.rows(USERS));
  }

  private static void renamesAreFollowed(PostgresProcess server, Mirrors mirrors) throws Exception {
    // The catalog never shows the other name; only the change has it.
    server.execute(
        """
        BEGIN; ALTER TABLE users RENAME hash TO digest; UPDATE users SET name = 'Cy';
        ALTER TABLE users RENAME digest TO hash; COMMIT
        """);
    awaitUser(mirrors, "Cy");

    mirrors.capture.stopTask();
    server.execute(
        "ALTER TABLE users RENAME hash TO old; ALTER TABLE users ADD hash text",
        "UPDATE users SET name = 'Di'");
    mirrors.untilEquals(List.of(USERS), mirrors::failing);
    mirrors.untilEquals(List.of(), () -> mirrors.rows(USERS));
    mirrors.capture.stopTask();
    server.execute("UPDATE users SET hash = old", "ALTER TABLE users DROP old");
    awaitUser(mirrors, "Di");

    server.execute("ALTER TABLE users DROP passport; ALTER TABLE users ADD passport text");
    server.execute("UPDATE users SET name = 'Dot', passport = 'SECRET-2'");
    awaitUser(mirrors, "Dot");
    mirrors.untilEquals(1, () -> mirrors.capture.parts().size());
    mirrors.capture.stopTask();
    server.execute(
        "ALTER TABLE users RENAME passport TO papers",
        "UPDATE users SET name = 'Dan'",
        "ALTER TABLE users DROP papers");
    awaitUser(mirrors, "Dan");

    server.execute(
        """
        ALTER TABLE users RENAME TO people; ALTER TABLE people RENAME hash TO a;
        UPDATE people SET name = 'Eve'
        """,
        "CREATE TABLE last (id int PRIMARY KEY); INSERT INTO last VALUES (1)");
    mirrors.awaitEqual(server, "public.last");
    assertEquals(List.of("public.people"), mirrors.failing());
  }

  private static String copy(String name) {
    return "CREATE TABLE %1$s (LIKE users INCLUDING ALL); INSERT INTO %1$s SELECT * FROM users"
        .formatted(name);
  }

  private static void awaitUser(Mirrors mirrors, String name) throws Exception {
    mirrors.untilEquals(
        List.of("{\"id\":1,\"name\":\"" + name + "\",\"hash\":\"***\"}"),
        () -> mirrors.rows(USERS));
  }
}
