package io.byssus.dispatcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.FieldProblem;
import io.byssus.model.Formats;
import io.byssus.proto.definitions.v1.AppliedDefinition;
import io.byssus.proto.definitions.v1.ApplyDefinitionsRequest;
import io.byssus.proto.definitions.v1.Definition;
import io.byssus.proto.definitions.v1.DefinitionServiceGrpc;
import io.byssus.proto.definitions.v1.DefinitionServiceGrpc.DefinitionServiceBlockingStub;
import io.byssus.proto.definitions.v1.DeleteDefinitionRequest;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.definitions.v1.GetDefinitionRequest;
import io.byssus.proto.definitions.v1.ListDefinitionsRequest;
import io.byssus.proto.definitions.v1.RollbackDefinitionRequest;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Definitions declared through a dispatcher. Each test has names of its own. */
@Tag("integration")
class DefinitionTest {
  private static TestCluster cluster;

  @BeforeAll
  static void start() throws Exception {
    cluster = new TestCluster(1);
  }

  @AfterAll
  static void stop() throws Exception {
    cluster.close();
  }

  private static String source(String name, String more) {
    return """
    apiVersion: byssus/v1
    kind: Source
    metadata: {name: %s}
    spec:
      table: shop.orders
    %s---
    """
        .formatted(name, more);
  }

  private static String copy(String name, String from, String more) {
    return """
    apiVersion: byssus/v1
    kind: Copy
    metadata: {name: %s}
    spec:
      from: %s
    %s---
    """
        .formatted(name, from, more);
  }

  @Test
  void whatIsAppliedIsToldInTheOrderOfTheText() {
    List<AppliedDefinition> applied =
        apply(copy("orders", "shop", "  table: shop.customers\n") + source("shop", ""));
    assertEquals("Copy orders CREATED", told(applied.get(0)));
    assertEquals("Source shop CREATED", told(applied.get(1)));
    assertEquals(
        List.of("Source shop does not capture shop.customers"), applied.get(0).getWarningsList());
    Definition copy = get("Copy", "orders");
    assertEquals("shop", copy.getGenerations(0).getInputs(0).getName());
    assertTrue(
        definitions()
            .listDefinitions(ListDefinitionsRequest.getDefaultInstance())
            .getDefinitionsList()
            .contains(copy));
  }

  @Test
  void onlyWhatMeansSomethingElseIsBuiltAnew() {
    apply(source("stock", ""));
    apply(copy("stocked", "stock", ""));
    AppliedDefinition same = apply("# for the web shop\n" + source("stock", "")).get(0);
    assertEquals("Source stock UNCHANGED", told(same));
    assertTrue(get("Source", "stock").getGenerations(0).getYaml().startsWith("# for"));

    String changed = source("stock", "  partitions: 8\n");
    ApplyDefinitionsRequest check =
        ApplyDefinitionsRequest.newBuilder().setYaml(changed).setValidateOnly(true).build();
    AppliedDefinition checked = definitions().applyDefinitions(check).getApplied(0);
    assertEquals("Source stock CHANGED", told(checked));
    assertEquals(
        List.of("Copy stocked reads from this definition, and is rebuilt too"),
        checked.getWarningsList());
    assertEquals(1, get("Source", "stock").getGenerationsCount());

    apply(changed);
    assertEquals(2, get("Source", "stock").getGenerationsCount());
    assertEquals("records", get("Source", "stock").getProperties().getRecordUnit());
    Definition back =
        definitions()
            .rollbackDefinition(
                RollbackDefinitionRequest.newBuilder().setKind("Source").setName("stock").build())
            .getDefinition();
    assertEquals(GenerationState.SERVING, back.getGenerations(1).getState());
    // The kept generation has 8 partitions. It conflicts with a change, but not with the same text.
    assertRefused("partitions: must not decrease", refused(source("stock", "  partitions: 6\n")));
    assertEquals(1, apply(source("stock", "")).size());
    assertEquals("Source stock CHANGED", told(apply(source("stock", "  partitions: 9\n")).get(0)));
  }

  @Test
  void aListOfAMisspeltKindIsRefused() {
    var request = ListDefinitionsRequest.newBuilder().setKind("source").build();
    var refused =
        assertThrows(StatusRuntimeException.class, () -> definitions().listDefinitions(request));
    assertTrue(
        refused.getMessage().contains("'source' is not a definition kind"), refused::toString);
  }

  @Test
  void aSettingOfALaterClusterFormatIsRefused() {
    ByssusException early = refused(source("wide", "  partitions: 200\n"));
    assertEquals(ErrorCode.FORMAT_NOT_RAISED, early.code());
    assertTrue(
        early
            .getMessage()
            .startsWith("'partitions' in Source wide needs cluster format " + Formats.HIGHEST),
        early::toString);
  }

  @Test
  void everyProblemIsNamedWithItsPlace() {
    apply(source("sakila", ""));
    assertEquals(
        List.of(
            new FieldProblem(
                "yaml",
                "5:9: there is no Source sakile (did you mean sakila?); declare it in this file, or"
                    + " apply it first")),
        refused(copy("films", "sakile", "")).problems());
    ByssusException wrong = refused(source("A", "  x: 1\n"));
    assertEquals(ErrorCode.INVALID_REQUEST, wrong.code());
    assertEquals("6:3: unknown setting spec.x", wrong.problems().get(1).problem());
    assertTrue(wrong.getMessage().startsWith("2 problems, the first in line 3: "), wrong::toString);
  }

  @Test
  void aNameOfAnotherKindIsSuggestedIfItCanBeRead() {
    String stored = source("lets", "") + copy("renting", "lets", "  store: true\n");
    String reader = copy("tenants", "renting", "");
    String inFile = refused(stored + reader).getMessage();
    assertTrue(inFile.contains("no Source renting (did you mean Copy/renting?)"), inFile);
    apply(stored + copy("unstored", "lets", ""));
    assertTrue(refused(reader).getMessage().contains("(did you mean Copy/renting?)"));
    assertTrue(refused(copy("tenants", "unstored", "")).getMessage().contains("unstored; declare"));
    assertEquals(
        "there is no Source renting; did you mean Copy/renting?",
        TestCluster.failure(() -> get("Source", "renting")).getMessage());
  }

  @Test
  void asManyProblemsAreNamedAsAClientTakes() {
    ByssusException refused = refused(source("a", "  é: 1\n".repeat(5_000)));
    int told = refused.problems().size();
    assertTrue(told > 20, refused::toString);
    assertEquals(
        "and " + (5_000 - told + 1) + " more problems",
        refused.problems().get(told - 1).problem().replaceFirst(".*: ", ""));
  }

  @Test
  void whatIsNotThereIsAnErrorThatNamesWhatIs() {
    apply(source("crm", ""));
    ByssusException none = TestCluster.failure(() -> get("Source", "crn"));
    assertEquals(ErrorCode.DEFINITION_NOT_FOUND, none.code());
    assertEquals("there is no Source crn; did you mean crm?", none.getMessage());
    DeleteDefinitionRequest delete =
        DeleteDefinitionRequest.newBuilder().setKind("Source").setName("crm").build();
    definitions().deleteDefinition(delete);
    assertEquals(
        ErrorCode.DEFINITION_NOT_FOUND,
        TestCluster.failure(() -> definitions().deleteDefinition(delete)).code());
  }

  private static String link(String name, String spec) {
    return "{apiVersion: byssus/v1, kind: Copy, metadata: {name: %s}, spec: {%s}}\n---\n"
        .formatted(name, spec);
  }

  private static void assertRefused(String reason, ByssusException refusal) {
    assertEquals(ErrorCode.INVALID_REQUEST, refusal.code());
    assertTrue(refusal.getMessage().contains(reason), refusal::getMessage);
  }

  @Test
  void aDefinitionIsReadOnlyIfItHasATableAndKeepsItWhileItIsRead() {
    String plain = link("scores", "from: model");
    String reader = link("ranks", "copy: scores");
    apply(source("model", "") + plain);
    assertEquals("", get("Copy", "scores").getTable());
    assertRefused("Copy scores has no table: set 'store: true'", refused(reader));

    apply(reader + link("scores", "from: model, store: true"));
    assertEquals("Copy/scores", get("Copy", "scores").getTable());
    String stranded = "Copy ranks reads Copy scores, so change or delete it first";
    assertRefused(stranded, refused(plain));
    var rollback = RollbackDefinitionRequest.newBuilder().setKind("Copy").setName("scores");
    assertRefused(
        stranded, TestCluster.failure(() -> definitions().rollbackDefinition(rollback.build())));

    apply(plain + link("ranks", "from: model"));
    rollback.setName("ranks");
    assertRefused(
        "Copy scores has no table",
        TestCluster.failure(() -> definitions().rollbackDefinition(rollback.build())));
  }

  @Test
  void aChainHasAtMostEightDefinitionsAndAChangeNamesAllThatItRebuilds() {
    StringBuilder chain = new StringBuilder();
    for (int i = 8; i > 2; i--) {
      chain.append(link("c" + i, "store: true, copy: c" + (i - 1)));
    }
    apply(chain + link("c2", "store: true, from: c1") + source("c1", ""));

    String limit = "a chain of 9 definitions, but the limit is 8; combine some of them: Source c1";
    assertRefused(limit, refused(link("c9", "copy: c8")));
    assertRefused(
        limit,
        refused(link("c2", "store: true, copy: more") + link("more", "store: true, from: c1")));
    assertEquals(
        List.of(
            "Copy c7 reads from this definition, and is rebuilt too",
            "Copy c8 depends on this definition, and is rebuilt too"),
        apply(link("c6", "store: true, copy: c4")).get(0).getWarningsList());
  }

  @Test
  void aCycleInOneTextIsNamedWithItsPath() {
    assertRefused(
        "line 3: Copy hen depends on itself through a cycle: Copy hen -> Copy egg -> Copy hen;",
        refused(link("cook", "copy: hen") + link("hen", "copy: egg") + link("egg", "copy: hen")));
  }

  private static String told(AppliedDefinition applied) {
    Definition definition = applied.getDefinition();
    return definition.getKind() + " " + definition.getName() + " " + applied.getChange();
  }

  private static List<AppliedDefinition> apply(String yaml) {
    return definitions()
        .applyDefinitions(ApplyDefinitionsRequest.newBuilder().setYaml(yaml).build())
        .getAppliedList();
  }

  private static ByssusException refused(String yaml) {
    return TestCluster.failure(() -> apply(yaml));
  }

  private static Definition get(String kind, String name) {
    return definitions()
        .getDefinition(GetDefinitionRequest.newBuilder().setKind(kind).setName(name).build())
        .getDefinition();
  }

  private static DefinitionServiceBlockingStub definitions() {
    return DefinitionServiceGrpc.newBlockingStub(cluster.channel())
        .withDeadlineAfter(10, TimeUnit.SECONDS);
  }
}
