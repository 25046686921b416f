package io.byssus.clustermap.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.proto.admin.v1.DescribeClusterResponse;
import io.byssus.proto.admin.v1.DiskUsage;
import io.byssus.proto.admin.v1.HealthFinding;
import io.byssus.proto.admin.v1.NodeDescription;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.admin.v1.ReplicaDescription;
import io.byssus.proto.admin.v1.ShardDescription;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DiskHealthTest {
  private static final long GIB = 1L << 30;

  private List<ShardDescription> shards = List.of();

  private static DiskUsage.Builder disk(long totalGib, long freeGib) {
    return DiskUsage.newBuilder()
        .setPath("/data")
        .setTotalBytes(totalGib * GIB)
        .setFreeBytes(freeGib * GIB);
  }

  private static NodeDescription server(String id, String address, DiskUsage.Builder disk) {
    return NodeDescription.newBuilder()
        .setNodeId(id)
        .setAddress(address)
        .setRole(NodeRole.SERVER)
        .setUp(true)
        .setDisk(disk)
        .build();
  }

  private List<String> problems(NodeDescription... nodes) {
    var cluster = DescribeClusterResponse.newBuilder().setReplicationFactor(2).build();
    return DiskHealth.check(cluster, List.of(nodes), shards).stream()
        .map(HealthFinding::getProblem)
        .toList();
  }

  @ParameterizedTest
  @CsvSource({
    "100, 21, , none",
    "100, 20, , NOTE",
    "100, 5, , RISK",
    "500, 25, , NOTE",
    "10000, 100, , RISK",
    "100, 0, , FAULT",
    "100, 50, 7200, none",
    "100, 50, 3600, NOTE",
    "100, 20, 86400, RISK"
  })
  void theSeverityDependsOnTheSpaceAndItsTrend(
      long total, long free, Long fullIn, String expected) {
    DiskUsage.Builder disk = disk(total, free);
    if (fullIn != null) {
      disk.setFullInSeconds(fullIn);
    }
    assertEquals(
        expected,
        DiskHealth.check("x", disk.build(), "")
            .map(each -> each.getSeverity().name())
            .orElse("none"));
  }

  @Test
  void aDiskThatProcessesShareIsReportedOnce() {
    assertEquals(
        List.of(
            "the disk of a, b is 85% full (15.0 GiB of 100.0 GiB free in /data), and will be full"
                + " in 3 d at the present rate",
            "the disk of c is 85% full (15.0 GiB of 100.0 GiB free in /data)"),
        problems(
            server("a", "one:1", disk(100, 15).setFullInSeconds(300_000)),
            server("b", "one:2", disk(100, 15)),
            server("c", "two:1", disk(100, 15))));
  }

  @Test
  void aConfiguredLimitIsReportedAtAnyUsage() {
    assertEquals(
        List.of(
            "the disk of a is 50% full (50.0 GiB of 100.0 GiB free in /data); it has reached"
                + " min-free-disk (60.0 GiB)"),
        problems(
            server("a", "one:1", disk(100, 50).setMinFreeBytes(60 * GIB).setWritableBytes(0))));
  }

  @Test
  void aReplicaThatFitsNowhereIsReported() {
    shards =
        List.of(
            ShardDescription.newBuilder()
                .addReplicas(ReplicaDescription.newBuilder().setNodeId("a").setDiskBytes(60 * GIB))
                .addReplicas(ReplicaDescription.newBuilder().setNodeId("lost"))
                .build());
    NodeDescription holder = server("a", "one:1", disk(100, 40));
    assertEquals(
        List.of("no server has disk space for a new replica of shard 0"),
        problems(holder, server("b", "two:1", disk(100, 50).setWritableBytes(49 * GIB))));
    assertEquals(
        List.of(),
        problems(holder, server("b", "two:1", disk(100, 90).setWritableBytes(89 * GIB))));
    assertEquals(List.of(), problems(holder));
  }
}
