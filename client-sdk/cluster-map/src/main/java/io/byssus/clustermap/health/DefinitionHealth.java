package io.byssus.clustermap.health;

import static io.byssus.clustermap.health.ClusterHealth.finding;

import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.admin.v1.HealthFinding;
import io.byssus.proto.admin.v1.Severity;
import io.byssus.proto.definitions.v1.Definition;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.definitions.v1.GenerationProblem;
import io.byssus.proto.definitions.v1.GenerationProblemKind;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.definitions.v1.PartStatus;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Reports the stops and problems that the control plane's leader has found in definitions. */
public final class DefinitionHealth {
  /** The start of the error of a table that a change source withholds. */
  public static final String WITHHELD = "it is withheld";

  /** The name of the part that the leader adds to a serving generation that no replayer runs. */
  public static final String STOPPED_PART = "stopped";

  /** The name of the part whose error explains why a generation waits for a take-over. */
  public static final String TAKE_OVER_PART = "take-over";

  /** The name of the part whose error names abandoned replication slots. */
  public static final String ABANDONED_PART = "abandoned slot";

  /** The name of the part that the leader adds until replayers use new connection settings. */
  public static final String RECONNECTING_PART = "connection";

  private static final int MAX_NAMED = 5;

  /** Notes with this state are named first, because they report a loss. */
  private static final String GAP = "has a gap";

  /** These are named last, because one cause can hold many definitions. */
  private static final String HELD = "has been held for more than a minute";

  private DefinitionHealth() {}

  /** Why no replayer runs a definition; empty if it is not stopped. */
  public static Optional<String> stopReason(Definition definition) {
    return definition.getGenerationsList().stream()
        .flatMap(generation -> generation.getStatusList().stream())
        .flatMap(status -> status.getPartsList().stream())
        .filter(part -> part.getReason() == PartStatus.Reason.NOT_RUNNING)
        .map(PartStatus::getError)
        .findFirst();
  }

  /** A definition without a name is hidden from the caller, and is only counted. */
  static List<HealthFinding> check(Supplier<List<Definition>> definitions) {
    List<Definition> all;
    try {
      all = definitions.get();
    } catch (ByssusException e) {
      String problem = "definitions were not checked: " + e.getMessage();
      return e.code() == ErrorCode.NOT_SUPPORTED
          ? List.of()
          : List.of(finding(Severity.NOTE, problem, "check again with 'byssus status'"));
    }
    // Every source of a database reports the slots that belong to no known generation.
    Set<String> slots = new HashSet<>();
    List<Problem> problems = all.stream().flatMap(each -> problems(each, slots).stream()).toList();
    List<HealthFinding> findings = new ArrayList<>();
    for (Severity severity : List.of(Severity.RISK, Severity.NOTE)) {
      List<Problem> found = problems.stream().filter(each -> each.severity() == severity).toList();
      List<Problem> named =
          found.stream()
              .filter(each -> !each.of().getName().isEmpty())
              .sorted(
                  Comparator.comparing((Problem each) -> !each.text().startsWith(GAP))
                      .thenComparing(each -> each.text().startsWith(HELD)))
              .limit(MAX_NAMED)
              .toList();
      for (Problem problem : named) {
        String name = problem.of().getKind() + " " + problem.of().getName();
        findings.add(
            finding(
                severity,
                name + " " + problem.text(),
                "for details, run 'byssus describe " + name + "'"));
      }
      if (found.size() > named.size()) {
        findings.add(
            finding(
                severity,
                "problems of definitions that are not named here: " + (found.size() - named.size()),
                "'byssus get' lists the definitions that you may describe, and 'byssus describe'"
                    + " shows their errors"));
      }
    }
    return findings;
  }

  private record Problem(Definition of, Severity severity, String text) {}

  private static List<Problem> problems(Definition definition, Set<String> slots) {
    List<Problem> problems = new ArrayList<>();
    if (definition.hasPause()) {
      String text =
          "has been paused since "
              + Instant.ofEpochSecond(definition.getPause().getSinceMs() / 1_000);
      String reason = definition.getPause().getReason();
      problems.add(
          reason.isEmpty()
              ? new Problem(definition, Severity.NOTE, text)
              : new Problem(definition, Severity.RISK, text + ", because " + reason));
    }
    stopReason(definition)
        .ifPresent(
            why -> problems.add(new Problem(definition, Severity.RISK, "is stopped; " + why)));
    for (Generation generation : definition.getGenerationsList()) {
      boolean serving = generation.getState() == GenerationState.SERVING;
      for (GenerationProblem problem : generation.getProblemsList()) {
        GenerationProblemKind kind = problem.getKind();
        if (kind == GenerationProblemKind.ABANDONED_SLOT) {
          if (slots.add(problem.getDetail())) {
            String text = "has an abandoned slot; " + problem.getDetail();
            problems.add(new Problem(definition, Severity.RISK, text));
          }
          continue;
        }
        boolean urgent =
            kind == GenerationProblemKind.ALERTING
                || kind == GenerationProblemKind.FAILING
                || kind == GenerationProblemKind.HELD
                || kind == GenerationProblemKind.WITHHOLDING;
        boolean removing = generation.getState() == GenerationState.REMOVING;
        // Its predecessor is frozen, and no other finding reports that.
        boolean blocked = kind == GenerationProblemKind.AWAITING_TAKE_OVER && !removing;
        String state =
            switch (kind) {
              case FAILING -> "is failing";
              case WITHHOLDING -> "withholds a table";
              case ALERTING -> "exceeds a limit";
              case LAGGING -> "is lagging";
              case AWAITING_TAKE_OVER -> "waits for a take-over";
              case SKIPPED_CHANGES -> GAP;
              case HELD -> HELD;
              default -> "has an error";
            };
        String which = removing ? "deleted" : "new";
        String where = serving ? "" : " in its " + which + " generation " + generation.getNumber();
        problems.add(
            new Problem(
                definition,
                blocked || (serving && urgent) ? Severity.RISK : Severity.NOTE,
                state + where + "; " + problem.getDetail()));
      }
    }
    return problems;
  }
}
