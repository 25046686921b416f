package io.byssus.mergequeue.run;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.proto.mergequeue.v1.Candidate;
import io.byssus.proto.mergequeue.v1.CheckSettings;
import io.byssus.proto.mergequeue.v1.CheckState;
import io.byssus.proto.mergequeue.v1.CheckStatus;
import io.byssus.proto.mergequeue.v1.QueueSettings;
import io.byssus.proto.mergequeue.v1.Verdict;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class CheckStatesTest {
  private final CheckStates states =
      new CheckStates(
          QueueSettings.newBuilder()
              .addChecks(CheckSettings.newBuilder().setName("ci"))
              .addChecks(CheckSettings.newBuilder().setName("lint").setCommand("true"))
              .addChecks(CheckSettings.newBuilder().setName("test").setCommand("true"))
              .build());

  private static String text(List<CheckStatus> checks) {
    return checks.stream()
        .map(check -> check.getName() + " " + check.getState().name().replace("CHECK_", ""))
        .collect(Collectors.joining(", "));
  }

  private String ended(Verdict verdict, String reason) {
    return text(states.of(Candidate.newBuilder().setVerdict(verdict).setReason(reason).build()));
  }

  private static CheckStatus result(String name, CheckState state) {
    return CheckStatus.newBuilder().setName(name).setState(state).build();
  }

  @Test
  void commandsRunOneAtATimeBesideTheExternalChecks() {
    assertEquals("ci RUNNING, lint RUNNING, test PENDING", text(states.running(List.of())));
    assertEquals(
        "ci RUNNING, lint PASSED, test RUNNING",
        text(states.running(List.of(result("lint", CheckState.CHECK_PASSED)))));
  }

  @Test
  void anExternalCheckDoesNotWaitForTheOnesBeforeIt() {
    var settings = QueueSettings.newBuilder();
    List.of("a", "b", "c", "d").forEach(name -> settings.addChecksBuilder().setName(name));
    var finished =
        List.of(result("d", CheckState.CHECK_FAILED), result("c", CheckState.CHECK_PASSED));
    assertEquals(
        "a RUNNING, b RUNNING, c PASSED, d FAILED",
        text(new CheckStates(settings.build()).running(finished)));
  }

  @Test
  void aFinishedRunShowsTheCheckThatFailed() {
    assertEquals(
        "ci PENDING, lint PASSED, test FAILED", ended(Verdict.FAILED, "check 'test': exit code 1"));
    assertEquals(
        "ci PASSED, lint PASSED, test PASSED", ended(Verdict.PASSED, "check 'test': exit code 1"));
    assertEquals(
        "ci PENDING, lint PENDING, test PENDING", ended(Verdict.CONFLICT, "a.txt conflicts"));
  }
}
