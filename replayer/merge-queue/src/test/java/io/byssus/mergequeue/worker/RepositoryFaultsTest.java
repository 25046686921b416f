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
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Servers that refuse, repositories in which somebody tidies up, and broken connections. */
@Tag("slow")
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

  private Optional<String> checkOut(QueueRepository worker, String commit) throws Exception {
    try (var clone = new CheckRepository(WorkerFolder.worktree(folder), CheckIsolation.NONE)) {
      return clone.checkOut(worker.copy().git(), worker.settings(), commit, main);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"commit", "tree", "blob", "ref", "HEAD", "folder"})
  void aDamagedCopyIsDetectedAndReplaced(String part) throws Exception {
    main = shared.commit("main", main, "Lines", "a.txt=1\n2\n3\n4\n5\n");
    Change one = change(1, shared.commit("one", main, "One", "a.txt=one\n2\n3\n4\n5\n"));
    Change two = change(2, shared.commit("two", main, "Two", "a.txt=1\n2\n3\n4\ntwo\n"));
    QueueRepository worker = worker("repository", MergeMethod.MERGE);
    String made = Lines.last(worker.make(action(main, one, two))).getCommit();
    Git git = worker.copy().git();
    DamageDetector detector = new DamageDetector(git, () -> 0);
    detector.recordFailure();
    assertFalse(detector.detect());

    if (part.equals("folder")) {
      WorkerFolder.remove(git.directory());
    } else {
      String suffix = Map.of("tree", "^{tree}", "blob", ":a.txt").getOrDefault(part, "");
      String id = git.get("rev-parse", made + suffix);
      String object = "objects/" + id.substring(0, 2) + "/" + id.substring(2);
      String name = Map.of("ref", "refs/origin/main", "HEAD", "HEAD").getOrDefault(part, object);
      Files.delete(git.directory().resolve(name));
      Files.createFile(git.directory().resolve(name));
    }
    if (!part.equals("ref")) {
      assertThrows(GitException.class, () -> checkOut(worker, made), "the change is not at fault");
    }
    assertFalse(detector.detect(), "verified without a failure");
    detector.recordFailure();
    assertTrue(detector.detect());

    WorkerFolder.removeRepository(folder);
    QueueRepository again = worker("repository", MergeMethod.MERGE);
    assertEquals(made, Lines.last(again.make(action(main, one, two))).getCommit());
    assertEquals(Optional.empty(), checkOut(again, made));
  }

  @ParameterizedTest
  @EnumSource(
      value = MergeMethod.class,
      names = {"MERGE", "SQUASH", "REBASE"})
  void aCandidateDoesNotSkipTheCiSystemThatChecksIt(MergeMethod method) throws Exception {
    String title = "Fix [docs] [skip ci] [CI SKIP] [no ci] [skip actions] [actions skip] [ci-skip]";
    String commit = shared.commit("one", main, title, "one.txt=1\n");
    Change one = change(1, commit).toBuilder().setTitle(title).build();
    var settings = shared.settings(method).toBuilder();
    settings.addChecksBuilder().setName("ci");
    QueueRepository outside = QueueRepository.open(folder.resolve("ci"), "shop", settings.build());
    String rewritten = subject(outside, one);
    assertTrue(
        rewritten.endsWith(
            "Fix [docs] (skip ci) (CI SKIP) (no ci) (skip actions) (actions skip) (ci-skip)"),
        rewritten);
    assertTrue(subject(worker("commands", method), one).endsWith(title));
  }

  private String subject(QueueRepository worker, Change change) throws Exception {
    String made = Lines.last(worker.make(action(main, change))).getCommit();
    return shared.git.get("log", "-1", "--format=%s", made);
  }

  @Test
  void aChangeLandsInASha256Repository() throws Exception {
    shared = new SharedRepository(folder.resolve("sha256"), "sha256");
    main = shared.commit("main", "", "Begin", "a.txt=a\n");
    Change one = change(1, shared.commit("one", main, "One", "one.txt=1\n"));
    List<Step> line = worker("first", MergeMethod.MERGE).make(action(main, one));
    String made = Lines.last(line).getCommit();
    QueueRepository restarted = worker("first", MergeMethod.MERGE);
    assertEquals(Optional.empty(), checkOut(restarted, made));
    assertEquals(Optional.empty(), restarted.push(push(line, one)));
    assertEquals(made, restarted.copy().head());
  }

  @Test
  void theTitleIsTheChangesOwnWhileTheQueuesTipLags() throws Exception {
    String tip = shared.commit("main", main, "By hand", "hand.txt=1\n");
    String first = shared.commit("one", tip, "One", "one.txt=1\n");
    String last = shared.commit("one", first, "Typo", "one.txt=2\n");
    shared.git.get("update-ref", "refs/remotes/origin/main", tip);
    shared.git.get("update-ref", "refs/remotes/fork/main", last);
    LocalCommit commit = LocalCommit.of(shared.folder, last);
    assertEquals("One", commit.title(shared.folder, "main", main, List.of()));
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
