package io.byssus.server;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.Replacements;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.internal.v1.ReplicaReport;
import io.byssus.proto.log.v1.NamespaceRules;
import io.byssus.storage.Shard;
import io.byssus.wal.LogEntry;
import java.time.Clock;
import java.util.List;
import java.util.function.LongSupplier;

/** Lets the model of loads hold a replica of production, and ask what its server would append. */
public final class LoadSeat {
  private final Replica replica;

  /** A replica that is open. */
  public LoadSeat(int shard, Shard opened, LongSupplier nanoTime, Clock clock) {
    replica = new Replica(shard, 0, nanoTime, clock, () -> {});
    replica.opened(opened);
  }

  /** See {@link Replica#apply}. */
  public void apply(List<LogEntry> entries) {
    replica.apply(entries);
  }

  /** Reports the log's end as of now. */
  public void logEnd(long endOffset) {
    replica.logEnd(endOffset, replica.nanoTime().getAsLong());
  }

  /** See {@link AppliedLoads#needReopening}. */
  public boolean needsReopening() {
    return replica.loads.needReopening(0, false, 0);
  }

  /** See {@link PendingRules#unannounced}. */
  public List<NamespaceEntry> unannounced(ClusterImage map) {
    return new PendingRules(map).unannounced(replica);
  }

  /** The rules of the marks to append. */
  public List<NamespaceRules> unmarked(ClusterImage map) {
    // The model has only the marks that end a load.
    return new PendingRules(map)
        .of(replica).stream()
            .filter(
                rules ->
                    map.namespace(rules.getNamespaceId())
                        .filter(Replacements::isLoaded)
                        .isPresent())
            .filter(rules -> !replica.loads.contains(rules.getNamespaceId()))
            .toList();
  }

  /** The heartbeat's report, without the pending loads. */
  public ReplicaReport.Builder report(ClusterImage map) {
    return replica.report().toBuilder()
        .addAllUndroppedNamespaces(UndroppedNamespaces.of(map, replica))
        .addAllAppliedLoads(
            AppliedLoads.sealed(map).stream().filter(replica.loads::contains).toList());
  }
}
