package io.byssus.dispatcher.writes;

import io.byssus.clustermap.ClusterImage;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.internal.v1.WatchReplicasResponse;
import io.byssus.proto.log.v1.NamespaceRules;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Refuses writes to a table that was replaced, but still has its name in this dispatcher's map.
 * Clients would never see those writes. Servers report such tables, so this works without the
 * control plane. Thread-safe.
 */
public final class ReplacedTables {
  private final Supplier<ClusterImage> map;

  /** By id, the retired versions that the map does not have yet. */
  private final Map<Integer, Long> missed = new ConcurrentHashMap<>();

  /** Creates an instance that refuses nothing. */
  public ReplacedTables(Supplier<ClusterImage> map) {
    this.map = map;
  }

  /** Takes a server's report. Does not block. */
  public void heard(WatchReplicasResponse report) {
    report
        .getRetiredVersionsMap()
        .forEach(
            (id, version) -> {
              if (isMissed(id, version)) {
                missed.merge(id, version, Math::max);
              }
            });
    missed.entrySet().removeIf(table -> !isMissed(table.getKey(), table.getValue()));
  }

  private boolean isMissed(int id, long retiredVersion) {
    return map.get()
        .namespace(id)
        .filter(entry -> entry.getRules().getVersion() < retiredVersion)
        .isPresent();
  }

  /** Checks the rules under which a write would be logged. */
  void check(NamespaceRules rules) {
    if (!missed.isEmpty() && rules.getVersion() < missed.getOrDefault(rules.getNamespaceId(), 0L)) {
      throw new ByssusException(
          ErrorCode.CONTROL_PLANE_UNAVAILABLE,
          ("the namespace was replaced, but the dispatcher's cluster map still names table %d; try"
                  + " again, or use a dispatcher that reaches the control plane")
              .formatted(rules.getNamespaceId()));
    }
  }
}
