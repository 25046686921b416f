package io.byssus.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.byssus.cluster.NodeRole;
import io.byssus.databases.PostgresProcess;
import io.byssus.mariadb.EmbeddedMariaDb;
import io.byssus.ports.FreePorts;
import io.byssus.testkit.Program;
import io.byssus.testkit.TestCertificate;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The output of {@code byssus suggest} for an awkward schema applies unchanged. */
@Tag("slow")
final class SuggestTest {
  private static final JsonMapper JSON = new JsonMapper();
  private static final String PASSWORD_VARIABLE = "BYSSUS_DATABASE_PASSWORD";
  private static final String SCHEMA =
      """
      CREATE TABLE rates (rate float8 PRIMARY KEY);
      CREATE TABLE "tag: #1" (b int, a int, PRIMARY KEY (b, a));
      CREATE TABLE people (id int PRIMARY KEY, boss int REFERENCES people (id),
        rate float8 REFERENCES rates (rate), password_hash text, notes text);
      CREATE TABLE tagged (person_id int REFERENCES people (id), x int, y int,
        PRIMARY KEY (person_id, x, y), FOREIGN KEY (y, x) REFERENCES "tag: #1" (b, a));
      CREATE TABLE resets (email varchar(9) PRIMARY KEY, token varchar(9));
      CREATE TABLE invitations (token varchar(9) PRIMARY KEY, email varchar(9));
      CREATE TABLE keyless (person_id int REFERENCES people (id));
      INSERT INTO people VALUES (1, NULL, NULL, 'hunter2', 'a'), (2, 1, NULL, 'hunter2', 'b');
      INSERT INTO "tag: #1" VALUES (7, 8), (8, 7);
      INSERT INTO tagged VALUES (2, 8, 7);
      INSERT INTO people (id, boss)
        WITH RECURSIVE ids (id) AS (SELECT 3 UNION ALL SELECT id + 1 FROM ids WHERE id < 250)
        SELECT id, 1 FROM ids
      """;
  private static final String DOCUMENT =
      """
      {"id":2,"boss":1,"rate":null,"password_hash":"***",
       "boss_joined":{"id":1,"boss":null,"rate":null,"password_hash":"***"},
       "people_by_boss":[],"tagged":[{"person_id":2,"x":8,"y":7,"tag___1":{"b":7,"a":8}}]}
      """;

  private TestCluster cluster;
  private String errors;

  @Test
  void theDocumentsFollowTheForeignKeys() throws Exception {
    TestCluster.with(
        "suggest",
        1,
        config -> config.withNodes(1, 1, 1).withEmbedded(NodeRole.values()).withReplayers(1),
        this::run);
  }

  private void run(TestCluster started) throws Exception {
    cluster = started;
    var tls = TestCertificate.create(cluster.directory().resolve("database-tls"), "ip:127.0.0.1");
    List<String> options =
        List.of("--ssl", "--ssl-cert=" + tls.certificate(), "--ssl-key=" + tls.key());
    try (var postgres =
            PostgresProcess.start(
                Program.POSTGRESQL.require(),
                cluster.directory().resolve("postgres"),
                FreePorts.nextUntilExit());
        var mariaDb = EmbeddedMariaDb.start(cluster.directory().resolve("mariadb"), 0, options)) {
      postgres.execute(SCHEMA);
      mariaDb.execute(
          "CREATE DATABASE firm", "USE firm", SCHEMA.replace('"', '`').replace("people", "staff"));
      String first =
          "suggest postgres://capture@127.0.0.1:%d/shop --name suggested"
              .formatted(postgres.port());
      String second = "suggest mariadb://capture@127.0.0.1:%d/firm".formatted(mariaDb.port());

      System.setProperty(PASSWORD_VARIABLE, PostgresProcess.CAPTURE_PASSWORD);
      postgres.administer("ALTER ROLE capture NOREPLICATION");
      postgres.administer(advice(first));
      byssus(2, first + " --view peple", "");
      assertTrue(errors.contains("did you mean people?"), errors);
      assertEquals("", byssus(2, first + " --leave-out public.people.nots", ""));
      assertTrue(errors.contains("matches no column: public.people.nots;"), errors);
      String yaml = suggest(first + " --view PEOPLE --leave-out public.people.notes");

      System.setProperty(PASSWORD_VARIABLE, EmbeddedMariaDb.CAPTURE_PASSWORD);
      mariaDb.execute("REVOKE REPLICATION SLAVE ON *.* FROM capture");
      mariaDb.execute(advice(second));
      mariaDb.execute("ALTER USER capture REQUIRE SSL");
      second += " --database-tls " + tls.certificate();
      yaml += suggest(second + " --view staff --leave-out firm.staff.notes");
      String pem = errors.replaceFirst("(?s).*as the file (\\S+\\.pem) .*", "$1");
      Files.copy(tls.certificate(), cluster.directory().resolve("secrets").resolve(pem));
      assertEquals("", byssus(2, second + " --leave-out firm.*.NOTES,firm.staf.notes", ""));
      assertTrue(errors.contains("matches no column: firm.staf.notes;"), errors);
      byssus(0, second + " --leave-out firm.resets.token", "");
      assertTrue(errors.contains("invitations is excluded: it may be a copy"), errors);
      String excluded = byssus(0, second + " --leave-out firm.keyless.person_id", "");
      assertTrue(excluded.contains("optionalColumns:\n    - firm.keyless.person_id\n"), excluded);
      assertTrue(errors.contains("tagged is excluded: it may be a copy"), errors);

      byssus(2, second + " --view keyless --only-views", "");
      assertTrue(errors.contains("keyless is excluded: it has no primary key"), errors);
      String needed = byssus(0, second + " --view staff --only-views", "");
      assertTrue(
          needed.contains("tables:\n    - firm.staff\n    - \"firm.tag: #1\"\n    - firm.tagged\n"),
          needed);
      assertFalse(
          (needed + errors).matches("(?s).*(keyless|resets|--only-views).*"), needed + errors);

      mariaDb.execute(
          "CREATE USER narrow IDENTIFIED BY '" + EmbeddedMariaDb.CAPTURE_PASSWORD + "'",
          "GRANT RELOAD, SHOW DATABASES, REPLICATION SLAVE, REPLICATION CLIENT ON *.* TO narrow",
          "GRANT SELECT ON firm.rates TO narrow",
          "GRANT SELECT (id) ON firm.staff TO narrow");
      byssus(0, second.replace("capture@", "narrow@"), "");
      assertTrue(errors.contains("firm.staff is excluded: GRANT SELECT"), errors);

      byssus(0, "apply -f - --wait 5m --timeout 1m", yaml);
      assertFalse(errors.contains("warning"), errors);
      assertTrue(errors.contains("Read it with: byssus views get people "), errors);
      assertTrue(byssus(0, "namespaces list --timeout 1m", "").contains(" firm-invitations\n"));
      for (String view : List.of("people", "staff")) {
        assertEquals(
            JSON.readTree(DOCUMENT.replace("people", view)),
            JSON.readTree(byssus(0, "views get " + view + " 2 --timeout 1m", "")));
        var boss = JSON.readTree(byssus(0, "views get " + view + " 1 --timeout 1m", ""));
        assertEquals(249, boss.get(view + "_by_boss").size());
      }
    } finally {
      System.clearProperty(PASSWORD_VARIABLE);
    }
  }

  /** Returns the statement that a refused command recommends. */
  private String advice(String command) {
    assertEquals("", byssus(2, command, ""));
    return errors.replaceFirst("(?s).*?execute:? ([^\n]+).*", "$1");
  }

  private String suggest(String command) throws IOException {
    String yaml = byssus(0, command, "");
    String password = System.getProperty(PASSWORD_VARIABLE);
    assertFalse((yaml + errors).contains(password));
    assertTrue(
        errors.contains("keyless is excluded") && errors.contains("rates is not joined"), errors);
    String file = errors.replaceFirst("(?s).*save the password as the file (\\S+).*", "$1");
    Files.writeString(cluster.directory().resolve("secrets").resolve(file), password);
    return yaml;
  }

  private String byssus(int exit, String words, String input) {
    String line = words + " --endpoint " + cluster.processes().address("dispatcher-1");
    CommandResult result = CommandResult.run(List.of(line.split(" ")), input).expect(exit);
    errors = result.err();
    return result.out();
  }
}
