package io.byssus.controlplane.backups;

import com.google.common.collect.Lists;
import io.byssus.clustermap.Lineage;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.proto.admin.v1.Backup;
import io.byssus.proto.admin.v1.ListBackupsResponse;
import io.byssus.proto.internal.v1.Ancestor;
import io.byssus.snapshots.BackupStore;
import io.byssus.snapshots.BackupSurvey;
import io.byssus.snapshots.ObjectStore;
import io.byssus.snapshots.StoreConfig;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;

/**
 * Lists the backups of a cluster's ancestors on request. The store is read in turns on one thread,
 * so that an ancestor's slow or lost store does not fail the list of the cluster's own backups.
 */
final class EarlierBackupList {
  private static final Duration MAX_WAIT = Duration.ofSeconds(2);
  private static final Duration CHECK_PERIOD = Duration.ofMinutes(10);

  private final StoreConfig config;
  private final LongSupplier nanos;
  private final Map<Ancestor, Checked> checked = new HashMap<>();
  private final AtomicReference<CompletableFuture<ListBackupsResponse>> requested =
      new AtomicReference<>();
  private volatile ListBackupsResponse last = ListBackupsResponse.getDefaultInstance();

  private record Checked(
      Set<Long> numbers, long nanos, List<Backup> backups, List<String> damage) {}

  EarlierBackupList(StoreConfig config, LongSupplier nanos) {
    this.config = config;
    this.nanos = nanos;
  }

  /** Completes with the next turn's list, or after a short time with the previous one. */
  CompletableFuture<ListBackupsResponse> request(ControlPlaneState state) {
    if (Lineage.of(state.image()).ancestors().isEmpty()) {
      return CompletableFuture.completedFuture(ListBackupsResponse.getDefaultInstance());
    }
    ListBackupsResponse stale =
        last.toBuilder()
            .addEarlierProblems("the earlier backups are still being read; list them again later")
            .build();
    return requested
        .updateAndGet(open -> open == null ? new CompletableFuture<>() : open)
        .copy()
        .completeOnTimeout(stale, MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS);
  }

  void turn(ControlPlaneState state) throws InterruptedException {
    CompletableFuture<ListBackupsResponse> request = requested.getAndSet(null);
    if (request == null) {
      return;
    }
    ListBackupsResponse.Builder list = ListBackupsResponse.newBuilder();
    for (Ancestor ancestor : Lists.reverse(Lineage.of(state.image()).ancestors())) {
      try {
        Checked found = check(ancestor);
        list.addAllEarlierBackups(found.backups).addAllEarlierProblems(found.damage);
      } catch (IOException e) {
        list.addEarlierProblems(
            "the backups of cluster %s are not listed: %s"
                .formatted(ancestor.getClusterId(), e.getMessage()));
      }
    }
    last = list.build();
    request.complete(last);
  }

  private Checked check(Ancestor ancestor) throws IOException, InterruptedException {
    try (ObjectStore store = config.withUrl(ancestor.getStoreUrl()).open()) {
      BackupStore backups = new BackupStore(store, ancestor.getClusterId());
      Set<Long> numbers = backups.numbers();
      Checked known = checked.get(ancestor);
      if (known == null
          || !known.numbers.equals(numbers)
          || nanos.getAsLong() - known.nanos >= CHECK_PERIOD.toNanos()) {
        BackupSurvey survey = BackupSurvey.read(backups, numbers);
        List<Backup> found =
            survey.check(backups).stream()
                .map(each -> each.toBuilder().clearExpiresMs().build())
                .toList();
        known = new Checked(numbers, nanos.getAsLong(), found, survey.damagedFiles());
        checked.put(ancestor, known);
      }
      return known;
    }
  }
}
