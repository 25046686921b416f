package io.byssus.mergequeue.run;

import io.byssus.proto.mergequeue.v1.Candidate;
import io.byssus.proto.mergequeue.v1.CheckSettings;
import io.byssus.proto.mergequeue.v1.CheckState;
import io.byssus.proto.mergequeue.v1.CheckStatus;
import io.byssus.proto.mergequeue.v1.QueueSettings;
import io.byssus.proto.mergequeue.v1.Verdict;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Derives the state of each check from the progress of a run. A worker runs the checks with a
 * command in the order of the settings, then waits for the other checks, and stops at the first
 * failure.
 */
final class CheckStates {
  private final List<CheckSettings> checks;
  private final List<String> runOrder;

  CheckStates(QueueSettings settings) {
    checks = settings.getChecksList();
    runOrder =
        checks.stream()
            .sorted(Comparator.comparing(check -> check.getCommand().isEmpty()))
            .map(CheckSettings::getName)
            .toList();
  }

  List<CheckStatus> pending() {
    return after(0, CheckState.CHECK_PENDING);
  }

  /** Commands run one at a time. External checks all run from the start. */
  List<CheckStatus> running(List<CheckStatus> finished) {
    Map<String, CheckStatus> results = new HashMap<>();
    finished.forEach(result -> results.put(result.getName(), result));
    List<CheckStatus> states = new ArrayList<>();
    boolean busy = false;
    for (CheckSettings check : checks) {
      boolean command = !check.getCommand().isEmpty();
      CheckState state = command && busy ? CheckState.CHECK_PENDING : CheckState.CHECK_RUNNING;
      states.add(results.getOrDefault(check.getName(), status(check, state)));
      busy |= command && !results.containsKey(check.getName());
    }
    return states;
  }

  List<CheckStatus> passed() {
    return after(checks.size(), CheckState.CHECK_PASSED);
  }

  /** The states after the last run of a candidate. */
  List<CheckStatus> of(Candidate candidate) {
    if (candidate.getVerdict() == Verdict.PASSED) {
      return passed();
    }
    for (int i = 0; i < runOrder.size(); i++) {
      if (candidate.getReason().startsWith("check '" + runOrder.get(i) + "': ")) {
        return after(i, CheckState.CHECK_FAILED);
      }
    }
    return pending();
  }

  private List<CheckStatus> after(int passed, CheckState next) {
    List<CheckStatus> states = new ArrayList<>();
    for (CheckSettings check : checks) {
      int place = runOrder.indexOf(check.getName());
      CheckState state =
          place < passed
              ? CheckState.CHECK_PASSED
              : place == passed ? next : CheckState.CHECK_PENDING;
      states.add(status(check, state));
    }
    return states;
  }

  private static CheckStatus status(CheckSettings check, CheckState state) {
    return CheckStatus.newBuilder().setName(check.getName()).setState(state).build();
  }
}
