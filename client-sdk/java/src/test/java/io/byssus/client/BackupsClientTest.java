package io.byssus.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.backups.RestoreSettings;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.GrpcErrors;
import io.byssus.proto.admin.v1.BackupServiceGrpc.BackupServiceImplBase;
import io.byssus.proto.admin.v1.DeleteBackupRequest;
import io.byssus.proto.admin.v1.DeleteBackupResponse;
import io.byssus.proto.admin.v1.RestoreClusterRequest;
import io.byssus.proto.admin.v1.RestoreClusterResponse;
import io.byssus.proto.operations.v1.OperationProgress;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Timeout(30)
@Tag("integration")
final class BackupsClientTest {
  private static final RestoreSettings SETTINGS = RestoreSettings.of("file:/backups");

  /** The next responses, or the failures to send instead. */
  private final Queue<Object> script = new ConcurrentLinkedQueue<>();

  private final List<Object> requests = new CopyOnWriteArrayList<>();
  private volatile Object whenScriptIsEmpty;
  private Server server;
  private ByssusClient client;

  private final class Scripted extends BackupServiceImplBase {
    @Override
    public void restoreCluster(
        RestoreClusterRequest request, StreamObserver<RestoreClusterResponse> caller) {
      respond(request, caller, RestoreClusterResponse.class);
    }

    @Override
    public void deleteBackup(
        DeleteBackupRequest request, StreamObserver<DeleteBackupResponse> caller) {
      respond(request, caller, DeleteBackupResponse.class);
    }

    private <R> void respond(Object request, StreamObserver<R> caller, Class<R> type) {
      requests.add(request);
      Object next = Objects.requireNonNullElse(script.poll(), whenScriptIsEmpty);
      if (next instanceof Throwable failure) {
        caller.onError(failure);
      } else {
        caller.onNext(type.cast(next));
        caller.onCompleted();
      }
    }
  }

  @BeforeEach
  void start() throws IOException {
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(new Scripted())
            .build()
            .start();
    client = ByssusClient.connect("127.0.0.1:" + server.getPort());
  }

  @AfterEach
  void stop() {
    client.close();
    server.shutdownNow();
  }

  @Test
  void aRestoreIsPolledWithOneRequestAcrossALeaderChange() {
    script.addAll(List.of(step(1, false), error(ErrorCode.NOT_LEADER), step(2, true)));
    List<Long> steps = new ArrayList<>();
    assertEquals("new-id", client.backups().restoreCluster(SETTINGS, p -> steps.add(p.done())));
    assertEquals(List.of(1L, 2L), steps);
    assertEquals(3, requests.size());
    assertEquals(1, Set.copyOf(requests).size());
  }

  @ParameterizedTest
  @EnumSource(names = {"NO_STORE", "STORE_UNAVAILABLE", "BACKUP_DAMAGED"})
  void aProblemOfTheStoreIsRefusedWithoutARetry(ErrorCode code) {
    script.add(error(code));
    RefusedException refused =
        assertThrows(
            RefusedException.class, () -> client.backups().restoreCluster(SETTINGS, step -> {}));
    assertEquals(code, refused.code());
    assertEquals(1, requests.size());
  }

  @Test
  void aMissingBackupIsAnErrorUnlessAnUnansweredAttemptDeletedIt() {
    script.add(error(ErrorCode.NOT_FOUND_IN_CLUSTER));
    assertThrows(RefusedException.class, () -> client.backups().delete(7));

    script.add(Status.UNAVAILABLE.asRuntimeException());
    script.add(error(ErrorCode.NOT_FOUND_IN_CLUSTER));
    client.backups().delete(7);
    assertEquals(3, requests.size());
  }

  @Test
  void aRetentionOfZeroDoesNotSelectTheDefault() {
    InvalidRequestException invalid =
        assertThrows(InvalidRequestException.class, () -> client.backups().create(Duration.ZERO));
    assertEquals("keep_ms", invalid.problems().get(0).field());
  }

  @Test
  void aRestoreThatHasBegunOutlastsAFailedPoll() {
    script.add(step(1, false));
    List<String> steps = new ArrayList<>();
    whenScriptIsEmpty = error(ErrorCode.CONTROL_PLANE_UNAVAILABLE);

    String id =
        client
            .backups()
            .withDeadline(Duration.ofSeconds(5))
            .restoreCluster(
                SETTINGS,
                progress -> {
                  steps.add(progress.step());
                  if (!progress.step().isEmpty()) {
                    whenScriptIsEmpty = step(2, true);
                  }
                });

    assertEquals("new-id", id);
    assertTrue(steps.get(1).startsWith("waiting for the cluster: "), steps::toString);
  }

  private static RestoreClusterResponse step(int done, boolean last) {
    return RestoreClusterResponse.newBuilder()
        .setClusterId("new-id")
        .setDone(last)
        .setProgress(OperationProgress.newBuilder().setDone(done))
        .build();
  }

  private static Throwable error(ErrorCode code) {
    return GrpcErrors.toGrpc(new ByssusException(code, "scripted"));
  }
}
