package io.byssus.dispatcher.http;

import static io.byssus.dispatcher.http.ConnectProtocolTest.assertStarts;
import static io.byssus.dispatcher.http.HttpFixture.GET;
import static io.byssus.dispatcher.http.HttpFixture.accepted;
import static io.byssus.dispatcher.http.HttpFixture.await;
import static io.byssus.dispatcher.http.HttpFixture.request;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.byssus.clustermap.tls.CertificateRole;
import io.byssus.runtime.SecurityConfig;
import io.byssus.runtime.SecurityMode;
import io.byssus.runtime.access.NodeSecurity;
import io.byssus.runtime.certs.Authority;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The port of a dispatcher with certificates. EveryRpcTest covers tokens and permissions. */
@Tag("integration")
final class HttpsTest {
  private final Authority authority = Authority.create("test");

  @TempDir private Path folder;
  private NodeSecurity security;
  private HttpFixture server;

  private void start(SecurityMode mode, Duration clientTimeout) throws IOException {
    issue();
    security =
        NodeSecurity.open(
            new SecurityConfig(folder, mode, false),
            CertificateRole.DISPATCHER,
            "d",
            new SimpleMeterRegistry());
    server = new HttpFixture(new PortLimits(64, 64 << 20, clientTimeout), 100, security);
  }

  private BigInteger issue() throws IOException {
    return authority
        .issue(folder, CertificateRole.DISPATCHER, "d", List.of("127.0.0.1"), Duration.ofDays(1))
        .getSerialNumber();
  }

  @AfterEach
  void stop() throws IOException {
    server.close();
    security.close();
  }

  /** Offers the dispatcher's own certificate, which gRPC would accept as a node's. */
  private SSLSocket tls() throws IOException, GeneralSecurityException {
    KeyStore authorities = KeyStore.getInstance("PKCS12");
    authorities.load(null, null);
    authorities.setCertificateEntry("ca", authority.certificate());
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(authorities);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(
        new KeyManager[] {security.files().orElseThrow().keyManager()},
        trust.getTrustManagers(),
        null);
    return (SSLSocket) context.getSocketFactory().createSocket();
  }

  @Test
  void enforceRequiresTlsAndATokenAndUsesARenewedCertificate() throws Exception {
    start(SecurityMode.ENFORCE, Duration.ofMinutes(1));
    BigInteger renewed = issue();
    security.files().orElseThrow().reload();
    SSLSocket tls = tls();
    HttpSocket socket = server.connect(tls);

    assertStarts("401 unauthenticated: this port requires TLS", server.get("a").error());
    assertEquals(401, server.send("GET", "/", new byte[0]).status());
    assertEquals(200, socket.send("GET", "/", new byte[0]).read().status());
    assertStarts(
        "401 unauthenticated: the call has neither a token",
        socket.send("POST", GET, request("a")).read().error());
    assertEquals(0, server.started.get());
    assertEquals(
        renewed, ((X509Certificate) tls.getSession().getPeerCertificates()[0]).getSerialNumber());
  }

  @Test
  void permissiveAcceptsBothProtocolsAndDisconnectsAStalledTlsClient() throws Exception {
    start(SecurityMode.PERMISSIVE, Duration.ofMillis(500));
    accepted(() -> server.connect().send("POST", GET, request("a")));

    byte[] flood = HttpSocket.envelope(0, request("flood"));
    accepted(() -> server.connect(tls()).send("POST", HttpFixture.SCAN, flood));

    await(() -> server.cancelled.get() == 1);
    assertNotEquals(0, server.flooded.get());
  }
}
