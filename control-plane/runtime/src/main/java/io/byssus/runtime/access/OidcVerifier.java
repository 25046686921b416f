package io.byssus.runtime.access;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import com.google.protobuf.ByteString;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSVerifier;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.crypto.RSASSAVerifier;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKMatcher;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.byssus.clustermap.tls.BearerToken;
import io.byssus.model.AccessNames;
import io.byssus.model.ApiTokens;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.access.v1.OidcProvider;
import io.byssus.runtime.quotas.UnitBucket;
import java.text.ParseException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies the tokens of one OIDC provider with one key set. Thread-safe; it never contacts the
 * provider. An error contains nothing of the token.
 *
 * <p>A signature check takes up to milliseconds of an event loop. Verified tokens are therefore
 * cached, and each peer address gets a limited rate of checks.
 */
final class OidcVerifier {
  static final int CHECKS_PER_SECOND = 20;
  static final int CHECK_BURST = 100;

  private static final Logger log = LoggerFactory.getLogger(OidcVerifier.class);
  private static final Set<JWSAlgorithm> ALGORITHMS =
      Set.of(JWSAlgorithm.RS256, JWSAlgorithm.ES256);
  private static final Set<String> TYPES =
      Set.of("jwt", "at+jwt", "application/jwt", "application/at+jwt");

  /** Applies to {@code nbf} only: a new token must work although the provider's clock is ahead. */
  private static final Duration MAX_CLOCK_SKEW = Duration.ofSeconds(60);

  private static final int MAX_CACHED_BYTES = 8 * 1024 * 1024;
  private static final int MAX_PEERS = 10_000;

  private final OidcProvider provider;
  private final Clock clock;
  private final LongSupplier nanos;
  private final List<JWK> keys;
  private final Cache<ByteString, Identity> verifiedByHash =
      CacheBuilder.newBuilder()
          .maximumWeight(MAX_CACHED_BYTES)
          .weigher((ByteString hash, Identity identity) -> estimatedBytes(identity))
          .build();
  private final LoadingCache<String, UnitBucket> checksByPeer;

  /** With a damaged key set, the verifier refuses every token. */
  OidcVerifier(OidcProvider provider, String keySet, Clock clock, LongSupplier nanos) {
    this.provider = provider;
    this.clock = clock;
    this.nanos = nanos;
    this.keys = keys(keySet);
    this.checksByPeer =
        CacheBuilder.newBuilder()
            .maximumSize(MAX_PEERS)
            .build(
                CacheLoader.from(
                    () -> new UnitBucket(CHECKS_PER_SECOND, CHECK_BURST, nanos.getAsLong())));
  }

  private static List<JWK> keys(String keySet) {
    try {
      return JWKSet.parse(keySet).getKeys();
    } catch (ParseException | RuntimeException e) {
      log.error(
          "The stored OIDC key set is unreadable, so OIDC tokens are refused; run 'byssus access"
              + " oidc' again");
      return List.of();
    }
  }

  /**
   * Returns the token's identity.
   *
   * @param rateLimitedPeer the address that an uncached check counts against
   * @throws ByssusException {@link ErrorCode#UNAUTHENTICATED} or {@link ErrorCode#OVERLOADED}
   */
  Identity verify(String token, Optional<String> rateLimitedPeer) {
    if (token.length() > BearerToken.MAX_CHARACTERS) {
      throw refused("exceeds the limit of " + BearerToken.MAX_CHARACTERS + " characters");
    }
    ByteString hash = ByteString.copyFrom(ApiTokens.hash(token));
    Identity cached = verifiedByHash.getIfPresent(hash);
    if (cached != null && cached.expiresMs() > clock.millis()) {
      return cached;
    }
    verifiedByHash.invalidate(hash);
    SignedJWT jwt;
    JWTClaimsSet claims;
    try {
      jwt = SignedJWT.parse(token);
      claims = jwt.getJWTClaimsSet();
    } catch (ParseException | RuntimeException e) {
      throw Authenticator.refused("the token is neither an API token nor a signed JSON Web Token");
    }
    // The cheap checks come first, so that an expired token does not use up its peer's rate.
    check(jwt.getHeader());
    check(claims);
    rateLimitedPeer.ifPresent(this::admit);
    checkSignature(jwt);
    Identity identity =
        new Identity(
            "oidc:" + claims.getSubject(),
            groups(claims),
            Optional.empty(),
            claims.getExpirationTime().toInstant().toEpochMilli());
    verifiedByHash.put(hash, identity);
    return identity;
  }

  private static void check(JWSHeader header) {
    if (!ALGORITHMS.contains(header.getAlgorithm())) {
      throw refused("must be signed with RS256 or ES256");
    }
    if (header.getType() != null
        && !TYPES.contains(header.getType().getType().toLowerCase(Locale.ROOT))) {
      throw refused("must have the type JWT or at+jwt, or no type");
    }
  }

  private void check(JWTClaimsSet claims) {
    if (!provider.getIssuer().equals(claims.getIssuer())) {
      throw refused("has another issuer than the one set with 'byssus access oidc'");
    }
    if (!claims.getAudience().contains(provider.getAudience())) {
      throw refused("lacks the audience set with 'byssus access oidc'");
    }
    if (claims.getSubject() == null || !AccessNames.isClaim(claims.getSubject())) {
      throw refused("must have a subject (sub) of 1 to 255 printable characters");
    }
    if (claims.getExpirationTime() == null) {
      throw refused("must have an expiry (exp)");
    }
    Instant now = clock.instant();
    if (!claims.getExpirationTime().toInstant().isAfter(now)) {
      throw refused("has expired; obtain a new one");
    }
    if (claims.getNotBeforeTime() != null
        && claims.getNotBeforeTime().toInstant().isAfter(now.plus(MAX_CLOCK_SKEW))) {
      throw refused("is not valid yet (nbf); compare the clocks of the provider and this node");
    }
  }

  private void admit(String peer) {
    UnitBucket checks = checksByPeer.getUnchecked(peer);
    synchronized (checks) {
      if (!checks.hasSome(nanos.getAsLong())) {
        throw new ByssusException(
            ErrorCode.OVERLOADED,
            "this address has presented more than "
                + CHECKS_PER_SECOND
                + " new OIDC tokens per second; retry, and reuse each token until it expires");
      }
      checks.take(1);
    }
  }

  private void checkSignature(SignedJWT jwt) {
    List<JWK> candidates =
        keys.stream().filter(JWKMatcher.forJWSHeader(jwt.getHeader())::matches).toList();
    if (candidates.isEmpty()) {
      throw refused(
          "is signed with an unknown key; the cluster fetches the provider's keys every five"
              + " minutes, and when 'byssus access oidc' sets the provider");
    }
    if (candidates.stream().noneMatch(key -> isSignedWith(jwt, key))) {
      throw refused("has an invalid signature");
    }
  }

  private static boolean isSignedWith(SignedJWT jwt, JWK key) {
    try {
      JWSVerifier verifier =
          key instanceof RSAKey rsa ? new RSASSAVerifier(rsa) : new ECDSAVerifier(key.toECKey());
      return jwt.verify(verifier);
    } catch (JOSEException e) {
      return false;
    }
  }

  /** The claim is a list of names or one name. */
  private List<String> groups(JWTClaimsSet claims) {
    String name = provider.getGroupsClaim();
    Object claim = name.isEmpty() ? null : claims.getClaim(name);
    Stream<?> groups = claim instanceof List<?> list ? list.stream() : Stream.ofNullable(claim);
    return groups
        .filter(group -> group instanceof String text && AccessNames.isClaim(text))
        .map(group -> "group:" + group)
        .distinct()
        .toList();
  }

  private static int estimatedBytes(Identity identity) {
    return 512 + identity.groups().stream().mapToInt(group -> 48 + group.length()).sum();
  }

  private static ByssusException refused(String problem) {
    return Authenticator.refused("the OIDC token " + problem);
  }
}
