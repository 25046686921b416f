package io.byssus.controlplane.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.clustermap.ClusterImage;
import io.byssus.model.Position;
import io.byssus.proto.internal.v1.ClusterMap;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.ReplicaReport;
import io.byssus.proto.internal.v1.ShardAssignment;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class MeasuredLoadsTest {
  private static final ClusterImage IMAGE =
      ClusterImage.of(
          ClusterMap.newBuilder()
              .addNodes(Node.newBuilder().setNodeId("server"))
              .addShards(ShardAssignment.newBuilder().addReplicas("server"))
              .build());

  private final MeasuredLoads loads = new MeasuredLoads();

  @Test
  void eachWriteOfABlockCounts() {
    look(0, 1_000, 0, 50);
    look(1_000, 2_000, 0, 50 + 9_000);
    assertEquals(10, loads.applyAsDouble(0), 1e-9);
  }

  @Test
  void theBlocksOfABacklogAddNoLoad() {
    look(0, 0, 1_000, 0);
    look(1_000, 1_000, 0, 9_000);
    assertEquals(0, loads.applyAsDouble(0));
  }

  private void look(long seconds, long offset, long lag, long extraWrites) {
    ReplicaReport report =
        ReplicaReport.newBuilder()
            .setAppliedPosition(Position.pack(1, offset))
            .setLagRecords(lag)
            .setExtraWrites(extraWrites)
            .build();
    NodeReports reports =
        new NodeReports() {
          @Override
          public Optional<Long> mapRevision(Node node) {
            return Optional.empty();
          }

          @Override
          public Optional<ReplicaReport> replica(Node node, int shard) {
            return Optional.of(report);
          }

          @Override
          public boolean keepsWholeCopy(Node node, int shard) {
            return false;
          }
        };
    loads.look(IMAGE, reports, TimeUnit.SECONDS.toNanos(seconds));
  }
}
