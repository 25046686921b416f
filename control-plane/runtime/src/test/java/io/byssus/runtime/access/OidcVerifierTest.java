package io.byssus.runtime.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jose.util.Base64URL;
import io.byssus.clustermap.tls.BearerToken;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.access.v1.OidcProvider;
import io.byssus.testkit.RandomRuns;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class OidcVerifierTest {
  private static final Instant START = Instant.ofEpochSecond(1_800_000_000);
  private static final Optional<String> PEER = Optional.of("192.0.2.1");
  private static final OidcProvider PROVIDER =
      OidcProvider.newBuilder()
          .setIssuer("https://login.test")
          .setAudience("byssus")
          .setGroupsClaim("groups")
          .build();

  private static RSAKey rsa;
  private static ECKey curved;

  private Duration elapsed = Duration.ZERO;
  private final OidcVerifier verifier = verifier(new JWKSet(List.of(rsa, curved)).toString());

  @BeforeAll
  static void generateKeys() throws JOSEException {
    rsa = new RSAKeyGenerator(2_048).keyID("rsa").generate();
    curved = new ECKeyGenerator(Curve.P_256).keyID("ec").generate();
  }

  private OidcVerifier verifier(String keys) {
    InstantSource time = () -> START.plus(elapsed);
    return new OidcVerifier(PROVIDER, keys, time.withZone(ZoneOffset.UTC), () -> elapsed.toNanos());
  }

  /** Valid claims, with pairs of a name and a value added; null removes a claim. */
  private static Payload claims(Object... changes) {
    Map<String, Object> claims =
        new HashMap<>(
            Map.of(
                "iss", "https://login.test", "aud", "byssus", "sub", "ana", "exp", seconds(600)));
    for (int i = 0; i < changes.length; i += 2) {
      claims.put((String) changes[i], changes[i + 1]);
    }
    claims.values().removeIf(Objects::isNull);
    return new Payload(claims);
  }

  private static long seconds(long afterStart) {
    return START.getEpochSecond() + afterStart;
  }

  private static String sign(JWSHeader.Builder header, Payload claims, JWSSigner signer)
      throws JOSEException {
    JWSObject token = new JWSObject(header.build(), claims);
    token.sign(signer);
    return token.serialize();
  }

  private static JWSHeader.Builder header(JWSAlgorithm algorithm) {
    return new JWSHeader.Builder(algorithm);
  }

  private static String token(Object... changes) throws JOSEException {
    return sign(header(JWSAlgorithm.ES256).keyID("ec"), claims(changes), new ECDSASigner(curved));
  }

  private void assertRefused(String reason, String token) {
    ByssusException error = assertThrows(ByssusException.class, () -> verifier.verify(token, PEER));
    assertEquals(ErrorCode.UNAUTHENTICATED, error.code());
    assertTrue(error.getMessage().contains(reason), error.getMessage());
    assertFalse(error.getMessage().contains("marker"), error.getMessage());
    assertNull(error.getCause());
  }

  @Test
  void acceptsBothAlgorithmsAndTheTypesOfIdAndAccessTokens() throws JOSEException {
    Identity ana = new Identity("oidc:ana", List.of(), Optional.empty(), seconds(600) * 1_000);
    assertEquals(ana, verifier.verify(token("aud", List.of("other", "byssus")), PEER));
    for (String type : List.of("JWT", "at+jwt", "application/at+JWT")) {
      var header = header(JWSAlgorithm.RS256).type(new JOSEObjectType(type));
      assertEquals(ana, verifier.verify(sign(header, claims(), new RSASSASigner(rsa)), PEER));
    }
  }

  @Test
  void readsGroupsFromAListOrAString() throws JOSEException {
    assertEquals(
        List.of("group:shop", "group:ops"),
        verifier.verify(token("groups", List.of("shop", 7, "", "ops")), PEER).groups());
    assertEquals(List.of("group:shop"), verifier.verify(token("groups", "shop"), PEER).groups());
    assertEquals(List.of(), verifier.verify(token("roles", "shop"), PEER).groups());
  }

  @Test
  void refusesAWrongOrMissingClaim() throws JOSEException {
    assertRefused("audience", token("aud", "marker"));
    assertRefused("audience", token("aud", null));
    assertRefused("issuer", token("iss", "https://login.test/marker"));
    assertRefused("issuer", token("iss", null));
    assertRefused("subject", token("sub", null));
    assertRefused("subject", token("sub", "marker\n"));
    assertRefused("expiry", token("exp", null));
    assertRefused("expired", token("exp", seconds(0)));
    assertRefused("not valid yet", token("nbf", seconds(61)));
    assertEquals("oidc:ana", verifier.verify(token("nbf", seconds(60)), PEER).principal());
  }

  @Test
  void refusesOtherAlgorithmsAndTypes() throws JOSEException {
    assertRefused(
        "RS256 or ES256", sign(header(JWSAlgorithm.RS512), claims(), new RSASSASigner(rsa)));
    MACSigner publicKeyAsSecret = new MACSigner(rsa.toPublicKey().getEncoded());
    assertRefused("RS256 or ES256", sign(header(JWSAlgorithm.HS256), claims(), publicKeyAsSecret));
    assertRefused(
        "signed", Base64URL.encode("{\"alg\":\"none\"}") + "." + claims().toBase64URL() + ".");
    var logout = header(JWSAlgorithm.ES256).type(new JOSEObjectType("marker+jwt"));
    assertRefused("type", sign(logout, claims(), new ECDSASigner(curved)));
  }

  @Test
  void refusesOtherKeysAndChangedClaims() throws JOSEException {
    ECKey other = new ECKeyGenerator(Curve.P_256).generate();
    assertRefused(
        "unknown key",
        sign(header(JWSAlgorithm.ES256).keyID("marker"), claims(), new ECDSASigner(other)));
    assertRefused(
        "invalid signature",
        sign(
            header(JWSAlgorithm.ES256).jwk(other.toPublicJWK()), claims(), new ECDSASigner(other)));
    String[] parts = token().split("\\.", -1);
    assertRefused(
        "invalid signature",
        parts[0] + "." + claims("sub", "marker").toBase64URL() + "." + parts[2]);
    assertRefused(
        "invalid signature", parts[0] + "." + parts[1] + "." + Base64URL.encode(new byte[64]));
  }

  @Test
  void refusesLongAndDeeplyNestedTokens() throws JOSEException {
    assertRefused("limit", token("marker", "x".repeat(BearerToken.MAX_CHARACTERS)));
    assertRefused("neither", Base64URL.encode("{\"a\":" + "[".repeat(9_000)) + ".e30.marker");
  }

  @Test
  void aCachedTokenEndsAtItsExpiry() throws JOSEException {
    String token = token();
    assertSame(verifier.verify(token, PEER), verifier.verify(token, PEER));
    elapsed = Duration.ofSeconds(600);
    assertRefused("expired", token);
  }

  @Test
  void limitsTheUncachedChecksOfEachPeer() throws JOSEException {
    String cached = token();
    verifier.verify(cached, PEER);
    String unknown =
        sign(header(JWSAlgorithm.ES256).keyID("old"), claims(), new ECDSASigner(curved));
    for (int i = 1; i < OidcVerifier.CHECK_BURST; i++) {
      assertRefused("unknown key", unknown);
    }
    String fresh = token("jti", "1");

    assertEquals(
        ErrorCode.OVERLOADED,
        assertThrows(ByssusException.class, () -> verifier.verify(fresh, PEER)).code());
    assertRefused("expired", token("exp", seconds(0)));
    verifier.verify(cached, PEER);
    verifier.verify(token("jti", "2"), Optional.of("192.0.2.2"));
    verifier.verify(token("jti", "3"), Optional.empty());
    elapsed = Duration.ofMillis(100);
    verifier.verify(fresh, PEER);
  }

  @Test
  void aDamagedKeySetRefusesEveryToken() throws JOSEException {
    String token = token();
    for (String keys :
        List.of("", "null", "{}", "{\"keys\":[null]}", "{\"keys\":[{\"kty\":\"EC\"}]}")) {
      OidcVerifier damaged = verifier(keys);
      assertEquals(
          ErrorCode.UNAUTHENTICATED,
          assertThrows(ByssusException.class, () -> damaged.verify(token, PEER)).code());
    }
  }

  @Test
  @Tag("random")
  void aCorruptedTokenIsRefusedOrKeepsItsIdentity() throws JOSEException {
    String token = token("groups", List.of("shop"), "nbf", seconds(0));
    Identity identity = verifier.verify(token, PEER);
    RandomRuns.of("OIDC tokens", 2, 200)
        .run(
            seed -> {
              RandomGenerator random = seed.random();
              for (int i = 0; i < 100; i++) {
                try {
                  assertEquals(
                      identity, verifier.verify(corrupted(token, random), Optional.empty()));
                } catch (ByssusException e) {
                  assertEquals(ErrorCode.UNAUTHENTICATED, e.code());
                }
              }
            });
  }

  private static String corrupted(String token, RandomGenerator random) {
    List<String> pieces =
        List.of(
            "",
            "null",
            "[",
            "{",
            "\"",
            ",",
            ".",
            "-",
            "9999999999999999999",
            "e999",
            "\\u0000",
            "\"crit\":[\"b64\"],\"b64\":false,",
            "\"jwk\":{},",
            "\"x5c\":[7],");
    String[] parts = token.split("\\.", -1);
    int part = random.nextInt(parts.length);
    boolean decoded = part < 2 && random.nextInt(4) > 0;
    StringBuilder text =
        new StringBuilder(decoded ? new Base64URL(parts[part]).decodeToString() : parts[part]);
    int at = random.nextInt(4) == 0 ? 1 : random.nextInt(text.length());
    text.replace(
        at,
        at + (random.nextBoolean() ? 0 : random.nextInt(12)),
        pieces.get(random.nextInt(pieces.size())));
    parts[part] = decoded ? Base64URL.encode(text.toString()).toString() : text.toString();
    return String.join(".", parts);
  }
}
