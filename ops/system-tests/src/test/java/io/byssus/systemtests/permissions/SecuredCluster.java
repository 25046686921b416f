package io.byssus.systemtests.permissions;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.byssus.client.ByssusClient;
import io.byssus.cluster.LocalCluster;
import io.byssus.cluster.LocalClusterConfig;
import io.byssus.cluster.NodeRole;
import io.byssus.clustermap.PeerChannel;
import io.byssus.clustermap.PeerCredentials;
import io.byssus.clustermap.Threads;
import io.byssus.clustermap.tls.CertificateRole;
import io.byssus.clustermap.tls.TlsFiles;
import io.byssus.model.ApiTokens;
import io.byssus.model.CallHeaders;
import io.byssus.model.Limits;
import io.byssus.proto.access.v1.ApplyRolesRequest;
import io.byssus.proto.access.v1.CreateTokenRequest;
import io.byssus.proto.access.v1.Level;
import io.byssus.proto.access.v1.Role;
import io.byssus.runtime.SecurityMode;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.awaitility.Awaitility;

/** A local cluster that enforces security, with the resources that {@link RpcTable} names. */
final class SecuredCluster implements AutoCloseable {
  static final List<String> PORTS = List.of("dispatcher", "server", "control-plane", "replayer");

  /** The dispatcher's HTTP port, which {@link #channel} accepts like one of {@link #PORTS}. */
  static final String HTTP = "http";

  static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** The names of the credentials that have no certificate. */
  static final String PLAINTEXT = "plaintext";

  static final String NO_CERTIFICATE = "no-certificate";

  static final String ADMIN = "admin/root";

  /** Each change waits for the nodes on a thread of the control plane. */
  private static final int CONCURRENT_CHANGES = 16;

  final List<Throwable> faults = new CopyOnWriteArrayList<>();
  final ByssusClient admin;

  private final Path directory;
  private final LocalCluster cluster;
  private final Map<String, TlsFiles> certificates = new HashMap<>();
  private final Map<String, ManagedChannel> channels = new HashMap<>();
  private final Map<String, Channel> httpChannels = new HashMap<>();
  private final ExecutorService httpReaders = Threads.perTask("http-reader");

  SecuredCluster(Path directory) throws IOException, InterruptedException {
    this.directory = directory;
    LocalClusterConfig config =
        new LocalClusterConfig(directory.resolve("data"), OptionalInt.of(1), OptionalInt.of(1), 0);
    cluster =
        LocalCluster.start(
            config.withSecurity(SecurityMode.ENFORCE).withHttpPort(0), step -> {}, faults::add);
    admin =
        ByssusClient.builder().endpoints(cluster.endpoint()).tls(cluster.adminDirectory()).build();
  }

  /** Creates the namespace with id 1, a signal with operation 1, and a merge queue. */
  void createResources() {
    assertEquals(1, admin.admin().createNamespace("target").id());
    // No worker runs, so nothing connects to the repository.
    admin
        .definitions()
        .apply(
            """
            apiVersion: byssus/v1
            kind: Signal
            metadata: {name: target-pages}
            spec: {topic: target-events, partitions: 1}
            ---
            apiVersion: byssus/v1
            kind: MergeQueue
            metadata: {name: target-queue}
            spec: {repository: "https://%s/none.git", checks: [{name: build, command: "true"}]}
            """
                .formatted(cluster.endpoint()));
    // The signal is served only after its topic exists.
    Channel dispatcher = channel("dispatcher", ADMIN);
    call(dispatcher, "SignalService/SendEvents", "topic: 'target-events' events: '{}'");
    Reply started =
        call(
            dispatcher,
            "OperationService/StartOperation",
            """
            kind: "verify" definition_kind: "Signal" definition_name: "target-pages"
            arguments {key: "partition_key" value: "private-key"}\
            """);
    assertTrue(started.text().startsWith("operation { id: 1 "), started.text());
  }

  /**
   * Creates a token and a role for each entry, and waits until all nodes enforce them.
   *
   * @param grants each as LEVEL RESOURCE, by the name of the token
   * @return the tokens, by name
   */
  Map<String, String> createTokens(Map<String, List<String>> grants) {
    Map<String, String> tokens = new HashMap<>();
    ApplyRolesRequest.Builder roles = ApplyRolesRequest.newBuilder();
    List<CompletableFuture<Reply>> changes = new ArrayList<>();
    grants.forEach(
        (name, granted) -> {
          String token = ApiTokens.generate(new SecureRandom());
          tokens.put(name, token);
          changes.add(
              change(
                  "CreateToken",
                  CreateTokenRequest.newBuilder()
                      .setName(name)
                      .setId(ApiTokens.id(token).orElseThrow())
                      .setSha256(ByteString.copyFrom(ApiTokens.hash(token)))
                      .build()));
          if (changes.size() % CONCURRENT_CHANGES == 0) {
            changes.forEach(CompletableFuture::join);
          }
          if (!granted.isEmpty()) {
            roles.addRoles(role(name, granted));
          }
        });
    changes.add(change("ApplyRoles", roles.build()));
    changes.forEach(change -> assertEquals(Optional.empty(), change.join().error()));
    Awaitility.await()
        .atMost(TIMEOUT)
        .pollDelay(Duration.ZERO)
        .until(() -> admin.access().applyRoles().unconfirmedNodes().isEmpty());
    return tokens;
  }

  private static Role role(String name, List<String> grants) {
    Role.Builder role = Role.newBuilder().setName(name).addMembers("token:" + name);
    for (String grant : grants) {
      String[] words = grant.split(" ", -1);
      role.addGrantsBuilder()
          .setLevel(Level.valueOf(words[0].toUpperCase(Locale.ROOT)))
          .setResource(words[1]);
    }
    return role.build();
  }

  private CompletableFuture<Reply> change(String method, Message request) {
    return RpcTable.of("AccessService/" + method)
        .call(channel("dispatcher", ADMIN), List.of(request.toByteString()), TIMEOUT);
  }

  /**
   * A connection that stays open until the cluster is closed.
   *
   * @param certificate ROLE/NAME, {@link #NO_CERTIFICATE} or {@link #PLAINTEXT}
   */
  Channel channel(String port, String certificate) {
    if (port.equals(HTTP)) {
      return httpChannels.computeIfAbsent(certificate, this::httpChannel);
    }
    NodeRole role = NodeRole.valueOf(port.toUpperCase(Locale.ROOT).replace('-', '_'));
    return channels.computeIfAbsent(
        port + " " + certificate,
        absent ->
            PeerChannel.open(
                cluster.addresses(role).get(0),
                certificate.equals(PLAINTEXT)
                    ? PeerCredentials.PLAINTEXT
                    : certificates.computeIfAbsent(certificate, this::issue).credentials(),
                settings -> settings.maxInboundMessageSize(Limits.MAX_GRPC_MESSAGE_BYTES)));
  }

  private Channel httpChannel(String certificate) {
    HttpClient.Builder client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
    if (certificate.equals(PLAINTEXT)) {
      String url = cluster.httpUrl().replace("https:", "http:");
      return new ConnectChannel(client.build(), url, httpReaders);
    }
    TlsFiles files = certificates.computeIfAbsent(certificate, this::issue);
    try {
      SSLContext tls = SSLContext.getInstance("TLS");
      tls.init(
          new KeyManager[] {files.keyManager()}, new TrustManager[] {files.trustManager()}, null);
      return new ConnectChannel(client.sslContext(tls).build(), cluster.httpUrl(), httpReaders);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  private TlsFiles issue(String certificate) {
    Path folder = directory.resolve(certificate);
    try {
      if (certificate.equals(NO_CERTIFICATE)) {
        cluster.security().certificates().authority().writeTrust(folder);
      } else {
        String[] name = certificate.split("/", -1);
        CertificateRole role = CertificateRole.named(name[0]).orElseThrow();
        List<String> hosts = role.isNode() ? List.of("127.0.0.1") : List.of();
        cluster
            .security()
            .certificates()
            .authority()
            .issue(folder, role, name[1], hosts, Duration.ofDays(1));
      }
      return TlsFiles.open(folder, files -> {});
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static Channel withHeader(Channel channel, Metadata.Key<String> name, String value) {
    Metadata headers = new Metadata();
    headers.put(name, value);
    return ClientInterceptors.intercept(
        channel, MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  static Channel withToken(Channel channel, String token) {
    return withHeader(channel, CallHeaders.AUTHORIZATION, "Bearer " + token);
  }

  /** Calls a method of {@link RpcTable#of} with requests in Protobuf's text format. */
  static Reply call(Channel channel, String method, String... requests) {
    Rpc rpc = RpcTable.of(method);
    List<ByteString> bytes =
        Stream.of(requests).map(text -> rpc.request(text).toByteString()).toList();
    return rpc.call(channel, bytes, TIMEOUT).join();
  }

  @Override
  public void close() {
    channels.values().forEach(ManagedChannel::shutdownNow);
    certificates.values().forEach(TlsFiles::close);
    httpReaders.shutdownNow();
    admin.close();
    cluster.close();
  }
}
