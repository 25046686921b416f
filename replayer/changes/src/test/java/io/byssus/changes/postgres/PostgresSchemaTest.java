package io.byssus.changes.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.databases.PostgresProcess;
import io.byssus.ports.FreePorts;
import io.byssus.testkit.Program;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which keys and schema changes cause a snapshot. Each test has its own schema on one server. */
@Tag("slow")
class PostgresSchemaTest {
  private static PostgresProcess server;

  @BeforeAll
  static void startServer(@TempDir Path folder) throws Exception {
    server =
        PostgresProcess.start(
            Program.POSTGRESQL.require(), folder.resolve("data"), FreePorts.nextUntilExit());
    server.execute(PostgresDifferentialTest.SETUP);
  }

  @AfterAll
  static void stopServer() {
    if (server != null) {
      server.close();
    }
  }

  @Test
  void rowsAreReadByKeyWithTheOperatorsOfTheIndex() throws Exception {
    server.administer(
        """
        CREATE OPERATOR CLASS public.elsewhere FOR TYPE int USING btree AS OPERATOR 1 <,
          OPERATOR 2 <=, OPERATOR 3 =, OPERATOR 4 >=, OPERATOR 5 >, FUNCTION 1 btint4cmp(int, int)
        """);
    server.execute("CREATE SCHEMA keys; CREATE EXTENSION btree_gist");
    String table =
        """
        CREATE TABLE keys.%s (id int NOT NULL, k %s NOT NULL, n int, large text);
        INSERT INTO keys.%1$s SELECT i / 10, %s, 0, noise(i, 300) FROM generate_series(1, 20) i;
        """;
    String index =
        "CREATE UNIQUE INDEX %1$s_key ON keys.%1$s (%2$s);"
            + " ALTER TABLE keys.%1$s REPLICA IDENTITY USING INDEX %1$s_key";
    String letter = "chr(65 + i / 2 + i % 2 * 32)";
    List<String> names = new ArrayList<>(List.of("a", "b", "c"));
    server.execute(
        table.formatted("a", "int", "i") + index.formatted("a", "id elsewhere, k DESC"),
        table.formatted("b", "varchar(9)", letter)
            + index.formatted("b", "k COLLATE \"POSIX\" varchar_pattern_ops NULLS FIRST"),
        // The column's type treats keys as equal that the index distinguishes.
        table.formatted("c", "citext", letter) + index.formatted("c", "k text_ops"));
    if (Integer.parseInt(Mirrors.value(server, "SHOW server_version_num")) >= 180_000) {
      names.add("d");
      server.execute(
          table.formatted("d", "int4range", "int4range(i, i + 1)")
              + "ALTER TABLE keys.d ADD PRIMARY KEY (id, k WITHOUT OVERLAPS)");
    }
    try (var mirrors = new Mirrors(server, "keys.*")) {
      for (String name : names) {
        mirrors.untilEquals(1L, () -> mirrors.snapshots("keys." + name));
        server.execute("UPDATE keys." + name + " SET n = 1");
        mirrors.awaitEqual(server, "keys." + name);
        assertEquals(20, mirrors.changes("keys." + name).size(), name);
        mirrors.assertVerified("keys." + name);
      }
    }
  }
}
