package io.byssus.controlplane.replayers;

import static io.byssus.clustermap.health.PartStates.failing;
import static io.byssus.clustermap.health.PartStates.running;

import io.byssus.clustermap.health.DefinitionHealth;
import io.byssus.clustermap.health.PartStates;
import io.byssus.controlplane.state.ConnectionRules;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.controlplane.state.DefinitionKey;
import io.byssus.controlplane.state.GenerationPlanner;
import io.byssus.controlplane.state.GenerationReports;
import io.byssus.controlplane.state.Guarantees;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.definitions.v1.GenerationProblem;
import io.byssus.proto.definitions.v1.GenerationProblemKind;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.definitions.v1.GenerationStatus;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.proto.definitions.v1.PartStatus.Reason;
import io.byssus.proto.definitions.v1.PartStatus.Role;
import io.byssus.proto.definitions.v1.PartStatus.State;
import io.byssus.proto.internal.v1.StoredDefinition;
import java.util.List;

/** Adds the leader's own parts, and the replayers' reports, to a stored definition. */
final class LeaderStatus {
  /** The reports of a generation are cut short, so that a definition fits a response. */
  private static final int MAX_STATUS_BYTES = 64 * 1024;

  private LeaderStatus() {}

  /** Marks the generations whose new connection settings are not in use yet. */
  static StoredDefinition withSettings(StoredDefinition definition) {
    StoredDefinition.Builder marked = definition.toBuilder();
    for (Generation.Builder generation : marked.getGenerationsBuilderList()) {
      if (ConnectionRules.isPending(generation.build())) {
        add(
            generation,
            running(DefinitionHealth.RECONNECTING_PART, Role.NOTICE)
                .setReason(Reason.RECONNECTING)
                .setProgress("connecting with the new settings"));
      }
    }
    return marked.build();
  }

  /** Stops and problems are also part of listings without status, for the health check. */
  static StoredDefinition withProblems(StoredDefinition definition, ReplayerWork work) {
    StoredDefinition.Builder marked = definition.toBuilder();
    for (Generation.Builder generation : marked.getGenerationsBuilderList()) {
      StopReason reason = work.stopped().get(generation.getNumber());
      if (reason != null && generation.getState() == GenerationState.SERVING) {
        String error = "no replayer runs this definition: " + reason.detail();
        add(
            generation,
            failing(DefinitionHealth.STOPPED_PART, Role.NOTICE, Reason.NOT_RUNNING, error));
        continue;
      }
      generation.addAllProblems(work.problems(generation.getNumber()));
      for (GenerationProblem problem : generation.getProblemsList()) {
        if (problem.getKind() == GenerationProblemKind.ALERTING) {
          add(
              generation,
              running("alerts", Role.NOTICE)
                  .setReason(Reason.LIMIT_EXCEEDED)
                  .addWarnings(problem.getDetail()));
        }
      }
    }
    return marked.build();
  }

  /** Adds the replayers' reports, and why a built generation does not serve. */
  static StoredDefinition withReports(
      ControlPlaneState state,
      StoredDefinition definition,
      GenerationReports reports,
      ReplayerWork work) {
    var key = new DefinitionKey(definition.getKind(), definition.getName());
    StoredDefinition.Builder whole = definition.toBuilder();
    var guarantees = new Guarantees(state.definitions(), reports);
    for (Generation.Builder generation : whole.getGenerationsBuilderList()) {
      Generation stored = generation.build();
      List<String> obstacles = GenerationPlanner.obstacles(state, key, stored, reports);
      if (!obstacles.isEmpty()) {
        boolean waits = GenerationPlanner.nameConflicts(state, key, stored, reports).isEmpty();
        Reason reason = waits ? Reason.AWAITING_INPUT : Reason.NAME_CONFLICT;
        add(generation, failing("names", Role.NOTICE, reason, String.join("; ", obstacles)));
      }
      GenerationPlanner.rebuildObstacle(state, stored, reports)
          .ifPresent(
              why -> add(generation, failing("rebuild", Role.NOTICE, Reason.REBUILD_BLOCKED, why)));
      if (stored.getState() != GenerationState.REMOVING
          && work.hasNoEligibleReplayer(state, stored.getNumber(), reports)) {
        add(
            generation,
            failing(
                "placement",
                Role.NOTICE,
                Reason.NO_ELIGIBLE_REPLAYER,
                "no replayer that is up may run it: each lacks one of its placement.labels, or is"
                    + " reserved for a label that it does not select; see 'byssus admin nodes'"));
      }
      if (!definition.getPause().getReason().isEmpty()
          && stored.getState() != GenerationState.REMOVING) {
        add(
            generation,
            failing("pause", Role.NOTICE, Reason.CRASH_SUSPECT, definition.getPause().getReason())
                .setState(State.PAUSED));
      }
      if (stored.getState() == GenerationState.BUILDING) {
        GenerationPlanner.pausedInput(state, stored)
            .map(
                input ->
                    "%1$s, on which it depends, is paused; the build may wait for 'byssus resume %1$s'"
                        .formatted(input))
            .ifPresent(
                why -> add(generation, failing("input", Role.NOTICE, Reason.AWAITING_INPUT, why)));
      }
      if (stored.getState() != GenerationState.BUILDING) {
        work.freshness(stored.getNumber()).ifPresent(generation::setFreshness);
      }
      guarantees.of(stored.getNumber()).ifPresent(generation::setGuarantee);
      addReports(generation, reports.status(stored.getNumber()));
    }
    return whole.build();
  }

  /** Adds the reports that fit, and of the others only their warnings about skipped changes. */
  private static void addReports(Generation.Builder generation, List<GenerationStatus> reports) {
    int bytes = 0;
    for (int i = 0; i < reports.size(); i++) {
      bytes += reports.get(i).getSerializedSize();
      if (bytes > MAX_STATUS_BYTES) {
        add(
            generation,
            running("omitted reports", Role.NOTICE)
                .addAllWarnings(ProblemDetector.skippedChanges(reports.subList(i, reports.size())))
                .addWarnings(
                    "the reports of %d replayers are not shown, because the status exceeds %d bytes"
                        .formatted(reports.size() - i, MAX_STATUS_BYTES)));
        return;
      }
      generation.addStatus(reports.get(i));
    }
  }

  private static void add(Generation.Builder generation, PartStatus.Builder part) {
    PartStates.complete(part);
    generation.addStatusBuilder().addParts(part);
  }
}
