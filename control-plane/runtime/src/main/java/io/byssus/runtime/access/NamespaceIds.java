package io.byssus.runtime.access;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.Replacements;
import io.byssus.model.Permission;
import io.byssus.proto.access.v1.Level;
import io.byssus.proto.internal.v1.NamespaceEntry;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Checks permissions on namespaces that a request identifies by id. An id stands for the name under
 * which the namespace is or was served, or else for its own name.
 */
public record NamespaceIds(Supplier<ClusterImage> map) {
  /** See {@link Caller#require}. */
  public void require(Caller caller, Level level, int id) {
    Permission needed = permission(level, id);
    caller.requireUnnamed(needed, shown(level, id));
  }

  /** See {@link Caller#check}. */
  public void check(Caller caller, Level level, int id) {
    if (!caller.isTrusted()) {
      Permission needed = permission(level, id);
      if (!caller.holds(needed)) {
        caller.checkUnnamed(needed, shown(level, id));
      }
    }
  }

  /**
   * The permission for a name in a request. A staging or previous namespace has the permissions of
   * the name for which it is kept.
   */
  public Permission named(Level level, String name) {
    if (!Replacements.isGeneratedName(name)) {
      return Permission.namespace(level, name);
    }
    ClusterImage image = map.get();
    // A loader whose namespace is gone gets NAMESPACE_NOT_FOUND, but may not create that name.
    Optional<NamespaceEntry> entry =
        image.namespace(name).isPresent() || level == Level.MANAGE
            ? image.namespace(name)
            : Replacements.generatedFor(image, name);
    return Permission.namespace(level, entry.map(Replacements::name).orElse(name));
  }

  /** An unknown id could become any namespace, so only an administrator may use it. */
  private Permission permission(Level level, int id) {
    return map.get()
        .namespace(id)
        .map(entry -> Permission.namespace(level, name(level, entry)))
        .orElse(Permission.MANAGE_CLUSTER);
  }

  /** A served name grants only reading: generations are changed by replayers alone. */
  private static String name(Level level, NamespaceEntry entry) {
    return level == Level.READ && !entry.hasReplacement()
        ? ClusterImage.publicName(entry)
        : Replacements.name(entry);
  }

  private static String shown(Level level, int id) {
    return Permission.namespace(level, "#" + Integer.toUnsignedString(id)).toString();
  }
}
