package io.byssus.client;

import io.byssus.client.admin.CallerLimit;
import io.byssus.client.admin.ClusterDescription;
import io.byssus.client.admin.ClusterSettings;
import io.byssus.client.admin.NamespaceDescription;
import io.byssus.client.admin.NamespaceSettings;
import io.byssus.client.admin.NodeDescription;
import io.byssus.client.admin.Quota;
import io.byssus.client.admin.QuotaUsage;
import io.byssus.client.admin.RebalancePlan;
import io.byssus.client.admin.ShardDescription;
import io.byssus.client.admin.TopicReport;
import io.byssus.client.calls.Calls;
import io.byssus.client.calls.Durations;
import io.byssus.client.internal.admin.AdminCodec;
import io.byssus.client.internal.admin.NamespaceAdmin;
import io.byssus.client.internal.admin.OperationCodec;
import io.byssus.client.operations.OperationDescription;
import io.byssus.clustermap.health.AdminCalls;
import io.byssus.proto.admin.v1.AdminServiceGrpc;
import io.byssus.proto.admin.v1.DescribeClusterRequest;
import io.byssus.proto.admin.v1.DrainNodeRequest;
import io.byssus.proto.admin.v1.FinishUpgradeRequest;
import io.byssus.proto.admin.v1.GetQuotaUsageRequest;
import io.byssus.proto.admin.v1.MoveShardRequest;
import io.byssus.proto.admin.v1.PlanRebalanceRequest;
import io.byssus.proto.admin.v1.RebalanceRequest;
import io.byssus.proto.admin.v1.SetReplicasRequest;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.List;

/**
 * Administration of a cluster, through its dispatchers (or straight through the members of its
 * control plane). Every method waits, at most for the deadline, and throws:
 *
 * <ul>
 *   <li>{@link InvalidRequestException} where a setting is missing, malformed or past a limit;
 *   <li>{@link RefusedException} with code {@code CLUSTER_NOT_READY} where the cluster is not
 *       initialised yet;
 *   <li>{@link UnavailableException} where no dispatcher or no leader of the control plane could be
 *       reached, and {@link DeadlineExceededException} where it did not answer in time. A change
 *       may then have been made: look, or ask for it again, which is harmless.
 * </ul>
 */
public final class AdminClient {

  private final ByssusClient client;
  private final Duration deadline;

  AdminClient(ByssusClient client, Duration deadline) {
    this.client = client;
    this.deadline = deadline;
  }

  /** The same with another deadline, which must be positive. */
  public AdminClient withDeadline(Duration newDeadline) {
    return new AdminClient(client, Durations.requirePositive(newDeadline));
  }

  /**
   * Fixes what the cluster is, once, and creates its log. Repeating it with the same settings
   * succeeds. May take long where the log has many partitions.
   *
   * @return the cluster's id
   * @throws AlreadyExistsException where the cluster has other settings
   * @throws RefusedException with code {@code LOG_REFUSED} where a log of this name exists and is
   *     not empty
   */
  public String initCluster(ClusterSettings settings) {
    return call(AdminServiceGrpc.getInitClusterMethod(), AdminCodec.toProto(settings))
        .getClusterId();
  }

  /**
   * Gives a cluster that was initialised with wrong settings these in their place, as long as it
   * never had a namespace. Its id stays; servers and dispatchers follow by themselves, within some
   * seconds. Where the cluster is not initialised yet, this does it.
   *
   * @return the cluster's id
   * @throws AlreadyExistsException where a namespace was created
   * @throws RefusedException with code {@code LOG_REFUSED} where a log of this name exists and is
   *     not empty; {@code FORMAT_NOT_RAISED} where the cluster's upgrade is not finished
   */
  public String replaceCluster(ClusterSettings settings) {
    return call(
            AdminServiceGrpc.getInitClusterMethod(),
            AdminCodec.toProto(settings).toBuilder().setReplace(true).build())
        .getClusterId();
  }

  /** What the cluster is. */
  public ClusterDescription describeCluster() {
    return AdminCodec.cluster(
        call(
            AdminServiceGrpc.getDescribeClusterMethod(),
            DescribeClusterRequest.getDefaultInstance()));
  }

  /**
   * Creates a namespace of {@code LOG_ORDER} with every default; see {@link
   * #createNamespace(NamespaceSettings)}.
   */
  public NamespaceDescription createNamespace(String name) {
    return createNamespace(NamespaceSettings.of(name));
  }

  /**
   * Creates a namespace. Returns when all dispatchers of this client know it that can be reached,
   * so that it can be written to at once; another dispatcher learns of it within moments.
   *
   * @throws AlreadyExistsException where there is one of this name
   */
  public NamespaceDescription createNamespace(NamespaceSettings settings) {
    return namespaces().create(settings);
  }

  /** As {@link #updateNamespace(NamespaceSettings, long)}, whatever it is at present. */
  public NamespaceDescription updateNamespace(NamespaceSettings settings) {
    return namespaces().update(settings, 0);
  }

  /**
   * Changes what a namespace is declared to be, as a whole: what the settings do not say becomes
   * the default. Holds for writes from then on. The conflict rule cannot be changed.
   *
   * @param expectedRulesVersion the {@link NamespaceDescription#rulesVersion()} that the caller
   *     saw; 0: any
   * @throws InvalidRequestException naming what cannot be changed
   * @throws NamespaceNotFoundException where there is none of this name
   * @throws RefusedException with code {@code NAMESPACE_CHANGED} where it is no longer as the
   *     caller saw it
   */
  public NamespaceDescription updateNamespace(
      NamespaceSettings settings, long expectedRulesVersion) {
    return namespaces().update(settings, expectedRulesVersion);
  }

  /**
   * Deletes a namespace: its name is unknown at once to the dispatchers of this client that can be
   * reached, and to others within moments. Until {@link NamespaceDescription#undeleteUntil()} it
   * can be undeleted; then its records are removed for good.
   *
   * @throws NamespaceNotFoundException where there is none of this name
   */
  public NamespaceDescription deleteNamespace(String name) {
    return namespaces().delete(name);
  }

  /**
   * Takes the deletion of a namespace back, with all its records.
   *
   * @throws NamespaceNotFoundException where none of this name is deleted and can come back
   * @throws AlreadyExistsException where the name was given to another since
   */
  public NamespaceDescription undeleteNamespace(String name) {
    return namespaces().undelete(name);
  }

  /**
   * Takes the deletion of one namespace back where several were deleted under one name.
   *
   * @param id its {@link NamespaceDescription#id()}
   * @throws NamespaceNotFoundException where none of this id is deleted and can come back
   * @throws AlreadyExistsException where the name was given to another since
   * @throws RefusedException with code {@code FORMAT_NOT_RAISED} where the cluster's upgrade is not
   *     finished
   */
  public NamespaceDescription undeleteNamespace(int id) {
    return namespaces().undelete(id);
  }

  /** The namespaces in use, by name. */
  public List<NamespaceDescription> listNamespaces() {
    return namespaces().list(false);
  }

  /**
   * The namespaces, by name.
   *
   * @param includeDeleted whether those that are deleted and can be undeleted are listed too
   */
  public List<NamespaceDescription> listNamespaces(boolean includeDeleted) {
    return namespaces().list(includeDeleted);
  }

  /**
   * What a namespace is, and how much it holds.
   *
   * @throws NamespaceNotFoundException where there is none of this name
   */
  public NamespaceDescription describeNamespace(String name) {
    return namespaces().describe(name);
  }

  /**
   * Raises the cluster's format to the highest that all its processes know, after an upgrade. There
   * is no way back to the older release from then on.
   *
   * @return the cluster's format
   * @throws RefusedException with code {@code FORMAT_NOT_RAISED}, naming the processes that are of
   *     the older release or away
   */
  public int finishUpgrade() {
    return call(
            AdminServiceGrpc.getFinishUpgradeMethod(), FinishUpgradeRequest.getDefaultInstance())
        .getFormat();
  }

  /** The nodes, by id. */
  public List<NodeDescription> listNodes() {
    return listings().nodes().stream().map(AdminCodec::node).toList();
  }

  /** The shards, by number, with the state of each replica. */
  public List<ShardDescription> listShards() {
    return listings().shards().stream().map(AdminCodec::shard).toList();
  }

  /**
   * Moves a replica of a shard to another server, while everybody reads and writes. Returns when it
   * has begun: {@link OperationsClient#await} waits for its end.
   *
   * @param from the server that holds it
   * @param to the server that shall hold it
   */
  public OperationDescription moveShard(int shard, String from, String to) {
    return OperationCodec.operation(
        call(
                AdminServiceGrpc.getMoveShardMethod(),
                MoveShardRequest.newBuilder()
                    .setShard(shard)
                    .setFromNode(from)
                    .setToNode(to)
                    .build())
            .getOperation());
  }

  /**
   * Moves all replicas off a server, so that it can be stopped for good, and gives it none from
   * then on. Returns when it has begun.
   */
  public OperationDescription drainNode(String nodeId) {
    return drain(nodeId, false);
  }

  /** Lets a server be given replicas again; what has gone from it stays where it is. */
  public OperationDescription undrainNode(String nodeId) {
    return drain(nodeId, true);
  }

  private OperationDescription drain(String nodeId, boolean undo) {
    return OperationCodec.operation(
        call(
                AdminServiceGrpc.getDrainNodeMethod(),
                DrainNodeRequest.newBuilder().setNodeId(nodeId).setUndo(undo).build())
            .getOperation());
  }

  /** What {@link #rebalance} would move now. */
  public RebalancePlan planRebalance() {
    return AdminCodec.plan(
        call(AdminServiceGrpc.getPlanRebalanceMethod(), PlanRebalanceRequest.getDefaultInstance()));
  }

  /**
   * Moves replicas until the servers have as much to do as each other. Returns when it has begun.
   */
  public OperationDescription rebalance() {
    return OperationCodec.operation(
        call(AdminServiceGrpc.getRebalanceMethod(), RebalanceRequest.getDefaultInstance())
            .getOperation());
  }

  /** Changes how many servers hold each shard. Returns when it has begun. */
  public OperationDescription setReplicas(int replicas) {
    return OperationCodec.operation(
        call(
                AdminServiceGrpc.getSetReplicasMethod(),
                SetReplicasRequest.newBuilder().setReplicas(replicas).build())
            .getOperation());
  }

  /**
   * Limits how much may be done with a namespace; {@link Quota#NONE} ends that. Holds within
   * moments.
   *
   * @throws NamespaceNotFoundException where there is none of this name
   */
  public void setQuota(String namespace, Quota quota) {
    call(AdminServiceGrpc.getSetQuotaMethod(), AdminCodec.quota(namespace, quota));
  }

  /**
   * How much a namespace is used.
   *
   * @throws NamespaceNotFoundException where there is none of this name
   */
  public QuotaUsage quotaUsage(String namespace) {
    return AdminCodec.usage(
        call(
            AdminServiceGrpc.getGetQuotaUsageMethod(),
            GetQuotaUsageRequest.newBuilder().setNamespace(namespace).build()));
  }

  /**
   * Limits one caller in a namespace, whether or not the namespace has a quota. A namespace can
   * have 100 such limits.
   *
   * @param caller as in {@link CallerLimit#caller}
   * @param unitsPerSecond up to 1,000,000,000; 0 removes the limit
   * @throws NamespaceNotFoundException if there is no namespace of this name
   */
  public void setCallerLimit(String namespace, String caller, long unitsPerSecond) {
    call(
        AdminServiceGrpc.getSetCallerLimitMethod(),
        AdminCodec.callerLimit(namespace, caller, unitsPerSecond));
  }

  /**
   * The limits of a namespace's callers, ordered by caller.
   *
   * @throws NamespaceNotFoundException if there is no namespace of this name
   */
  public List<CallerLimit> callerLimits(String namespace) {
    var request = GetQuotaUsageRequest.newBuilder().setNamespace(namespace).build();
    return AdminCodec.callerLimits(call(AdminServiceGrpc.getGetQuotaUsageMethod(), request));
  }

  /** Of the cluster's Kafka topics and {@code others}, those with less replication than the log. */
  public TopicReport checkTopics(List<String> others) {
    var method = AdminServiceGrpc.getCheckTopicsMethod();
    return AdminCodec.topics(call(method, AdminCodec.checkTopics(others)).getReport());
  }

  /**
   * Takes the next step that raises the topics of {@link #checkTopics} to the log's replication.
   * Repeat it until it returns no topic.
   *
   * @throws InvalidRequestException if fewer brokers are running than the log has copies
   */
  public TopicReport repairTopics(List<String> others) {
    var method = AdminServiceGrpc.getRepairTopicsMethod();
    return AdminCodec.topics(call(method, AdminCodec.repairTopics(others)).getReport());
  }

  private AdminCalls listings() {
    return this::call;
  }

  private NamespaceAdmin namespaces() {
    Calls calls = client.reads().calls();
    return new NamespaceAdmin(
        calls, client.defaults().requestId(), calls.now() + Durations.nanos(deadline));
  }

  private <Q, R> R call(MethodDescriptor<Q, R> method, Q request) {
    return client.call(deadline, method, request);
  }
}
