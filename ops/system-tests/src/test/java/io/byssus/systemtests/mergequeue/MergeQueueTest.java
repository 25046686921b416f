package io.byssus.systemtests.mergequeue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.ByssusClient;
import io.byssus.client.MergeQueueClient;
import io.byssus.client.mergequeue.ChangeState;
import io.byssus.client.mergequeue.NewChange;
import io.byssus.client.mergequeue.QueuedChange;
import io.byssus.cluster.LocalCluster;
import io.byssus.cluster.LocalClusterConfig;
import io.byssus.demo.MergeQueueProject;
import io.byssus.demo.MergeQueueProject.Kind;
import io.byssus.demo.MergeQueueProject.Proposal;
import io.byssus.mergequeue.history.QueueHistory;
import io.byssus.mergequeue.state.Lines;
import io.byssus.mergequeue.worker.CheckIsolation;
import io.byssus.mergequeue.worker.CheckMemory;
import io.byssus.mergequeue.worker.QueueWorker;
import io.byssus.proto.mergequeue.v1.CheckResult;
import io.byssus.proto.mergequeue.v1.RecordedEvent;
import io.byssus.testkit.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Merge queues of one cluster, with workers and real repositories in this process. */
@Tag("integration")
final class MergeQueueTest {
  private static final Duration LIMIT = Duration.ofMinutes(3);

  @TempDir private static Path folder;
  private static LocalCluster cluster;
  private static ByssusClient client;

  @BeforeAll
  static void start() throws Exception {
    Program.GIT.require();
    cluster =
        LocalCluster.start(
            new LocalClusterConfig(
                folder.resolve("cluster"), OptionalInt.of(1), OptionalInt.of(2), 0));
    client = ByssusClient.connect(cluster.endpoint());
  }

  @AfterAll
  static void end() {
    if (cluster != null) {
      client.close();
      cluster.close();
    }
  }

  private static QueueWorker worker(String queue, int checks) throws Exception {
    QueueWorker worker =
        new QueueWorker(
            client,
            queue,
            "worker",
            checks,
            folder.resolve(queue + "-worker"),
            CheckIsolation.NONE,
            Optional.empty(),
            line -> {});
    worker.start();
    return worker;
  }

  private static MergeQueueProject project(String name, Kind... kinds) throws Exception {
    return MergeQueueProject.create(folder.resolve(name + ".git"), List.of(kinds));
  }

  private static QueuedChange enqueue(MergeQueueClient queue, Proposal change) {
    return queue.enqueue(NewChange.of(change.commit(), change.title(), change.author()));
  }

  @Test
  void aRefusedPushPausesTheQueueWithTheServersWords() throws Exception {
    MergeQueueProject project = project("protected", Kind.PLAIN);
    Path hook = project.repository().resolve("hooks/update");
    Files.writeString(
        hook, "#!/bin/sh\n[ $1 != refs/heads/main ] || { echo two reviews first; exit 1; }\n");
    assertTrue(hook.toFile().setExecutable(true));
    client.definitions().apply(project.definition("protected"));
    MergeQueueClient queue = client.mergeQueue("protected");
    QueuedChange change = enqueue(queue, project.proposals().get(0));
    try (QueueWorker worker = worker("protected", 1)) {
      String reason =
          Awaitility.await("the queue pauses itself")
              .atMost(LIMIT)
              .until(() -> queue.status().pauseReason(), text -> !text.isEmpty());
      assertTrue(reason.contains("two reviews first"), reason);
      Files.delete(hook);
      queue.resume();
      assertEquals(ChangeState.LANDED, queue.awaitEnd(change.number(), LIMIT).state());
    }
  }

  @Test
  void aPausedDefinitionAcceptsChangesAndRunsNoChecks() throws Exception {
    MergeQueueProject project = project("held", Kind.PLAIN);
    client.definitions().apply(project.definition("held"));
    Awaitility.await()
        .atMost(LIMIT)
        .until(() -> client.definitions().get("MergeQueue", "held").serving().isPresent());
    client.definitions().pause("MergeQueue", "held");
    Awaitility.await()
        .atMost(LIMIT)
        .until(
            () ->
                client
                    .definitions()
                    .get("MergeQueue", "held")
                    .serving()
                    .orElseThrow()
                    .parts()
                    .stream()
                    .anyMatch(part -> part.reason().equals("DEFINITION_PAUSED") && part.running()));
    MergeQueueClient queue = client.mergeQueue("held");
    QueuedChange change = enqueue(queue, project.proposals().get(0));
    try (QueueWorker worker = worker("held", 1)) {
      assertEquals(
          ChangeState.WAITING, queue.awaitEnd(change.number(), Duration.ofSeconds(3)).state());
      client.definitions().resume("MergeQueue", "held");
      assertEquals(ChangeState.LANDED, queue.awaitEnd(change.number(), LIMIT).state());
    }
  }

  /** Each run is asked for by a branch of its own, and what was reported before does not count. */
  @Test
  void resultsFromOutsideCountForOneRun() throws Exception {
    MergeQueueProject project = project("outside", Kind.PLAIN, Kind.PLAIN);
    client
        .definitions()
        .apply(
            project
                .definition("outside")
                .replace("{name: build, command: sh check.sh, timeout: 1m}", "{name: ci}"));
    MergeQueueClient queue = client.mergeQueue("outside");
    QueuedChange first = enqueue(queue, project.proposals().get(0));
    try (QueueWorker worker = worker("outside", 1)) {
      String landed = awaitRun(project, "", List.of());
      report(landed, true);
      assertEquals(landed, queue.awaitEnd(first.number(), LIMIT).landedAs());

      QueuedChange second = enqueue(queue, project.proposals().get(1));
      String fails = awaitRun(project, "", List.of(landed));
      report(fails, false);
      // Is it the change, or does nothing pass any more? Both are to run again.
      assertEquals(landed, awaitRun(project, ".1.2", List.of(fails)));
      assertEquals(fails, awaitRun(project, ".1.2", List.of(landed)));
      report(fails, false);
      Awaitility.await("both failures count").atMost(LIMIT).until(() -> runs(queue, fails) == 2);
      assertEquals(ChangeState.WAITING, queue.awaitEnd(second.number(), Duration.ZERO).state());
      assertEquals(1, runs(queue, landed));
      report(landed, true);
      assertEquals(ChangeState.EVICTED, queue.awaitEnd(second.number(), LIMIT).state());
    }
  }

  private static void report(String commit, boolean passed) {
    new CheckMemory(client, "outside")
        .report(commit, "ci", new CheckMemory.Outside(passed, "a test"));
  }

  /** The commit of a new branch whose name ends so. */
  private static String awaitRun(MergeQueueProject project, String end, List<String> but) {
    return Awaitility.await("a branch for a run " + end)
        .atMost(LIMIT)
        .until(
            () ->
                MergeQueueProject.git(
                        project.repository(),
                        "",
                        "for-each-ref",
                        "--format=%(refname) %(objectname)",
                        "refs/heads/byssus/outside/")
                    .lines()
                    .map(line -> line.split(" ", 2))
                    .filter(ref -> end.isEmpty() ? !ref[0].contains(".") : ref[0].endsWith(end))
                    .map(ref -> ref[1])
                    .filter(commit -> !but.contains(commit))
                    .findFirst()
                    .orElse(""),
            found -> !found.isEmpty());
  }

  private static long runs(MergeQueueClient queue, String commit) {
    List<RecordedEvent> events = new ArrayList<>();
    QueueHistory.read(queue, 0, events::add);
    return events.stream()
        .filter(event -> event.getEvent().hasChecked())
        .map(event -> Lines.last(event.getEvent().getChecked().getLineList()).getCommit())
        .filter(commit::equals)
        .count();
  }

  /** One of them fails, so that those behind it are planned anew. */
  @Test
  @Tag("slow")
  void checksThatDeclareTheirPathsAreNotRunAgainForOthersFailures() throws Exception {
    int folders = 20;
    int runs = runsOfFolders("with", folders);
    // Without declared paths, each change that lands needs a run of every check.
    int leastWithout = (folders - 1) * folders;
    assertTrue(runs < leastWithout / 2, runs + " runs with declared paths");
  }

  private static int runsOfFolders(String name, int folders) throws Exception {
    List<Kind> kinds = new ArrayList<>(Collections.nCopies(folders, Kind.PLAIN));
    kinds.set(folders / 4, Kind.BROKEN);
    MergeQueueProject project = project(name, kinds.toArray(Kind[]::new));
    StringBuilder checks = new StringBuilder();
    for (int i = 0; i < folders; i++) {
      // A pass is kept only if every declared path exists.
      boolean fails = kinds.get(i) == Kind.BROKEN;
      String path = fails ? "src/" : "src/library-" + i + ".txt";
      String command = fails ? "! test -f src/broken-" + i + ".txt" : "test -s " + path;
      checks.append("    - {name: f%d, command: '%s', paths: [%s]}%n".formatted(i, command, path));
    }
    client
        .definitions()
        .apply(
            project
                .definition(name)
                .replace(
                    "    - {name: build, command: sh check.sh, timeout: 1m}\n", checks.toString()));
    MergeQueueClient queue = client.mergeQueue(name);
    project.proposals().forEach(change -> enqueue(queue, change));
    try (QueueWorker worker = worker(name, 2)) {
      for (int i = 0; i < folders; i++) {
        assertEquals(
            project.proposals().get(i).lands(),
            queue.awaitEnd(i + 1, LIMIT).state() == ChangeState.LANDED);
      }
    }
    List<RecordedEvent> events = new ArrayList<>();
    QueueHistory.read(queue, 0, events::add);
    return (int)
        events.stream()
            .flatMap(event -> event.getEvent().getChecked().getChecksList().stream())
            .map(CheckResult::getKeptFrom)
            .filter(String::isEmpty)
            .count();
  }
}
