package io.byssus.clustermap.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.admin.v1.AdminServiceGrpc;
import io.byssus.proto.admin.v1.BackupFinding;
import io.byssus.proto.admin.v1.CheckHealthResponse;
import io.byssus.proto.admin.v1.DescribeClusterResponse;
import io.byssus.proto.admin.v1.GetBackupStatusResponse;
import io.byssus.proto.admin.v1.HealthFinding;
import io.byssus.proto.admin.v1.ListNodesResponse;
import io.byssus.proto.admin.v1.ListShardsResponse;
import io.byssus.proto.admin.v1.NodeDescription;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.admin.v1.ReplicaDescription;
import io.byssus.proto.admin.v1.ReplicaState;
import io.byssus.proto.admin.v1.Severity;
import io.byssus.proto.admin.v1.ShardDescription;
import io.byssus.proto.admin.v1.ShardProblem;
import io.byssus.proto.admin.v1.TopicReplication;
import io.byssus.proto.admin.v1.TopicReport;
import io.byssus.proto.definitions.v1.Definition;
import io.byssus.proto.definitions.v1.GenerationProblemKind;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.definitions.v1.PartStatus;
import io.grpc.MethodDescriptor;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterHealthTest {
  private DescribeClusterResponse cluster = cluster(true, 2);
  private final List<NodeDescription> nodes = new ArrayList<>();
  private final List<ShardDescription> shards = new ArrayList<>();

  private Supplier<TopicReport> topics = TopicReport::getDefaultInstance;
  private Supplier<GetBackupStatusResponse> backups = GetBackupStatusResponse::getDefaultInstance;

  private final List<Definition> definitions = new ArrayList<>();

  ClusterHealthTest() {
    for (String id : List.of("cp-1", "cp-2", "cp-3")) {
      nodes.add(node(id, NodeRole.CONTROL_PLANE, true));
    }
    nodes.add(node("s1", NodeRole.SERVER, true));
    nodes.add(node("s2", NodeRole.SERVER, true));
    shards.add(shard(0, ReplicaState.CAUGHT_UP, ReplicaState.CAUGHT_UP));
  }

  private static DescribeClusterResponse cluster(boolean logReady, int format) {
    return DescribeClusterResponse.newBuilder()
        .setReplicationFactor(2)
        .setLogReady(logReady)
        .setPlaced(true)
        .setFormat(format)
        .setHighestFormat(2)
        .build();
  }

  private static NodeDescription node(String id, NodeRole role, boolean up) {
    return NodeDescription.newBuilder()
        .setNodeId(id)
        .setRole(role)
        .setUp(up)
        .setReplicas(1)
        .build();
  }

  private static ShardDescription shard(int number, ReplicaState... states) {
    List<ReplicaDescription> replicas = new ArrayList<>();
    for (ReplicaState state : states) {
      String why = state == ReplicaState.HALTED ? "LOG_GAP: a record is missing" : "";
      replicas.add(
          ReplicaDescription.newBuilder()
              .setNodeId("s" + (replicas.size() + 1))
              .setState(state)
              .setHaltReason(why)
              .build());
    }
    return ShardDescription.newBuilder().setShard(number).addAllReplicas(replicas).build();
  }

  private List<HealthFinding> findings() {
    return check().getFindingsList();
  }

  private CheckHealthResponse check() {
    Map<Object, Object> responses =
        Map.of(
            AdminServiceGrpc.getDescribeClusterMethod(), cluster,
            AdminServiceGrpc.getListNodesMethod(),
                ListNodesResponse.newBuilder().addAllNodes(nodes).build(),
            AdminServiceGrpc.getListShardsMethod(),
                ListShardsResponse.newBuilder().addAllShards(shards).build());
    AdminCalls admin =
        new AdminCalls() {
          @Override
          @SuppressWarnings("unchecked")
          public <Q, R> R call(MethodDescriptor<Q, R> method, Q request) {
            return (R) responses.get(method);
          }
        };
    return ClusterHealth.check(
        admin, topics, topic -> !topic.equals("hidden"), backups, () -> definitions);
  }

  private void assertFirst(Severity severity, String part) {
    HealthFinding first = findings().get(0);
    assertEquals(severity, first.getSeverity(), first.toString());
    assertTrue(first.getProblem().contains(part), first.getProblem());
    assertTrue(!first.getRemedy().isEmpty());
  }

  @Test
  void anUnprotectedPortIsOnlyANote() {
    nodes.add(node("d1", NodeRole.DISPATCHER, true).toBuilder().setUnprotected(true).build());
    assertFirst(Severity.NOTE, "without credentials to d1");
  }

  @Test
  void aStoppedDefinitionIsNamedWithItsCauseUnlessItIsHidden() {
    for (String name : List.of("orders", "")) {
      Definition.Builder stopped = Definition.newBuilder().setKind("Sink").setName(name);
      stopped
          .addGenerationsBuilder()
          .addStatusBuilder()
          .addPartsBuilder()
          .setPart(DefinitionHealth.STOPPED_PART)
          .setReason(PartStatus.Reason.NOT_RUNNING)
          .setError("it waits for a replayer");
      definitions.add(stopped.build());
    }
    definitions.add(Definition.newBuilder().setKind("Sink").setName("running").build());
    assertFirst(Severity.RISK, "orders");
    assertEquals(
        List.of(
            "Sink orders is stopped; it waits for a replayer",
            "problems of definitions that are not named here: 1"),
        findings().stream().map(HealthFinding::getProblem).toList());
  }

  @Test
  void nothingIsFoundWhereAllIsWell() {
    assertEquals(List.of(), findings());
  }

  @Test
  void theMostSevereFindingComesFirst() {
    cluster = cluster(true, 1);
    nodes.set(4, node("s2", NodeRole.SERVER, false));
    shards.add(shard(1, ReplicaState.HALTED, ReplicaState.REPLICA_STATE_UNSPECIFIED));
    assertEquals(
        List.of(Severity.FAULT, Severity.FAULT, Severity.RISK, Severity.NOTE),
        findings().stream().map(HealthFinding::getSeverity).toList());
    assertFirst(Severity.FAULT, "shard 1 halted on s1: LOG_GAP");
    assertTrue(findings().get(0).getRemedy().contains("'byssus admin recover-log'"));
  }

  @Test
  void oneMemberMoreMayBeLostOrNot() {
    nodes.set(2, node("cp-3", NodeRole.CONTROL_PLANE, false));
    assertFirst(Severity.RISK, "cp-3 of the control plane is down; if one more member fails");
    nodes.add(node("cp-4", NodeRole.CONTROL_PLANE, true));
    nodes.add(node("cp-5", NodeRole.CONTROL_PLANE, true));
    assertFirst(Severity.NOTE, "cp-3 of the control plane is down");
  }

  @Test
  void aShardWithOneReplicaLeftIsARisk() {
    shards.add(shard(7, ReplicaState.CAUGHT_UP, ReplicaState.CATCHING_UP));
    assertFirst(Severity.RISK, "shard 7 has fewer than 2 replicas");
    shards.add(shard(8, ReplicaState.CAUGHT_UP, ReplicaState.CATCHING_UP));
    assertFirst(Severity.RISK, "2 shards: 7, 8 have fewer than 2 replicas");
  }

  @Test
  void aServerWhoseReplicasNobodyCanTakeIsNamed() {
    nodes.set(4, nodes.get(4).toBuilder().setDraining(true).build());
    assertFirst(Severity.NOTE, "s2 cannot be drained: each shard needs 2 servers, but only 1 can");
    nodes.add(node("s3", NodeRole.SERVER, true));
    assertEquals(List.of(), findings());
  }

  @Test
  void aTopicBelowTheLogIsARiskWithItsCommand() {
    topics =
        () ->
            TopicReport.newBuilder()
                .setLogReplicationFactor(3)
                .setLogMinInsyncReplicas(2)
                .addTopics(TopicReplication.newBuilder().setTopic("shop.connect.offset"))
                .build();
    assertFirst(
        Severity.RISK,
        "1 Kafka topic with less replication than the log (which has replication factor 3 and"
            + " min.insync.replicas 2): shop.connect.offset");
    assertTrue(findings().get(0).getRemedy().contains("byssus admin repair-topics"));
  }

  @Test
  void aTopicThatTheCallerMayNotDescribeIsCountedButNotNamed() {
    var report =
        TopicReport.newBuilder().addTopics(TopicReplication.newBuilder().setTopic("hidden"));
    topics = report::build;
    assertFirst(Severity.RISK, "): 1 that you may not describe");
    assertFalse(check().getHealthy());
    report.addTopics(TopicReplication.newBuilder().setTopic("clicks"));
    assertFirst(Severity.RISK, "2 Kafka topics");
    assertFirst(Severity.RISK, "): clicks, and 1 that you may not describe");
    assertFalse(check().toString().contains("hidden"));
  }

  @Test
  void aBackupFindingIsSplitIntoProblemAndRemedyAndIsARiskIfItNeedsAction() {
    var finding = BackupFinding.newBuilder().setMessage("there is no store; set store.url");
    backups = () -> GetBackupStatusResponse.newBuilder().addFindings(finding).build();
    assertFirst(Severity.NOTE, "there is no store");
    assertEquals("set store.url", findings().get(0).getRemedy());
    assertTrue(check().getHealthy());
    finding.setNeedsAction(true);
    assertFirst(Severity.RISK, "there is no store");
    assertFalse(check().getHealthy());
  }

  @Test
  void aFailedCheckOfBackupsIsANote() {
    backups =
        () -> {
          throw new ByssusException(ErrorCode.CONTROL_PLANE_UNAVAILABLE, "no leader");
        };
    assertFirst(Severity.NOTE, "backups were not checked: no leader");
    assertFalse(check().hasBackups());
  }

  @Test
  void withoutALogNothingIsWritten() {
    cluster = cluster(false, 2);
    assertFirst(Severity.FAULT, "the log is not ready");
  }

  @Test
  void theDispatchersReportsOfABrokerAreMerged() {
    var down =
        ShardProblem.newBuilder().setCause("broker 2 is down").setRemedy("start it").addShards(4);
    nodes.add(node("d0", NodeRole.DISPATCHER, true).toBuilder().addShardProblems(down).build());
    assertFirst(Severity.RISK, "broker 2 is down; the log lacks a copy of shard 4");
    for (int i = 1; i <= 2; i++) {
      var silent = down.clone().setCause("broker 1 is silent").setWritesFail(true).addShards(i);
      nodes.add(
          node("d" + i, NodeRole.DISPATCHER, true).toBuilder().addShardProblems(silent).build());
    }
    assertFirst(
        Severity.FAULT, "broker 1 is silent; writes through d1, d2 fail for 3 shards: 1, 2, 4");
    assertEquals(2, findings().size());
  }

  @ParameterizedTest
  @CsvSource({
    "SERVING, FAILING, RISK, is failing",
    "SERVING, WITHHOLDING, RISK, withholds a table",
    "SERVING, DEGRADED, NOTE, has an error",
    "SERVING, LAGGING, NOTE, is lagging",
    "SERVING, SKIPPED_CHANGES, NOTE, has a gap",
    "KEPT, ABANDONED_SLOT, RISK, has an abandoned slot",
    "BUILDING, AWAITING_TAKE_OVER, RISK, waits for a take-over in its new generation 7",
    "REMOVING, AWAITING_TAKE_OVER, NOTE, waits for a take-over in its deleted generation 7",
    "BUILDING, FAILING, NOTE, is failing in its new generation 7"
  })
  void aProblemOfADefinitionIsNamedUnlessItIsHidden(
      GenerationState state, GenerationProblemKind kind, Severity severity, String text) {
    var source = Definition.newBuilder().setKind("ChangeSource").setName("shop");
    source
        .addGenerationsBuilder()
        .setNumber(7)
        .setState(state)
        .addProblemsBuilder()
        .setKind(kind)
        .setDetail("shop.users");
    definitions.add(source.build());
    assertFirst(severity, "ChangeSource shop " + text + "; shop.users");

    definitions.set(0, source.clearName().build());
    assertFirst(severity, "not named here: 1");
    assertFalse(check().toString().contains("shop"));
  }
}
