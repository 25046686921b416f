package io.byssus.definitions.family;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.byssus.clustermap.Lineage;
import io.byssus.model.XxHash64;
import io.byssus.proto.internal.v1.Ancestor;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Decides which objects in outside systems this cluster may change. An object belongs to the
 * cluster that created its generation, and carries that cluster's <em>tag</em>, a digest of its id.
 * Objects of generations from before cluster format 4 have an empty tag.
 *
 * @param clusterName this cluster's name
 * @param generations all stored generations, by number
 */
public record Ownership(Lineage lineage, String clusterName, Map<Integer, Entry> generations) {
  /** A regular expression for a tag. */
  public static final String TAG = "[0-9a-f]{12}";

  private static final Entry UNKNOWN = new Entry("", false);

  /** Copies the map. */
  public Ownership {
    generations = Map.copyOf(generations);
  }

  /**
   * A stored generation.
   *
   * @param creator the id of the cluster that created it; empty before cluster format 4
   */
  public record Entry(String creator, boolean frozen) {}

  /** Whose the objects of a generation are. */
  public enum Owner {
    /** This cluster created them, or has taken them over. */
    THIS_CLUSTER,
    /** A cluster from which this one was restored, and which it has not taken over. */
    ANOTHER_CLUSTER,
    /** A release before format 4 froze the generation, by a log recovery or by a restore. */
    UNKNOWN
  }

  /** For a cluster that was never restored and has no stored generations. */
  public static Ownership of(String clusterId, String clusterName) {
    return new Ownership(
        new Lineage(clusterId, List.of(), List.of(), false, false), clusterName, Map.of());
  }

  /** The tag of a cluster id. */
  public static String tagOf(String clusterId) {
    return "%012x".formatted(XxHash64.hash(clusterId.getBytes(UTF_8), 0) >>> 16);
  }

  /** This cluster's tag. */
  public String tag() {
    return tagOf(lineage.clusterId());
  }

  /** The tag in the names of a generation's objects; may be empty. */
  public String tag(int generation) {
    String creator = entry(generation).creator();
    return creator.isEmpty() ? "" : tagOf(creator);
  }

  /** The tags of the objects that this cluster may change. */
  public List<String> ownedTags() {
    return Stream.concat(Stream.of(lineage.clusterId()), lineage.predecessors().stream())
        .filter(lineage::owns)
        .map(Ownership::tagOf)
        .toList();
  }

  /**
   * Whether this cluster may change an object that it has found in an outside system.
   *
   * @param generation the number in the object's name
   * @param tag the tag in its name; may be empty
   */
  public boolean owns(int generation, String tag) {
    if (!tag.isEmpty()) {
      return ownedTags().contains(tag);
    }
    // The original may have created generations after the backup.
    return lineage.mayAdopt() && (lineage.takenOver() || isStored(generation, tag));
  }

  /** Whether the generation that these parts of an object's name denote still exists. */
  public boolean isStored(int generation, String tag) {
    return generations.containsKey(generation) && tag(generation).equals(tag);
  }

  /** Whose the objects of a stored generation are. */
  public Owner owner(int generation) {
    Entry entry = entry(generation);
    if (!entry.creator().isEmpty()) {
      return lineage.owns(entry.creator()) ? Owner.THIS_CLUSTER : Owner.ANOTHER_CLUSTER;
    }
    if (!lineage.mayAdopt()) {
      return Owner.ANOTHER_CLUSTER;
    }
    return entry.frozen() && lineage.ancestors().isEmpty() ? Owner.UNKNOWN : Owner.THIS_CLUSTER;
  }

  /** Whether a log recovery, a restore or a take-over has frozen a generation. */
  public boolean isFrozen(int generation) {
    return entry(generation).frozen();
  }

  /** Whether a generation came from a backup. */
  public boolean isInherited(int generation) {
    return !lineage.ancestors().isEmpty()
        && !entry(generation).creator().equals(lineage.clusterId());
  }

  /** The name of the cluster that created a generation. */
  public String creatorName(int generation) {
    String creator = entry(generation).creator();
    return creator.isEmpty()
        ? untaggedName()
        : lineage.ancestors().stream()
            .filter(ancestor -> ancestor.getClusterId().equals(creator))
            .map(Ancestor::getName)
            .findFirst()
            .orElse(clusterName);
  }

  /**
   * The cluster name from which the names of untagged objects are derived. Only the earliest
   * ancestor can have created those, because a cluster with ancestors starts with format 4.
   */
  public String untaggedName() {
    List<Ancestor> ancestors = lineage.ancestors();
    return ancestors.isEmpty() ? clusterName : ancestors.get(ancestors.size() - 1).getName();
  }

  /** Whether this cluster was restored, and the original may still be running. */
  public boolean awaitsTakeOver() {
    return !lineage.ancestors().isEmpty() && !lineage.takenOver();
  }

  /** Throws a {@link TakeOverRequiredException} with this reason if {@link #awaitsTakeOver}. */
  public void requireTakeOver(String reason) {
    if (awaitsTakeOver()) {
      throw new TakeOverRequiredException(reason);
    }
  }

  private Entry entry(int generation) {
    return generations.getOrDefault(generation, UNKNOWN);
  }
}
