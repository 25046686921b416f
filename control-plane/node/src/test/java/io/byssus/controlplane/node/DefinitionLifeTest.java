package io.byssus.controlplane.node;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.UnknownFieldSet;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.Formats;
import io.byssus.proto.admin.v1.CreateNamespaceRequest;
import io.byssus.proto.admin.v1.ListNodesRequest;
import io.byssus.proto.admin.v1.NamespaceSpec;
import io.byssus.proto.admin.v1.NodeDescription;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.definitions.v1.AppliedDefinition;
import io.byssus.proto.definitions.v1.DefinitionChange;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.definitions.v1.GenerationInput;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.ControlPlaneServiceGrpc;
import io.byssus.proto.internal.v1.DefinitionStoreServiceGrpc;
import io.byssus.proto.internal.v1.DefinitionStoreServiceGrpc.DefinitionStoreServiceBlockingStub;
import io.byssus.proto.internal.v1.DefinitionText;
import io.byssus.proto.internal.v1.GenerationReport;
import io.byssus.proto.internal.v1.HeartbeatRequest;
import io.byssus.proto.internal.v1.InitClusterCommand;
import io.byssus.proto.internal.v1.ListStoredDefinitionsRequest;
import io.byssus.proto.internal.v1.ListStoredDefinitionsResponse;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.RemoveDefinitionRequest;
import io.byssus.proto.internal.v1.RevertDefinitionRequest;
import io.byssus.proto.internal.v1.StoreDefinitionsRequest;
import io.byssus.proto.internal.v1.StoredDefinition;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Definitions over real Raft, with a replayer that the test plays. */
@Timeout(90)
@Tag("integration")
final class DefinitionLifeTest {
  private static final Node REPLAYER =
      GroupSteps.server("r1", "i-r1").toBuilder().setRole(NodeRole.REPLAYER).build();

  @TempDir Path directory;
  private TestGroup group;
  private GroupSteps steps;

  @BeforeEach
  void start() throws Exception {
    Duration lease = Duration.ofMinutes(4);
    group = new TestGroup(directory, 1, "127.0.0.1:1", lease, lease).startAll();
    steps = new GroupSteps(group);
  }

  private void initialise() throws Exception {
    group
        .node(group.awaitLeader())
        .group()
        .propose(
            ControlCommand.newBuilder()
                .setInitCluster(
                    InitClusterCommand.newBuilder()
                        .setClusterId("mine")
                        .setClusterName("c")
                        .setShardCount(1)
                        .setReplicationFactor(1)
                        .setLogFormatVersion(Formats.HIGHEST))
                .setFormatVersion(1)
                .setNowMs(1)
                .build())
        .get(10, TimeUnit.SECONDS)
        .accepted();
  }

  @AfterEach
  void stop() {
    group.close();
  }

  private <T> T ask(Function<DefinitionStoreServiceBlockingStub, T> call) {
    return group
        .client()
        .call(
            TestGroup.LIMIT,
            channel -> call.apply(DefinitionStoreServiceGrpc.newBlockingStub(channel)));
  }

  private DefinitionChange store(String yaml, boolean validateOnly) {
    StoreDefinitionsRequest request =
        StoreDefinitionsRequest.newBuilder()
            .addDefinitions(
                DefinitionText.newBuilder().setKind("Source").setName("db").setYaml(yaml))
            .setValidateOnly(validateOnly)
            .build();
    List<AppliedDefinition> applied = ask(s -> s.storeDefinitions(request)).getAppliedList();
    assertEquals(1, applied.size());
    return applied.get(0).getChange();
  }

  private ListStoredDefinitionsResponse list(ListStoredDefinitionsRequest.Builder request) {
    return ask(s -> s.listStoredDefinitions(request.build()));
  }

  private List<GenerationState> states() {
    return list(ListStoredDefinitionsRequest.newBuilder()).getDefinitionsList().stream()
        .flatMap(definition -> definition.getGenerationsList().stream())
        .map(Generation::getState)
        .toList();
  }

  /** The revision of the definitions that the answer names. */
  private long report(GenerationReport.Builder... reports) {
    HeartbeatRequest.Builder heartbeat =
        HeartbeatRequest.newBuilder()
            .setNodeId(REPLAYER.getNodeId())
            .setInstanceId(REPLAYER.getInstanceId())
            .setHighestFormat(Formats.HIGHEST)
            .setDefinitionsRevision(list(ListStoredDefinitionsRequest.newBuilder()).getRevision());
    for (GenerationReport.Builder report : reports) {
      heartbeat.addGenerations(report);
    }
    return group
        .client()
        .call(
            TestGroup.LIMIT,
            channel ->
                ControlPlaneServiceGrpc.newBlockingStub(channel).heartbeat(heartbeat.build()))
        .getDefinitionsRevision();
  }

  private static GenerationReport.Builder ready(int generation, String name, String namespace) {
    return GenerationReport.newBuilder()
        .setGeneration(generation)
        .setReady(true)
        .putNamespaces(name, namespace)
        .addParts(
            PartStatus.newBuilder()
                .setPart("capture")
                .setRole(PartStatus.Role.CAPTURE)
                .setState(PartStatus.State.RUNNING)
                .setRunning(true));
  }

  private void create(String name) {
    steps.admin(
        s ->
            s.createNamespace(
                CreateNamespaceRequest.newBuilder()
                    .setSpec(NamespaceSpec.newBuilder().setName(name))
                    .build()));
  }

  private Optional<String> served() {
    return steps.leaderImage().namespace("films").map(entry -> entry.getRules().getName());
  }

  private void awaitStates(GenerationState... states) {
    await().atMost(TestGroup.LIMIT).until(() -> states().equals(List.of(states)));
  }

  @Test
  void aDefinitionIsBuiltServedChangedRolledBackAndDeleted() throws Exception {
    ByssusException early = assertThrows(ByssusException.class, () -> steps.register(REPLAYER));
    assertEquals(ErrorCode.CLUSTER_NOT_READY, early.code());
    initialise();
    steps.register(REPLAYER);
    assertEquals(0, report());

    assertEquals(DefinitionChange.CREATED, store("a", true));
    assertEquals(List.of(), states());
    assertEquals(DefinitionChange.CREATED, store("a", false));
    assertEquals(DefinitionChange.UNCHANGED, store("a", false));
    assertEquals(1, report());

    create("_one");
    report(ready(1, "films", "_one"));
    awaitStates(GenerationState.SERVING);
    assertEquals(Optional.of("_one"), served());
    assertEquals(2, report(ready(1, "films", "_one")));

    assertEquals(DefinitionChange.CHANGED, store("b", false));
    create("_two");
    report(ready(1, "films", "_one"), ready(2, "films", "_two"));
    awaitStates(GenerationState.SERVING, GenerationState.KEPT);
    assertEquals(Optional.of("_two"), served());

    ask(
        s ->
            s.revertDefinition(
                RevertDefinitionRequest.newBuilder()
                    .setKind("Source")
                    .setName("db")
                    .setGeneration(1)
                    .build()));
    assertEquals(Optional.of("_one"), served());

    ask(
        s ->
            s.removeDefinition(
                RemoveDefinitionRequest.newBuilder().setKind("Source").setName("db").build()));
    assertEquals(Optional.empty(), served());
    assertEquals(List.of(GenerationState.REMOVING, GenerationState.REMOVING), states());
    report(
        GenerationReport.newBuilder().setGeneration(1).setRemoved(true),
        GenerationReport.newBuilder().setGeneration(2).setRemoved(true));
    awaitStates();
  }

  @Test
  void whatReplayersReportIsAddedWhereItIsAskedForAndSoIsWhyNamesLeadElsewhere() throws Exception {
    initialise();
    steps.register(REPLAYER);
    create("films");
    create("_one");
    store("a", false);
    report(ready(1, "films", "_one"));
    ListStoredDefinitionsRequest.Builder one =
        ListStoredDefinitionsRequest.newBuilder().setKind("Source").setName("db");
    assertEquals(0, list(one).getDefinitions(0).getGenerations(0).getStatusCount());
    Generation generation = list(one.setWithStatus(true)).getDefinitions(0).getGenerations(0);
    assertEquals(GenerationState.BUILDING, generation.getState());
    PartStatus names = generation.getStatus(0).getParts(0);
    assertTrue(names.getError().contains("'films' exists"), names.getError());
    assertEquals("r1", generation.getStatus(1).getNodeId());
    assertEquals("capture", generation.getStatus(1).getParts(0).getPart());

    List<NodeDescription> nodes =
        steps.admin(s -> s.listNodes(ListNodesRequest.getDefaultInstance())).getNodesList();
    assertTrue(nodes.stream().anyMatch(node -> node.getRole() == NodeRole.REPLAYER));
  }

  @Test
  void anUnknownFieldIsAnInvalidRequest() throws Exception {
    initialise();
    StoreDefinitionsRequest.Builder request = StoreDefinitionsRequest.newBuilder();
    var field = UnknownFieldSet.Field.newBuilder().addVarint(1).build();
    request
        .addDefinitionsBuilder()
        .setKind("Source")
        .setName("db")
        .setYaml("y")
        .setUnknownFields(UnknownFieldSet.newBuilder().addField(99, field).build());
    for (boolean validateOnly : List.of(true, false)) {
      StoreDefinitionsRequest sent = request.setValidateOnly(validateOnly).build();
      var refused = assertThrows(ByssusException.class, () -> ask(s -> s.storeDefinitions(sent)));
      assertEquals(ErrorCode.INVALID_REQUEST, refused.code());
    }
  }

  @Test
  void definitionsAreListedPageByPage() throws Exception {
    initialise();
    StoreDefinitionsRequest.Builder many = StoreDefinitionsRequest.newBuilder();
    for (String name : List.of("a", "b", "c")) {
      many.addDefinitions(DefinitionText.newBuilder().setKind("Source").setName(name).setYaml("y"));
    }
    many.addDefinitions(
        DefinitionText.newBuilder()
            .setKind("Sink")
            .setName("a")
            .setYaml("y")
            .addInputs(GenerationInput.newBuilder().setKind("Source").setName("a")));
    ask(s -> s.storeDefinitions(many.build()));
    ListStoredDefinitionsResponse first =
        list(ListStoredDefinitionsRequest.newBuilder().setPageSize(2));
    assertEquals(List.of("Sink a", "Source a"), names(first));
    ListStoredDefinitionsResponse second =
        list(
            ListStoredDefinitionsRequest.newBuilder()
                .setPageSize(2)
                .setPageToken(first.getNextPageToken()));
    assertEquals(List.of("Source b", "Source c"), names(second));
    assertEquals("", second.getNextPageToken());
    assertEquals(
        List.of("Sink a"), names(list(ListStoredDefinitionsRequest.newBuilder().setKind("Sink"))));
  }

  private static List<String> names(ListStoredDefinitionsResponse answer) {
    return answer.getDefinitionsList().stream()
        .map((StoredDefinition d) -> d.getKind() + " " + d.getName())
        .toList();
  }
}
