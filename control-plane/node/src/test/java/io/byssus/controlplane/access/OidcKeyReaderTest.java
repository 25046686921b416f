package io.byssus.controlplane.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.jwk.gen.OctetSequenceKeyGenerator;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import io.byssus.proto.access.v1.OidcProvider;
import io.byssus.testkit.FakeKeyServer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
final class OidcKeyReaderTest {
  /** Long enough for the first handshake of a busy machine. */
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private static FakeKeyServer server;
  private static OidcProvider provider;

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    server = new FakeKeyServer(folder);
    provider =
        OidcProvider.newBuilder().setKeysUrl(server.url()).setKeysCa(server.certificate()).build();
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static String read(JWK... keys) throws IOException {
    server.respond(200, new JWKSet(List.of(keys)).toString(false));
    return OidcKeyReader.read(provider, TIMEOUT);
  }

  private static void assertFails(String reason, OidcProvider from, Duration timeout) {
    String message =
        assertThrows(IOException.class, () -> OidcKeyReader.read(from, timeout)).getMessage();
    assertTrue(message.contains(reason) && !message.contains("marker"), message);
  }

  private static ECKeyGenerator curved() {
    return new ECKeyGenerator(Curve.P_256);
  }

  @Test
  void keepsOnlyPublicSignatureKeysInAFixedOrder() throws Exception {
    JWK first = curved().generate().toPublicJWK();
    JWK second = curved().generate().toPublicJWK();
    String both = read(first, second);

    assertEquals(Set.of(first, second), Set.copyOf(JWKSet.parse(both).getKeys()));
    assertEquals(both, read(second, first));
    assertEquals(
        OidcKeyReader.NO_KEYS,
        read(
            curved().generate(),
            curved().keyUse(KeyUse.ENCRYPTION).generate().toPublicJWK(),
            new RSAKeyGenerator(1_024, true).generate().toPublicJWK(),
            new OctetSequenceKeyGenerator(256).generate()));
  }

  @Test
  void refusesErrorsRedirectsAndOtherContent() {
    server.respond(503, "marker");
    assertFails("HTTP status 503", provider, TIMEOUT);
    server.respond(302, "marker");
    assertFails("redirects are not followed", provider, TIMEOUT);
    server.respond(200, "<html>marker");
    assertFails("not a JSON Web Key Set", provider, TIMEOUT);
  }

  @Test
  void limitsTheSizeAndTheTime() {
    server.respond(200, " ".repeat(OidcKeyReader.MAX_BYTES) + OidcKeyReader.NO_KEYS);
    assertFails("exceeds the limit", provider, TIMEOUT);
    server.stall();
    assertFails("did not respond within", provider, Duration.ofMillis(300));
  }

  @Test
  void verifiesTheServersCertificateAndName() {
    server.respond(200, OidcKeyReader.NO_KEYS);
    assertFails("--keys-ca", provider.toBuilder().clearKeysCa().build(), TIMEOUT);
    assertFails("PEM certificates", provider.toBuilder().setKeysCa("marker").build(), TIMEOUT);
    String otherName = server.url().replace("127.0.0.1", "localhost");
    assertFails("TLS failed", provider.toBuilder().setKeysUrl(otherName).build(), TIMEOUT);
  }
}
