package io.byssus.controlplane.state;

import static io.byssus.controlplane.state.CatalogCluster.assertRejected;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.model.ErrorCode;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.ReplaceCommand.Step;
import io.byssus.proto.internal.v1.SetQuotaCommand;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CallerLimitsTest {
  private final CatalogCluster cluster = new CatalogCluster();

  private static ControlCommand.Builder limit(String caller, long units) {
    var command = ControlCommand.newBuilder();
    command
        .getSetCallerLimitBuilder()
        .setNamespace("films")
        .getLimitBuilder()
        .setCaller(caller)
        .setUnitsPerSecond(units);
    return command;
  }

  private List<String> limits(String namespace) {
    return cluster.live.image().namespace(namespace).orElseThrow().getCallerLimitsList().stream()
        .map(each -> each.getCaller() + "=" + each.getUnitsPerSecond())
        .toList();
  }

  @Test
  void limitsAreSetChangedAndRemovedAndSurviveANewQuota() {
    cluster.grant(limit("token:shop", 5));
    cluster.grant(limit("anonymous", 6));
    cluster.grant(limit("loader", 7));
    cluster.grant(limit("token:shop", 8));
    cluster.grant(limit("loader", 0));
    cluster.grant(
        ControlCommand.newBuilder()
            .setSetQuota(SetQuotaCommand.newBuilder().setNamespace("films")));

    assertEquals(List.of("anonymous=6", "token:shop=8"), limits("films"));
  }

  @Test
  void aBulkLoadAndTheReplacedNamespaceKeepTheLimits() {
    cluster.grant(limit("before", 1));
    cluster.grant(ReplaceWorld.command(Step.START, "films", 0).toBuilder());
    cluster.grant(limit("during", 2));
    assertEquals(List.of("before=1", "during=2"), limits("_load-2-films"));

    cluster.grant(ReplaceWorld.command(Step.SEAL, "films", 2).toBuilder());
    cluster.grant(ReplaceWorld.command(Step.SWITCH, "films", 2).toBuilder());
    assertEquals(List.of("before=1", "during=2"), limits("films"));
  }

  @Test
  void invalidLimitsAreRefused() {
    for (String caller : List.of("", "(other)", "group:ops", "a b", "oidc:a\nb", "x".repeat(65))) {
      assertRejected(ErrorCode.INVALID_REQUEST, "limit.caller", cluster.refuse(limit(caller, 1)));
    }
    assertRejected(ErrorCode.INVALID_REQUEST, "1000000000", cluster.refuse(limit("app", -1)));
    IntStream.range(0, 100).forEach(i -> cluster.grant(limit("app-" + i, 1)));
    assertRejected(ErrorCode.INVALID_REQUEST, "maximum of 100", cluster.refuse(limit("app", 1)));
    cluster.grant(limit("app-0", 2));
  }
}
