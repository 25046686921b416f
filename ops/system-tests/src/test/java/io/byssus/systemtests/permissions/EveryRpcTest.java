package io.byssus.systemtests.permissions;

import static io.byssus.systemtests.permissions.SecuredCluster.call;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.byssus.model.ApiTokens;
import io.byssus.model.ByssusException;
import io.byssus.model.CallHeaders;
import io.byssus.model.ErrorCode;
import io.byssus.model.GrpcErrors;
import io.byssus.proto.kv.v1.ScanResponse;
import io.byssus.systemtests.Retryable;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.grpc.reflection.v1.ServiceResponse;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Calls every RPC of one cluster that enforces security. */
@Tag("integration")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class EveryRpcTest {
  @TempDir private static Path directory;
  private static SecuredCluster cluster;
  private static Map<String, String> tokens;
  private static int secretId;

  @BeforeAll
  static void start() throws Exception {
    cluster = new SecuredCluster(directory);
    cluster.createResources();
    secretId = cluster.admin.admin().createNamespace("secret-members").id();
    for (String sortKey : List.of("a", "b")) {
      Reply put =
          call(
              admin(),
              "KvService/Put",
              """
              namespace: "secret-members" key {partition_key: "private" sort_key: "%s"} value: "{}"
              options {acknowledgement: APPLIED}\
              """
                  .formatted(sortKey));
      assertEquals(Optional.empty(), put.error());
    }
    tokens =
        cluster.createTokens(
            Map.of(
                "app",
                List.of("manage namespace/target*", "read namespace/secret"),
                "observer",
                List.of("describe Signal/target*", "describe cluster"),
                "operator",
                List.of("manage Signal/derived"),
                "everything",
                List.of("manage namespace/*")));
  }

  @AfterAll
  static void stop() {
    if (cluster != null) {
      cluster.close();
    }
  }

  @Test
  void theTableListsEveryServiceOfEveryPort() {
    for (String port : SecuredCluster.PORTS) {
      Reply listed =
          call(
              cluster.channel(port, "dispatcher/probe"),
              "v1.ServerReflection/ServerReflectionInfo",
              "list_services: '*'");
      assertEquals(
          RpcTable.ALL.stream()
              .filter(rpc -> rpc.ports().contains(port))
              .map(rpc -> rpc.method().getServiceName())
              .collect(Collectors.toSet()),
          ((ServerReflectionResponse) listed.responses().get(0))
              .getListServicesResponse().getServiceList().stream()
                  .map(ServiceResponse::getName)
                  .collect(Collectors.toSet()),
          port);
    }
  }

  @Test
  @Order(1)
  void everyMethodOnEveryPortAdmitsExactlyTheCallersOfTheTable() {
    assertEquals("", String.join("\n", new PermissionMatrix(cluster).run()));
  }

  @Test
  void aDeniedEntryOfMultiWriteFailsAloneAndAnIdSelectsNoNamespace() {
    String entry =
        """
        entries {namespace: "%s" namespace_id: %d writer_id: "fedcba9876543210" writes {number: %d
        sequence: %3$d lowest_open: 1 accept_until_ms: %d partition_key: "multi" operations {put: "v"}}}\
        """;
    long until = Instant.now().plusSeconds(300).toEpochMilli();
    Reply reply =
        call(
            as("app"),
            "KvService/MultiWrite",
            entry.formatted("secret-members", secretId, 1, until),
            entry.formatted("target", secretId, 2, until),
            entry.formatted("target", 1, 3, until));
    assertEquals(Status.Code.OK, reply.status());
    assertContains(reply, "number: 1 error { reason: \"PERMISSION_DENIED\"");
    assertContains(reply, "number: 2 error { reason: \"NAMESPACE_CHANGED\"");
    String get = "namespace: '%s' key {partition_key: 'multi'} options {consistency: LINEARIZABLE}";
    assertContains(call(admin(), "KvService/Get", get.formatted("target")), "value: \"v\"");
    assertOmits(call(admin(), "KvService/Get", get.formatted("secret-members")), "value:");
  }

  @Test
  void aLaterMessageCannotMoveAWriteStreamToAnotherNamespace() {
    Reply reply =
        call(
            as("app"),
            "KvService/WriteStream",
            "open {namespace: 'target'}",
            "open {namespace: 'secret-members'} writes {partition_key: 'p' operations {put: 'v'}}");
    assertEquals(Status.Code.PERMISSION_DENIED, reply.status());
  }

  @Test
  void aDeniedRequestOfGetStreamFailsAloneAndRevealsNoName() {
    String request =
        "questions {id: %d get {namespace_id: %d key {partition_key: 'private' sort_key: 'a'}}}";
    Reply reply =
        call(
            as("app", "server"),
            "ShardService/GetStream",
            request.formatted(1, 1),
            request.formatted(2, secretId) + request.formatted(3, 999));
    assertEquals(Status.Code.OK, reply.status());
    assertOmits(reply, "id: 1 error");
    assertContains(reply, "id: 2 error { reason: \"PERMISSION_DENIED\"");
    assertContains(reply, "id: 3 error { reason: \"PERMISSION_DENIED\"");
    assertOmits(reply, "secret");
  }

  @Test
  void aServedNameWithAForeignIdOrPageTokenReturnsNothingForeign() {
    awaitServed();
    String scan = "partition_key: 'private' limit: 1";
    Reply first = call(admin(), "KvService/Scan", "namespace: 'secret-members' " + scan);
    ByteString token = ((ScanResponse) first.responses().get(0)).getNextPageToken();
    String next = scan + " page_token: '" + TextFormat.escapeBytes(token) + "'";
    String name = "namespace: 'target-pages' ";
    assertTrue(call(as("app"), "KvService/Scan", name + next).has(ErrorCode.INVALID_REQUEST));
    assertTrue(
        call(as("app"), "KvService/MultiScan", name + "scans {" + next + "}")
            .has(ErrorCode.INVALID_REQUEST));
    assertTrue(
        call(as("app"), "KvService/ScanShard", name + "options {namespace_id: " + secretId + "}")
            .has(ErrorCode.NAMESPACE_CHANGED));
    assertOmits(
        call(
            as("app"),
            "KvService/MultiScan",
            name + "scans {namespace: 'secret-members' " + scan + "}"),
        "records");
    assertTrue(
        call(as("app"), "SignalService/ListMembers", "segment: 'secret'")
            .has(ErrorCode.PERMISSION_DENIED));
  }

  @Test
  void aServedNameAndItsGenerationCanBeReadButNotChanged() {
    int id = awaitServed();
    String generation = cluster.admin.admin().describeNamespace("target-pages").name();
    String put = "namespace: '%s' key {partition_key: 'p'}";
    Channel user = as("everything");
    assertTrue(
        call(user, "KvService/Put", put.formatted("target-pages"))
            .has(ErrorCode.NAMESPACE_READ_ONLY));
    assertTrue(
        call(user, "KvService/Put", put.formatted(generation)).has(ErrorCode.PERMISSION_DENIED));
    String create = "AdminService/CreateNamespace";
    assertTrue(call(user, create, "spec {name: 'target-pages'}").has(ErrorCode.NAMESPACE_EXISTS));
    assertTrue(
        call(user, create, "spec {name: '_signal-target-pages-9'}")
            .has(ErrorCode.PERMISSION_DENIED));
    assertTrue(
        call(user, "AdminService/UndeleteNamespaceById", "namespace_id: " + id)
            .has(ErrorCode.PERMISSION_DENIED));
    Reply direct = call(as("app", "server"), "ShardService/ScanNamespace", "namespace_id: " + id);
    assertEquals(Optional.empty(), direct.error());
  }

  @Test
  void listsAndErrorsOmitHiddenNames() {
    awaitServed();
    Reply listed = call(as("app"), "AdminService/ListNamespaces", "include_deleted: true");
    assertContains(listed, "served_as: \"target-pages\"");
    assertOmits(listed, "secret");
    Reply byId = call(as("app"), "AdminService/UndeleteNamespaceById", "namespace_id: " + secretId);
    assertTrue(byId.has(ErrorCode.PERMISSION_DENIED));
    assertOmits(byId, "secret");
    assertEquals(
        call(as("app"), "OperationService/WatchOperation", "id: 1").text(),
        call(as("app"), "OperationService/WatchOperation", "id: 999").text().replace("#999", "#1"));
  }

  @Test
  void describingADefinitionDoesNotShowTheDataOfItsOperations() {
    assertContains(call(admin(), "OperationService/ListOperations", ""), "private-key");
    for (Reply reply :
        List.of(
            call(as("observer"), "OperationService/ListOperations", ""),
            call(as("observer"), "OperationService/WatchOperation", "id: 1"))) {
      assertContains(reply, "target-pages");
      assertOmits(reply, "private-key");
    }
    assertTrue(
        call(as("observer"), "OperationService/StartOperation", "kind: 'rebalance'")
            .has(ErrorCode.PERMISSION_DENIED));
  }

  @Test
  void startingAnOperationRequiresReadingTheInputsOfItsDefinition() {
    cluster
        .admin
        .definitions()
        .apply(
            "{apiVersion: byssus/v1, kind: Signal, metadata: {name: derived},"
                + " spec: {signal: target-pages, partitions: 1}}");
    Reply started =
        call(
            as("operator"),
            "OperationService/StartOperation",
            "kind: 'verify' definition_kind: 'Signal' definition_name: 'derived'");
    cluster.admin.definitions().delete("Signal", "derived");
    assertContains(started, "lacks the permission 'read Signal/target-pages'");
  }

  @Test
  void aUserCannotMarkItsReadsAsPaid() {
    int id = cluster.admin.admin().createNamespace("target-limited").id();
    call(
        admin(),
        "AdminService/SetQuota",
        "namespace: 'target-limited' quota {units_per_second: 1}");
    Channel paid = SecuredCluster.withHeader(as("app", "server"), CallHeaders.PAID, "1");
    Rpc get = RpcTable.of("ShardService/Get");
    List<ByteString> request =
        List.of(get.request("namespace_id: " + id + " key {partition_key: 'p'}").toByteString());
    Awaitility.await()
        .atMost(SecuredCluster.TIMEOUT)
        .pollInterval(Duration.ofMillis(5))
        .until(
            () -> get.call(paid, request, Duration.ofMillis(500)).join().has(ErrorCode.OVERLOADED));
  }

  @Test
  void aCallerNameDoesNotReplaceAnIdentity() {
    int id = cluster.admin.admin().createNamespace("target-named").id();
    cluster.admin.admin().setCallerLimit("target-named", "token:app", 1);
    Channel named = SecuredCluster.withHeader(as("app", "server"), CallHeaders.CALLER_NAME, "x");
    Rpc get = RpcTable.of("ShardService/Get");
    List<ByteString> request =
        List.of(get.request("namespace_id: " + id + " key {partition_key: 'p'}").toByteString());
    Awaitility.await()
        .atMost(SecuredCluster.TIMEOUT)
        .pollInterval(Duration.ofMillis(5))
        .until(
            () -> get.call(named, request, Duration.ofMillis(500)).join(),
            reply -> reply.toString().contains("caller 'token:app' has used up its own quota"));
  }

  @Test
  void httpCallsAreChargedToTheNamespacesQuota() {
    cluster.admin.admin().createNamespace("target-http");
    call(admin(), "AdminService/SetQuota", "namespace: 'target-http' quota {units_per_second: 1}");
    Channel http = SecuredCluster.withHeader(as("app", SecuredCluster.HTTP), CallHeaders.PAID, "1");
    Rpc get = RpcTable.of("KvService/Get");
    List<ByteString> request =
        List.of(get.request("namespace: 'target-http' key {partition_key: 'p'}").toByteString());

    Awaitility.await()
        .atMost(SecuredCluster.TIMEOUT)
        .pollInterval(Duration.ofMillis(5))
        .until(
            () ->
                get.call(http, request, Duration.ofMillis(500))
                    .join()
                    .error()
                    .filter(error -> error.metadata().containsKey(GrpcErrors.QUOTA))
                    .isPresent());
  }

  @Test
  @Tag("slow")
  void revokingATokenEndsItsSilentHttpStream() {
    call(admin(), "AdminService/CreateNamespace", "spec {name: 'tail' change_retention_ms: 60000}");
    String token = cluster.createTokens(Map.of("tail", List.of("read namespace/tail"))).get("tail");
    Channel http = cluster.channel(SecuredCluster.HTTP, SecuredCluster.NO_CERTIFICATE);
    Rpc tail = RpcTable.of("TailService/TailChanges");
    CompletableFuture<Throwable> ended = new CompletableFuture<>();

    ClientCalls.asyncServerStreamingCall(
        SecuredCluster.withToken(http, token)
            .newCall(tail.method(), CallOptions.DEFAULT.withDeadlineAfter(1, TimeUnit.MINUTES)),
        tail.request("namespace: 'tail'"),
        new StreamObserver<>() {
          @Override
          public void onNext(Message first) {
            cluster.admin.access().revokeToken("tail", ApiTokens.id(token).orElseThrow());
          }

          @Override
          public void onError(Throwable error) {
            ended.complete(error);
          }

          @Override
          public void onCompleted() {
            ended.completeExceptionally(new AssertionError("the stream ended without an error"));
          }
        });

    ByssusException error = GrpcErrors.fromGrpc(ended.join(), ErrorCode.NO_REPLICA);
    assertEquals(ErrorCode.UNAUTHENTICATED, error.code());
    assertTrue(error.metadata().containsKey(GrpcErrors.INTERRUPTED), error.getMessage());
  }

  /** Runs last, because its admitted calls change the cluster. */
  @Test
  @Tag("random")
  @Order(Integer.MAX_VALUE)
  void randomRequestsCauseNoFaultAndRetainNoMemory() {
    awaitServed();
    new RpcFuzzer(cluster).run();
  }

  private static int awaitServed() {
    return Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .pollDelay(Duration.ZERO)
        .ignoreExceptionsMatching(Retryable::isTransientOrAbsent)
        .until(() -> cluster.admin.admin().describeNamespace("target-pages").id(), id -> id > 0);
  }

  private static Channel admin() {
    return cluster.channel("dispatcher", SecuredCluster.ADMIN);
  }

  private static Channel as(String token) {
    return as(token, "dispatcher");
  }

  private static Channel as(String token, String port) {
    Channel channel = cluster.channel(port, SecuredCluster.NO_CERTIFICATE);
    return SecuredCluster.withToken(channel, tokens.get(token));
  }

  private static void assertContains(Reply reply, String text) {
    assertTrue(reply.text().contains(text), reply.text());
  }

  private static void assertOmits(Reply reply, String text) {
    assertFalse(reply.text().contains(text), reply.text());
  }
}
