package io.byssus.controlplane.state;

import static io.byssus.controlplane.state.CatalogCommands.KEEP_MS;
import static io.byssus.controlplane.state.CatalogCommands.at;
import static io.byssus.controlplane.state.CatalogCommands.changeBackup;
import static io.byssus.controlplane.state.CatalogCommands.end;
import static io.byssus.controlplane.state.CatalogCommands.nextSnapshot;
import static io.byssus.controlplane.state.CatalogCommands.raiseFormat;
import static io.byssus.controlplane.state.CatalogCommands.record;
import static io.byssus.controlplane.state.CatalogCommands.recover;
import static io.byssus.controlplane.state.CatalogCommands.startBackup;
import static io.byssus.controlplane.state.CatalogCommands.switchLog;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.Formats;
import io.byssus.proto.internal.v1.ChangeBackupCommand.Step;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.ShardAssignment;
import io.byssus.proto.internal.v1.ShardSnapshot;
import io.byssus.proto.operations.v1.Operation;
import io.byssus.proto.operations.v1.OperationState;
import java.util.List;

/**
 * A cluster in the oldest running format, with the namespace "films", and two shards on the servers
 * s0 and s1.
 */
final class CatalogCluster {
  final LiveState live = LiveState.ready(2, 2, 2);
  long now = 1_000;

  CatalogCluster() {
    live.place(now);
    live.granted(Commands.namespace("films"));
    grant(raiseFormat(Formats.OLDEST_RUNNING));
  }

  ControlPlaneState state() {
    return live.state();
  }

  Catalog catalog() {
    return state().catalog();
  }

  ShardAssignment shard(int shard) {
    return live.image().shard(shard).orElseThrow();
  }

  /** Applies a command, and checks that the catalog survives a Raft snapshot. */
  void grant(ControlCommand.Builder command) {
    live.granted(at(now, command));
    assertEquals(catalog(), ControlPlaneState.of(state().toSnapshot()).catalog());
  }

  ByssusException refuse(ControlCommand.Builder command) {
    return live.refused(at(now, command));
  }

  /** Applies a command that starts an operation, and returns the operation's id. */
  long start(ControlCommand.Builder command) {
    long before = state().operations().last();
    grant(command);
    assertEquals(before + 1, state().operations().last());
    return before + 1;
  }

  Operation operation(long id) {
    return state().operations().get(id).orElseThrow();
  }

  void cancel(long operation) {
    grant(end(operation, OperationState.CANCELLED));
  }

  /** Records a snapshot whose shard clock is the current time. */
  void snapshot(int shard, long nextOffset) {
    grant(record(nextSnapshot(state(), shard, nextOffset).setClockMs(now)));
  }

  /** Sets the time, and records a snapshot of both shards. */
  void snapshotsAt(long nowMs, long nextOffset) {
    now = nowMs;
    snapshot(0, nextOffset);
    snapshot(1, nextOffset);
  }

  /** Takes a scheduled backup up to its completion, and returns its number. */
  long completeBackup(long nextOffset) {
    grant(startBackup(true, KEEP_MS));
    snapshotsAt(now, nextOffset);
    grant(changeBackup(catalog().lastBackup(), Step.COMPLETE));
    return catalog().lastBackup();
  }

  long storeBackup(long nextOffset) {
    grant(changeBackup(completeBackup(nextOffset), Step.STORED));
    return catalog().lastBackup();
  }

  /** Replaces the log by one that continues from the newest snapshots. */
  void replaceLog() {
    long recovery = start(recover());
    grant(switchLog(state(), recovery));
    grant(end(recovery, OperationState.SUCCEEDED));
  }

  List<Long> sequences(int shard) {
    return sequences(catalog().shard(shard).getSnapshotsList());
  }

  static List<Long> sequences(List<ShardSnapshot> snapshots) {
    return snapshots.stream().map(ShardSnapshot::getSequence).toList();
  }

  static void assertRejected(ErrorCode code, String text, ByssusException rejection) {
    assertEquals(code, rejection.code(), rejection.getMessage());
    assertTrue(rejection.getMessage().contains(text), rejection.getMessage());
  }
}
