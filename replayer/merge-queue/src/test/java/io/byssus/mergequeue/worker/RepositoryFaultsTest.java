package io.byssus.mergequeue.worker;

import static io.byssus.mergequeue.worker.SharedRepository.action;
import static io.byssus.mergequeue.worker.SharedRepository.change;
import static io.byssus.mergequeue.worker.SharedRepository.push;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.mergequeue.state.Lines;
import io.byssus.proto.mergequeue.v1.Change;
import io.byssus.proto.mergequeue.v1.MergeMethod;
import io.byssus.proto.mergequeue.v1.PushRefused;
import io.byssus.proto.mergequeue.v1.Step;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Servers that refuse, repositories in which somebody tidies up, and broken connections. */
@Tag("integration")
final class RepositoryFaultsTest {
  @TempDir private Path folder;
  private SharedRepository shared;
  private String main;

  @BeforeEach
  void begin() throws Exception {
    shared = new SharedRepository(folder.resolve("shared"));
    main = shared.commit("main", "", "Begin", "a.txt=a\n");
  }

  private QueueRepository worker(String name, MergeMethod method) throws Exception {
    return shared.worker(folder.resolve(name), method);
  }

  private void tidyUp(List<Step> line, String... branches) throws Exception {
    for (Step step : line.subList(1, line.size())) {
      shared.git.get("update-ref", "-d", "refs/byssus/shop/" + step.getName());
    }
    for (String branch : branches) {
      shared.git.get("update-ref", "-d", "refs/heads/" + branch);
    }
    shared.git.get("gc", "--quiet", "--prune=now");
    String last = Lines.last(line).getCommit();
    assertFalse(shared.git.run("cat-file", "-e", last).succeeded());
  }

  @Test
  void aProtectedBranchIsReportedInTheServersWords() throws Exception {
    Change one = change(1, shared.commit("one", main, "One", "one.txt=1\n"));
    QueueRepository worker = worker("first", MergeMethod.MERGE);
    List<Step> line = worker.make(action(main, one));
    shared.hook("update", "[ $1 != refs/heads/main ] || { echo two reviews first; exit 1; }");
    PushRefused refused = worker.push(push(line, one)).orElseThrow();
    assertEquals(Lines.last(line).getCommit(), refused.getCommit());
    assertTrue(refused.getReason().contains("two reviews first"), refused::getReason);
    assertFalse(refused.getLost());
    shared.hook("update", "exit 0");
    assertEquals(Optional.empty(), worker.push(push(line, one)));
    assertEquals(refused.getCommit(), worker.copy().head());
  }

  @ParameterizedTest
  @EnumSource(
      value = MergeMethod.class,
      names = {"MERGE", "SQUASH", "REBASE"})
  void aCheckedCommitThatWasDeletedIsMadeAgain(MergeMethod method) throws Exception {
    Change one = change(1, shared.commit("one", main, "One", "one.txt=1\n"));
    Change two = change(2, shared.commit("two", main, "Two", "two.txt=2\n"));
    List<Step> line = worker("first", method).make(action(main, one, two));
    tidyUp(line);
    QueueRepository second = worker("second", method);
    assertEquals(Optional.empty(), second.push(push(line, one, two)));
    assertEquals(Lines.last(line).getCommit(), second.copy().head());
  }

  @Test
  void whatCannotBeMadeAgainIsLost() throws Exception {
    Change one = change(1, shared.commit("one", main, "One", "one.txt=1\n"));
    List<Step> line = worker("first", MergeMethod.SQUASH).make(action(main, one));
    tidyUp(line, "one");
    QueueRepository second = worker("second", MergeMethod.SQUASH);
    assertTrue(second.push(push(line, one)).orElseThrow().getLost());
    assertEquals(main, second.copy().head());
  }

  /** The commit is one of a fork: no branch of the repository has it. */
  @Test
  void aBrokenConnectionIsNoConflict() throws Exception {
    String fork = shared.commit("fork", main, "One", "one.txt=1\n");
    shared.git.get("update-ref", "refs/pull/1/head", fork);
    shared.git.get("update-ref", "-d", "refs/heads/fork");
    QueueRepository worker = worker("first", MergeMethod.MERGE);
    worker.copy().fetch(main);
    Path broken = Files.writeString(folder.resolve("broken"), "#!/bin/sh\nexit 1\n");
    assertTrue(broken.toFile().setExecutable(true));
    worker.copy().git().get("config", "remote.origin.uploadpack", broken.toString());
    assertThrows(GitException.class, () -> worker.copy().find(fork));
    worker.copy().git().get("config", "--unset", "remote.origin.uploadpack");
    assertEquals(2, worker.make(action(main, change(1, fork))).size());
  }

  /**
   * It is enqueued without the name of another change: the branch has the content under another id.
   */
  @ParameterizedTest
  @EnumSource(
      value = MergeMethod.class,
      names = {"SQUASH", "REBASE"})
  void aChangeFitsThatIsEnqueuedAfterTheOneBelowItHasLanded(MergeMethod method) throws Exception {
    String below = shared.commit("below", main, "Below", "a.txt=b\n");
    String above = shared.commit("above", below, "Above", "a.txt=c\n");
    QueueRepository worker = worker("first", method);
    List<Step> landed = worker.make(action(main, change(1, below)));
    assertEquals(Optional.empty(), worker.push(push(landed)));
    String tip = shared.commit("main", worker.copy().head(), "By hand", "hand.txt=1\n");
    List<Step> line = worker("second", method).make(action(tip, change(2, above)));
    assertEquals("c", shared.file(Lines.last(line).getCommit(), "a.txt"));
  }

  @Test
  void aFetchTransfersOnlyWhatIsNew() throws Exception {
    String tip = main;
    for (int i = 0; i < 20; i++) {
      tip = shared.commit("main", tip, "More", i + ".txt=" + i + "\n");
    }
    QueueRepository worker = worker("first", MergeMethod.MERGE);
    worker.copy().fetch(tip);
    int before = packed(worker);
    worker.copy().fetch(shared.commit("main", tip, "One more", "new.txt=new\n"));
    // A commit, its tree and its file, and what these are stored as differences to.
    int transferred = packed(worker) - before;
    assertTrue(transferred < 10, () -> transferred + " objects for one commit");
  }

  private static int packed(QueueRepository worker) throws Exception {
    List<String> counts = new ArrayList<>();
    worker.copy().git().get("count-objects", "-v").lines().forEach(counts::add);
    assertTrue(counts.contains("count: 0"), "objects were not fetched as a whole: " + counts);
    return counts.stream()
        .filter(line -> line.startsWith("in-pack: "))
        .mapToInt(line -> Integer.parseInt(line.substring("in-pack: ".length())))
        .sum();
  }

  @Test
  void aBrokenCopyIsMadeAnew() throws Exception {
    worker("first", MergeMethod.MERGE).copy().fetch(main);
    Files.writeString(folder.resolve("first/config"), "[core");
    QueueRepository again = worker("first", MergeMethod.MERGE);
    again.copy().fetch(main);
    assertTrue(again.copy().has(main));
  }

  @Test
  void logsOfFailedChecksAreKeptForAWeek() throws Exception {
    Path recent = Files.writeString(folder.resolve("recent.log"), "failed");
    Path old = Files.writeString(folder.resolve("old.log"), "failed");
    Files.setLastModifiedTime(recent, FileTime.from(Instant.now().minus(Duration.ofDays(6))));
    Files.setLastModifiedTime(old, FileTime.from(Instant.now().minus(Duration.ofDays(8))));
    WorkerFolder.removeOldLogs(folder);
    assertTrue(Files.exists(recent));
    assertFalse(Files.exists(old));
  }

  @Test
  void whatAKilledWorkerHasLeftIsRemoved() throws Exception {
    Path own = Files.createDirectories(folder.resolve("own"));
    QueueRepository worker = shared.worker(WorkerFolder.repository(own), MergeMethod.MERGE);
    worker.copy().fetch(main);
    Path worktree = WorkerFolder.worktree(own);
    worker.copy().git().get("worktree", "add", "--quiet", "--force", worktree.toString(), main);
    Files.writeString(own.resolve("repository/refs/origin/main.lock"), "");
    String next = shared.commit("main", main, "Next", "next.txt=1\n");
    assertThrows(GitException.class, () -> worker.copy().fetch(next));
    WorkerFolder.clean(own, CheckIsolation.NONE);
    assertFalse(Files.exists(worktree));
    shared.worker(WorkerFolder.repository(own), MergeMethod.MERGE).copy().fetch(next);
    assertEquals(1, worker.copy().git().get("worktree", "list").lines().count());
  }
}
