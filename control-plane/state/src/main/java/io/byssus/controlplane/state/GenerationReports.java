package io.byssus.controlplane.state;

import io.byssus.proto.definitions.v1.GenerationStatus;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.proto.internal.v1.GenerationReport;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/** What the replayers that are up last reported of generations. */
public final class GenerationReports {
  private final Map<Integer, List<Reported>> byGeneration = new HashMap<>();
  private final boolean complete;

  private record Reported(String nodeId, GenerationReport report) {}

  /**
   * The reports.
   *
   * @param byNode by the replayers' ids
   * @param complete whether every replayer that is up has reported, and works by the present
   *     definitions
   */
  public GenerationReports(Map<String, List<GenerationReport>> byNode, boolean complete) {
    this.complete = complete;
    new TreeMap<>(byNode)
        .forEach(
            (nodeId, reports) ->
                reports.forEach(
                    report ->
                        byGeneration
                            .computeIfAbsent(report.getGeneration(), n -> new ArrayList<>())
                            .add(new Reported(nodeId, report))));
  }

  /** Whether every replayer that is up has reported, and works by the present definitions. */
  public boolean isComplete() {
    return complete;
  }

  /** Whether a generation is built: a lasting fact, so that one replayer's word is enough. */
  boolean ready(int generation) {
    return of(generation).stream().anyMatch(reported -> reported.report.getReady());
  }

  /**
   * Whether nothing is left of a generation: somebody has found so, and nobody still runs a part of
   * it, which could make something anew.
   */
  boolean removed(int generation) {
    List<Reported> reports = of(generation);
    return complete
        && !reports.isEmpty()
        && reports.stream().allMatch(reported -> reported.report.getRemoved());
  }

  /** The namespaces that a generation writes, by the names under which they are to be served. */
  Map<String, String> namespaces(int generation) {
    Map<String, String> namespaces = new TreeMap<>();
    of(generation).forEach(reported -> namespaces.putAll(reported.report.getNamespacesMap()));
    return namespaces;
  }

  /** The inputs from which a generation has loaded everything that it reads. */
  List<Integer> loadedInputs(int generation) {
    return all(generation).stream()
        .flatMap(report -> report.getLoadedInputsList().stream())
        .distinct()
        .toList();
  }

  /** How many records lie before a generation, as far as is known. */
  long lag(int generation) {
    return sum(generation, PartStatus::getLagRecords);
  }

  /** How many records the running parts of a generation have processed. */
  long records(int generation) {
    return sum(generation, PartStatus::getRecords);
  }

  private long sum(int generation, ToLongFunction<PartStatus> figure) {
    return of(generation).stream()
        .flatMap(reported -> reported.report.getPartsList().stream())
        .mapToLong(figure)
        .sum();
  }

  /** The status of a generation, node by node. */
  public List<GenerationStatus> status(int generation) {
    return of(generation).stream()
        .map(
            reported ->
                GenerationStatus.newBuilder()
                    .setNodeId(reported.nodeId)
                    .addAllParts(reported.report.getPartsList())
                    .build())
        .toList();
  }

  private List<Reported> of(int generation) {
    return byGeneration.getOrDefault(generation, List.of());
  }

  /** The reports of a generation, one for each replayer. */
  public List<GenerationReport> all(int generation) {
    return of(generation).stream().map(Reported::report).toList();
  }
}
