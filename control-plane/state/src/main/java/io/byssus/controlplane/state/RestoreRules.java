package io.byssus.controlplane.state;

import com.google.common.collect.Lists;
import io.byssus.clustermap.ClusterImage;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.NamespaceNames;
import io.byssus.proto.admin.v1.NamespaceSpec;
import io.byssus.proto.admin.v1.RestoreEarlierNamespaceRequest;
import io.byssus.proto.admin.v1.RestoreNamespaceRequest;
import io.byssus.proto.internal.v1.Cluster;
import io.byssus.proto.internal.v1.CreateNamespaceCommand;
import io.byssus.proto.internal.v1.EarlierRestore;
import io.byssus.proto.internal.v1.MapChange;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.internal.v1.ShardCatalog;
import io.byssus.proto.internal.v1.ShardSnapshot;
import io.byssus.proto.internal.v1.StoredBackup;
import io.byssus.proto.operations.v1.Operation;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * How the restore of a namespace begins, and the snapshots that it reads. Its operation has the
 * arguments namespace, namespace_id, into, into_id, and one of at_ms, backup and an ancestor's url.
 * Pure.
 */
public final class RestoreRules {
  private RestoreRules() {}

  static Changes start(ControlPlaneState state, RestoreNamespaceRequest request, long nowMs) {
    Cluster cluster = StoreOperations.requirePlaced(state);
    if (running(state, request).isPresent()) {
      return Changes.NONE;
    }
    RequestChecks checks = checkNames(request.getNamespace(), request.getInto());
    checks.require(
        request.getAtMs() > 0 || request.getBackup() != 0, "at_ms", "or backup must be set");
    checks.require(request.getAtMs() <= nowMs, "at_ms", "must not be in the future");
    checks.done();
    NamespaceEntry source;
    if (request.hasBackup()) {
      source =
          source(
              state.image(),
              request.getNamespace(),
              BackupRules.stored(state.catalog(), request.getBackup()));
    } else {
      requireHistory(state, cluster, request.getAtMs(), nowMs);
      source =
          named(state.image(), request.getNamespace(), request.getAtMs())
              .orElseThrow(
                  () -> notFound(state.image(), request.getNamespace(), request.getAtMs()));
    }
    return begin(state, source, arguments(request), nowMs);
  }

  static Changes startEarlier(ControlPlaneState state, EarlierRestore restore, long nowMs) {
    RestoreEarlierNamespaceRequest request = restore.getRequest();
    if (running(state, request).isPresent()) {
      return Changes.NONE;
    }
    checkNames(request.getNamespace(), request.getInto()).done();
    return begin(state, restore.getSource(), arguments(request), nowMs);
  }

  private static RequestChecks checkNames(String namespace, String into) {
    RequestChecks checks = new RequestChecks();
    checks.require(!namespace.isEmpty(), "namespace", "must be set");
    checks.require(
        NamespaceNames.problem(into).isEmpty() && !into.startsWith("_"),
        "into",
        "must be 1 to 62 characters of a-z, 0-9 and -, starting with a letter");
    return checks;
  }

  private static Changes begin(
      ControlPlaneState state, NamespaceEntry source, Map<String, String> asked, long nowMs) {
    NamespaceSpec spec = NamespaceSpecs.of(source).toBuilder().setName(asked.get("into")).build();
    List<MapChange> created =
        NamespaceLifecycle.create(
            state, CreateNamespaceCommand.newBuilder().setSpec(spec).build(), nowMs);
    Map<String, String> arguments = new HashMap<>(asked);
    arguments.put("namespace_id", Integer.toString(source.getRules().getNamespaceId()));
    arguments.put("into_id", Integer.toString(state.nextNamespaceId()));
    return Changes.of(created)
        .and(StoreOperations.start(state, OperationKind.RESTORE_NAMESPACE, arguments, nowMs));
  }

  /** The running operation that serves a request. */
  public static Optional<Operation> running(
      ControlPlaneState state, RestoreNamespaceRequest request) {
    return running(state, arguments(request));
  }

  /** The running operation that serves a request for an ancestor's backup. */
  public static Optional<Operation> running(
      ControlPlaneState state, RestoreEarlierNamespaceRequest request) {
    return running(state, arguments(request));
  }

  private static Optional<Operation> running(ControlPlaneState state, Map<String, String> asked) {
    return OperationKind.RESTORE_NAMESPACE.running(state).stream()
        .filter(each -> each.getArgumentsMap().entrySet().containsAll(asked.entrySet()))
        .findFirst();
  }

  private static Map<String, String> arguments(RestoreEarlierNamespaceRequest request) {
    return Map.of(
        "namespace", request.getNamespace(), "into", request.getInto(), "url", request.getUrl());
  }

  private static Map<String, String> arguments(RestoreNamespaceRequest request) {
    return Map.of(
        "namespace",
        request.getNamespace(),
        "into",
        request.getInto(),
        request.hasBackup() ? "backup" : "at_ms",
        Long.toString(request.hasBackup() ? request.getBackup() : request.getAtMs()));
  }

  private static void requireHistory(
      ControlPlaneState state, Cluster cluster, long atMs, long nowMs) {
    long earliestMs = 0;
    for (int shard = 0; shard < cluster.getShardCount(); shard++) {
      ShardCatalog known = state.catalog().shard(shard);
      boolean fromZero = known.getFloor() == 0 && LogSwitch.incarnation(cluster) == 1;
      if (!fromZero && lastBefore(known, atMs, nowMs).isEmpty()) {
        earliestMs = Math.max(earliestMs, known.getSnapshots(0).getClockMs());
      }
    }
    if (earliestMs != 0) {
      throw ByssusException.invalid(
          "at_ms",
          ("must be %s or later, because the log does not reach further back; for an earlier"
                  + " state, restore from a backup ('byssus backup list')")
              .formatted(Instant.ofEpochMilli(earliestMs)));
    }
  }

  /** The namespace that had a name when a backup began, or else when it was completed. */
  public static NamespaceEntry source(ClusterImage image, String name, StoredBackup backup) {
    NamespaceEntry source =
        named(image, name, backup.getStartedMs())
            .or(() -> named(image, name, backup.getCompletedMs()))
            .orElseThrow(() -> notFound(image, name, backup.getStartedMs()));
    if (source.getDroppingRevision() != 0 && source.getDeletedMs() <= backup.getCompletedMs()) {
      throw ByssusException.invalid(
          "backup",
          "must be an earlier one, because namespace '%s' was deleted during backup %d, which may lack its records"
              .formatted(name, backup.getNumber()));
    }
    return source;
  }

  /** Only a namespace's own name counts: the map does not record since when a name is served. */
  private static Optional<NamespaceEntry> named(ClusterImage image, String name, long timeMs) {
    return image.namespaces().stream()
        .filter(entry -> ReplacedBackups.hadName(entry, name, timeMs))
        .filter(entry -> entry.getDeletedMs() == 0 || entry.getDeletedMs() > timeMs)
        .max(Comparator.comparingInt(entry -> entry.getRules().getNamespaceId()));
  }

  private static ByssusException notFound(ClusterImage image, String name, long timeMs) {
    String advice =
        image
            .namespace(name)
            .filter(entry -> !ClusterImage.isOwnName(entry, name))
            .map(
                entry ->
                    "a definition serves that name, so name the namespace of one of its generations, such as '%s'"
                        .formatted(entry.getRules().getName()))
            .orElse("check the name, or choose another time or backup");
    return new ByssusException(
        ErrorCode.NAMESPACE_NOT_FOUND,
        "no namespace had the name '%s' at %s; %s"
            .formatted(name, Instant.ofEpochMilli(timeMs), advice));
  }

  /** The snapshot from which a restore reads a shard; empty if it replays the log from offset 0. */
  public static Optional<ShardSnapshot> snapshot(Catalog catalog, Operation restore, int shard) {
    long backup = StoreOperations.number(restore, "backup");
    return backup != 0
        ? Optional.of(BackupRules.stored(catalog, backup).getSnapshots(shard))
        : lastBefore(
            catalog.shard(shard), StoreOperations.number(restore, "at_ms"), restore.getStartedMs());
  }

  /** Later snapshots are left out, so that a restore keeps the one that it is downloading. */
  private static Optional<ShardSnapshot> lastBefore(ShardCatalog shard, long atMs, long startedMs) {
    return Lists.reverse(shard.getSnapshotsList()).stream()
        .filter(each -> each.getClockMs() <= atMs)
        .filter(each -> each.getRecordedMs() <= startedMs)
        .findFirst();
  }

  /** Whether a restore reads the log, or a snapshot, from before a snapshot. */
  static boolean needsEarlier(Catalog catalog, Operation restore, ShardSnapshot snapshot) {
    return readsLog(restore)
        && snapshot(catalog, restore, snapshot.getShard())
                .map(ShardSnapshot::getSequence)
                .orElse(0L)
            < snapshot.getSequence();
  }

  static boolean readsLog(Operation restore) {
    return restore.containsArguments("at_ms");
  }
}
