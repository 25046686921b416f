package io.byssus.controlplane.state;

import com.google.common.collect.Lists;
import io.byssus.proto.operations.v1.Operation;
import java.util.List;
import java.util.Map;

/** The kinds of operations, each with the name that is stored in the state and its runner. */
public enum OperationKind {
  /** Moves a replica. Arguments: shard, from, to. */
  MOVE_SHARD("move-shard", Runner.PLACEMENT),
  /** Moves all replicas off a server. Argument: node. */
  DRAIN_NODE("drain-node", Runner.PLACEMENT),
  /** Lets a drained server receive replicas again. Argument: node. */
  UNDRAIN_NODE("undrain-node", Runner.PLACEMENT),
  /** Moves replicas until the servers are balanced. */
  REBALANCE("rebalance", Runner.PLACEMENT),
  /** Changes the replication factor. Argument: replicas. */
  SET_REPLICAS("set-replicas", Runner.PLACEMENT),
  /** Waits for a backup. Argument: number. */
  BACKUP("backup", Runner.LEADER),
  /** Checks a backup's objects. Arguments: deep, and number or an ancestor's url. */
  VERIFY_BACKUP("verify-backup", Runner.LEADER),
  /** Deletes an ancestor's backup. Argument: url. */
  DELETE_BACKUP("delete-backup", Runner.LEADER),
  /** Takes over the ancestors, or ends a fence. Argument: original_is_gone. */
  TAKE_OVER("take-over", Runner.LEADER),
  /** Replaces the log. Arguments: prefer, log_is_gone, and the old log's incarnation. */
  RECOVER_LOG("recover-log", Runner.LEADER),
  /** Compares replicas. Argument: shard, or none for all shards. */
  COMPARE("compare", Runner.LEADER),
  /** Replaces a replica's data. Arguments: shard, node, and for a damaged one, repair. */
  REBUILD_REPLICA("rebuild-replica", Runner.LEADER),
  /** Loads a table from files; see {@link FileLoadRules}. Arguments: namespace, table. */
  LOAD("load", Runner.LEADER),
  /** Restores a namespace; see {@link RestoreRules}. */
  RESTORE_NAMESPACE("restore-namespace", Runner.SERVER),
  /** Any other name. Only an operation on a definition may have one, which its family defines. */
  OTHER("", Runner.REPLAYER);

  /** The component that executes an operation and reports its progress. */
  public enum Runner {
    /** The placement planner, which works from the cluster map alone. */
    PLACEMENT,
    /** A task of the control-plane leader. */
    LEADER,
    /** The server to which {@link OperationPlanner} assigns the operation. */
    SERVER,
    /** The replayer to which {@link OperationPlanner} assigns the operation. */
    REPLAYER
  }

  private final String storedName;
  private final Runner runner;

  OperationKind(String storedName, Runner runner) {
    this.storedName = storedName;
    this.runner = runner;
  }

  /** The kind of an operation. One on a definition is {@link #OTHER}, whatever its name. */
  public static OperationKind of(Operation operation) {
    for (OperationKind kind : values()) {
      if (operation.getDefinitionKind().isEmpty() && kind.storedName.equals(operation.getKind())) {
        return kind;
      }
    }
    return OTHER;
  }

  public Runner runner() {
    return runner;
  }

  /** An operation of this kind that has not been started. */
  public Operation with(Map<String, String> arguments) {
    return Operation.newBuilder().setKind(storedName).putAllArguments(arguments).build();
  }

  /** The running operations of this kind, oldest first. */
  public List<Operation> running(ControlPlaneState state) {
    return Lists.reverse(
        state.operations().newestFirst().stream()
            .filter(operation -> Operations.runs(operation) && of(operation) == this)
            .toList());
  }
}
