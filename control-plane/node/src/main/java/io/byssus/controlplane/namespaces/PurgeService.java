package io.byssus.controlplane.namespaces;

import io.byssus.controlplane.leader.LeaderTerm;
import io.byssus.controlplane.leader.Leadership;
import io.byssus.controlplane.state.PurgePlanner;
import io.byssus.proto.admin.v1.GetSpaceUsageResponse;
import io.byssus.proto.admin.v1.PurgeNamespacesRequest;
import io.byssus.proto.admin.v1.PurgeNamespacesResponse;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.PurgeCommand;
import io.byssus.proto.internal.v1.PurgeServiceGrpc;
import io.byssus.runtime.Rpcs;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The leader's side of a purge. Dispatchers check the permissions and add the sizes. */
public record PurgeService(Leadership leadership) implements BindableService {
  private static final Logger log = LoggerFactory.getLogger(PurgeService.class);

  @Override
  public ServerServiceDefinition bindService() {
    return Rpcs.of(PurgeServiceGrpc.getServiceDescriptor())
        .unary(PurgeServiceGrpc.getListNamespaceUsesMethod(), request -> uses())
        .unary(PurgeServiceGrpc.getPurgeMethod(), this::purge)
        .build();
  }

  private GetSpaceUsageResponse uses() {
    LeaderTerm term = leadership.term();
    return GetSpaceUsageResponse.newBuilder()
        .addAllNamespaces(new PurgePlanner(term.state()).uses(term.reports(), term.millis()))
        .build();
  }

  private PurgeNamespacesResponse purge(PurgeNamespacesRequest request) {
    LeaderTerm term = leadership.term();
    PurgeCommand command = new PurgePlanner(term.state()).command(request.getNamespaceIdsList());
    term.submit(ControlCommand.newBuilder().setPurge(command));
    log.info("Purged namespaces: ids={}", request.getNamespaceIdsList());
    return PurgeNamespacesResponse.getDefaultInstance();
  }
}
