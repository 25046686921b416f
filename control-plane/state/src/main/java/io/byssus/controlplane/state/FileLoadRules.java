package io.byssus.controlplane.state;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.Replacements;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.admin.v1.NamespaceState;
import io.byssus.proto.internal.v1.FileLoad;
import io.byssus.proto.internal.v1.MapChange;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.operations.v1.Operation;
import io.byssus.proto.operations.v1.OperationState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Keeps a load from files and its operation consistent. Many commands can end either of them, and
 * the same Raft entry then ends the other. Pure: state and changes in, changes out.
 */
public final class FileLoadRules {
  /** Leaves room for other operations. */
  static final int MAX_RUNNING = OperationRules.MAX_RUNNING / 2;

  private static final String TABLE = "table";

  private FileLoadRules() {}

  /** The staging namespace of an operation; empty if the operation is not a load. */
  public static Optional<NamespaceEntry> staging(ClusterImage image, Operation operation) {
    return OperationKind.of(operation) == OperationKind.LOAD
        ? image.namespace(ClusterOperations.number(operation, TABLE))
        : Optional.empty();
  }

  /** Starts the operation of the staging namespace that a command creates. */
  static Changes start(ControlPlaneState state, String name, long nowMs) {
    if (OperationKind.LOAD.running(state).size() >= MAX_RUNNING) {
      throw new ByssusException(
          ErrorCode.OVERLOADED,
          MAX_RUNNING
              + " loads from files are running, which is the limit; wait for one to finish, or"
              + " cancel one ('byssus operations list')");
    }
    String id = Integer.toString(state.nextNamespaceId());
    Operation load = OperationKind.LOAD.with(Map.of("namespace", name, TABLE, id));
    return Changes.ofOperations(OperationRules.started(state, load, nowMs));
  }

  /** Returns a command's changes, with their consequences for loads from files. */
  static Changes completed(ControlPlaneState state, Changes changes, long nowMs) {
    List<MapChange> map = new ArrayList<>();
    List<Operation> operations = new ArrayList<>(changes.operations());
    for (MapChange change : changes.map()) {
      NamespaceEntry entry = change.getNamespace();
      if (Replacements.isFromFiles(entry) && !Replacements.isOpenLoad(entry)) {
        map.add(MapChange.newBuilder().setNamespace(covered(state, entry)).build());
        ended(state, entry, nowMs).ifPresent(operations::add);
      } else {
        map.add(change);
      }
    }
    NameSwap swap = new NameSwap(state.image().revision() + 1, nowMs, 0);
    for (Operation operation : changes.operations()) {
      if (operation.getState() == OperationState.CANCELLED) {
        String reason = "operation " + operation.getId() + " was cancelled";
        staging(state.image(), operation)
            .filter(Replacements::isOpenLoad)
            .map(entry -> swap.deleted(failed(entry, reason)))
            .ifPresent(entry -> map.add(MapChange.newBuilder().setNamespace(entry).build()));
      }
    }
    return new Changes(
        map,
        changes.definitions(),
        operations,
        changes.catalog(),
        changes.policy(),
        changes.restore());
  }

  /** The staging namespace with the reason for its deletion. */
  static NamespaceEntry failed(NamespaceEntry staging, String reason) {
    NamespaceEntry.Builder failed = staging.toBuilder();
    failed.getReplacementBuilder().getFilesBuilder().setError(reason);
    return failed.build();
  }

  /** Until a cancelled load is dropped in every shard, a late mark can still need its parts. */
  private static NamespaceEntry covered(ControlPlaneState state, NamespaceEntry entry) {
    if (entry.getReplacement().getFiles().getCoveringBackup() != 0
        || (Replacements.isStaging(entry) && entry.getState() != NamespaceState.DROPPED)) {
      return entry;
    }
    NamespaceEntry.Builder covered = entry.toBuilder();
    covered
        .getReplacementBuilder()
        .getFilesBuilder()
        .setCoveringBackup(state.catalog().lastBackup() + 1);
    return covered.build();
  }

  private static Optional<Operation> ended(
      ControlPlaneState state, NamespaceEntry entry, long nowMs) {
    FileLoad files = entry.getReplacement().getFiles();
    int id = entry.getRules().getNamespaceId();
    return state
        .operations()
        .get(files.getOperation())
        .filter(Operations::runs)
        // A restored namespace names an operation of another cluster.
        .filter(each -> Integer.toString(id).equals(each.getArgumentsOrDefault(TABLE, "")))
        .map(each -> each.toBuilder().setEndedMs(nowMs))
        .map(
            operation -> {
              if (!Replacements.isStaging(entry)) {
                return operation
                    .setState(OperationState.SUCCEEDED)
                    .setResult("namespace " + Replacements.name(entry) + " now serves table " + id);
              }
              return files.getError().isEmpty()
                  ? operation
                      .setState(OperationState.CANCELLED)
                      .setResult("the load was aborted, superseded or not renewed in time")
                  : operation.setState(OperationState.FAILED).setError(files.getError());
            })
        .map(Operation.Builder::build);
  }
}
