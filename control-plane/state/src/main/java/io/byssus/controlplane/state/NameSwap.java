package io.byssus.controlplane.state;

import io.byssus.clustermap.Replacements;
import io.byssus.proto.admin.v1.NamespaceState;
import io.byssus.proto.internal.v1.NamePeriod;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.internal.v1.Replacement;
import io.byssus.proto.internal.v1.Replacement.Role;

/**
 * Computes the entries of namespaces that change their role in a bulk replace.
 *
 * @param revision the map's revision that contains the change
 * @param keepMs how long a namespace is kept without the name
 */
record NameSwap(long revision, long nowMs, long keepMs) {
  private static final int MAX_PERIODS = 16;

  /**
   * The namespace that takes the name, with the settings and the quota that the name has now. Its
   * rules version exceeds both, so an update that expects the outgoing namespace's version fails.
   */
  NamespaceEntry named(NamespaceEntry incoming, NamespaceEntry outgoing) {
    long version = Math.max(incoming.getRules().getVersion(), outgoing.getRules().getVersion()) + 1;
    NamespaceEntry.Builder named =
        outgoing.toBuilder()
            .setCreatedMs(incoming.getCreatedMs())
            .setReplacement(incoming.getReplacement());
    named
        .getRulesBuilder()
        .setNamespaceId(incoming.getRules().getNamespaceId())
        .setVersion(version)
        .clearRetiredVersion()
        .clearWatchedVersion();
    Replacement.Builder replacement = named.getReplacementBuilder();
    if (replacement.getPeriodsCount() == MAX_PERIODS) {
      replacement.removePeriods(1);
    }
    replacement.addPeriods(NamePeriod.newBuilder().setFromMs(nowMs));
    return withRole(named, Role.CURRENT).build();
  }

  /** The namespace that loses its name. */
  NamespaceEntry replaced(NamespaceEntry outgoing) {
    NamespaceEntry.Builder previous = outgoing.toBuilder();
    Replacement.Builder replacement = previous.getReplacementBuilder();
    String name = Replacements.name(outgoing);
    if (!outgoing.hasReplacement()) {
      replacement
          .setName(name)
          .setFirstId(Replacements.firstId(outgoing))
          .addPeriods(NamePeriod.newBuilder().setFromMs(outgoing.getCreatedMs()));
    }
    replacement.getPeriodsBuilder(replacement.getPeriodsCount() - 1).setUntilMs(nowMs);
    previous
        .getRulesBuilder()
        .setName(Replacements.previousName(outgoing.getRules().getNamespaceId(), name))
        .setVersion(outgoing.getRules().getVersion() + 1);
    return withRole(previous, Role.PREVIOUS).build();
  }

  NamespaceEntry.Builder withRole(NamespaceEntry.Builder entry, Role role) {
    entry
        .getReplacementBuilder()
        .setRole(role)
        .setRoleRevision(revision)
        .setRoleMs(nowMs)
        .setDeleteAtMs(role == Role.CURRENT ? 0 : nowMs + keepMs);
    return entry;
  }

  /** Deletes a staging or previous namespace without a grace period. */
  NamespaceEntry deleted(NamespaceEntry kept) {
    return kept.toBuilder()
        .setState(NamespaceState.DELETED)
        .setDeletedMs(nowMs)
        .setDeletedRevision(revision)
        .setUndeleteUntilMs(nowMs)
        .build();
  }
}
