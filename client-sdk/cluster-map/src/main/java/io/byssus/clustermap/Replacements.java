package io.byssus.clustermap;

import io.byssus.model.NamespaceNames;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.internal.v1.Replacement.Role;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Classifies the namespaces of a bulk replace. A <em>staging</em> namespace is loaded to take a
 * name, the <em>current</em> one has it, and a <em>previous</em> one is kept for a rollback.
 */
public final class Replacements {
  /**
   * The rules version that marks the end of a load in a shard's log. The control plane issues it
   * only after every write of the load was acknowledged, so a replica that has this version or a
   * later one has applied them all.
   */
  public static final long SEALED_VERSION = 2;

  private static final Pattern GENERATED_NAME =
      Pattern.compile("_(?:load|previous)-([0-9]{1,9})-.+");

  private Replacements() {}

  /** Whether a load has created the namespace, so that a replica may hold only a part of it. */
  public static boolean isLoaded(NamespaceEntry entry) {
    return entry.getReplacement().getExpectedId() != 0;
  }

  /** Whether the namespace belongs to a load that has not been committed. */
  public static boolean isStaging(NamespaceEntry entry) {
    Role role = entry.getReplacement().getRole();
    return role == Role.LOADING || role == Role.SEALED;
  }

  /** Whether the namespace belongs to a load that has been neither committed nor deleted. */
  public static boolean isOpenLoad(NamespaceEntry entry) {
    return isStaging(entry) && ClusterImage.isActive(entry);
  }

  /** Whether the namespace's records come from files in the object store. */
  public static boolean isFromFiles(NamespaceEntry entry) {
    return entry.getReplacement().hasFiles();
  }

  /** Whether the namespace belongs to a load from files whose parts have not been committed. */
  public static boolean acceptsParts(NamespaceEntry entry) {
    return isFromFiles(entry)
        && ClusterImage.isActive(entry)
        && entry.getReplacement().getFiles().getManifestSha256().isEmpty();
  }

  /** Whether it is a staging or previous namespace, which has a generated name. */
  public static boolean isKept(NamespaceEntry entry) {
    return isStaging(entry) || entry.getReplacement().getRole() == Role.PREVIOUS;
  }

  /** Whether writes are refused because its load has ended or it has been replaced. */
  public static boolean isReadOnly(NamespaceEntry entry) {
    return isKept(entry) && entry.getReplacement().getRole() != Role.LOADING;
  }

  /** The name that clients use for the namespace, or for the current one beside it. */
  public static String name(NamespaceEntry entry) {
    return entry.hasReplacement() ? entry.getReplacement().getName() : entry.getRules().getName();
  }

  /** The name of a staging namespace. */
  public static String stagingName(int id, String name) {
    return generatedName("load", id, name);
  }

  /** The name of a previous namespace. */
  public static String previousName(int id, String name) {
    return generatedName("previous", id, name);
  }

  private static String generatedName(String kind, int id, String name) {
    String full = kind + "-" + id + "-" + name;
    return "_" + full.substring(0, Math.min(full.length(), NamespaceNames.MOST_CHARACTERS));
  }

  /** Whether a name has the form of a staging or previous namespace's. */
  public static boolean isGeneratedName(String name) {
    return name.startsWith("_") && GENERATED_NAME.matcher(name).matches();
  }

  /** The namespace, in any state and role, for which a name was generated. */
  public static Optional<NamespaceEntry> generatedFor(ClusterImage map, String name) {
    Matcher parts = GENERATED_NAME.matcher(name);
    int id = parts.matches() ? Integer.parseInt(parts.group(1)) : 0;
    return map.namespace(id)
        .filter(NamespaceEntry::hasReplacement)
        .filter(
            entry ->
                name.equals(stagingName(id, name(entry)))
                    || name.equals(previousName(id, name(entry))));
  }

  /** The id of the namespace that was created under that name. */
  public static int firstId(NamespaceEntry entry) {
    return entry.hasReplacement()
        ? entry.getReplacement().getFirstId()
        : entry.getRules().getNamespaceId();
  }

  /** Whether a namespace, in any state, is a staging or previous one of the current namespace. */
  public static boolean isKeptBeside(NamespaceEntry entry, NamespaceEntry current) {
    return isKept(entry) && !isKept(current) && firstId(entry) == firstId(current);
  }
}
