package io.byssus.mergequeue.worker;

import static io.byssus.mergequeue.worker.SharedRepository.action;
import static io.byssus.mergequeue.worker.SharedRepository.change;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.proto.mergequeue.v1.BranchSeen;
import io.byssus.proto.mergequeue.v1.Change;
import io.byssus.proto.mergequeue.v1.GetQueueResponse;
import io.byssus.proto.mergequeue.v1.MergeMethod;
import io.byssus.proto.mergequeue.v1.Step;
import io.byssus.proto.mergequeue.v1.WaitingChange;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
final class BranchReaderTest {
  @TempDir private Path folder;
  private SharedRepository shared;
  private QueueRepository worker;
  private BranchReader reader;
  private String main;
  private long nanos;

  @BeforeEach
  void begin() throws Exception {
    shared = new SharedRepository(folder.resolve("shared"));
    main = shared.commit("main", "", "Begin", "a.txt=a\n");
    worker = shared.worker(folder.resolve("worker"), MergeMethod.SQUASH);
    reader = new BranchReader(worker.copy(), () -> nanos);
  }

  private static GetQueueResponse known(String tip, Change... waiting) {
    GetQueueResponse.Builder known = GetQueueResponse.newBuilder();
    if (!tip.isEmpty()) {
      known.setTip(Step.newBuilder().setName(tip).setCommit(tip));
    }
    for (Change change : waiting) {
      known.addWaiting(WaitingChange.newBuilder().setChange(change));
    }
    return known.build();
  }

  private static List<String> commits(BranchSeen seen) {
    return seen.getLineList().stream().map(Step::getCommit).toList();
  }

  @Test
  void aBranchThatTheQueueKnowsIsNoNews() throws Exception {
    assertEquals(List.of(main), commits(reader.look(known("")).orElseThrow()));
    assertEquals(Optional.empty(), reader.look(known(main)));
  }

  @Test
  void changesAreFoundWhoeverHasPushedThem() throws Exception {
    Change byHand = change(1, shared.commit("one", main, "One", "one.txt=1\n"));
    Change squashed = change(2, shared.commit("two", main, "Two", "two.txt=1\n"));
    shared.git.get("update-ref", "refs/heads/main", byHand.getCommit());
    List<Step> line = worker.make(action(byHand.getCommit(), squashed));
    assertEquals(Optional.empty(), worker.push(SharedRepository.push(line)));
    String after = shared.commit("main", worker.copy().head(), "Other", "other.txt=1\n");

    BranchSeen seen = reader.look(known(main, byHand, squashed)).orElseThrow();
    assertEquals(List.of(main, byHand.getCommit(), line.get(1).getCommit(), after), commits(seen));
    assertEquals(
        List.of(List.of(), List.of(1L), List.of(2L), List.of()),
        seen.getLineList().stream().map(Step::getChangesList).toList());
  }

  /** As in a commit that somebody has copied from another branch. */
  @Test
  void whatAuthorsWriteNamesNoChange() throws Exception {
    Change waits = change(2, shared.commit("two", main, "Two", "two.txt=1\n"));
    String text =
        "Copy\n\nByssus-Candidate: c\nByssus-Change: shop/2\nByssus-Commit: " + waits.getCommit();
    Change copy = change(1, shared.commit("one", main, text, "one.txt=1\n"));
    QueueRepository rebases = shared.worker(folder.resolve("rebases"), MergeMethod.REBASE);
    List<Step> line = rebases.make(action(main, copy));
    assertEquals(Optional.empty(), rebases.push(SharedRepository.push(line)));
    shared.commit("main", rebases.copy().head(), text, "hand.txt=1\n");

    BranchSeen seen = reader.look(known(main, copy, waits)).orElseThrow();
    assertEquals(
        List.of(List.of(), List.of(1L), List.of()),
        seen.getLineList().stream().map(Step::getChangesList).toList());
  }

  /** Some servers show an old branch for a moment after a push. */
  @Test
  void aRewrittenBranchIsReportedOnceThatIsSure() throws Exception {
    String lost = shared.commit("main", main, "Lost", "lost.txt=1\n");
    worker.copy().fetch(lost);
    shared.git.get("update-ref", "refs/heads/main", main);
    assertEquals(Optional.empty(), reader.look(known(lost)));
    assertTrue(reader.isInDoubt());
    nanos += Duration.ofSeconds(6).toNanos();
    GetQueueResponse known =
        known(lost).toBuilder()
            .addEnded(change(2, "a").toBuilder().setLandedAs(lost))
            .addEnded(change(1, "b").toBuilder().setLandedAs(main))
            .addEnded(change(3, "c"))
            .build();
    BranchSeen seen = reader.look(known).orElseThrow();
    assertEquals(List.of(2L), seen.getDroppedList());
    assertTrue(seen.getRewritten());
    assertEquals(lost, seen.getLost());
    assertEquals(List.of(main), commits(seen));
  }
}
