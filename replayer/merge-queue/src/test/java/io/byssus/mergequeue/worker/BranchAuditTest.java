package io.byssus.mergequeue.worker;

import static io.byssus.mergequeue.worker.SharedRepository.action;
import static io.byssus.mergequeue.worker.SharedRepository.change;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.mergequeue.history.BranchAudit;
import io.byssus.mergequeue.history.Landing;
import io.byssus.mergequeue.history.LandingText;
import io.byssus.mergequeue.state.QueueStateMachine;
import io.byssus.proto.mergequeue.v1.BranchSeen;
import io.byssus.proto.mergequeue.v1.CheckResult;
import io.byssus.proto.mergequeue.v1.Checked;
import io.byssus.proto.mergequeue.v1.Enqueued;
import io.byssus.proto.mergequeue.v1.MergeMethod;
import io.byssus.proto.mergequeue.v1.QueueEvent;
import io.byssus.proto.mergequeue.v1.QueueSettings;
import io.byssus.proto.mergequeue.v1.RecordedEvent;
import io.byssus.proto.mergequeue.v1.Step;
import io.byssus.proto.mergequeue.v1.Verdict;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
final class BranchAuditTest {
  @TempDir private Path folder;
  private final BranchAudit audit = new BranchAudit();
  private SharedRepository shared;
  private QueueSettings settings;
  private List<Step> line;

  /** One change is pushed as the queue does it, then somebody pushes by hand. */
  @BeforeEach
  void land() throws Exception {
    shared = new SharedRepository(folder.resolve("shared"));
    settings =
        shared.settings(MergeMethod.MERGE).toBuilder().setRules(QueueStateMachine.RULES).build();
    String main = shared.commit("main", "", "Begin", "a.txt=a\n");
    QueueRepository worker = shared.worker(folder.resolve("worker"), MergeMethod.MERGE);
    line = worker.make(action(main, change(1, shared.commit("one", main, "One", "one.txt=1\n"))));
    add(QueueEvent.newBuilder().setConfigured(settings));
    add(
        QueueEvent.newBuilder()
            .setEnqueued(Enqueued.newBuilder().setCommit(shared.git.get("rev-parse", "one"))));
    see(line.get(0).getCommit());
    worker.push(SharedRepository.push(line));
    shared.commit("main", worker.copy().head(), "By hand", "hand.txt=1\n");
  }

  private void add(QueueEvent.Builder event) {
    audit.add(RecordedEvent.newBuilder().setEvent(event).build());
  }

  private void see(String... commits) {
    BranchSeen.Builder seen = BranchSeen.newBuilder().setVersion(1);
    for (String commit : commits) {
      seen.addLine(Step.newBuilder().setCommit(commit));
    }
    add(QueueEvent.newBuilder().setBranchSeen(seen));
  }

  private void pass(List<Step> checked) throws Exception {
    String commit = checked.get(checked.size() - 1).getCommit();
    add(
        QueueEvent.newBuilder()
            .setChecked(
                Checked.newBuilder()
                    .addAllLine(checked)
                    .setAttempt(1)
                    .setVersion(1)
                    .setVerdict(Verdict.PASSED)
                    .setTree(shared.git.get("rev-parse", commit + "^{tree}"))
                    .addChecks(CheckResult.newBuilder().setName("build").setPassed(true))));
  }

  private List<Landing> run() throws Exception {
    return audit.run(AuditedRepository.open(folder.resolve("audit"), "shop", settings));
  }

  @Test
  void whatWasPushedByHandIsNoLandingThoughTheBranchWasCheckedThen() throws Exception {
    pass(line);
    String hand = shared.git.get("rev-parse", "main");
    pass(List.of(Step.newBuilder().setName(hand).setCommit(hand).build()));
    List<Landing> landings = run();
    assertEquals(2, landings.size());
    assertEquals("", landings.get(0).byHand());
    assertEquals("build", landings.get(0).checks().get(0).getName());
    assertEquals("Ada <ada@example.com>", landings.get(1).byHand());
    assertTrue(landings.stream().allMatch(landing -> landing.problems().isEmpty()));
  }

  @Test
  void aSignedLandingPasses() throws Exception {
    pass(line);
    QueueRepository signer = shared.worker(folder.resolve("signer"), MergeMethod.MERGE);
    SharedRepository.signWith(signer.copy().git(), shared.createKey(folder.resolve("key")));
    String main = shared.git.get("rev-parse", "main");
    String two = shared.commit("two", main, "Two", "two.txt=2\n");
    add(QueueEvent.newBuilder().setEnqueued(Enqueued.newBuilder().setCommit(two)));
    List<Step> signed = signer.make(action(main, change(2, two)));
    pass(signed);
    signer.push(SharedRepository.push(signed));

    assertTrue(shared.git.get("cat-file", "commit", "main").contains("SSH SIGNATURE"));
    Landing landing = run().get(2);
    assertEquals("", landing.byHand());
    assertEquals("", landing.notRecomputed());
    assertEquals(List.of(), landing.problems());
  }

  @Test
  void whatAForcePushHasDroppedIsNamed() throws Exception {
    pass(line);
    String begin = line.get(0).getCommit();
    String landed = line.get(1).getCommit();
    see(begin, landed);
    shared.git.get("update-ref", "refs/heads/main", begin);
    Landing dropped = run().get(0);
    assertTrue(dropped.dropped());
    assertEquals(List.of(1L), dropped.changes());
    assertEquals(1, dropped.problems().size(), "the queue has not seen it yet");
    add(
        QueueEvent.newBuilder()
            .setBranchSeen(
                BranchSeen.newBuilder()
                    .setVersion(1)
                    .setRewritten(true)
                    .setLost(landed)
                    .addDropped(1)
                    .addLine(Step.newBuilder().setCommit(begin))));
    assertEquals(List.of(), run().get(0).problems());
    assertEquals(1, run().size());
  }

  @Test
  void aLandingWithOtherContentThanGitGivesIsAProblemThoughItPassed() throws Exception {
    String begin = line.get(0).getCommit();
    String wrong = shared.commit("main", begin, "One", "one.txt=1\n", "a.txt=reverted\n");
    pass(List.of(line.get(0), line.get(1).toBuilder().setCommit(wrong).build()));
    List<Landing> landings = run();
    assertEquals(
        List.of("landing this change with plain git gives different content in a.txt"),
        landings.get(0).problems());
    assertEquals(
        "1 commit: 1 landed by the queue, 0 pushed by hand; 0 checks were reused for"
            + " identical content; 1 PROBLEM",
        LandingText.summary(landings));
  }

  @Test
  void aSquashedChangeWhoseCommitIsGoneIsNamedAndIsNoProblem() throws Exception {
    String squashed = shared.commit("main", line.get(0).getCommit(), "Squashed", "one.txt=1\n");
    pass(List.of(line.get(0), line.get(1).toBuilder().setCommit(squashed).build()));
    shared.git.get("update-ref", "-d", "refs/heads/one");
    shared.git.get("update-ref", "-d", "refs/byssus/shop/" + line.get(1).getName());
    shared.git.get("gc", "--quiet", "--prune=now");
    Landing landing = run().get(0);
    assertEquals(List.of(), landing.problems());
    assertTrue(landing.notRecomputed().contains("no longer has"), landing::toString);
  }

  @Test
  void aLandingWithoutAPassedCheckIsAProblem() throws Exception {
    List<Landing> landings = run();
    assertEquals(1, landings.get(0).problems().size());
    assertEquals(List.of(), landings.get(1).problems());
  }
}
