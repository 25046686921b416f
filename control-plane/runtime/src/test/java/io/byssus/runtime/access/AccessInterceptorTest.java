package io.byssus.runtime.access;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.clustermap.PeerCredentials;
import io.byssus.clustermap.tls.BearerToken;
import io.byssus.clustermap.tls.CertificateRole;
import io.byssus.clustermap.tls.TlsFiles;
import io.byssus.clustermap.tls.TlsMaterial;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.GrpcErrors;
import io.byssus.proto.access.v1.AccessServiceGrpc;
import io.byssus.proto.access.v1.DescribeAccessRequest;
import io.byssus.proto.access.v1.Level;
import io.byssus.proto.admin.v1.AdminServiceGrpc;
import io.byssus.proto.admin.v1.ListNamespacesRequest;
import io.byssus.proto.admin.v1.ListNamespacesResponse;
import io.byssus.proto.kv.v1.GetRequest;
import io.byssus.proto.kv.v1.GetResponse;
import io.byssus.proto.kv.v1.KvServiceGrpc;
import io.byssus.proto.kv.v1.ScanRequest;
import io.byssus.proto.kv.v1.ScanResponse;
import io.byssus.runtime.SecurityMode;
import io.byssus.runtime.certs.Authority;
import io.grpc.Channel;
import io.grpc.ChannelCredentials;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** The rules that do not depend on a method. A system test covers the rule of every method. */
@Timeout(60)
@Tag("integration")
class AccessInterceptorTest {
  private static final Duration DAY = Duration.ofDays(1);

  @TempDir Path root;
  private final CountDownLatch scanCancelled = new CountDownLatch(1);
  private SecuredPort port;
  private Path user;

  @AfterEach
  void stop() {
    if (port != null) {
      port.close();
    }
  }

  @Test
  void aMethodWithoutARuleCannotBeServedEvenWithoutSecurity() {
    MethodDescriptor<GetRequest, GetResponse> undeclared =
        KvServiceGrpc.getGetMethod().toBuilder()
            .setFullMethodName("test.Service/Get")
            .setSchemaDescriptor(null)
            .build();
    ServerServiceDefinition service =
        ServerServiceDefinition.builder("test.Service")
            .addMethod(undeclared, (call, headers) -> null)
            .build();

    Exception error =
        assertThrows(IllegalStateException.class, () -> NodeSecurity.OFF.guard(List.of(service)));

    assertTrue(error.getMessage().endsWith("test.Service/Get is missing"), error.getMessage());
  }

  @Test
  void theResponseOfAHandlerThatMadeNoCheckIsWithheld() throws IOException {
    start(SecurityMode.ENFORCE);
    Channel channel = port.connect(port.tls(user));

    failsWith(
        ErrorCode.INTERNAL_FAULT,
        () ->
            AdminServiceGrpc.newBlockingStub(channel)
                .listNamespaces(ListNamespacesRequest.getDefaultInstance()));
  }

  @Test
  void aRemovedRoleEndsAnIdleStreamAndCancelsItsHandler() throws Exception {
    start(SecurityMode.ENFORCE);
    Iterator<ScanResponse> scan = openScan(port.connect(port.tls(user)));

    port.grant(Level.READ, "namespace/other", DAY);

    ByssusException error = failsWith(ErrorCode.PERMISSION_DENIED, scan::hasNext);
    assertEquals("read namespace/cart", error.metadata().get(GrpcErrors.PERMISSION));
    assertTrue(error.metadata().containsKey(GrpcErrors.INTERRUPTED));
    assertTrue(scanCancelled.await(10, SECONDS));
  }

  @Test
  void anExpiredTokenEndsAnIdleStreamAndDoesNotFallBackToTheCertificate() throws IOException {
    start(SecurityMode.ENFORCE);
    Channel channel =
        port.connect(port.tls(user).withToken(new BearerToken(() -> port.token, System::nanoTime)));
    Iterator<ScanResponse> scan = openScan(channel);

    port.grant(Level.READ, "namespace/cart", Duration.ZERO);

    failsWith(ErrorCode.UNAUTHENTICATED, scan::hasNext);
    ByssusException error = failsWith(ErrorCode.UNAUTHENTICATED, () -> get(channel, "cart"));
    assertFalse(error.metadata().containsKey(GrpcErrors.INTERRUPTED));
  }

  @Test
  void theDeniedFileEndsTheStreamOfAnAdminCertificate() throws IOException {
    start(SecurityMode.ENFORCE);
    Path admin = port.issue(port.authority, CertificateRole.ADMIN, "admin");
    Iterator<ScanResponse> scan = openScan(port.connect(port.tls(admin)));

    String serial = TlsMaterial.read(admin).chain().get(0).getSerialNumber().toString(16);
    Files.writeString(port.directory.resolve("denied"), serial);

    failsWith(ErrorCode.UNAUTHENTICATED, scan::hasNext);
    get(port.connect(port.tls(user)), "cart");
  }

  @Test
  void aNodeStopsCallingADeniedNode() throws IOException {
    start(SecurityMode.ENFORCE);
    Channel channel = port.connect(port.security.credentials());
    failsWith(ErrorCode.PERMISSION_DENIED, () -> get(channel, "cart"));

    Files.writeString(port.directory.resolve("denied"), "node:dispatcher");

    Awaitility.await()
        .untilAsserted(() -> failsWith(ErrorCode.NO_REPLICA, () -> get(channel, "cart")));
  }

  @Test
  void anEarlierPolicyDoesNotReplaceALaterOne() throws IOException {
    start(SecurityMode.ENFORCE);

    port.serveAnEarlierPolicy();

    assertEquals(GetResponse.getDefaultInstance(), get(port.connect(port.tls(user)), "cart"));
  }

  @Test
  void aConnectionDoesNotOutliveItsAuthority() throws IOException {
    start(SecurityMode.ENFORCE);
    Channel channel = port.connect(port.tls(user));
    get(channel, "cart");

    port.issue(Authority.create("shop"), CertificateRole.DISPATCHER, "dispatcher");
    port.security.files().orElseThrow().reload();

    failsWith(ErrorCode.UNAUTHENTICATED, () -> get(channel, "cart"));
  }

  @Test
  void aClientThatSelectsItsCertificateByIssuerLogsInAfterTheAuthorityIsReplaced()
      throws IOException {
    start(SecurityMode.ENFORCE);
    Authority next = Authority.create("shop");
    port.issue(next, CertificateRole.DISPATCHER, "dispatcher");
    port.security.files().orElseThrow().reload();
    Path renewed = port.issue(next, CertificateRole.USER, "user");

    // Like Go's, the JDK's key manager offers only a certificate of an issuer that the server
    // names.
    ChannelCredentials plain =
        TlsChannelCredentials.newBuilder()
            .trustManager(renewed.resolve(TlsMaterial.AUTHORITIES).toFile())
            .keyManager(
                renewed.resolve(TlsMaterial.CERTIFICATE).toFile(),
                renewed.resolve(TlsMaterial.KEY).toFile())
            .build();

    get(port.connect(PeerCredentials.tls(plain, () -> "constant")), "cart");
  }

  @Test
  void aMismatchedKeyOrAnotherNodesCertificateIsNotLoaded() throws IOException {
    start(SecurityMode.ENFORCE);
    TlsFiles files = port.security.files().orElseThrow();
    TlsMaterial before = files.current();
    Path other = port.issue(port.authority, CertificateRole.DISPATCHER, "other");

    for (String file : List.of(TlsMaterial.CERTIFICATE, TlsMaterial.KEY)) {
      Files.copy(
          other.resolve(file), port.directory.resolve(file), StandardCopyOption.REPLACE_EXISTING);
      files.reload();
      assertEquals(before, files.current());
    }
    get(port.connect(port.tls(user)), "cart");
  }

  @Test
  void permissiveModeCountsWhatItWouldDenyAndStillProtectsThePolicy() throws IOException {
    start(SecurityMode.PERMISSIVE);
    Channel plaintext = port.connect(PeerCredentials.PLAINTEXT);
    Channel tls = port.connect(port.tls(user));

    get(tls, "cart");
    get(tls, "other");
    get(plaintext, "cart");

    assertEquals(2, port.metrics.counter("byssus.access.denials").count());
    failsWith(ErrorCode.UNAUTHENTICATED, () -> describeAccess(plaintext));
    failsWith(ErrorCode.PERMISSION_DENIED, () -> describeAccess(tls));
  }

  private void start(SecurityMode mode) throws IOException {
    port =
        new SecuredPort(
            root,
            mode,
            new Kv(),
            new Forgetful(),
            new AccessServiceGrpc.AccessServiceImplBase() {});
    user = port.issue(port.authority, CertificateRole.USER, "user");
    port.grant(Level.READ, "namespace/cart", DAY);
  }

  private static GetResponse get(Channel channel, String namespace) {
    return KvServiceGrpc.newBlockingStub(channel)
        .get(GetRequest.newBuilder().setNamespace(namespace).build());
  }

  private static void describeAccess(Channel channel) {
    AccessServiceGrpc.newBlockingStub(channel)
        .describeAccess(DescribeAccessRequest.getDefaultInstance());
  }

  private static Iterator<ScanResponse> openScan(Channel channel) {
    Iterator<ScanResponse> scan =
        KvServiceGrpc.newBlockingStub(channel)
            .scan(ScanRequest.newBuilder().setNamespace("cart").build());
    scan.next();
    return scan;
  }

  private static ByssusException failsWith(ErrorCode code, Executable call) {
    ByssusException error =
        GrpcErrors.fromGrpc(assertThrows(StatusRuntimeException.class, call), ErrorCode.NO_REPLICA);
    assertEquals(code, error.code(), error.getMessage());
    return error;
  }

  private final class Kv extends KvServiceGrpc.KvServiceImplBase {
    @Override
    public void get(GetRequest request, StreamObserver<GetResponse> response) {
      response.onNext(GetResponse.getDefaultInstance());
      response.onCompleted();
    }

    @Override
    public void scan(ScanRequest request, StreamObserver<ScanResponse> responses) {
      ((ServerCallStreamObserver<?>) responses).setOnCancelHandler(scanCancelled::countDown);
      responses.onNext(ScanResponse.getDefaultInstance());
    }
  }

  private static final class Forgetful extends AdminServiceGrpc.AdminServiceImplBase {
    @Override
    public void listNamespaces(
        ListNamespacesRequest request, StreamObserver<ListNamespacesResponse> response) {
      response.onNext(ListNamespacesResponse.getDefaultInstance());
      response.onCompleted();
    }
  }
}
