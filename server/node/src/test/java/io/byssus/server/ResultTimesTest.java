package io.byssus.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.byssus.clustermap.ClusterImage;
import io.byssus.model.ErrorValue;
import io.byssus.model.ResultConditions;
import io.byssus.proto.internal.v1.ClusterMap;
import io.byssus.proto.internal.v1.HeartbeatResponse;
import io.byssus.proto.kv.v1.ReadContext;
import io.byssus.proto.kv.v1.ResultCondition.Code;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ResultTimesTest {
  private static final int VIEW = 7;
  private static final int PLAIN = 8;
  private static final ClusterImage MAP = map();

  private long nowMs = 100_000;
  private ResultTimes results = new ResultTimes(() -> MAP, false, () -> nowMs);

  private static ClusterImage map() {
    var map = ClusterMap.newBuilder().setRevision(1);
    map.addNamespacesBuilder()
        .setServedAs("orders")
        .getRulesBuilder()
        .setNamespaceId(VIEW)
        .setName("_view-orders-1");
    map.addNamespacesBuilder().getRulesBuilder().setNamespaceId(PLAIN).setName("notes");
    return ClusterImage.of(map.build());
  }

  private void report(long asOfMs, Code code) {
    var response = HeartbeatResponse.newBuilder();
    if (asOfMs > 0) {
      response.putResultsAsOfMs(VIEW, asOfMs);
    }
    if (code != Code.CODE_UNSPECIFIED) {
      response.putResultConditions(VIEW, ResultConditions.of(code, "ChangeSource salaries"));
    }
    results.accept(response.build(), nowMs);
  }

  private ReadContext read(long freshNanos, String... values) {
    var read = ReadContext.newBuilder();
    results.mark(read, VIEW, freshNanos, Stream.of(values).map(ByteString::copyFromUtf8));
    return read.build();
  }

  private Code code(String... values) {
    return read(nowMs, values).getResultCondition().getCode();
  }

  @Test
  void aServerWithoutAReportMarksOnlyResults() {
    assertTrue(results.isDerived(VIEW));
    assertFalse(results.isDerived(PLAIN));
    assertEquals(Code.BEHIND, code());
  }

  @Test
  void onlyALongDelayIsACondition() {
    report(nowMs - 10_000, Code.REREADING);
    assertFalse(read(nowMs).hasResultCondition());
    nowMs++;
    assertEquals(Code.REREADING, code());
    report(nowMs, Code.CODE_UNSPECIFIED);
    nowMs += 30_000;
    assertFalse(read(nowMs).hasResultCondition());
    nowMs++;
    assertEquals(Code.BEHIND, code());
  }

  @Test
  void aHoldOutlastsALeaderAndEndsOnlyForReplicasThatHaveCaughtUp() {
    report(nowMs, Code.COLUMN_MISSING);
    nowMs += 1_000;
    report(0, Code.CODE_UNSPECIFIED);
    report(0, Code.BEHIND);
    assertEquals(Code.COLUMN_MISSING, code());
    assertEquals(1_000, read(nowMs).getResultAgeMs());
    nowMs += 1_000;
    report(nowMs, Code.CODE_UNSPECIFIED);
    assertFalse(read(nowMs).hasResultCondition());
    assertEquals(Code.COLUMN_MISSING, read(nowMs - 1).getResultCondition().getCode());
  }

  @Test
  void anErrorValueMakesAResponseIncomplete() {
    String error = "{\"total\":" + new ErrorValue(ErrorValue.TOO_LARGE, "").toJson() + "}";
    report(nowMs - 60_000, Code.BEHIND);
    assertEquals(Code.BEHIND, code("{}"));
    assertEquals(Code.INCOMPLETE, code("{}", error));
    assertEquals(Code.BEHIND, ResultConditions.withoutErrorValues(read(nowMs, error)).getCode());
    report(nowMs, Code.PAUSED);
    assertEquals(Code.PAUSED, code(error));
  }

  @Test
  void withPermissionsAReasonNamesNothing() {
    results = new ResultTimes(() -> MAP, true, () -> nowMs);
    report(nowMs, Code.HIDDEN_VALUES);
    assertFalse(read(nowMs).getResultCondition().getReason().contains("salaries"));
    assertEquals(Optional.of(read(nowMs).getResultCondition()), results.refusal(VIEW));
    assertEquals(Optional.empty(), results.refusal(PLAIN));
  }

  @Test
  void theMapRefusesHiddenValuesBeforeAnyReport() {
    var map = ClusterMap.newBuilder().setRevision(2);
    map.addNamespaces(
        MAP.namespace(VIEW).orElseThrow().toBuilder().clearServedAs().setHiddenSinceMs(1));
    ClusterImage marked = ClusterImage.of(map.build());
    results = new ResultTimes(() -> marked, false, () -> nowMs);
    assertEquals(Code.HIDDEN_VALUES, results.refusal(VIEW).orElseThrow().getCode());
    report(nowMs, Code.CODE_UNSPECIFIED);
    assertEquals(Code.HIDDEN_VALUES, code());
  }
}
