package io.byssus.dispatcher;

import io.byssus.clustermap.health.ClusterHealth;
import io.byssus.dispatcher.calls.LeaderCalls;
import io.byssus.dispatcher.definitions.DefinitionService;
import io.byssus.proto.admin.v1.BackupServiceGrpc;
import io.byssus.proto.admin.v1.CheckHealthResponse;
import io.byssus.proto.admin.v1.CheckTopicsRequest;
import io.byssus.proto.admin.v1.GetBackupStatusRequest;
import io.byssus.proto.admin.v1.GetBackupStatusResponse;
import io.byssus.proto.admin.v1.StatusServiceGrpc;
import io.byssus.runtime.Rpcs;
import io.byssus.runtime.access.Caller;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/** Checks the cluster's health with calls to the control plane's leader. */
final class StatusService implements BindableService {
  /** The response must arrive promptly while Kafka is down. */
  private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(5);

  private final LeaderCalls leader;
  private final AdminService admin;
  private final DefinitionService definitions;
  private final IsolationGuard isolation;

  StatusService(
      LeaderCalls leader,
      AdminService admin,
      DefinitionService definitions,
      IsolationGuard isolation) {
    this.isolation = isolation;
    this.leader = leader;
    this.admin = admin;
    this.definitions = definitions;
  }

  @Override
  public ServerServiceDefinition bindService() {
    return Rpcs.of(StatusServiceGrpc.getServiceDescriptor())
        .unary(StatusServiceGrpc.getCheckHealthMethod(), request -> checkHealth())
        .build();
  }

  private CheckHealthResponse checkHealth() {
    CheckHealthResponse health =
        ClusterHealth.check(
            this::call,
            () -> admin.allTopics(CheckTopicsRequest.getDefaultInstance(), timeout()),
            topic -> Caller.current().may(AdminService.toDescribeTopic(topic)),
            this::backups,
            () -> definitions.allWithHiddenNames(this::timeout));
    // If an isolation began during the check, the findings are incomplete and could say "healthy".
    isolation.requireConnected();
    return health;
  }

  private <Q, R> R call(MethodDescriptor<Q, R> method, Q request) {
    return leader.call(method, request, timeout());
  }

  private GetBackupStatusResponse backups() {
    var request = GetBackupStatusRequest.getDefaultInstance();
    return call(BackupServiceGrpc.getGetBackupStatusMethod(), request);
  }

  /** Leaves time to return the other findings, or for the caller to try another dispatcher. */
  private Duration timeout() {
    return Collections.min(List.of(CHECK_TIMEOUT, leader.limit(LeaderCalls.LIMIT).dividedBy(2)));
  }
}
