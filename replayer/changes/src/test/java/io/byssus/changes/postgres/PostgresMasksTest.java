package io.byssus.changes.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.databases.PostgresProcess;
import io.byssus.ports.FreePorts;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.testkit.Program;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The columns that a change source masks or leaves out. */
@Tag("integration")
class PostgresMasksTest {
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
  void hiddenColumnsNeverReachKafka() throws Exception {
    server.execute(
        "CREATE TABLE users (id int PRIMARY KEY, n int, secret text, photo text, pin int)",
        "ALTER TABLE users REPLICA IDENTITY FULL",
        "INSERT INTO users VALUES (1, 0, 'hidden' || noise(1, 300), 'hidden', 1234)");
    try (var mirrors = hiding(List.of("*.*.photo"), List.of("*.users.secert"))) {
      mirrors.poll();
      assertTrue(mirrors.failures.get(0).contains("did you mean *.users.secret?"));
      assertEquals(List.of(), mirrors.records);
    }
    server.execute("ALTER TABLE users ADD dropped text");
    try (var mirrors =
        hiding(List.of("*.*.photo", "*.*.dropped"), List.of("*.users.SECRET", "*.*.pin"))) {
      mirrors.untilEquals(1, () -> mirrors.rows("public.users").size());
      mirrors.capture.stopTask();
      server.execute("ALTER TABLE users DROP dropped");
      server.execute("UPDATE users SET n = 1", "INSERT INTO users VALUES (2, 0, NULL, 'hidden')");
      mirrors.untilEquals(
          List.of(
              "{\"id\":1,\"n\":1,\"secret\":\"***\",\"pin\":\"***\"}",
              "{\"id\":2,\"n\":0,\"secret\":null,\"pin\":null}"),
          () -> mirrors.rows("public.users"));
      mirrors.assertVerified("public.users");
      assertFalse(mirrors.records.toString().contains("hidden"));
      assertTrue(mirrors.capture.parts().get(0).getWarnings(0).contains("*.*.dropped"));
    }
    try (var mirrors = hiding(List.of(), List.of("*.*.id"))) {
      mirrors.poll();
      assertTrue(mirrors.failures.get(0).contains("public.users.id is a key column"));
    }
  }

  private static Mirrors hiding(List<String> leftOut, List<String> masked) {
    return new Mirrors(
        new ChangeSourceSpec(
            Mirrors.origin(server.port()), List.of("*.users"), leftOut, masked, 2));
  }
}
