package io.byssus.systemtests.harm;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.ByssusClient;
import io.byssus.cluster.NodeRole;
import io.byssus.systemtests.TestCluster;
import io.byssus.testkit.Program;
import io.byssus.testkit.RandomRuns;
import io.byssus.testkit.Seed;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs ordinary migrations under an application's load, on MariaDB, MySQL and PostgreSQL side by
 * side. No statement may fail that succeeds without capture, no hidden value may reach a topic, and
 * mirrors and a view must equal SQL afterwards.
 */
@Tag("slow")
@Tag("random")
final class CaptureHarmTest {
  private int runs;

  @Test
  void migrationsSucceedHiddenColumnsStayHiddenAndViewsEqualSql() throws Exception {
    Program.MYSQL.require();
    Program.POSTGRESQL.require();
    TestCluster.with(
        "harm",
        1,
        config -> config.withNodes(1, 1, 1).withEmbedded(NodeRole.values()).withReplayers(1),
        this::runSeeds);
  }

  private void runSeeds(TestCluster cluster) throws Exception {
    Path directory = cluster.directory();
    Path secrets = directory.resolve("secrets");
    ExecutorService threads = Executors.newFixedThreadPool(3);
    try (Database mariaDb = Database.mariaDb(directory.resolve("mariadb"), secrets);
        Database mySql = Database.mySql(directory.resolve("mysql"), secrets);
        Database postgres = Database.postgres(directory.resolve("postgres"), secrets);
        ByssusClient client = cluster.client().build()) {
      RandomRuns.of("CaptureHarmTest", 1, 200)
          .run(
              seed -> {
                runs++;
                List<Callable<List<String>>> tasks = new ArrayList<>();
                for (Database database : List.of(mariaDb, mySql, postgres)) {
                  tasks.add(() -> run(client, cluster.kafka(), database, seed));
                }
                List<String> findings = new ArrayList<>();
                for (Future<List<String>> task : threads.invokeAll(tasks)) {
                  findings.addAll(task.get());
                }
                assertTrue(findings.isEmpty(), () -> String.join("\n", findings));
              });
    } finally {
      threads.shutdownNow();
    }
  }

  private List<String> run(ByssusClient client, String kafka, Database database, Seed seed)
      throws Exception {
    String name = "run-" + runs + "-" + database.name();
    HarmRun.Result result =
        new HarmRun(database, seed.part(database.name().length())).run(client, kafka, name);
    System.out.printf(
        "%s, seed %d: longest wait for capture %d ms, %d rows read again (table: %d), %d"
            + " findings%n",
        database.name(),
        seed.value(),
        result.longestWait().toMillis(),
        result.rowsReadAgain(),
        HarmRun.ROWS,
        result.findings().size());
    return result.findings().stream().map(finding -> database.name() + ": " + finding).toList();
  }
}
