package io.byssus.controlplane.state;

import io.byssus.clustermap.ClusterImage;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.Formats;
import io.byssus.proto.internal.v1.Cluster;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.InitClusterCommand;
import io.byssus.proto.internal.v1.LogReadyCommand;
import io.byssus.proto.internal.v1.MapChange;
import io.byssus.proto.internal.v1.RaiseFormatCommand;
import java.util.ArrayList;
import java.util.List;

/**
 * The control plane's rules, as two pure functions: {@link #decide} turns a command into changes or
 * a rejection and changes nothing; {@link #replay} alone makes a new state. Leader, follower and
 * recovering member run both on every committed command, in the order of the Raft log, and so come
 * to the same state.
 *
 * <p>What a command means is fixed once a release has written it into a Raft log: new behaviour is
 * a new field or command under a new cluster format, see {@link Formats}.
 */
public final class ControlPlaneStateMachine {
  /** How many shards one command may assign; a larger plan is cut into several. */
  public static final int MAX_PLANNED_SHARDS = 1_024;

  /** The incarnation of a log that was never re-created, restored or cut. */
  static final int FIRST_INCARNATION = 1;

  private ControlPlaneStateMachine() {}

  /**
   * What a command comes to.
   *
   * @throws IllegalArgumentException where this release does not know the command: the caller must
   *     halt and not guess
   */
  public static Decision decide(ControlPlaneState state, ControlCommand command) {
    ControlCommand known = StoredFormat.read(command.getFormatVersion(), command, "command");
    if (known.hasRecoverGroup()) {
      return new Decision.Replaced(ControlPlaneState.of(known.getRecoverGroup()));
    }
    try {
      requireRaised(state, known);
      return new Decision.Accepted(
          FileLoadRules.completed(state, changes(state, known), known.getNowMs()));
    } catch (ByssusException rejection) {
      return new Decision.Rejected(rejection);
    }
  }

  /** A command with the lowest format whose readers know all of it: ready for the Raft log. */
  public static ControlCommand sealed(ControlCommand command) {
    int format = Math.max(Formats.neededBy(command), command.getRaiseFormat().getFormat());
    return command.toBuilder().setFormatVersion(format).build();
  }

  private static void requireRaised(ControlPlaneState state, ControlCommand command) {
    int needed = command.getFormatVersion();
    if (needed > state.format()
        && !command.hasRaiseFormat()
        && !command.hasRestoreCluster()
        && !command.hasPlanRestore()) {
      RequestChecks.initialised(state.image());
      throw new ByssusException(
          ErrorCode.FORMAT_NOT_RAISED,
          "this request requires storage format "
              + needed
              + ", but the cluster uses format "
              + state.format()
              + " until its upgrade is finished; run 'byssus admin finish-upgrade' once every"
              + " process runs the new release");
    }
  }

  private static Changes changes(ControlPlaneState state, ControlCommand command) {
    ClusterImage image = state.image();
    long now = command.getNowMs();
    return switch (command.getCommandCase()) {
      case INIT_CLUSTER -> Changes.of(initCluster(state, command.getInitCluster()));
      case LOG_READY -> Changes.of(logReady(image, command.getLogReady()));
      case REGISTER_NODE -> Changes.of(NodeRules.register(image, command.getRegisterNode(), now));
      case CHANGE_NODE -> Changes.of(NodeRules.change(image, command.getChangeNode(), now));
      case DEREGISTER_NODE ->
          Changes.of(NodeRules.deregister(image, command.getDeregisterNode(), now));
      case CREATE_NAMESPACE ->
          Changes.of(NamespaceLifecycle.create(state, command.getCreateNamespace(), now));
      case UPDATE_NAMESPACE ->
          Changes.of(NamespaceLifecycle.update(state, command.getUpdateNamespace()));
      case DELETE_NAMESPACE ->
          Changes.of(NamespaceLifecycle.delete(state, command.getDeleteNamespace(), now));
      case UNDELETE_NAMESPACE ->
          Changes.of(NamespaceLifecycle.undelete(state, command.getUndeleteNamespace(), now));
      case ADVANCE_DROP ->
          Changes.of(NamespaceLifecycle.advance(image, command.getAdvanceDrop(), now));
      case ASSIGN_SHARDS -> Changes.of(ShardRules.assign(image, command.getAssignShards()));
      case RAISE_FORMAT -> Changes.of(raiseFormat(state, command.getRaiseFormat()));
      case STORE_DEFINITIONS -> DefinitionRules.store(state, command.getStoreDefinitions(), now);
      case REMOVE_DEFINITION -> DefinitionRules.remove(state, command.getRemoveDefinition());
      case REVERT_DEFINITION -> DefinitionRules.revert(state, command.getRevertDefinition(), now);
      case SERVE_GENERATION -> DefinitionRules.serve(state, command.getServeGeneration(), now);
      case RETIRE_GENERATION -> DefinitionRules.retire(state, command.getRetireGeneration(), now);
      case SETTLE_CONNECTION -> ConnectionRules.settle(state, command.getSettleConnection(), now);
      case SET_DEFINITION_PAUSE ->
          DefinitionRules.setPause(state, command.getSetDefinitionPause(), now);
      case STORE_TYPES -> PlanRules.store(state, command.getStoreTypes());
      case STORE_PLAN -> PlanRules.store(state, command.getStorePlan());
      case FORGET_GENERATION -> DefinitionRules.forget(state, command.getForgetGeneration());
      case START_OPERATION -> OperationRules.start(state, command.getStartOperation(), now);
      case ASSIGN_OPERATION -> OperationRules.assign(state, command.getAssignOperation());
      case END_OPERATION -> OperationRules.end(state, command.getEndOperation(), now);
      case FORGET_OPERATIONS -> OperationRules.forget(state, command.getForgetOperations());
      case SET_QUOTA -> Changes.of(NamespaceQuotas.set(image, command.getSetQuota()));
      case HIDE_RESULTS -> Changes.of(HiddenResults.set(image, command.getHideResults()));
      case SET_CALLER_LIMIT -> Changes.of(NamespaceQuotas.set(image, command.getSetCallerLimit()));
      case START_BACKUP -> BackupRules.start(state, command.getStartBackup(), now);
      case RECORD_SNAPSHOTS -> CatalogRules.record(state, command.getRecordSnapshots(), now);
      case CHANGE_BACKUP -> BackupRules.change(state, command.getChangeBackup(), now);
      case RAISE_FLOORS -> CatalogRules.raiseFloors(state, command.getRaiseFloors());
      case VERIFY_BACKUP -> StoreOperations.verify(state, command.getVerifyBackup(), now);
      case RESTORE_NAMESPACE -> RestoreRules.start(state, command.getRestoreNamespace(), now);
      case RECOVER_LOG -> StoreOperations.recover(state, command.getRecoverLog(), now);
      case SWITCH_LOG -> LogSwitch.replace(state, command.getSwitchLog(), now);
      case PLAN_RESTORE -> LogSwitch.planRestore(state, command.getPlanRestore());
      case RESTORE_CLUSTER -> LogSwitch.restore(state, command.getRestoreCluster(), now);
      case REBUILD_DEFINITIONS ->
          DefinitionRecovery.rebuild(state, command.getRebuildDefinitions(), now);
      case REPLACE -> ReplaceRules.change(state, command.getReplace(), now);
      case PURGE -> PurgeRules.purge(state, command.getPurge(), now);
      case CHANGE_POLICY -> AccessRules.change(state, command.getChangePolicy(), now);
      case POOL -> PoolRules.apply(state, command.getPool(), now);
      case LINEAGE -> LineageRules.apply(state, command.getLineage(), now);
      case CHANGE_MEMBER -> Changes.of(MemberRules.change(image, command.getChangeMember()));
      case RECOVER_GROUP, COMMAND_NOT_SET -> throw new IllegalArgumentException("unknown command");
    };
  }

  /** The state after some changes: the map's revision rises by one with each of its own. */
  public static ControlPlaneState replay(ControlPlaneState state, Changes changes) {
    if (changes.isEmpty()) {
      return state;
    }
    int nextNamespaceId = state.nextNamespaceId();
    for (MapChange change : changes.map()) {
      if (change.hasNamespace()) {
        nextNamespaceId =
            Math.max(nextNamespaceId, change.getNamespace().getRules().getNamespaceId() + 1);
      }
    }
    ClusterImage image = state.image();
    return new ControlPlaneState(
        changes.map().isEmpty()
            ? image
            : image.with(image.revision() + changes.map().size(), changes.map()),
        nextNamespaceId,
        state.definitions().with(changes.definitions()),
        state.operations().with(changes.operations()),
        changes.catalog().orElse(state.catalog()),
        changes.policy().orElse(state.policy()),
        changes.restore().or(state::restore));
  }

  /** The cluster that a command describes, after checking the command. */
  public static Cluster wanted(InitClusterCommand command) {
    RequestChecks.initCluster(command);
    int expected =
        command.getExpectedServers() == 0
            ? command.getReplicationFactor()
            : command.getExpectedServers();
    return Cluster.newBuilder()
        .setClusterId(command.getClusterId())
        .setName(command.getClusterName())
        .setShardCount(command.getShardCount())
        .setReplicationFactor(command.getReplicationFactor())
        .setExpectedServers(expected)
        .setLogReplicationFactor(command.getLogReplicationFactor())
        .setLogFormatVersion(command.getLogFormatVersion())
        .build();
  }

  private static List<MapChange> initCluster(ControlPlaneState state, InitClusterCommand command) {
    Cluster wanted = wanted(command);
    if (state.image().cluster().isEmpty()) {
      return List.of(MapChange.newBuilder().setCluster(wanted).build());
    }
    Cluster present = state.image().cluster().get();
    if (settings(present).equals(settings(wanted))) {
      return List.of();
    }
    // Without a namespace nobody can have written anything.
    boolean unused =
        state.nextNamespaceId() == ControlPlaneState.FIRST_NAMESPACE_ID
            && state.catalog().isEmpty();
    if (!unused || !command.getReplace()) {
      throw new ByssusException(
          ErrorCode.CLUSTER_EXISTS,
          "the cluster is already initialised with "
              + described(settings(present))
              + (unused
                  ? "; it is not in use yet, so 'byssus admin init --replace' can change that"
                  : "; these settings became permanent when its first namespace or backup was"
                      + " created"));
    }
    return List.of(
        MapChange.newBuilder()
            .setCluster(
                (present.hasGroup()
                        ? wanted.toBuilder().setGroup(present.getGroup())
                        : wanted.toBuilder())
                    .setClusterId(present.getClusterId())
                    .setLogFormatVersion(
                        Math.max(present.getLogFormatVersion(), wanted.getLogFormatVersion())))
            .build());
  }

  /** What an administrator chose, without what the control plane added. */
  private static Cluster settings(Cluster cluster) {
    return Cluster.newBuilder()
        .setName(cluster.getName())
        .setShardCount(cluster.getShardCount())
        .setReplicationFactor(cluster.getReplicationFactor())
        .setExpectedServers(cluster.getExpectedServers())
        .setLogReplicationFactor(cluster.getLogReplicationFactor())
        .build();
  }

  private static String described(Cluster cluster) {
    return "name "
        + cluster.getName()
        + ", "
        + cluster.getShardCount()
        + " shards, replication factor "
        + cluster.getReplicationFactor()
        + ", "
        + cluster.getExpectedServers()
        + " expected servers, log replication factor "
        + (cluster.getLogReplicationFactor() == 0
            ? "broker default"
            : cluster.getLogReplicationFactor());
  }

  private static List<MapChange> raiseFormat(ControlPlaneState state, RaiseFormatCommand command) {
    Cluster cluster = RequestChecks.initialised(state.image());
    if (command.getFormat() <= state.format()) {
      return List.of();
    }
    List<MapChange> changes = new ArrayList<>();
    changes.add(
        MapChange.newBuilder()
            .setCluster(cluster.toBuilder().setLogFormatVersion(command.getFormat()))
            .build());
    if (state.format() < ReleasedFormats.FORMER_NAMES
        && command.getFormat() >= ReleasedFormats.FORMER_NAMES) {
      changes.addAll(ServedNames.formerNames(state));
    }
    return changes;
  }

  private static List<MapChange> logReady(ClusterImage image, LogReadyCommand command) {
    Cluster cluster = RequestChecks.initialised(image);
    if (command.hasMadeFor() && !settings(command.getMadeFor()).equals(settings(cluster))) {
      throw new ByssusException(
          ErrorCode.LOG_UNAVAILABLE,
          "the cluster's settings changed while its log was being created; a new log"
              + " will be created");
    }
    if (!cluster.hasLog()) {
      return List.of(
          MapChange.newBuilder().setCluster(cluster.toBuilder().setLog(command.getLog())).build());
    }
    if (!cluster.getLog().equals(command.getLog())) {
      throw new ByssusException(
          ErrorCode.LOG_REFUSED,
          "the cluster's log is topic "
              + cluster.getLog().getTopicId()
              + " of Kafka cluster "
              + cluster.getLog().getKafkaClusterId()
              + ", not topic "
              + command.getLog().getTopicId()
              + " of Kafka cluster "
              + command.getLog().getKafkaClusterId());
    }
    return List.of();
  }
}
