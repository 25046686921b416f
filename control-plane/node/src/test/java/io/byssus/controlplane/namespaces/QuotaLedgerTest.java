package io.byssus.controlplane.namespaces;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.clustermap.ClusterImage;
import io.byssus.proto.admin.v1.Quota;
import io.byssus.proto.internal.v1.ClusterMap;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.internal.v1.QuotaDemand;
import io.byssus.proto.internal.v1.QuotaShare;
import io.byssus.proto.log.v1.NamespaceRules;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class QuotaLedgerTest {
  private static final ClusterImage IMAGE =
      ClusterImage.of(
          ClusterMap.newBuilder()
              .addNamespaces(
                  NamespaceEntry.newBuilder()
                      .setRules(NamespaceRules.newBuilder().setNamespaceId(7).setName("places"))
                      .setQuota(Quota.newBuilder().setUnitsPerSecond(1_000)))
              .addNamespaces(
                  NamespaceEntry.newBuilder()
                      .setRules(NamespaceRules.newBuilder().setNamespaceId(8).setName("small"))
                      .setQuota(Quota.newBuilder().setUnitsPerSecond(2)))
              .build());

  private long nanos = Duration.ofSeconds(3).toNanos();
  private QuotaLedger ledger = new QuotaLedger(Duration.ofSeconds(6), 0);

  private List<Long> asks(String node, long units) {
    QuotaDemand demand =
        QuotaDemand.newBuilder().setNamespaceId(7).setAskedPerSecond(units).build();
    return ledger.exchange(IMAGE, node, List.of(demand), nanos).stream()
        .map(share -> Math.round(share.getUnitsPerSecond()))
        .toList();
  }

  @Test
  void theLimitGoesWhereItIsAskedFor() {
    asks("a", 9_000);
    asks("b", 100);
    assertEquals(List.of(890L), asks("a", 9_000));
    assertEquals(List.of(110L), asks("b", 100));
    assertEquals(9_100, ledger.usage(7, "", nanos).asked());
  }

  @Test
  void aLimitOfFewUnitsIsSharedInParts() {
    QuotaDemand demand = QuotaDemand.newBuilder().setNamespaceId(8).setAskedPerSecond(50).build();
    for (String node : List.of("a", "b", "c", "d")) {
      ledger.exchange(IMAGE, node, List.of(demand), nanos);
    }
    QuotaShare share = ledger.exchange(IMAGE, "a", List.of(demand), nanos).get(0);
    assertEquals(0.5, share.getUnitsPerSecond(), 1e-9);
  }

  @Test
  void whatNobodyAsksForIsSpreadEvenly() {
    asks("b", 100);
    asks("c", 300);
    assertEquals(List.of(260L), asks("a", 100));
    assertEquals(List.of(480L), asks("c", 300));
  }

  @Test
  void whoIsSilentForTwoHeartbeatsHoldsNothingBack() {
    asks("a", 9_000);
    nanos += Duration.ofSeconds(5).toNanos();
    assertEquals(List.of(1_000L), asks("b", 9_000));
  }

  @Test
  void aNewLeaderListensFirst() {
    ledger = new QuotaLedger(Duration.ofSeconds(6), nanos);
    assertEquals(List.of(), asks("a", 9_000));
    asks("b", 9_000);
    nanos += Duration.ofSeconds(2).toNanos();
    assertEquals(
        List.of(500L, 500L), Stream.of("a", "b").flatMap(n -> asks(n, 9_000).stream()).toList());
  }
}
