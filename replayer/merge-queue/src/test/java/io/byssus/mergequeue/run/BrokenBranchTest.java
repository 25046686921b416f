package io.byssus.mergequeue.run;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.mergequeue.state.MergeQueueState;
import io.byssus.mergequeue.state.QueueStateMachine;
import io.byssus.proto.mergequeue.v1.Action;
import io.byssus.proto.mergequeue.v1.BranchSeen;
import io.byssus.proto.mergequeue.v1.Checked;
import io.byssus.proto.mergequeue.v1.Enqueued;
import io.byssus.proto.mergequeue.v1.MergeMethod;
import io.byssus.proto.mergequeue.v1.QueueEvent;
import io.byssus.proto.mergequeue.v1.QueueSettings;
import io.byssus.proto.mergequeue.v1.Step;
import io.byssus.proto.mergequeue.v1.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The state machine and the leases together, with a worker whose checks take no time. */
final class BrokenBranchTest {
  private final QueueStateMachine machine = new QueueStateMachine(new MergeQueueState());
  private final LeaseTable leases = new LeaseTable();
  private int seconds;

  @BeforeEach
  void begin() {
    apply(
        QueueEvent.newBuilder()
            .setConfigured(
                QueueSettings.newBuilder()
                    .setGeneration(1)
                    .setRules(QueueStateMachine.RULES)
                    .setRepository("/shop.git")
                    .setBranch("main")
                    .setMethod(MergeMethod.MERGE)
                    .setDepth(4)
                    .setRetries(1)));
    apply(
        QueueEvent.newBuilder()
            .setBranchSeen(
                BranchSeen.newBuilder()
                    .setVersion(machine.state().queue().getVersion())
                    .addLine(Step.newBuilder().setCommit("0".repeat(40)))));
  }

  private void apply(QueueEvent.Builder event) {
    machine.apply(event.build(), seconds * 1_000L);
    QueueView view = new QueueView(machine.state().copy(), 0);
    leases.follow(view.actions(), view.tipFailures(), TimeUnit.SECONDS.toNanos(seconds));
  }

  private void enqueue(int number) {
    apply(
        QueueEvent.newBuilder()
            .setEnqueued(Enqueued.newBuilder().setCommit("%040x".formatted(number))));
  }

  /** Runs a check that is due now. Every change fails. */
  private Optional<Action> check(Verdict ofBranch) {
    Optional<Action> leased = leases.lease("worker", true, TimeUnit.SECONDS.toNanos(seconds));
    leased.ifPresent(
        action ->
            apply(
                QueueEvent.newBuilder()
                    .setChecked(
                        Checked.newBuilder()
                            .addAllLine(action.getLineList())
                            .setAttempt(action.getAttempt())
                            .setVersion(action.getVersion())
                            .setVerdict(action.getLineCount() == 1 ? ofBranch : Verdict.FAILED))));
    return leased;
  }

  /** Returns the seconds at which the branch itself was checked. */
  private List<Integer> runUntil(int end, Verdict ofBranch) {
    List<Integer> times = new ArrayList<>();
    while (seconds < end && times.size() < 100) {
      Optional<Action> action = check(ofBranch);
      if (action.isEmpty()) {
        seconds++;
      } else if (action.get().getLineCount() == 1) {
        times.add(seconds);
      }
    }
    return times;
  }

  @Test
  void aBrokenBranchIsCheckedAtGrowingIntervalsAndChangesAreNotDelayed() {
    enqueue(1);
    assertEquals(List.of(0, 0, 1, 3, 7, 15, 31, 63, 127, 247, 367), runUntil(400, Verdict.FAILED));
    enqueue(2);
    assertEquals(2, check(Verdict.FAILED).orElseThrow().getLineCount());
  }

  @Test
  void aBranchThatPassesAgainIsCheckedWithoutDelay() {
    enqueue(1);
    runUntil(400, Verdict.FAILED);
    assertEquals(487, runUntil(500, Verdict.PASSED).get(0));
    for (int number = 2; number < 10; number++) {
      enqueue(number);
      runUntil(seconds + 1, Verdict.PASSED);
      assertEquals(0, machine.state().waiting().size());
    }
  }
}
