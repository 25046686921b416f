package io.byssus.dispatcher.writes;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.replicas.ReplicaBoard;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.admin.v1.Quota;
import io.byssus.proto.internal.v1.ClusterMap;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.log.v1.Delete;
import io.byssus.proto.log.v1.NamespaceRules;
import io.byssus.proto.log.v1.Operation;
import io.byssus.proto.log.v1.Write;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class FullNamespacesTest {
  private static final NamespaceRules RULES =
      NamespaceRules.newBuilder().setNamespaceId(7).setName("places").build();
  private static final Write PUT =
      Write.newBuilder()
          .addOperations(Operation.newBuilder().setPut(ByteString.copyFromUtf8("v")))
          .build();
  private static final Write DELETE =
      Write.newBuilder()
          .addOperations(Operation.newBuilder().setDelete(Delete.getDefaultInstance()))
          .build();

  private ClusterImage image =
      ClusterImage.of(
          ClusterMap.newBuilder()
              .addNamespaces(
                  NamespaceEntry.newBuilder()
                      .setRules(RULES)
                      .setQuota(Quota.newBuilder().setStoredBytes(1_000)))
              .build());
  private Optional<Long> held = Optional.of(1_001L);
  private final FullNamespaces full =
      new FullNamespaces(
          () -> image, id -> held, new FullDisks(() -> image, new ReplicaBoard(() -> 0), () -> 0));

  @Test
  void whereANamespaceIsFullOnlyDeletesGoOn() {
    full.admit(RULES, PUT);
    full.look();
    ByssusException refusal = assertThrows(ByssusException.class, () -> full.admit(RULES, PUT));
    assertEquals(ErrorCode.OVERLOADED, refusal.code());
    assertTrue(refusal.getMessage().contains("'places' holds 1001 bytes"), refusal.getMessage());
    full.admit(RULES, DELETE);
    held = Optional.empty();
    full.look();
    assertThrows(
        ByssusException.class, () -> full.admit(RULES, PUT), "no report has shown free space");
    held = Optional.of(1_000L);
    full.look();
    full.admit(RULES, PUT);
  }

  @Test
  void aRaisedQuotaAppliesBeforeTheNextMeasurement() {
    full.look();
    assertThrows(ByssusException.class, () -> full.admit(RULES, PUT));
    NamespaceEntry.Builder raised =
        NamespaceEntry.newBuilder()
            .setRules(RULES)
            .setQuota(Quota.newBuilder().setStoredBytes(2_000));
    image = ClusterImage.of(ClusterMap.newBuilder().addNamespaces(raised).build());
    assertDoesNotThrow(() -> full.admit(RULES, PUT));
  }
}
