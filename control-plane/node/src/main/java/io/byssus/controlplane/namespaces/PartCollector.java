package io.byssus.controlplane.namespaces;

import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.controlplane.state.FileLoadPlanner;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.snapshots.LoadStore;
import io.byssus.snapshots.ObjectStore;
import io.byssus.snapshots.StoreGuard;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the parts of loads from files once nothing needs them. An upload can end after its load,
 * so a sweep is repeated at growing intervals. The folders of unknown namespaces stay, because a
 * later leader may have started their loads. For one thread.
 */
public final class PartCollector {
  private static final Logger log = LoggerFactory.getLogger(PartCollector.class);
  private static final long MIN_INTERVAL_NANOS = Duration.ofSeconds(5).toNanos();
  private static final long MAX_INTERVAL_NANOS = Duration.ofDays(1).toNanos();

  private final ObjectStore store;
  private final StoreGuard guard;
  private final LongSupplier nanos;
  private final Set<Integer> swept = new HashSet<>();
  private long sweptNanos;
  private long intervalNanos;

  /** A collector that checks the guard before it deletes a folder. */
  public PartCollector(ObjectStore store, StoreGuard guard, LongSupplier nanos) {
    this.store = store;
    this.guard = guard;
    this.nanos = nanos;
  }

  /** Sweeps the store if a load has become collectable, or a repetition is due. */
  public void turn(ControlPlaneState state) throws IOException {
    List<Integer> ended =
        state.image().namespaces().stream()
            .filter(entry -> entry.hasReplacement() && !swept.contains(id(entry)))
            .filter(entry -> FileLoadPlanner.isCollectable(state, entry))
            .map(PartCollector::id)
            .toList();
    if (ended.isEmpty() && (swept.isEmpty() || nanos.getAsLong() - sweptNanos < intervalNanos)) {
      return;
    }
    String cluster = state.image().clusterId();
    for (int id : LoadStore.ids(store, cluster)) {
      if (swept.contains(id) || ended.contains(id)) {
        new LoadStore(store, cluster, id).deleteAll(guard);
        log.info("Deleted the parts of a load: id={}", id);
      }
    }
    swept.addAll(ended);
    sweptNanos = nanos.getAsLong();
    intervalNanos =
        ended.isEmpty() ? Math.min(MAX_INTERVAL_NANOS, 2 * intervalNanos) : MIN_INTERVAL_NANOS;
  }

  private static int id(NamespaceEntry entry) {
    return entry.getRules().getNamespaceId();
  }
}
