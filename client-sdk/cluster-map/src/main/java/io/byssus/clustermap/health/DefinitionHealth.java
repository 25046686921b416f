package io.byssus.clustermap.health;

import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.admin.v1.HealthFinding;
import io.byssus.proto.admin.v1.Severity;
import io.byssus.proto.definitions.v1.Definition;
import io.byssus.proto.definitions.v1.PartStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Reports the definitions that the control plane's leader has marked as stopped. */
public final class DefinitionHealth {
  /** The name of the part that the leader adds to a serving generation that no replayer runs. */
  public static final String STOPPED_PART = "stopped";

  private static final int MAX_NAMED = 5;

  private DefinitionHealth() {}

  /** Why no replayer runs a definition; empty if it is not stopped. */
  public static Optional<String> stopReason(Definition definition) {
    return definition.getGenerationsList().stream()
        .flatMap(generation -> generation.getStatusList().stream())
        .filter(status -> status.getNodeId().isEmpty())
        .flatMap(status -> status.getPartsList().stream())
        .filter(part -> part.getPart().equals(STOPPED_PART))
        .map(PartStatus::getError)
        .findFirst();
  }

  /** A definition without a name is hidden from the caller, and is only counted. */
  static List<HealthFinding> check(Supplier<List<Definition>> definitions) {
    List<Definition> stopped;
    try {
      stopped = definitions.get().stream().filter(each -> stopReason(each).isPresent()).toList();
    } catch (ByssusException e) {
      String problem = "definitions were not checked: " + e.getMessage();
      return e.code() == ErrorCode.NOT_SUPPORTED
          ? List.of()
          : List.of(finding(Severity.NOTE, problem, "check again with 'byssus admin status'"));
    }
    List<HealthFinding> findings = new ArrayList<>();
    for (Definition definition : stopped) {
      if (!definition.getName().isEmpty() && findings.size() < MAX_NAMED) {
        String name = definition.getKind() + " " + definition.getName();
        findings.add(
            finding(
                Severity.RISK,
                name + " is stopped; " + stopReason(definition).orElseThrow(),
                "for details, run 'byssus describe " + name + "'"));
      }
    }
    if (stopped.size() > findings.size()) {
      findings.add(
          finding(
              Severity.RISK,
              "stopped definitions that are not named here: " + (stopped.size() - findings.size()),
              "'byssus get' lists those that you may describe"));
    }
    return findings;
  }

  private static HealthFinding finding(Severity severity, String problem, String remedy) {
    return HealthFinding.newBuilder()
        .setSeverity(severity)
        .setProblem(problem)
        .setRemedy(remedy)
        .build();
  }
}
