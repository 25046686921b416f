package io.byssus.systemtests.mergequeue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.cli.ByssusMain;
import io.byssus.client.ByssusClient;
import io.byssus.client.Key;
import io.byssus.client.MergeQueueClient;
import io.byssus.client.mergequeue.ChangeState;
import io.byssus.cluster.LocalCluster;
import io.byssus.cluster.LocalClusterConfig;
import io.byssus.demo.MergeQueueProject;
import io.byssus.testkit.Program;
import io.byssus.testkit.TestJvm;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The {@code mq} commands as an author runs them in a clone, with a worker process. */
@Tag("slow")
final class MergeQueueCommandsTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final String CHECK =
      """
      echo "building in mode $MODE"
      if [ -e slow ]; then sleep 300 & echo $! > "$PID_FILE"; wait; fi
      [ -e broken ] || exit 0
      seq 100
      echo '[ERROR] PriceTest.rounds:17 expected 3 but was 4'
      echo '[ERROR] [Help 1] see the manual'
      exit 1
      """;

  @TempDir private Path folder;
  private final List<Process> processes = new ArrayList<>();
  private LocalCluster cluster;
  private ByssusClient client;
  private MergeQueueClient queue;
  private Path clone;

  @BeforeEach
  void start() throws Exception {
    Program.GIT.require();
    cluster =
        LocalCluster.start(
            new LocalClusterConfig(
                folder.resolve("cluster"), OptionalInt.of(1), OptionalInt.of(2), 0));
    client = ByssusClient.connect(cluster.endpoint());
    Path origin = folder.resolve("shop.git");
    MergeQueueProject.git(folder, "", "init", "--bare", "-b", "main", origin.toString());
    clone = Files.createDirectory(folder.resolve("shop"));
    git("init", "-b", "main");
    git("remote", "add", "origin", origin.toString());
    git("config", "user.name", "Ada");
    git("config", "user.email", "ada@example.com");
    Files.writeString(clone.resolve("check.sh"), CHECK);
    push("main", "README", "-m", "Begin");
    client
        .definitions()
        .apply(
            """
            apiVersion: byssus/v1
            kind: MergeQueue
            metadata: {name: shop}
            spec:
              repository: %s
              method: squash
              retries: 0
              checks: [{name: build, command: sh check.sh}]
            """
                .formatted(origin));
    queue = client.mergeQueue("shop");
    Awaitility.await().atMost(TIMEOUT).until(() -> !queue.status().branch().isEmpty());
  }

  @AfterEach
  void stop() {
    processes.forEach(Process::destroyForcibly);
    if (cluster != null) {
      client.close();
      cluster.close();
    }
  }

  private String git(String... arguments) throws Exception {
    return MergeQueueProject.git(clone, "", arguments);
  }

  private void push(String branch, String file, String... options) throws Exception {
    Files.writeString(clone.resolve(file), file);
    git("add", ".");
    List<String> commit = new ArrayList<>(List.of("commit"));
    commit.addAll(List.of(options));
    git(commit.toArray(String[]::new));
    git("push", "--force", "origin", "HEAD:" + branch);
  }

  private Process launch(Path output, String... arguments) throws Exception {
    List<String> command = TestJvm.command(160);
    command.addAll(List.of(ByssusMain.class.getName(), "mq"));
    command.addAll(List.of(arguments));
    command.add("--timeout=1m");
    command.add("--endpoint=" + cluster.endpoint());
    ProcessBuilder builder = new ProcessBuilder(command).directory(clone.toFile());
    builder.environment().put("CLASSPATH", TestJvm.classPath());
    Process process = builder.redirectErrorStream(true).redirectOutput(output.toFile()).start();
    processes.add(process);
    return process;
  }

  private String mq(int exitCode, String... arguments) throws Exception {
    Path output = Files.createTempFile(folder, "mq", ".out");
    Process process = launch(output, arguments);
    assertTrue(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
    String printed = Files.readString(output);
    System.out.print("$ byssus mq " + String.join(" ", arguments) + "\n" + printed);
    assertEquals(exitCode, process.exitValue(), printed);
    return printed;
  }

  @Test
  void anAuthorAmendsAChangeReadsAFailedCheckAndAuditsTheBranch() throws Exception {
    // One local branch is pushed under two names, and only the amended one is replaced.
    git("checkout", "-b", "work");
    push("other", "other", "-m", "Another change");
    mq(0, "enqueue", "shop");
    git("reset", "--hard", "main");
    push("vouchers", "vouchers", "-m", "Add vouchers");
    push("vouchers", "secret", "-m", "typo");
    mq(0, "enqueue", "shop");
    git("rm", "secret");
    push("vouchers", "fixed", "--amend", "--no-edit");
    assertTrue(mq(0, "enqueue", "shop").contains("#3 replaces #2"));

    Path pid = folder.resolve("pid");
    Path log = folder.resolve("worker.out");
    Process worker =
        launch(
            log,
            "worker",
            "shop",
            "--name=ci-1",
            "--data=" + folder.resolve("worker"),
            "--check-env=MODE=test",
            "--check-env=PID_FILE=" + pid);
    assertEquals(ChangeState.LANDED, queue.awaitEnd(1, TIMEOUT).state());
    assertEquals(ChangeState.WITHDRAWN, queue.awaitEnd(2, TIMEOUT).state());
    assertEquals(ChangeState.LANDED, queue.awaitEnd(3, TIMEOUT).state());
    assertTrue(Files.readString(log).contains("a check can push"));
    git("fetch", "origin");
    assertEquals("fixed\nvouchers", git("diff", "--name-only", "origin/main^", "origin/main"));
    assertEquals("Add vouchers", git("log", "-1", "--format=%s", "origin/main"));

    git("checkout", "-b", "rounding", "origin/main");
    push("rounding", "broken", "-m", "Round prices");
    String waited = mq(1, "enqueue", "shop", "--wait");
    assertTrue(waited.contains("PriceTest.rounds:17") && waited.contains("mq log shop 4"));
    assertFalse(waited.contains("building"), "only the end is printed");
    String full = mq(0, "log", "shop", "4");
    assertTrue(full.contains("building in mode test") && full.contains("PriceTest.rounds:17"));
    assertTrue(mq(0, "log", "shop", "3").contains("check 'build' passed"));
    assertTrue(mq(3, "log", "shop", "2").contains("No log is stored"));
    Instant expires =
        client
            .namespace("shop-checks")
            .get(Key.of("log/4", "failed/build"))
            .orElseThrow()
            .expires()
            .orElseThrow();
    assertEquals(6, Duration.between(Instant.now(), expires).toDays());
    assertTrue(mq(0, "audit", "shop").contains("2 commits: 2 landed by the queue"));

    git("checkout", "-b", "slow", "origin/main");
    push("slow", "slow", "-m", "Take long");
    mq(0, "enqueue", "shop");
    Awaitility.await().atMost(TIMEOUT).until(() -> Files.exists(pid) && Files.size(pid) > 0);
    ProcessHandle child =
        ProcessHandle.of(Long.parseLong(Files.readString(pid).strip())).orElseThrow();
    worker.destroyForcibly();
    // A zombie has no command.
    Awaitility.await("the check ends with its worker")
        .atMost(TIMEOUT)
        .until(() -> child.info().command().isEmpty());
  }
}
