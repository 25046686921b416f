package io.byssus.simulation.loads;

import com.google.protobuf.ByteString;
import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.Replacements;
import io.byssus.controlplane.placement.NodeReports;
import io.byssus.controlplane.state.Changes;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.controlplane.state.ControlPlaneStateMachine;
import io.byssus.controlplane.state.Decision;
import io.byssus.controlplane.state.FileLoadPlanner;
import io.byssus.controlplane.state.NamespaceDropPlanner;
import io.byssus.controlplane.state.ReplacePlanner;
import io.byssus.model.Formats;
import io.byssus.proto.admin.v1.NamespaceSpec;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.LoadManifest;
import io.byssus.proto.internal.v1.MapChange;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.PlannedShard;
import io.byssus.proto.internal.v1.ReplaceCommand;
import io.byssus.proto.internal.v1.ReplaceCommand.Step;
import io.byssus.proto.internal.v1.Replacement;
import io.byssus.proto.internal.v1.ReplicaReport;
import io.byssus.proto.log.v1.ConflictRule;
import io.byssus.snapshots.LoadStore;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The control plane: the production state machine and planners, one load at a time. */
final class Leader implements NodeReports {
  static final String NAME = "films";
  static final long KEEP_MILLIS = Duration.ofDays(1).toMillis();
  private static final List<String> SERVERS = List.of("0", "1");
  private static final int MAX_MAP_LAG = 12;

  private final World world;
  private final List<ControlPlaneState> states = new ArrayList<>();
  ControlPlaneState state = ControlPlaneState.initial();

  Leader(World world) {
    this.world = world;
    submit(
        command ->
            command
                .getInitClusterBuilder()
                .setClusterId(World.CLUSTER)
                .setClusterName("places")
                .setShardCount(World.SHARDS)
                .setReplicationFactor(SERVERS.size())
                .setExpectedServers(SERVERS.size())
                .setLogFormatVersion(1));
    submit(command -> command.getLogReadyBuilder().getLogBuilder().setTopic("t").setTopicId("t"));
    submit(command -> command.getRaiseFormatBuilder().setFormat(Formats.HIGHEST));
    for (String id : SERVERS) {
      Node.Builder node = Node.newBuilder().setNodeId(id).setInstanceId(id);
      node.setRole(NodeRole.SERVER).setAddress("127.0.0.1:7401");
      submit(command -> command.getRegisterNodeBuilder().setNode(node));
    }
    for (int shard = 0; shard < World.SHARDS; shard++) {
      var planned = PlannedShard.newBuilder().setShard(shard).addAllReplicas(SERVERS);
      submit(command -> command.getAssignShardsBuilder().addShards(planned.setFeedOwner("0")));
    }
    ConflictRule rule = world.byVersion ? ConflictRule.VERSION : ConflictRule.LOG_ORDER;
    var spec = NamespaceSpec.newBuilder().setName(NAME).setConflictRule(rule);
    submit(command -> command.getCreateNamespaceBuilder().setSpec(spec));
    states.subList(0, states.size() - 1).clear();
  }

  /** Submits a command that must be accepted. */
  void submit(Consumer<ControlCommand.Builder> content) {
    if (attempt(content) instanceof Decision.Rejected rejected) {
      throw new IllegalStateException(rejected.reason());
    }
  }

  private Decision attempt(Consumer<ControlCommand.Builder> content) {
    ControlCommand.Builder command = ControlCommand.newBuilder().setNowMs(world.millis());
    content.accept(command);
    Decision decision =
        ControlPlaneStateMachine.decide(state, ControlPlaneStateMachine.sealed(command.build()));
    apply(decision.changes());
    return decision;
  }

  private void apply(Changes changes) {
    if (!changes.isEmpty()) {
      state = ControlPlaneStateMachine.replay(state, changes);
      states.add(state);
    }
  }

  ClusterImage image() {
    return state.image();
  }

  /** The state as another process, or a deposed leader, may have it. */
  ControlPlaneState oldState() {
    int lag = world.isCalm() || world.chance(0.7) ? 0 : world.random.nextInt(MAX_MAP_LAG);
    return states.get(Math.max(0, states.size() - 1 - lag));
  }

  Optional<NamespaceEntry> openLoad() {
    return image().namespaces().stream().filter(Replacements::isOpenLoad).findFirst();
  }

  private static ReplaceCommand.Builder step(Step step, int table) {
    return ReplaceCommand.newBuilder()
        .setStep(step)
        .setName(NAME)
        .setNamespaceId(table)
        .setKeepMs(KEEP_MILLIS);
  }

  void commit(LoadManifest manifest) throws IOException {
    int table = manifest.getNamespaceId();
    NamespaceEntry.Builder staging = image().namespace(table).orElseThrow().toBuilder();
    if (!Replacements.isOpenLoad(staging.build())) {
      return;
    }
    ByteString sha256 = world.objects(table).putManifest(manifest);
    world.loaders.manifests.put(sha256, manifest);
    attempt(command -> command.setReplace(step(Step.LIST_FILES, table).setManifestSha256(sha256)));
    if (!world.on(Rule.ONE_MANIFEST)) {
      staging.getReplacementBuilder().getFilesBuilder().setManifestSha256(sha256);
      apply(Changes.of(List.of(MapChange.newBuilder().setNamespace(staging).build())));
    }
  }

  void lead() {
    for (Node node : image().nodes()) {
      boolean up = replicaOf(node, 0).isUp();
      if (up != node.getUp()) {
        String id = node.getNodeId();
        submit(command -> command.getChangeNodeBuilder().setNodeId(id).setInstanceId(id).setUp(up));
      }
    }
    if (openLoad().isPresent()) {
      advance(openLoad().get());
    } else if (!world.isCalm() && world.chance(0.3)) {
      submit(command -> command.setReplace(step(Step.START_FILES, 0)));
    }
    NamespaceDropPlanner.plan(image(), world.millis(), this)
        .forEach(drop -> submit(command -> command.setAdvanceDrop(drop)));
  }

  private void advance(NamespaceEntry staging) {
    int table = staging.getRules().getNamespaceId();
    boolean sealed = staging.getReplacement().getRole() == Replacement.Role.SEALED;
    FileLoadPlanner planner = new FileLoadPlanner(image(), staging, this);
    Optional<String> failure = planner.failure(0);
    if (failure.isPresent()) {
      Invariant.VALID_LOADS_SUCCEED.require(
          world.loaders.isInvalid(staging) || world.loaders.damaged.contains(table), failure.get());
      submit(command -> command.setReplace(step(Step.FAIL_FILES, table).setError(failure.get())));
      world.count("failed loads");
    } else if (!world.isCalm() && world.chance(sealed ? 0.08 : 0.01)) {
      submit(command -> command.setReplace(step(Step.ABORT, table)));
      world.count("cancellations");
    } else if (sealed) {
      switchIfApplied(staging);
    } else if (planner.obstacle().isEmpty() || (!world.on(Rule.BUILT_FIRST) && anyBuilt(table))) {
      submit(command -> command.setReplace(step(Step.SEAL_FILES, table)));
      world.replicas.stream().filter(ModelReplica::serves).forEach(each -> each.counted.add(table));
    }
  }

  private boolean anyBuilt(int table) {
    return world.replicas.stream()
            .filter(replica -> replica.serves() && replica.hasBuilt(table))
            .map(replica -> replica.number)
            .distinct()
            .count()
        == World.SHARDS;
  }

  private void switchIfApplied(NamespaceEntry staging) {
    if (ReplacePlanner.obstacle(image(), staging, this, world.millis()).isPresent()) {
      return;
    }
    int table = staging.getRules().getNamespaceId();
    ByteString manifest = staging.getReplacement().getFiles().getManifestSha256();
    for (ShardLog log : world.logs) {
      Invariant.ONE_LIST.require(
          log.announced.get(table).manifest().equals(manifest), "a shard has loaded another list");
    }
    Invariant.INVALID_LOADS_FAIL.require(!world.loaders.isInvalid(staging), "table " + table);
    submit(command -> command.setReplace(step(Step.SWITCH, table)));
    world.count("switches");
  }

  /** Garbage collection, possibly by a deposed leader. */
  void collect() throws IOException {
    ControlPlaneState known = oldState();
    for (int table : LoadStore.ids(world.store, World.CLUSTER)) {
      if (known
          .image()
          .namespace(table)
          .map(entry -> isCollectable(known, entry))
          .orElse(!world.on(Rule.SPARE_UNKNOWN))) {
        world.objects(table).deleteAll(() -> {});
      }
    }
  }

  private boolean isCollectable(ControlPlaneState known, NamespaceEntry entry) {
    NamespaceEntry.Builder judged = entry.toBuilder();
    boolean ended = entry.getReplacement().getFiles().getCoveringBackup() != 0;
    if (!world.on(Rule.DROP_FIRST) && !ended && !ClusterImage.isActive(entry)) {
      judged
          .getReplacementBuilder()
          .getFilesBuilder()
          .setCoveringBackup(backupAfterDeletion(entry));
    }
    return FileLoadPlanner.isCollectable(known, judged.build())
        || (ended && !world.on(Rule.FLOOR_FIRST));
  }

  private long backupAfterDeletion(NamespaceEntry entry) {
    return states.stream()
        .filter(each -> each.image().revision() >= entry.getDeletedRevision())
        .mapToLong(each -> each.catalog().lastBackup() + 1)
        .findFirst()
        .orElseThrow();
  }

  private ModelReplica replicaOf(Node node, int shard) {
    return world.replicas.get(shard * (World.STANDBY + 1) + SERVERS.indexOf(node.getNodeId()));
  }

  @Override
  public Optional<Long> mapRevision(Node node) {
    return Optional.of(image().revision());
  }

  @Override
  public Optional<ReplicaReport> replica(Node node, int shard) {
    return Optional.of(replicaOf(node, shard).report(image()));
  }

  @Override
  public boolean keepsWholeCopy(Node node, int shard) {
    return false;
  }
}
