package io.byssus.dispatcher;

import static io.byssus.dispatcher.TestCluster.await;
import static io.byssus.dispatcher.TestCluster.failure;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.admin.v1.AdminServiceGrpc;
import io.byssus.proto.admin.v1.DeleteNamespaceRequest;
import io.byssus.proto.internal.v1.MapChange;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.kv.v1.GetRequest;
import io.byssus.proto.kv.v1.Key;
import io.byssus.proto.kv.v1.MultiScanRequest;
import io.byssus.proto.kv.v1.PutRequest;
import io.byssus.proto.kv.v1.ReadOptions;
import io.byssus.proto.kv.v1.ResolveRequest;
import io.byssus.proto.kv.v1.ScanRequest;
import io.byssus.proto.kv.v1.ScanResponse;
import io.byssus.proto.kv.v1.ScanShardRequest;
import io.byssus.proto.kv.v1.WriteResponse;
import io.byssus.proto.kv.v1.WriteStreamOpen;
import io.byssus.proto.log.v1.LogRecord;
import io.byssus.testkit.Background;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Namespaces that this dispatcher has not heard of, or not yet. */
@Tag("integration")
class NamespaceTest {
  private TestCluster cluster;

  @BeforeEach
  void start() throws Exception {
    cluster = new TestCluster(1);
  }

  @AfterEach
  void stop() throws Exception {
    cluster.close();
  }

  @Test
  void aNamespaceCanBeUsedWhenItsCreationWasAnsweredThoughTheMapIsBehind() throws Exception {
    NamespaceEntry created = cluster.controlPlane.createUnannounced("fresh");
    CompletableFuture<WriteResponse> write =
        Background.supply(() -> cluster.kv().put(put("fresh")));
    await().until(() -> cluster.controlPlane.asked().contains("fresh"));
    cluster.controlPlane.announce(created);
    assertTrue(write.get(10, TimeUnit.SECONDS).getPosition() != 0);
  }

  @Test
  void aNamespaceCreatedJustAfterItWasNotFoundIsFound() {
    assertEquals(ErrorCode.NAMESPACE_NOT_FOUND, failure(() -> cluster.kv().put(put("n"))).code());
    NamespaceEntry created = cluster.controlPlane.createUnannounced("n");
    CompletableFuture<WriteResponse> write = Background.supply(() -> cluster.kv().put(put("n")));
    await().until(() -> cluster.controlPlane.asked().size() >= 2);
    cluster.controlPlane.announce(created);
    assertTrue(write.join().getPosition() != 0);
  }

  @Test
  void anUnknownNamespaceIsNotFoundByReadsAndScansToo() {
    GetRequest get = TestCluster.getRequest("p", "s").toBuilder().setNamespace("unknown").build();
    assertEquals(ErrorCode.NAMESPACE_NOT_FOUND, failure(() -> cluster.kv().get(get)).code());
    assertEquals(
        ErrorCode.NAMESPACE_NOT_FOUND,
        failure(
                () ->
                    cluster
                        .kv()
                        .scan(
                            ScanRequest.newBuilder()
                                .setNamespace("unknown")
                                .setPartitionKey(TestCluster.bytes("p"))
                                .build())
                        .forEachRemaining(piece -> {}))
            .code());
  }

  @Test
  void manyWhoAskForTheSameNameShareFewQuestions() {
    ExecutorService callers = Executors.newFixedThreadPool(40);
    List<CompletableFuture<ByssusException>> failures = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      failures.add(
          CompletableFuture.supplyAsync(() -> failure(() -> cluster.kv().put(put("n"))), callers));
    }
    failures.forEach(failure -> assertEquals(ErrorCode.NAMESPACE_NOT_FOUND, failure.join().code()));
    callers.shutdown();
    int asked = cluster.controlPlane.asked().size();
    assertTrue(asked < 40, "asked " + asked + " times");
  }

  @Test
  void whileTheControlPlaneIsAwayKnownNamespacesWorkAndUnknownOnesSayWhatIsMissing()
      throws Exception {
    cluster.controlPlane.stop();
    assertTrue(cluster.put("p", "s", "v").getPosition() != 0);
    assertTrue(cluster.get("p", "s").hasRecord());
    ByssusException away = failure(() -> cluster.kv().put(put("n")));
    assertEquals(ErrorCode.CONTROL_PLANE_UNAVAILABLE, away.code(), away.toString());
    ByssusException inTime = failure(() -> cluster.kv(Duration.ofMillis(300)).put(put("n")));
    assertTrue(
        List.of(ErrorCode.LOG_UNAVAILABLE, ErrorCode.DEADLINE_PASSED).contains(inTime.code()),
        inTime.toString());
  }

  @Test
  void aControlPlaneOfAnotherClusterAtTheSameAddressIsNotBelievedAndNotChanged() throws Exception {
    cluster.controlPlane.stop();
    try (FakeControlPlane other = new FakeControlPlane(cluster.controlPlane.address().port())) {
      other.change(
          MapChange.newBuilder()
              .setCluster(TestCluster.cluster().toBuilder().setClusterId("c-2"))
              .build());
      other.create("theirs");
      for (String name : List.of("n", "theirs")) {
        ByssusException away = failure(() -> cluster.kv().put(put(name)));
        assertEquals(ErrorCode.CONTROL_PLANE_UNAVAILABLE, away.code(), away.toString());
        assertTrue(away.getMessage().contains("belongs to cluster c-2"), away.getMessage());
      }
      AdminServiceGrpc.AdminServiceBlockingStub admin =
          AdminServiceGrpc.newBlockingStub(cluster.channel());
      DeleteNamespaceRequest delete = DeleteNamespaceRequest.newBuilder().setName("theirs").build();
      assertEquals(ErrorCode.WRONG_CLUSTER, failure(() -> admin.deleteNamespace(delete)).code());
      assertTrue(other.image().namespace("theirs").isPresent());
    }
  }

  @Test
  void aDeletedNamespaceIsNotFoundAndTheMessageTellsUntilWhenItCanComeBack() throws Exception {
    cluster.put("p", "s", "v");
    cluster.controlPlane.delete(TestCluster.NAMESPACE);
    await().untilAsserted(() -> assertDeleted(failure(() -> cluster.put("p", "s", "w"))));
    assertDeleted(failure(() -> cluster.get("p", "s")));
    cluster.controlPlane.stop();
    assertDeleted(failure(() -> cluster.put("p", "s", "w")));
  }

  private static void assertDeleted(ByssusException error) {
    assertEquals(ErrorCode.NAMESPACE_NOT_FOUND, error.code(), error.toString());
    assertTrue(error.getMessage().contains("2026-11-23T12:00:00Z"), error.getMessage());
  }

  @Test
  void whatADefinitionKeepsUpToDateIsReadUnderTheNameThatItServesAndWrittenUnderItsOwn()
      throws Exception {
    NamespaceEntry own = cluster.controlPlane.create("_sink-copy-1-film");
    serve(own, "copy-film");
    cluster.kv().put(put("_sink-copy-1-film"));
    GetRequest get = TestCluster.getRequest("p", "s").toBuilder().setNamespace("copy-film").build();
    await().untilAsserted(() -> assertTrue(cluster.kv().get(get).hasRecord()));
    ByssusException refused = failure(() -> cluster.kv().put(put("copy-film")));
    assertEquals(ErrorCode.NAMESPACE_READ_ONLY, refused.code(), refused.toString());
    StreamClient stream =
        StreamClient.open(
            cluster.channel(), WriteStreamOpen.newBuilder().setNamespace("copy-film"));
    assertEquals(ErrorCode.NAMESPACE_READ_ONLY, stream.failure().code());
  }

  /** Otherwise one answer would hold records of two builds. */
  @Test
  void aScanStaysWithTheNamespaceThatItsNameLedToWhenItBegan() {
    NamespaceEntry one = cluster.controlPlane.create("_view-films-1");
    NamespaceEntry two = cluster.controlPlane.create("_view-films-2");
    for (String sortKey : List.of("a", "b")) {
      cluster.kv().put(put("_view-films-1").toBuilder().setKey(key(sortKey)).build());
    }
    serve(one, "films");
    ScanRequest scan =
        ScanRequest.newBuilder()
            .setNamespace("films")
            .setPartitionKey(TestCluster.bytes("p"))
            .setLimit(1)
            .build();
    List<ScanResponse> first = new ArrayList<>();
    await()
        .ignoreExceptionsMatching(TestCluster.errors(ErrorCode.NAMESPACE_NOT_FOUND))
        .until(
            () -> {
              first.clear();
              cluster.kv().scan(scan).forEachRemaining(first::add);
              return !first.isEmpty();
            });
    // The higher id has the name while both do, so that it always leads somewhere.
    serve(two, "films");
    serve(one, "");
    GetRequest get = TestCluster.getRequest("p", "a").toBuilder().setNamespace("films").build();
    await().until(() -> !cluster.kv().get(get).hasRecord());
    ScanRequest next =
        scan.toBuilder().setPageToken(first.get(first.size() - 1).getNextPageToken()).build();
    assertEquals(TestCluster.bytes("b"), cluster.kv().scan(next).next().getRecords(0).getSortKey());

    ReadOptions earlier = id(one);
    assertEquals(
        ErrorCode.NAMESPACE_CHANGED,
        failure(() -> cluster.kv().get(get.toBuilder().setOptions(earlier).build())).code());
    assertFalse(cluster.kv().get(get.toBuilder().setOptions(id(two)).build()).hasRecord());
    MultiScanRequest.Builder scans =
        MultiScanRequest.newBuilder()
            .setNamespace("films")
            .setOptions(earlier)
            .addScans(ScanRequest.newBuilder().setPartitionKey(TestCluster.bytes("p")));
    assertEquals(
        ErrorCode.NAMESPACE_CHANGED, failure(() -> cluster.kv().multiScan(scans.build())).code());
    int records = 0;
    for (int shard = 0; shard < TestCluster.SHARDS; shard++) {
      ScanShardRequest rest =
          ScanShardRequest.newBuilder()
              .setNamespace("films")
              .setShard(shard)
              .setOptions(earlier)
              .build();
      records += cluster.kv().scanShard(rest).next().getRecordsCount();
    }
    assertEquals(2, records, "the other shards of a scan are read where it began");
  }

  @Test
  void anIdOrPageTokenSelectsOnlyAGenerationThatWasServedUnderTheSameName() {
    NamespaceEntry other = cluster.controlPlane.create("_view-salaries-1");
    NamespaceEntry films = cluster.controlPlane.create("_view-films-2");
    for (String sortKey : List.of("a", "b")) {
      cluster.kv().put(put("_view-salaries-1").toBuilder().setKey(key(sortKey)).build());
    }
    ScanRequest.Builder scan =
        ScanRequest.newBuilder().setPartitionKey(TestCluster.bytes("p")).setLimit(1);
    ByteString token =
        cluster.kv().scan(scan.setNamespace("_view-salaries-1").build()).next().getNextPageToken();
    ScanRequest next = scan.setNamespace("films").setPageToken(token).build();
    ScanShardRequest byId =
        ScanShardRequest.newBuilder().setNamespace("films").setOptions(id(other)).build();
    MultiScanRequest nested =
        MultiScanRequest.newBuilder()
            .setNamespace("films")
            .addScans(next.toBuilder().clearNamespace())
            .build();
    for (String formerName : List.of("", "salaries")) {
      record(other, formerName);
      serve(films, "films" + formerName);
      awaitName("films" + formerName);
      serve(films, "films");
      awaitName("films");
      assertEquals(ErrorCode.INVALID_REQUEST, failure(() -> cluster.kv().scan(next).next()).code());
      assertEquals(ErrorCode.INVALID_REQUEST, failure(() -> cluster.kv().multiScan(nested)).code());
      assertEquals(
          ErrorCode.NAMESPACE_CHANGED, failure(() -> cluster.kv().scanShard(byId).next()).code());
    }

    record(other, "films");
    await()
        .ignoreExceptionsMatching(TestCluster.errors(ErrorCode.INVALID_REQUEST))
        .until(() -> cluster.kv().scan(next).next().getRecordsCount() == 1);
  }

  private void record(NamespaceEntry entry, String formerName) {
    cluster.controlPlane.change(
        MapChange.newBuilder().setNamespace(entry.toBuilder().setWasServedAs(formerName)).build());
  }

  private void awaitName(String name) {
    ResolveRequest request = ResolveRequest.newBuilder().setNamespace(name).build();
    await()
        .ignoreExceptionsMatching(TestCluster.errors(ErrorCode.NAMESPACE_NOT_FOUND))
        .until(() -> cluster.kv().resolve(request).getNamespaceId() != 0);
  }

  private static ReadOptions id(NamespaceEntry namespace) {
    return ReadOptions.newBuilder().setNamespaceId(namespace.getRules().getNamespaceId()).build();
  }

  private static Key key(String sortKey) {
    return Key.newBuilder()
        .setPartitionKey(TestCluster.bytes("p"))
        .setSortKey(TestCluster.bytes(sortKey))
        .build();
  }

  private void serve(NamespaceEntry entry, String name) {
    cluster.controlPlane.change(
        MapChange.newBuilder()
            .setNamespace(
                entry.toBuilder().setServedAs(name).setWasServedAs(name.isEmpty() ? "films" : ""))
            .build());
  }

  @Test
  void aNamespaceCanBeUsedWhenItsUndeletionWasAnsweredThoughTheMapIsBehind() throws Exception {
    cluster.put("p", "s", "v");
    cluster.controlPlane.delete(TestCluster.NAMESPACE);
    await().untilAsserted(() -> assertDeleted(failure(() -> cluster.get("p", "s"))));
    NamespaceEntry undeleted = cluster.controlPlane.undeleteUnannounced(TestCluster.NAMESPACE);
    int asked = cluster.controlPlane.asked().size();
    CompletableFuture<WriteResponse> write = Background.supply(() -> cluster.put("p", "t", "w"));
    await().until(() -> cluster.controlPlane.asked().size() > asked);
    cluster.controlPlane.announce(undeleted);
    assertTrue(write.get(10, TimeUnit.SECONDS).getPosition() != 0);
    assertTrue(cluster.get("p", "s").hasRecord(), "what it held is there again");
  }

  @Test
  void changedRulesTravelWithTheWritesUntilTheShardHasAcknowledgedThem() throws Exception {
    cluster.put("p", "s", "v");
    int shard = cluster.put("p", "s", "v").getShard();
    NamespaceEntry changed = cluster.controlPlane.changeRules(TestCluster.NAMESPACE, 3_600_000);
    await()
        .until(
            () -> {
              cluster.put("p", "s", "v");
              return last(shard).getRulesVersion() == changed.getRules().getVersion();
            });
    assertEquals(changed.getRules(), last(shard).getNamespaceRules());
    cluster.put("p", "s", "v");
    assertEquals(2, last(shard).getRulesVersion());
    assertFalse(last(shard).hasNamespaceRules(), "the shard knows them now");
  }

  private LogRecord last(int shard) throws Exception {
    List<LogRecord> log = cluster.log(shard);
    return log.get(log.size() - 1);
  }

  private static PutRequest put(String namespace) {
    return TestCluster.putRequest("p", "s", "v").toBuilder().setNamespace(namespace).build();
  }
}
