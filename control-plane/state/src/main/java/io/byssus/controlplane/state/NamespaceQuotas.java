package io.byssus.controlplane.state;

import io.byssus.clustermap.ClusterImage;
import io.byssus.proto.admin.v1.Quota;
import io.byssus.proto.internal.v1.MapChange;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.internal.v1.SetQuotaCommand;
import java.util.List;
import java.util.stream.Stream;

/** How much may be done with a namespace. Pure: image and command in, changes out. */
final class NamespaceQuotas {
  private static final long MOST_UNITS = 1_000_000_000;

  private NamespaceQuotas() {}

  static List<MapChange> set(ClusterImage image, SetQuotaCommand command) {
    RequestChecks checks = new RequestChecks();
    checks.range("quota.units_per_second", command.getQuota().getUnitsPerSecond(), 0, MOST_UNITS);
    checks.range("quota.stored_bytes", command.getQuota().getStoredBytes(), 0, Long.MAX_VALUE);
    checks.done();
    NamespaceEntry present =
        image
            .namespace(command.getNamespace())
            .orElseThrow(() -> image.namespaceNotFound(command.getNamespace()));
    // A running load follows the quota of the namespace that it replaces.
    return Stream.concat(Stream.of(present), ReplaceRules.keptBeside(image, present).stream())
        .filter(entry -> !entry.getQuota().equals(command.getQuota()))
        .map(entry -> MapChange.newBuilder().setNamespace(with(entry, command.getQuota())).build())
        .toList();
  }

  private static NamespaceEntry.Builder with(NamespaceEntry entry, Quota quota) {
    return quota.equals(Quota.getDefaultInstance())
        ? entry.toBuilder().clearQuota()
        : entry.toBuilder().setQuota(quota);
  }
}
