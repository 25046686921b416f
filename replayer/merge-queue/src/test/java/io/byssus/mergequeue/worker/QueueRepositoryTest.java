package io.byssus.mergequeue.worker;

import static io.byssus.mergequeue.worker.SharedRepository.action;
import static io.byssus.mergequeue.worker.SharedRepository.change;
import static io.byssus.mergequeue.worker.SharedRepository.push;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.mergequeue.state.Lines;
import io.byssus.mergequeue.worker.CandidateMaker.ConflictException;
import io.byssus.proto.mergequeue.v1.Change;
import io.byssus.proto.mergequeue.v1.CheckSettings;
import io.byssus.proto.mergequeue.v1.MergeMethod;
import io.byssus.proto.mergequeue.v1.Step;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("slow")
final class QueueRepositoryTest {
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

  @ParameterizedTest
  @EnumSource(
      value = MergeMethod.class,
      names = {"MERGE", "SQUASH", "REBASE"})
  void eachChangeLandsAsOneCommitThatAllWorkersShare(MergeMethod method) throws Exception {
    Change one = change(1, shared.commit("one", main, "One", "one.txt=1\n"));
    Change two = change(2, shared.commit("two", main, "Two", "two.txt=2\n"));
    QueueRepository first = worker("first", method);
    QueueRepository second = worker("second", method);
    List<Step> line = first.make(action(main, one, two));
    assertEquals(line, second.make(action(main, one, two)));
    assertEquals(line.subList(0, 2), second.make(action(main, one)));

    assertEquals(Optional.empty(), second.push(push(line)));
    assertEquals(Lines.last(line).getCommit(), first.copy().head());
    assertEquals("2", shared.git.get("rev-list", "--count", "--first-parent", main + "..main"));
    assertEquals("1", shared.file("main", "one.txt"));
    assertEquals("2", shared.file("main", "two.txt"));
    assertEquals("Ada", shared.git.get("log", "-1", "--format=%an", "main"));
    assertEquals(
        "shop/2",
        shared.git.get("log", "-1", "--format=%(trailers:key=Byssus-Change,valueonly)", "main"));
  }

  @Test
  void aCandidateThatIsMadeOnceMoreIsTheSameCommit() throws Exception {
    Change one =
        change(1, shared.commit("one", main, "One", "one.txt=1\n")).toBuilder()
            .setEnqueuedMs(1_800_000_000_000L)
            .build();
    Change two = change(2, shared.commit("two", main, "Two", "two.txt=2\n"));
    List<Step> line = worker("first", MergeMethod.SQUASH).make(action(main, one, two));
    for (Step step : line.subList(1, 3)) {
      shared.git.get("update-ref", "-d", "refs/byssus/shop/" + step.getName());
    }
    assertEquals(line, worker("second", MergeMethod.SQUASH).make(action(main, one, two)));
    String dates = shared.git.get("log", "-2", "--format=%ct", Lines.last(line).getCommit());
    assertEquals("1800000000\n1800000000", dates);
  }

  @Test
  void whatDoesNotFitNamesTheFiles() throws Exception {
    Change one = change(1, shared.commit("one", main, "One", "a.txt=b\n"));
    Change two = change(2, shared.commit("two", main, "Two", "a.txt=c\n"));
    var conflict =
        assertThrows(
            ConflictException.class,
            () -> worker("first", MergeMethod.MERGE).make(action(main, one, two)));
    assertTrue(conflict.getMessage().contains("a.txt"), conflict::getMessage);
  }

  @Test
  void whatIsOnTheBranchAlreadyAndWhatIsNowhereIsRefused() throws Exception {
    QueueRepository worker = worker("first", MergeMethod.MERGE);
    assertThrows(ConflictException.class, () -> worker.make(action(main, change(1, main))));
    Change missing = change(2, "0123456789012345678901234567890123456789");
    var refusal = assertThrows(ConflictException.class, () -> worker.make(action(main, missing)));
    assertTrue(refusal.getMessage().contains("push it"), refusal::getMessage);
  }

  /** With the usual merge base, both would have added the same lines. */
  @ParameterizedTest
  @EnumSource(
      value = MergeMethod.class,
      names = {"SQUASH", "REBASE"})
  void aChangeOnTopOfAnotherFitsOnceThatHasLandedAsAnotherCommit(MergeMethod method)
      throws Exception {
    String below = shared.commit("below", main, "Below", "a.txt=b\n");
    String above = shared.commit("above", below, "Above", "a.txt=c\n");
    Change needed = change(1, below);
    Change change = change(2, above).toBuilder().setNeeds(1).build();
    List<Step> line = worker("first", method).make(action(main, needed, change));
    assertEquals("c", shared.file(Lines.last(line).getCommit(), "a.txt"));
  }

  @Test
  void severalCommitsAreNotRebasedAsOne() throws Exception {
    String below = shared.commit("below", main, "Below", "b.txt=b\n");
    Change both = change(1, shared.commit("above", below, "Above", "c.txt=c\n"));
    var refusal =
        assertThrows(
            ConflictException.class,
            () -> worker("first", MergeMethod.REBASE).make(action(main, both)));
    assertTrue(refusal.getMessage().contains("squash"), refusal::getMessage);
  }

  /** As GitHub does with workflows, where the worker's token may not write them. */
  @Test
  void aChangeThatTheServerRefusesIsAConflictAndTheOthersGoOn() throws Exception {
    shared.hook(
        "update", "if git cat-file -e $3:refused.txt; then echo not with that file; exit 1; fi");
    Change refused = change(1, shared.commit("one", main, "One", "refused.txt=1\n"));
    Change other = change(2, shared.commit("two", main, "Two", "two.txt=2\n"));
    QueueRepository worker = worker("first", MergeMethod.SQUASH);
    var refusal = assertThrows(ConflictException.class, () -> worker.make(action(main, refused)));
    assertTrue(refusal.getMessage().contains("not with that file"), refusal::getMessage);
    assertEquals(2, worker.make(action(main, other)).size());
  }

  @Test
  void aServerThatTakesNothingIsNoConflict() throws Exception {
    shared.hook("update", "exit 1");
    Change one = change(1, shared.commit("one", main, "One", "one.txt=1\n"));
    assertThrows(
        GitException.class, () -> worker("first", MergeMethod.SQUASH).make(action(main, one)));
  }

  @Test
  void theBranchMovesOnlyFromWhereTheLineBegins() throws Exception {
    Change one = change(1, shared.commit("one", main, "One", "one.txt=1\n"));
    QueueRepository worker = worker("first", MergeMethod.MERGE);
    List<Step> line = worker.make(action(main, one));
    String hand = shared.commit("main", main, "By hand", "hand.txt=1\n");
    assertTrue(worker.push(push(line)).isEmpty());
    assertEquals(hand, worker.copy().head());
  }

  @Test
  void candidatesOfNoUseAreRemovedTheSecondTimeTheyAreFound() throws Exception {
    Change one = change(1, shared.commit("one", main, "One", "one.txt=1\n"));
    Change two = change(2, shared.commit("two", main, "Two", "two.txt=2\n"));
    QueueRepository worker = worker("first", MergeMethod.MERGE);
    worker.make(action(main, one));
    worker.make(action(main, two));
    Set<String> used = Set.of("candidate-2");
    worker.clean(used);
    assertEquals(2, shared.git.get("for-each-ref", "refs/byssus/").lines().count());
    worker.clean(used);
    String left = shared.git.get("for-each-ref", "--format=%(refname)", "refs/byssus/");
    assertEquals("refs/byssus/shop/candidate-2", left);
  }

  @Test
  void theContentOfACheckIsThatOfItsPathsAndItsCommand() throws Exception {
    String other = shared.commit("other", main, "Other", "b/1.txt=1\n");
    String third = shared.commit("third", other, "Third", "b/2.txt=1\n");
    CheckSettings check =
        CheckSettings.newBuilder().setName("b").setCommand("true").addPaths("a.txt").build();
    CheckSettings wider = check.toBuilder().addPaths("b/").build();
    assertEquals(content(main, check), content(third, check));
    assertNotEquals(content(other, check), content(other, wider));
    assertNotEquals(content(other, wider), content(third, wider));
    assertNotEquals(content(main, check), content(main, check.toBuilder().setCommand("x").build()));
  }

  @Test
  void aCheckWhosePathIsMissingHasNoContent() throws Exception {
    CheckSettings check = CheckSettings.newBuilder().addPaths("a.txt").addPaths("doc/").build();
    assertEquals(Optional.empty(), CheckMemory.content(shared.git, main, check));
  }

  @Test
  void modesAndSubmodulesAreContent() throws Exception {
    CheckSettings file = CheckSettings.newBuilder().addPaths("a.txt").build();
    String blob = shared.git.get("rev-parse", main + ":a.txt");
    String program = tree("100755 blob " + blob + "\ta.txt\n");
    assertNotEquals(content(main, file), content(program, file));
    CheckSettings module = CheckSettings.newBuilder().addPaths("module").build();
    String one = tree("160000 commit " + main + "\tmodule\n");
    String two = tree("160000 commit " + "1".repeat(40) + "\tmodule\n");
    assertNotEquals(content(one, module), content(two, module));
  }

  private String tree(String entries) throws Exception {
    return shared.git.run(List.of("mktree", "--missing"), Map.of(), entries).output().strip();
  }

  private String content(String commit, CheckSettings check) throws Exception {
    return CheckMemory.content(shared.git, commit, check).orElseThrow();
  }
}
