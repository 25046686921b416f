package io.byssus.client;

import io.byssus.client.admin.NamespaceDescription;
import io.byssus.client.internal.admin.StatusCodec;
import io.byssus.client.status.CallerRates;
import io.byssus.client.status.HealthReport;
import io.byssus.client.status.NamespaceRates;
import io.byssus.client.status.TrafficSample;
import io.byssus.clustermap.Pages;
import io.byssus.clustermap.health.ClusterHealth;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.admin.v1.AdminServiceGrpc;
import io.byssus.proto.admin.v1.BackupServiceGrpc;
import io.byssus.proto.admin.v1.CheckHealthRequest;
import io.byssus.proto.admin.v1.CheckHealthResponse;
import io.byssus.proto.admin.v1.CheckTopicsRequest;
import io.byssus.proto.admin.v1.GetBackupStatusRequest;
import io.byssus.proto.admin.v1.GetNamespaceTrafficRequest;
import io.byssus.proto.admin.v1.GetTrafficRequest;
import io.byssus.proto.admin.v1.ListHotKeysRequest;
import io.byssus.proto.admin.v1.ListNamespaceTrafficRequest;
import io.byssus.proto.admin.v1.ListNamespacesRequest;
import io.byssus.proto.admin.v1.NamespaceTraffic;
import io.byssus.proto.admin.v1.StatusServiceGrpc;
import io.byssus.proto.definitions.v1.DefinitionServiceGrpc;
import io.byssus.proto.definitions.v1.ListDefinitionsRequest;
import io.byssus.proto.definitions.v1.ListDefinitionsResponse;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/** The health, traffic and sizes of a cluster. Methods throw as those of {@link AdminClient} do. */
public final class StatusClient {
  /** The status must arrive promptly while Kafka is down. */
  private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(5);

  private static final int SIZES_PAGE = 100;

  private final ByssusClient client;
  private final Duration deadline;

  StatusClient(ByssusClient client, Duration deadline) {
    this.client = client;
    this.deadline = deadline;
  }

  /**
   * Checks the nodes, shards, Kafka topics, definitions and backups. Requires {@code describe} on
   * the cluster.
   */
  public HealthReport health() {
    try {
      return StatusCodec.health(
          call(StatusServiceGrpc.getCheckHealthMethod(), CheckHealthRequest.getDefaultInstance()));
    } catch (RefusedException e) {
      if (e.code() != ErrorCode.NOT_SUPPORTED) {
        throw e;
      }
      // The endpoint is a control-plane member.
      return StatusCodec.health(checkLocally());
    }
  }

  private CheckHealthResponse checkLocally() {
    return ClusterHealth.check(
        this::call,
        () ->
            optionalCheck(
                    AdminServiceGrpc.getCheckTopicsMethod(),
                    CheckTopicsRequest.getDefaultInstance())
                .getReport(),
        // The dispatcher has already removed the topics that the caller may not describe.
        topic -> true,
        () ->
            optionalCheck(
                BackupServiceGrpc.getGetBackupStatusMethod(),
                GetBackupStatusRequest.getDefaultInstance()),
        () ->
            Pages.items(
                ListDefinitionsRequest.newBuilder().setWithoutYaml(true).build(),
                request -> optionalCheck(DefinitionServiceGrpc.getListDefinitionsMethod(), request),
                ListDefinitionsResponse::getDefinitionsList));
  }

  private <Q, R> R optionalCheck(MethodDescriptor<Q, R> method, Q request) {
    try {
      return client.call(Collections.min(List.of(CHECK_TIMEOUT, deadline)), method, request);
    } catch (ByssusClientException e) {
      throw new ByssusException(e.code(), e.getMessage(), e);
    }
  }

  /**
   * Returns the traffic of the last 15 minutes, oldest first. The history restarts when the control
   * plane's leader changes. Requires {@code describe} on the cluster.
   */
  public List<TrafficSample> traffic() {
    return StatusCodec.traffic(
        call(AdminServiceGrpc.getGetTrafficMethod(), GetTrafficRequest.getDefaultInstance()));
  }

  /**
   * A namespace's traffic in the last 15 minutes, oldest first; empty unless it is among the 256
   * busiest.
   */
  public List<TrafficSample> traffic(String namespace) {
    var request = GetNamespaceTrafficRequest.newBuilder().setNamespace(namespace).build();
    return StatusCodec.traffic(
        call(AdminServiceGrpc.getGetNamespaceTrafficMethod(), request).getSamplesList());
  }

  /** The busiest namespaces of the last minute that the caller may describe, busiest first. */
  public List<NamespaceRates> busiestNamespaces() {
    return namespaceTraffic().stream().map(StatusCodec::load).toList();
  }

  /**
   * The ten busiest callers of each of the {@link #busiestNamespaces}, and the sum of its others,
   * ordered by request units, busiest first.
   */
  public List<CallerRates> busiestCallers() {
    return namespaceTraffic().stream()
        .flatMap(StatusCodec::callers)
        .sorted(Comparator.comparingDouble(CallerRates::unitsPerSecond).reversed())
        .toList();
  }

  private List<NamespaceTraffic> namespaceTraffic() {
    return call(
            AdminServiceGrpc.getListNamespaceTrafficMethod(),
            ListNamespaceTrafficRequest.getDefaultInstance())
        .getNamespacesList();
  }

  /** Up to ten of a namespace's most requested partition keys, from a sample of the last minute. */
  public List<HotPartition> hotKeys(String namespace) {
    var request = ListHotKeysRequest.newBuilder().setNamespace(namespace).build();
    return call(AdminServiceGrpc.getListHotKeysMethod(), request).getKeysList().stream()
        .map(
            each -> new HotPartition(Key.of(each.getPartitionKey().toByteArray()), each.getShare()))
        .toList();
  }

  /**
   * Returns the active namespaces with their sizes, ordered by the name under which they are read.
   * Sizes are empty if the endpoint is a control-plane member.
   */
  public List<NamespaceDescription> namespaceSizes() {
    return Pages.items(
        ListNamespacesRequest.newBuilder().setWithUsage(true).setPageSize(SIZES_PAGE).build(),
        request -> call(AdminServiceGrpc.getListNamespacesMethod(), request),
        StatusCodec::namespaces);
  }

  private <Q, R> R call(MethodDescriptor<Q, R> method, Q request) {
    return client.call(deadline, method, request);
  }
}
