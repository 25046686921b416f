package io.byssus.dispatcher;

import io.byssus.clustermap.health.AdminCalls;
import io.byssus.clustermap.health.ClusterHealth;
import io.byssus.dispatcher.calls.LeaderCalls;
import io.byssus.proto.admin.v1.BackupServiceGrpc;
import io.byssus.proto.admin.v1.CheckHealthRequest;
import io.byssus.proto.admin.v1.CheckHealthResponse;
import io.byssus.proto.admin.v1.CheckTopicsRequest;
import io.byssus.proto.admin.v1.GetBackupStatusRequest;
import io.byssus.proto.admin.v1.GetBackupStatusResponse;
import io.byssus.proto.admin.v1.StatusServiceGrpc;
import io.byssus.runtime.access.Caller;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/** Checks the cluster's health with calls to the control plane's leader. */
final class StatusService extends StatusServiceGrpc.StatusServiceImplBase {
  /** The response must arrive promptly while Kafka is down. */
  private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(5);

  private final LeaderCalls leader;
  private final AdminService admin;

  StatusService(LeaderCalls leader, AdminService admin) {
    this.leader = leader;
    this.admin = admin;
  }

  @Override
  public void checkHealth(CheckHealthRequest request, StreamObserver<CheckHealthResponse> caller) {
    AdminCalls calls =
        new AdminCalls() {
          @Override
          public <Q, R> R call(MethodDescriptor<Q, R> method, Q message) {
            return leader.call(
                to -> ClientCalls.blockingUnaryCall(to, method, CallOptions.DEFAULT, message));
          }
        };
    caller.onNext(
        ClusterHealth.check(
            calls,
            () -> admin.allTopics(CheckTopicsRequest.getDefaultInstance(), timeout()),
            topic -> Caller.current().may(AdminService.toDescribeTopic(topic)),
            this::backups));
    caller.onCompleted();
  }

  private GetBackupStatusResponse backups() {
    var request = GetBackupStatusRequest.getDefaultInstance();
    return leader
        .controlPlane()
        .call(timeout(), to -> BackupServiceGrpc.newBlockingStub(to).getBackupStatus(request));
  }

  /** Leaves time to return the other findings if a check times out. */
  private Duration timeout() {
    return Collections.min(List.of(CHECK_TIMEOUT, leader.limit(LeaderCalls.LIMIT).dividedBy(2)));
  }
}
