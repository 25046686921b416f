package io.byssus.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.cli.core.ExitCodes;
import io.byssus.proto.admin.v1.CompactRequest;
import io.byssus.proto.admin.v1.CompactResponse;
import io.byssus.proto.admin.v1.GetSpaceUsageRequest;
import io.byssus.proto.admin.v1.GetSpaceUsageResponse;
import io.byssus.proto.admin.v1.NamespaceUse;
import io.byssus.proto.admin.v1.PurgeNamespacesRequest;
import io.byssus.proto.admin.v1.PurgeNamespacesResponse;
import io.byssus.proto.admin.v1.ServerSpace;
import io.byssus.proto.admin.v1.SpaceServiceGrpc.SpaceServiceImplBase;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A server that is not measured has neither a size nor freed space. */
@Tag("integration")
final class SpaceCommandTest {
  private static final ServerSpace IDLE =
      ServerSpace.newBuilder().setFreeBytes(5).setCompactionRequested(true).build();
  private static final ServerSpace BUSY = IDLE.toBuilder().setPendingCompactions(1).build();
  private static final ServerSpace RESTARTED = ServerSpace.newBuilder().setFreeBytes(5).build();
  private static final ServerSpace DOWN =
      ServerSpace.newBuilder().setProblem("the server is down").build();

  private final CommandRun command = new CommandRun();

  @Test
  void aServerThatIsDownHasNoSizes() throws IOException {
    run(ExitCodes.OK, "admin space", usage(100, DOWN));
    assertTrue(command.text().replaceAll(" +", " ").contains("b - - - - the server is down"));

    run(ExitCodes.OK, "admin space --json", usage(100, DOWN));
    assertEquals(5, command.json().at("/servers/0/freeBytes").asLong());
    assertFalse(command.json().at("/servers/1").has("freeBytes"));
  }

  @Test
  void aServerThatStopsDuringACompactionHasFreedNothing() throws IOException {
    compact(usage(200, IDLE), usage(190, BUSY), usage(90, DOWN));
    assertEquals(10, command.json().get("freedBytes").asLong());
    assertEquals("b: the server is down", command.json().at("/failures/0").asText());
  }

  @Test
  void theOtherServersCountIfOneWasDownBefore() throws IOException {
    compact(usage(100, DOWN), usage(70, DOWN));
    assertEquals(30, command.json().get("freedBytes").asLong());
  }

  @Test
  void aRestartFailsACompaction() throws IOException {
    compact(usage(200, IDLE), usage(200, RESTARTED));
    assertTrue(command.json().at("/failures/0").asText().contains("b: the server has restarted"));
  }

  @Test
  void aPurgeWaitsForAServerThatIsNoLongerMeasured() throws IOException {
    Queue<GetSpaceUsageResponse> unread =
        run(
            ExitCodes.OK,
            "admin namespaces purge --yes --json",
            usage(200, IDLE),
            usage(0, DOWN),
            usage(100, IDLE),
            usage(0, IDLE));
    assertEquals(List.of(), List.copyOf(unread));
    assertEquals(200, command.json().get("freedBytes").asLong());
  }

  private void compact(GetSpaceUsageResponse... usages) throws IOException {
    run(ExitCodes.FAILED, "admin compact --yes --json", usages);
  }

  /** One deleted namespace, unless it has no bytes; an idle server, and the given one. */
  private static GetSpaceUsageResponse usage(long bytes, ServerSpace second) {
    var usage =
        GetSpaceUsageResponse.newBuilder()
            .setComplete(second.getProblem().isEmpty())
            .addServers(IDLE.toBuilder().setNodeId("a"))
            .addServers(second.toBuilder().setNodeId("b"));
    if (bytes > 0) {
      var namespace = usage.addNamespacesBuilder().setNamespaceId(1).setName("prices");
      namespace.setBytes(bytes).setUse(NamespaceUse.USE_DELETED).setPurgeable(true);
    }
    return usage.build();
  }

  /** Returns the measurements that the command has not requested. */
  private Queue<GetSpaceUsageResponse> run(int exit, String words, GetSpaceUsageResponse... usages)
      throws IOException {
    Space space = new Space();
    space.usages.addAll(List.of(usages));
    try (var dispatcher = new ScriptedDispatcher(space)) {
      command.expect(exit, dispatcher.address(), words.split(" ", -1));
    }
    return space.usages;
  }

  private static final class Space extends SpaceServiceImplBase {
    final Queue<GetSpaceUsageResponse> usages = new ConcurrentLinkedQueue<>();

    @Override
    public void getSpaceUsage(
        GetSpaceUsageRequest request, StreamObserver<GetSpaceUsageResponse> caller) {
      respond(caller, usages.remove());
    }

    @Override
    public void compact(CompactRequest request, StreamObserver<CompactResponse> caller) {
      respond(caller, CompactResponse.getDefaultInstance());
    }

    @Override
    public void purgeNamespaces(
        PurgeNamespacesRequest request, StreamObserver<PurgeNamespacesResponse> caller) {
      respond(caller, PurgeNamespacesResponse.getDefaultInstance());
    }

    private static <T> void respond(StreamObserver<T> caller, T response) {
      caller.onNext(response);
      caller.onCompleted();
    }
  }
}
