package io.byssus.changes.postgres;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.databases.PostgresProcess;
import io.byssus.keys.RowKey;
import io.byssus.keys.TableName;
import io.byssus.ports.FreePorts;
import io.byssus.testkit.Program;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The queries with which a verification reads a table. */
@Tag("slow")
class PostgresReaderTest {
  private static PostgresProcess server;

  @BeforeAll
  static void startServer(@TempDir Path folder) throws Exception {
    server =
        PostgresProcess.start(
            Program.POSTGRESQL.require(), folder.resolve("data"), FreePorts.nextUntilExit());
  }

  @AfterAll
  static void stopServer() {
    if (server != null) {
      server.close();
    }
  }

  @Test
  void aPageOfAVerificationReadsNoEarlierRowOfItsFirstKeyColumn() throws Exception {
    server.execute(
        "CREATE TABLE tenants (a int, b int, v int, PRIMARY KEY (a, b))",
        "INSERT INTO tenants SELECT i / 5000, i FROM generate_series(0, 9999) AS i",
        "ANALYZE tenants");
    List<RowKey> page = new ArrayList<>();
    try (var mirrors = new Mirrors(server, "public.tenants");
        var rows = mirrors.reader()) {
      assertTrue(rows.open(new TableName("public", "tenants")));
      rows.after(Optional.of(RowKey.of(List.of("0", "4998"))), 2, row -> page.add(row.key()));
    }
    assertEquals(List.of(RowKey.of(List.of("0", "4999")), RowKey.of(List.of("1", "5000"))), page);
    String statistics =
        "SELECT seq_tup_read + idx_tup_fetch FROM pg_stat_user_tables WHERE relname = 'tenants'";
    int read =
        await()
            .atMost(Duration.ofMinutes(1))
            .until(() -> Integer.parseInt(Mirrors.value(server, statistics)), n -> n > 0);
    assertTrue(read < 100, read + " rows were read");
  }
}
