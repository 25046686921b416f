package io.byssus.server.restore;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.byssus.clustermap.ClusterImage;
import io.byssus.proto.internal.v1.Cluster;
import io.byssus.proto.internal.v1.ClusterMap;
import io.byssus.proto.internal.v1.HeartbeatRequest;
import io.byssus.proto.internal.v1.HeartbeatResponse;
import io.byssus.proto.internal.v1.LogIdentity;
import io.byssus.proto.internal.v1.OperationReport;
import io.byssus.proto.operations.v1.Operation;
import io.byssus.proto.operations.v1.OperationState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The cluster has no dispatcher, so a restore stays in its first step and connects to nothing. */
class RestoreHostTest {
  private static final String BLOCKED =
      "0 records restored; checking namespace 'new' failed and will be retried: the cluster has no"
          + " dispatcher";
  private static final ClusterImage MAP =
      ClusterImage.of(
          ClusterMap.newBuilder()
              .setCluster(
                  Cluster.newBuilder().setShardCount(4).setLog(LogIdentity.getDefaultInstance()))
              .build());

  private Path work;
  private RestoreHost host;

  @BeforeEach
  void start(@TempDir Path data) throws IOException {
    work = Files.createDirectory(data.resolve("restore"));
    Files.writeString(work.resolve("000012.sst"), "leftover");
    host =
        new RestoreHost(
            work,
            () -> MAP,
            null,
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            null,
            null,
            () -> Long.MAX_VALUE);
  }

  @AfterEach
  void stop() {
    host.close();
  }

  @Test
  void leftoversAreDeletedAtTheStart() {
    assertFalse(Files.exists(work));
    assertEquals(Map.of(), reports());
  }

  @Test
  void restoresRunInTurnAndACancelledOneIsNoLongerReported() {
    assign(restore(1), restore(2));
    await().until(() -> step(1).equals(BLOCKED));
    assertEquals(4, reports().get(1L).getProgress().getTotal());
    assertEquals("waiting for its turn on the server", step(2));

    assign(restore(2));

    await().until(() -> step(2).equals(BLOCKED));
    assertEquals(List.of(2L), List.copyOf(reports().keySet()));
  }

  @Test
  void aFailureIsReportedUntilTheOperationIsNoLongerAssigned() {
    Operation invalid = restore(1).toBuilder().removeArguments("into_id").build();
    assign(invalid);
    await().until(() -> reports().get(1L).getState() == OperationState.FAILED);

    assign(invalid);
    assertEquals("the operation has no argument 'into_id'", reports().get(1L).getError());
    assign();
    assertEquals(Map.of(), reports());
  }

  @Test
  void stoppingTheServerDoesNotFailARestore() {
    assign(restore(1));
    await().until(() -> step(1).equals(BLOCKED));

    host.close();
    assign(restore(1), restore(2));

    assertEquals(OperationState.RUNNING, reports().get(1L).getState());
    assertEquals(1, reports().size());
  }

  private static Operation restore(long id) {
    return Operation.newBuilder()
        .setId(id)
        .setKind("restore-namespace")
        .putAllArguments(
            Map.of(
                "namespace",
                "old",
                "namespace_id",
                "1",
                "into",
                "new",
                "into_id",
                "2",
                "backup",
                "3"))
        .build();
  }

  private void assign(Operation... operations) {
    host.answered(HeartbeatResponse.newBuilder().addAllOperations(List.of(operations)).build());
  }

  private String step(long id) {
    return reports().get(id).getProgress().getStep();
  }

  private Map<Long, OperationReport> reports() {
    HeartbeatRequest.Builder heartbeat = HeartbeatRequest.newBuilder();
    host.report(heartbeat);
    return heartbeat.getOperationsList().stream()
        .collect(Collectors.toMap(OperationReport::getId, report -> report));
  }
}
