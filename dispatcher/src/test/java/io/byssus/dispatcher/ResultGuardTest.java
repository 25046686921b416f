package io.byssus.dispatcher;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.model.ByssusException;
import io.byssus.model.CallHeaders;
import io.byssus.model.ErrorCode;
import io.byssus.model.ResultConditions;
import io.byssus.proto.kv.v1.GetRequest;
import io.byssus.proto.kv.v1.Key;
import io.byssus.proto.kv.v1.KvServiceGrpc.KvServiceBlockingStub;
import io.byssus.proto.kv.v1.ListVersionsRequest;
import io.byssus.proto.kv.v1.MultiGetRequest;
import io.byssus.proto.kv.v1.MultiScanRequest;
import io.byssus.proto.kv.v1.ReadContext;
import io.byssus.proto.kv.v1.ReadOptions;
import io.byssus.proto.kv.v1.ResultCondition.Code;
import io.byssus.proto.kv.v1.ScanRequest;
import io.byssus.proto.kv.v1.ScanShardRequest;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class ResultGuardTest {
  private static final String VIEW = "_view-orders-1";

  @AutoClose private TestCluster cluster;

  @BeforeEach
  void start() throws Exception {
    cluster = new TestCluster(1);
    cluster.controlPlane.create(VIEW);
  }

  private void resultsAre(Code code) {
    cluster
        .servers
        .getFirst()
        .reports()
        .results(
            ReadContext.newBuilder()
                .setResultAgeMs(5_000)
                .setResultCondition(ResultConditions.of(code, "the cause"))
                .build());
  }

  /** Every kind of read, each with the context that it returns. */
  private static List<Supplier<ReadContext>> reads(KvServiceBlockingStub kv, long maxAgeMs) {
    var options = ReadOptions.newBuilder().setMaxResultAgeMs(maxAgeMs);
    Key key = TestCluster.key("p", "");
    ScanRequest scan = ScanRequest.newBuilder().setPartitionKey(key.getPartitionKey()).build();
    return List.of(
        () ->
            kv.get(
                    GetRequest.newBuilder()
                        .setNamespace(VIEW)
                        .setKey(key)
                        .setOptions(options)
                        .build())
                .getContext(),
        () ->
            kv.multiGet(
                    MultiGetRequest.newBuilder()
                        .setNamespace(VIEW)
                        .addKeys(key)
                        .setOptions(options)
                        .build())
                .getContexts(0),
        () ->
            kv.multiScan(
                    MultiScanRequest.newBuilder()
                        .setNamespace(VIEW)
                        .addScans(scan)
                        .setOptions(options)
                        .build())
                .getResults(0)
                .getPage()
                .getContext(),
        () ->
            kv.listVersions(
                    ListVersionsRequest.newBuilder()
                        .setNamespace(VIEW)
                        .setKey(key)
                        .setOptions(options)
                        .build())
                .getContext(),
        () ->
            kv.scan(scan.toBuilder().setNamespace(VIEW).setOptions(options).build())
                .next()
                .getContext(),
        () ->
            kv.scanShard(
                    ScanShardRequest.newBuilder().setNamespace(VIEW).setOptions(options).build())
                .next()
                .getContext());
  }

  private static void assertAllFail(
      List<Supplier<ReadContext>> reads, ErrorCode error, Code condition) {
    for (Supplier<ReadContext> read : reads) {
      ByssusException failure = TestCluster.failure(read::get);
      assertEquals(error, failure.code());
      assertEquals(condition.name(), failure.metadata().get(ResultConditions.METADATA));
    }
  }

  @Test
  void aReadFailsOnlyAboveItsMaximumAge() {
    resultsAre(Code.PAUSED);
    reads(cluster.kv(), 5_000)
        .forEach(read -> assertEquals(Code.PAUSED, read.get().getResultCondition().getCode()));
    assertAllFail(reads(cluster.kv(), 4_999), ErrorCode.RESULT_TOO_OLD, Code.PAUSED);
  }

  @Test
  void onlyReplayersReadHiddenValues() {
    resultsAre(Code.HIDDEN_VALUES);
    assertAllFail(reads(cluster.kv(), 0), ErrorCode.RESULT_HELD, Code.HIDDEN_VALUES);
    var headers = new Metadata();
    headers.put(CallHeaders.CALLER_NAME, "byssus-replayer");
    reads(cluster.kv().withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers)), 0)
        .forEach(read -> assertEquals(5_000, read.get().getResultAgeMs()));
  }
}
