package io.byssus.controlplane.state;

import io.byssus.clustermap.ClusterImage;
import io.byssus.model.Formats;
import io.byssus.proto.admin.v1.NamespaceState;
import io.byssus.proto.internal.v1.BackupFile;
import io.byssus.proto.internal.v1.ClusterMap;
import io.byssus.proto.internal.v1.ControlSnapshot;
import io.byssus.proto.internal.v1.GroupMember;
import io.byssus.proto.internal.v1.MemberGroup;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.internal.v1.Policy;
import io.byssus.proto.internal.v1.StoredBackup;
import io.byssus.proto.log.v1.NamespaceRules;
import io.byssus.proto.operations.v1.Operation;
import io.byssus.proto.operations.v1.OperationState;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Builds the state with which one surviving member continues after a lost majority. The survivor
 * may lack committed changes, and may hold changes that were never committed. Each part of the
 * state is therefore taken from its newest copy, and every counter skips the values that the lost
 * members may have used. See {@code ops/decisions/0050-control-plane-members.md}.
 *
 * <p>Does no I/O, and is not thread-safe.
 */
public final class RecoveredState {
  private static final int SKIPPED_IDS = 10_000;
  private static final long SKIPPED_REVISIONS = 1_000_000;

  private final ControlPlaneState survivor;
  private final ChangeHistory history;
  private Optional<ClusterMap> committedMap = Optional.empty();
  private Policy policy;
  private long definitionsRevision;

  /**
   * @param survivor the state after the survivor's whole Raft log; its cluster is initialised
   * @param history the survivor's map changes since its last Raft snapshot
   */
  public RecoveredState(ControlPlaneState survivor, ChangeHistory history) {
    this.survivor = survivor;
    this.history = history;
    this.policy = survivor.policy();
  }

  /** Considers a committed map and policy; returns false if they belong to another cluster. */
  public boolean offer(ClusterMap map, Policy offered) {
    if (!map.getCluster().getClusterId().equals(survivor.image().clusterId())) {
      return false;
    }
    if (map.getRevision() > committedMap.map(ClusterMap::getRevision).orElse(0L)) {
      committedMap = Optional.of(map);
    }
    if (offered.getRevision() > policy.getRevision()) {
      policy = offered;
    }
    return true;
  }

  /** Considers the revision of the definitions that a replayer runs. */
  public void sawDefinitions(long revision) {
    definitionsRevision = Math.max(definitionsRevision, revision);
  }

  /**
   * The members of a committed group that has continued without the survivor; otherwise none. A
   * recovery of the survivor would run beside that group.
   *
   * @param known the members that the survivor last knew, with its identity before the recovery
   * @param knownVersion the version of that group
   */
  public List<GroupMember> successors(String id, List<GroupMember> known, long knownVersion) {
    MemberGroup group =
        committedMap.orElse(ClusterMap.getDefaultInstance()).getCluster().getGroup();
    Optional<GroupMember> before = known.stream().filter(each -> each.getId().equals(id)).findAny();
    boolean listed =
        group.getMembersList().stream()
            .filter(member -> member.getId().equals(id))
            .anyMatch(member -> before.isEmpty() || MemberRules.isSame(member, before.get()));
    return listed || group.getVersion() < knownVersion ? List.of() : group.getMembersList();
  }

  /** Whether a revision is so far ahead of a member's own that a recovery lies between them. */
  public static boolean followsRecovery(long revision, long own) {
    return revision - own > SKIPPED_REVISIONS / 2;
  }

  /** The survivor's map if it continues the newest committed one; otherwise that one. */
  public ClusterImage image() {
    ClusterImage own = survivor.image();
    return committedMap.map(ClusterImage::of).filter(map -> !leadsTo(map, own)).orElse(own);
  }

  private boolean leadsTo(ClusterImage committed, ClusterImage own) {
    return committed.revision() < history.start()
        || history
            .after(committed.revision())
            .map(changes -> committed.with(own.revision(), changes).toMap().equals(own.toMap()))
            .orElse(false);
  }

  /**
   * The new state.
   *
   * @param self the survivor, which becomes the only member
   * @param groupVersion the highest version of the group that the survivor has seen
   * @param backups the backups in the store
   * @param newestBackup the file of the last of them
   */
  public ControlSnapshot build(
      GroupMember self,
      long groupVersion,
      List<StoredBackup> backups,
      Optional<BackupFile> newestBackup,
      long nowMs) {
    ControlSnapshot stored = newestBackup.orElse(BackupFile.getDefaultInstance()).getState();
    offer(stored.getMap(), Policy.getDefaultInstance());
    ControlSnapshot own = survivor.toSnapshot();
    ControlSnapshot definitions =
        stored.getDefinitionsRevision() > own.getDefinitionsRevision() ? stored : own;
    ClusterMap.Builder map = image().toMap().toBuilder();
    boolean freeze =
        alignServedNames(map, definitions)
            || definitionsRevision > definitions.getDefinitionsRevision()
            || map.getCluster().getIncarnation()
                != definitions.getMap().getCluster().getIncarnation();
    int lastId = skipNumbers(map, own);
    map.getClusterBuilder()
        .setGroup(
            MemberGroup.newBuilder()
                .setVersion(
                    Math.max(groupVersion, map.getCluster().getGroup().getVersion()) + SKIPPED_IDS)
                .addMembers(self));
    long lastOperation =
        backups.stream()
            .mapToLong(StoredBackup::getOperation)
            .reduce(own.getLastOperation(), Math::max);
    ControlSnapshot.Builder next =
        own.toBuilder()
            .setFormatVersion(Formats.HIGHEST)
            .setMap(map)
            .setNextNamespaceId(lastId + 1)
            .setPolicy(policy)
            .setCatalog(RecoveredCatalog.of(survivor, map.getCluster(), backups))
            .clearDefinitions()
            .addAllDefinitions(definitions.getDefinitionsList())
            .setLastGeneration(definitions.getLastGeneration() + SKIPPED_IDS)
            .setDefinitionsRevision(
                Math.max(definitionsRevision, definitions.getDefinitionsRevision())
                    + SKIPPED_REVISIONS)
            .setLastOperation(lastOperation + SKIPPED_IDS);
    next.getOperationsBuilderList().forEach(operation -> failIfRunning(operation, nowMs));
    ControlPlaneState state = ControlPlaneState.of(next.build());
    return ControlPlaneStateMachine.replay(
            state, freeze ? DefinitionRecovery.freeze(state) : Changes.NONE)
        .toSnapshot();
  }

  /** Returns whether the map served other generations than the definitions do. */
  private static boolean alignServedNames(ClusterMap.Builder map, ControlSnapshot definitions) {
    Map<String, String> served = ServedNames.byNamespace(definitions.getDefinitionsList());
    boolean differed = false;
    for (NamespaceEntry.Builder entry : map.getNamespacesBuilderList()) {
      if (ClusterImage.isActive(entry.build())) {
        String name = Optional.ofNullable(served.remove(entry.getRules().getName())).orElse("");
        differed |= !name.equals(entry.getServedAs());
        entry.setServedAs(name);
      }
    }
    return differed || !served.isEmpty();
  }

  /** Returns the last skipped namespace id. */
  private static int skipNumbers(ClusterMap.Builder map, ControlSnapshot own) {
    map.setRevision(Math.max(map.getRevision(), own.getMap().getRevision()) + SKIPPED_REVISIONS);
    map.getShardsBuilderList().forEach(shard -> shard.setEpoch(shard.getEpoch() + SKIPPED_IDS));
    int lastId = own.getNextNamespaceId();
    for (NamespaceEntry.Builder entry : map.getNamespacesBuilderList()) {
      lastId = Math.max(lastId, entry.getRules().getNamespaceId());
      entry.getRulesBuilder().setVersion(entry.getRules().getVersion() + SKIPPED_IDS);
    }
    map.addNamespaces(skipIdsAfter(lastId));
    return lastId + SKIPPED_IDS;
  }

  /** A restore from a backup continues after the highest id that the map lists. */
  static NamespaceEntry skipIdsAfter(int lastId) {
    return NamespaceEntry.newBuilder()
        .setRules(
            NamespaceRules.newBuilder()
                .setNamespaceId(lastId + SKIPPED_IDS)
                .setName("_skipped-ids"))
        .setState(NamespaceState.DROPPED)
        .build();
  }

  /** The lost members may have cancelled or finished it. */
  private static void failIfRunning(Operation.Builder operation, long nowMs) {
    if (operation.getState() == OperationState.RUNNING) {
      operation
          .setState(OperationState.FAILED)
          .setEndedMs(nowMs)
          .setError(
              "the control plane was recovered from a lost majority; check the result, and start"
                  + " the operation again if necessary");
    }
  }
}
