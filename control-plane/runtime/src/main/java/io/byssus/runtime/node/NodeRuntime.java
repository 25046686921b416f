package io.byssus.runtime.node;

import io.byssus.clustermap.ClusterMapWatcher;
import io.byssus.clustermap.ControlPlaneClient;
import io.byssus.clustermap.tls.CertificateRole;
import io.byssus.clustermap.tls.TlsFiles;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.internal.v1.HeartbeatRequest;
import io.byssus.proto.internal.v1.HeartbeatResponse;
import io.byssus.proto.internal.v1.Node;
import io.byssus.runtime.DataDirectory;
import io.byssus.runtime.DiskMeter;
import io.byssus.runtime.GrpcListener;
import io.byssus.runtime.MetricsEndpoint;
import io.byssus.runtime.ProcessConfig;
import io.byssus.runtime.ProcessLifecycle;
import io.byssus.runtime.ProcessMetrics;
import io.byssus.runtime.Readiness;
import io.byssus.runtime.SecurityConfig;
import io.byssus.runtime.ServiceLoop;
import io.byssus.runtime.access.NodeSecurity;
import io.byssus.runtime.config.HostPort;
import io.byssus.runtime.membership.NodeLease;
import io.grpc.ClientInterceptor;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One running node of any role, and the parts that the roles share. Many can run in one JVM. A node
 * starts without any other process, and reports what it is waiting for.
 *
 * <p>An {@link Assembly} calls the methods in the order of their declaration, with its own parts in
 * between. Parts are closed in the reverse order of their registration.
 */
public final class NodeRuntime implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(NodeRuntime.class);
  private static final Duration WARNING_INTERVAL = Duration.ofHours(1);

  private final Readiness readiness = new Readiness();
  private final ProcessLifecycle lifecycle = new ProcessLifecycle(readiness);
  private NodeSecurity security = NodeSecurity.OFF;
  private String role = "";
  private String nodeId;
  private ProcessConfig addresses;
  private MeterRegistry registry;
  private ControlPlaneClient controlPlane;
  private ClusterMapWatcher map;
  private HostPort metricsAddress;
  private HostPort address;
  private boolean unprotected;
  private Optional<DiskMeter> disk = Optional.empty();

  /** Creates and starts the parts of one role. */
  @FunctionalInterface
  public interface Assembly {
    /** Registers each part with {@link NodeRuntime#closeAtStop} as soon as it exists. */
    void assemble(NodeRuntime node) throws IOException;
  }

  /**
   * Starts all parts or none, and returns this node when it listens, which is before it serves.
   *
   * @throws IOException if an address is in use or the data directory cannot be used
   */
  public NodeRuntime start(Assembly assembly) throws IOException {
    try {
      assembly.assemble(this);
      return this;
    } catch (IOException | RuntimeException e) {
      close();
      throw e;
    }
  }

  /** Registers a part to be closed, and returns it. */
  public <T extends AutoCloseable> T closeAtStop(String name, T part) {
    return lifecycle.closeAtStop(name, part);
  }

  /** Opens and locks the data directory. */
  public DataDirectory openData(Path path) throws IOException {
    return closeAtStop("data directory", DataDirectory.open(path));
  }

  /**
   * Reads the node's certificates, and serves {@code /metrics} and {@code /healthz}. Every meter
   * has the role and id as labels.
   */
  public MeterRegistry startMetrics(String role, String nodeId, ProcessConfig process)
      throws IOException {
    ProcessMetrics metrics = closeAtStop("metrics", new ProcessMetrics(role, nodeId));
    if (process.security().isPresent()) {
      security =
          closeAtStop(
              "security",
              NodeSecurity.open(
                  process.security().get(),
                  CertificateRole.named(role).orElseThrow(),
                  nodeId,
                  metrics.registry()));
    }
    this.role = role;
    this.nodeId = nodeId;
    Optional<TlsFiles> tls =
        process.security().filter(SecurityConfig::metricsTls).flatMap(on -> security.files());
    metricsAddress =
        closeAtStop(
                "metrics endpoint",
                MetricsEndpoint.start(process.metrics(), metrics, readiness, tls))
            .address();
    addresses = process;
    registry = metrics.registry();
    warnIfUnprotected(process.listen());
    return registry;
  }

  /** Exports the space of a directory's disk as metrics, and reports it with each heartbeat. */
  public DiskMeter measureDisk(Path directory) {
    DiskMeter meter = new DiskMeter(directory, System::nanoTime);
    meter.register(registry, "data");
    disk = Optional.of(meter);
    return meter;
  }

  /** Warns now and hourly if other machines can call a listen address without credentials. */
  public void warnIfUnprotected(HostPort listen) throws IOException {
    if (!addresses.isUnprotected(listen)) {
      return;
    }
    unprotected = true;
    ServiceLoop.Step warn =
        () ->
            log.warn(
                "Anyone who can reach this port can use it without credentials; restrict the"
                    + " network, or enforce TLS (docs/operations/tls.md): address={} security={}",
                listen,
                security.mode().text());
    closeAtStop(
        "unprotected-port warning",
        ServiceLoop.named("port-warning").interval(WARNING_INTERVAL).build(warn).start());
  }

  /** Whether {@link #warnIfUnprotected} has found such an address. */
  public boolean isUnprotected() {
    return unprotected;
  }

  /** The node's certificates and access policy; available after {@link #startMetrics}. */
  public NodeSecurity security() {
    return security;
  }

  /** Creates the client of the control plane. */
  public ControlPlaneClient connect(NodeConfig config, ClientInterceptor... interceptors) {
    var members = config.controlPlane().stream().map(HostPort::toString).toList();
    controlPlane =
        closeAtStop(
            "control-plane client",
            new ControlPlaneClient(members, security.credentials(), interceptors));
    return controlPlane;
  }

  /** Follows the cluster map for a node without data; opens the directory, if any, to cache it. */
  public ClusterMapWatcher watchMap(Optional<Path> data) throws IOException {
    return watchMap(data.isEmpty() ? Optional.empty() : Optional.of(openData(data.get())), "");
  }

  /**
   * Follows the cluster map and the access policy, and restarts the node if the cluster's log is
   * replaced.
   *
   * @param clusterId the cluster that the node's data belongs to; empty if there is none yet
   */
  public ClusterMapWatcher watchMap(Optional<DataDirectory> data, String clusterId)
      throws IOException {
    Optional<Path> file = data.map(directory -> directory.resolve("cluster-map"));
    // Unlike the caller's record of the id, the cached map has a checksum.
    String known =
        clusterId.isEmpty()
            ? ""
            : file.flatMap(ClusterMapWatcher::cachedClusterId).orElse(clusterId);
    map =
        closeAtStop(
            "cluster map",
            ClusterMapWatcher.start(controlPlane, file, known, lifecycle::beginAnew));
    closeAtStop("access policy", security.followPolicy(controlPlane, nodeId, data, map::current));
    closeAtStop("members", MemberFollower.follow(map, controlPlane));
    // A replayer runs plug-ins, so a recovery does not accept its copy.
    if (!role.equals(CertificateRole.REPLAYER.text())) {
      MemberFollower.offerState(map, security, nodeId);
    }
    return map;
  }

  /** Begins the gRPC listener, to which the role adds its services before {@link #listen}. */
  public GrpcListener.Builder listener(String name) {
    return GrpcListener.on(addresses.listen(), readiness, registry).name(name).security(security);
  }

  /** Starts the listener. The caller registers it, because its place in the close order varies. */
  public GrpcListener listen(GrpcListener.Builder builder) throws IOException {
    GrpcListener listener = builder.start();
    address = listener.address();
    return listener;
  }

  /** The address that other nodes connect to, with the real port if the configured one is 0. */
  public String advertisedAddress() {
    HostPort advertise = addresses.advertise();
    return (advertise.port() == 0 ? advertise.withPort(address.port()) : advertise).toString();
  }

  /** Registers the node with the control plane. See {@link NodeLease#start} for the callbacks. */
  public NodeLease startLease(
      NodeConfig config,
      NodeRole role,
      String instanceId,
      Consumer<HeartbeatRequest.Builder> reports,
      Consumer<HeartbeatResponse> answers) {
    Node node =
        Node.newBuilder()
            .setNodeId(config.nodeId())
            .setRole(role)
            .setAddress(advertisedAddress())
            .setInstanceId(instanceId)
            .putAllLabels(config.labels())
            .setPool(config.pool())
            .build();
    return closeAtStop(
        "lease",
        NodeLease.start(
            controlPlane,
            node,
            () -> map.current().clusterId(),
            () -> map.current().revision(),
            heartbeat -> {
              heartbeat.setUnprotected(unprotected);
              // Before the role's reports, which may add to it.
              disk.map(DiskMeter::measure).ifPresent(heartbeat::setDisk);
              reports.accept(heartbeat);
            },
            answers));
  }

  /** Whether the node serves, and if not, what it is waiting for. */
  public Readiness readiness() {
    return readiness;
  }

  /** The gRPC address. */
  public HostPort address() {
    return address;
  }

  /** The address of {@code /metrics} and {@code /healthz}. */
  public HostPort metricsAddress() {
    return metricsAddress;
  }

  /** Stops the node, after which {@link NodeProcess} starts a new instance. Returns at once. */
  public void restart() {
    lifecycle.beginAnew();
  }

  ProcessLifecycle lifecycle() {
    return lifecycle;
  }

  /** Reports that the node is stopping, and closes its parts. */
  @Override
  public void close() {
    lifecycle.stop();
  }
}
