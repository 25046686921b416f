package io.byssus.client.definitions;

import io.byssus.clustermap.health.DefinitionHealth;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One build of a definition's results.
 *
 * @param number unique in the cluster, never used again
 * @param state where it stands
 * @param yaml the text of the definition
 * @param applied when it was applied, by the clock of the control plane's leader
 * @param keptUntil until when a rollback to it is possible; empty where it is not {@code KEPT}
 * @param inputs the generations that it reads from
 * @param namespaces the namespaces that it writes, by the names under which they are served
 * @param parts what replayers report of it: of one definition that was asked for. A listing has
 *     only the parts that {@link #stopReason} and {@link #isReconnecting} read
 * @param frozen whether it never runs again, because the log was replaced or the cluster was
 *     restored from a backup. If it is {@code SERVING}, its results can still be read
 * @param author the principal that applied its text; empty if that happened without credentials
 * @param failure the error that has kept one of its parts from running for 30 seconds; empty if
 *     there is none, or if it has a {@link #stopReason}
 * @param types empty if it was created before cluster format 5, and computes without types
 * @param firstServed when its results were first served; empty if that has not happened, or was not
 *     recorded
 * @param freshness how current its results are. Empty in a listing, during the first build, for a
 *     kind without results, or if no replayer has reported it
 * @param guarantee empty in a listing, for a change source, for results of events, before cluster
 *     format 5, and until a replayer has reported it
 */
public record GenerationDescription(
    int number,
    GenerationState state,
    String yaml,
    Instant applied,
    Optional<Instant> keptUntil,
    List<GenerationInput> inputs,
    Map<String, String> namespaces,
    List<PartDescription> parts,
    boolean frozen,
    Optional<String> author,
    Optional<String> failure,
    Optional<Types> types,
    Optional<Instant> firstServed,
    Optional<Freshness> freshness,
    Optional<Guarantee> guarantee) {
  /**
   * The types with which a generation computes, as JSON objects. Both are empty until a replayer
   * has determined them, and for a definition that needs none.
   *
   * @param results the type of its table of results
   * @param inputs the types of the tables that it reads, unless it stores them elsewhere
   */
  public record Types(String results, String inputs) {}

  /** Copies the collections. */
  public GenerationDescription {
    inputs = List.copyOf(inputs);
    namespaces = Map.copyOf(namespaces);
    parts = List.copyOf(parts);
  }

  /**
   * Why no replayer has run this {@code SERVING} generation for about two minutes; otherwise empty.
   * The results of a stopped generation can be read, but are not updated.
   */
  public Optional<String> stopReason() {
    return parts.stream()
        .filter(
            part -> part.nodeId().isEmpty() && part.part().equals(DefinitionHealth.STOPPED_PART))
        .map(PartDescription::error)
        .findFirst();
  }

  /**
   * Whether its connection settings were changed, and replayers have not connected with them yet.
   * If they lead to another database, a new generation is built instead.
   */
  public boolean isReconnecting() {
    return parts.stream()
        .anyMatch(
            part ->
                part.nodeId().isEmpty() && part.part().equals(DefinitionHealth.RECONNECTING_PART));
  }
}
