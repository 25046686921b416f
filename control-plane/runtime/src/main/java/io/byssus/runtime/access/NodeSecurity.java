package io.byssus.runtime.access;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.ControlPlaneClient;
import io.byssus.clustermap.PeerCredentials;
import io.byssus.clustermap.tls.CertificateRole;
import io.byssus.clustermap.tls.TlsFiles;
import io.byssus.proto.internal.v1.Policy;
import io.byssus.runtime.DataDirectory;
import io.byssus.runtime.PortSecurity;
import io.byssus.runtime.SecurityConfig;
import io.byssus.runtime.SecurityMode;
import io.byssus.runtime.ServiceLoop;
import io.grpc.ServerCredentials;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.TlsServerCredentials;
import io.grpc.TlsServerCredentials.ClientAuth;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A node's certificates and access policy, and the ports and connections that use them. */
public final class NodeSecurity implements PortSecurity, AutoCloseable {
  /** The security of a node without a {@code security} section. */
  public static final NodeSecurity OFF = new NodeSecurity();

  private static final Logger log = LoggerFactory.getLogger(NodeSecurity.class);
  private static final Duration RECHECK_INTERVAL = Duration.ofMillis(500);

  /** Makes clients that keep their connections present their renewed certificates. */
  private static final Duration MAX_CONNECTION_AGE = Duration.ofMinutes(10);

  private final Set<GuardedCall<?, ?>> openStreams = ConcurrentHashMap.newKeySet();
  private final Optional<Enabled> enabled;
  private final Optional<ServiceLoop> loop;
  private volatile Supplier<ClusterImage> map = ClusterImage::empty;
  private volatile Optional<Policy> policy = Optional.empty();
  private DeniedList denied = DeniedList.EMPTY;

  private record Enabled(Path directory, TlsFiles files, CallCheck.Port port, AuditWriter audit) {}

  private NodeSecurity() {
    enabled = Optional.empty();
    loop = Optional.empty();
  }

  private NodeSecurity(
      SecurityConfig config, CertificateRole role, String nodeId, MeterRegistry metrics)
      throws IOException {
    // A resumed session skips the trust manager and keeps the old certificate. Netty reads this
    // property once, when it first uses TLS.
    System.setProperty("jdk.tls.server.enableSessionTicketExtension", "false");
    Clock clock = Clock.systemUTC();
    DeniedList first = DeniedList.read(config.directory());
    NodeCertificate certificate = new NodeCertificate(config.directory(), role, nodeId);
    TlsFiles files = TlsFiles.open(config.directory(), certificate);
    NodeCertificate.registerExpiry(files, clock, metrics);
    AuditWriter audit = new AuditWriter(LoggerFactory.getLogger(AuditLog.LOGGER)::info, metrics);
    CallCheck.Port port =
        new CallCheck.Port(
            config.mode(),
            role == CertificateRole.CONTROL_PLANE || role == CertificateRole.REPLAYER,
            new Authenticator(certificate.cluster(), files::current, clock),
            new NamespaceIds(() -> map.get()),
            new AuditLog(clock, audit::write, metrics));
    enabled = Optional.of(new Enabled(config.directory(), files, port, audit));
    use(first);
    loop =
        Optional.of(
            ServiceLoop.named("access-recheck")
                .interval(RECHECK_INTERVAL)
                .backoff(RECHECK_INTERVAL, RECHECK_INTERVAL)
                .build(this::recheck));
  }

  /**
   * Reads the node's certificates, and starts to follow changes of them.
   *
   * @throws IOException if they are missing, invalid or not this node's
   */
  public static NodeSecurity open(
      SecurityConfig config, CertificateRole role, String nodeId, MeterRegistry metrics)
      throws IOException {
    NodeSecurity security = new NodeSecurity(config, role, nodeId, metrics);
    security.loop.orElseThrow().start();
    JdkAdvisory.ofThisJvm().ifPresent(log::warn);
    return security;
  }

  /** The node's security mode. */
  public SecurityMode mode() {
    return enabled.map(on -> on.port().mode()).orElse(SecurityMode.OFF);
  }

  /** The node's certificates; absent if security is off. */
  public Optional<TlsFiles> files() {
    return enabled.map(Enabled::files);
  }

  /** The directory with which the node's SDK clients connect; absent if they use plaintext. */
  public Optional<Path> clientDirectory() {
    return enabled.filter(on -> connectsWithTls()).map(Enabled::directory);
  }

  /** The credentials with which the node connects to other nodes. */
  public PeerCredentials credentials() {
    return connectsWithTls() ? files().get().credentials() : PeerCredentials.PLAINTEXT;
  }

  private boolean connectsWithTls() {
    return mode().compareTo(SecurityMode.PERMISSIVE) >= 0;
  }

  /**
   * Starts to follow the access policy, on the nodes that users call.
   *
   * @param clusterMap resolves namespace ids
   * @return stops following; close it before the client and the directory
   */
  public AutoCloseable followPolicy(
      ControlPlaneClient controlPlane,
      String nodeId,
      Optional<DataDirectory> data,
      Supplier<ClusterImage> clusterMap)
      throws IOException {
    map = clusterMap;
    if (!connectsWithTls() || enabled.get().port().nodesOnly()) {
      return () -> {};
    }
    Consumer<Policy> enforce = enabled.get().port().authenticator()::use;
    return new PolicyFollower(
            controlPlane, nodeId, data, enforce.andThen(used -> policy = Optional.of(used)))
        .start();
  }

  /** Gives replayers every permission on the definitions of some kinds. */
  public void allowReplayersToManage(Set<String> kinds) {
    enabled.ifPresent(on -> on.port().authenticator().allowReplayersToManage(kinds));
  }

  /** The access policy that the node enforces; absent if it has none. */
  public Optional<Policy> policy() {
    return policy;
  }

  @Override
  public NettyServerBuilder server(SocketAddress address) {
    NettyServerBuilder server = server(address, ClientAuth.OPTIONAL);
    return enabled.isEmpty()
        ? server
        : server.maxConnectionAge(MAX_CONNECTION_AGE.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Begins a server for unary calls that admits only the certificates of one node role. */
  public NettyServerBuilder serverFor(CertificateRole peers, SocketAddress address) {
    NettyServerBuilder server = server(address, ClientAuth.REQUIRE);
    return connectsWithTls()
        ? server.intercept(new PeerInterceptor(enabled.get().port(), peers))
        : server;
  }

  private NettyServerBuilder server(SocketAddress address, ClientAuth clientAuth) {
    if (enabled.isEmpty()) {
      return NettyServerBuilder.forAddress(address);
    }
    TlsFiles files = enabled.get().files();
    ServerCredentials tls =
        TlsServerCredentials.newBuilder()
            .keyManager(files.keyManager())
            .trustManager(new UnlistedAuthorities(files.trustManager()))
            .clientAuth(clientAuth)
            .build();
    return NettyServerBuilder.forAddress(
        address, mode() == SecurityMode.ENFORCE ? tls : TlsOrPlaintext.of(tls));
  }

  @Override
  public ServerInterceptor guard(List<ServerServiceDefinition> services) {
    return new AccessInterceptor(services, enabled.map(Enabled::port), openStreams);
  }

  private void recheck() throws IOException {
    try {
      use(DeniedList.read(enabled.orElseThrow().directory()));
    } finally {
      openStreams.forEach(GuardedCall::recheck);
    }
  }

  private void use(DeniedList read) {
    if (read.equals(denied)) {
      return;
    }
    Enabled on = enabled.orElseThrow();
    denied = read;
    on.port().authenticator().use(read);
    on.files().refuseServers(read::deniesServer);
    Path file = on.directory().resolve(DeniedList.FILE);
    log.info(
        "Applied the denied file: file={} entries={}",
        file,
        read.principals().size() + read.serials().size());
    if (!read.invalidLines().isEmpty()) {
      log.error(
          "Ignoring lines that are neither a principal, such as token:NAME, nor a hexadecimal"
              + " serial number: file={} lines={}",
          file,
          read.invalidLines());
    }
  }

  @Override
  public void close() {
    loop.ifPresent(ServiceLoop::close);
    files().ifPresent(TlsFiles::close);
    enabled.ifPresent(on -> on.audit().close());
  }
}
