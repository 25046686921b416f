package io.byssus.runtime.access;

import io.byssus.clustermap.tls.CertificateName;
import io.byssus.clustermap.tls.TlsMaterial;
import io.byssus.model.ApiTokens;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.internal.v1.Policy;
import io.byssus.proto.internal.v1.StoredToken;
import java.security.MessageDigest;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/** Verifies credentials against the current certificates, policy and {@code denied} file. */
final class Authenticator {
  private static final String BEARER = "Bearer ";
  private static final String SESSION_KEY = "byssus.verified";

  private final String cluster;
  private final Supplier<TlsMaterial> tls;
  private final Clock clock;
  private volatile Optional<AccessPolicy> policy = Optional.empty();
  private volatile AccessPolicy withoutRoles = AccessPolicy.EMPTY;
  private Set<String> replayerKinds = Set.of();
  private volatile Optional<OidcVerifier> oidc = Optional.empty();
  private volatile DeniedList denied = DeniedList.EMPTY;

  /** A connection outlives a reload, so its chain is verified once for each set of authorities. */
  private record Verified(TlsMaterial against, List<X509Certificate> chain, Identity identity) {}

  /**
   * @param cluster the trust domain of this node's own certificate
   */
  Authenticator(String cluster, Supplier<TlsMaterial> tls, Clock clock) {
    this.cluster = cluster;
    this.tls = tls;
    this.clock = clock;
  }

  AccessPolicy policy() {
    return policy.orElse(withoutRoles);
  }

  synchronized void use(Policy next) {
    Policy before = policy().stored();
    if (!next.getOidc().equals(before.getOidc())
        || !next.getOidcKeys().equals(before.getOidcKeys())) {
      oidc =
          next.hasOidc()
              ? Optional.of(
                  new OidcVerifier(next.getOidc(), next.getOidcKeys(), clock, System::nanoTime))
              : Optional.empty();
    }
    policy = Optional.of(new AccessPolicy(next, replayerKinds));
  }

  synchronized void allowReplayersToManage(Set<String> kinds) {
    replayerKinds = kinds;
    withoutRoles = new AccessPolicy(Policy.getDefaultInstance(), kinds);
    policy = policy.map(current -> new AccessPolicy(current.stored(), kinds));
  }

  void use(DeniedList next) {
    denied = next;
  }

  /**
   * A token takes precedence over a certificate, and an invalid token never falls back to it.
   *
   * @param again whether these credentials were accepted before, which exempts them from rate
   *     limits
   * @throws ByssusException {@link ErrorCode#UNAUTHENTICATED}, or a retryable error
   */
  Identity authenticate(Credentials credentials, boolean again) {
    SSLSession session =
        credentials.session().orElseThrow(() -> refused("the connection does not use TLS"));
    Identity identity =
        credentials.authorization().isPresent()
            ? ofToken(credentials, again)
            : ofCertificate(session);
    if (identity.expiresMs() <= clock.millis()) {
      throw refused(
          "the credentials of "
              + identity.principal()
              + " expired at "
              + Instant.ofEpochMilli(identity.expiresMs())
              + "; obtain new ones");
    }
    if (denied.denies(identity)) {
      throw refused(identity.principal() + " is listed in this node's 'denied' file");
    }
    return identity;
  }

  private Identity ofToken(Credentials credentials, boolean again) {
    String header = credentials.authorization().orElseThrow();
    if (!header.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
      throw refused("the authorization header must have the form 'Bearer TOKEN'");
    }
    if (policy.isEmpty()) {
      // Retryable: the node has just started, and the token may well be valid.
      throw new ByssusException(
          ErrorCode.CONTROL_PLANE_UNAVAILABLE,
          "this node cannot verify tokens until it has received the access policy from the control"
              + " plane; retry, or use an admin certificate");
    }
    String token = header.substring(BEARER.length()).strip();
    if (token.startsWith(ApiTokens.PREFIX)) {
      return ofApiToken(token);
    }
    return oidc.orElseThrow(
            () -> refused("the token is not an API token, and the cluster has no OIDC provider"))
        .verify(token, again ? Optional.empty() : Optional.of(credentials.peerHost()));
  }

  private Identity ofApiToken(String token) {
    StoredToken stored =
        ApiTokens.id(token)
            .flatMap(policy()::token)
            .filter(
                known ->
                    MessageDigest.isEqual(known.getSha256().toByteArray(), ApiTokens.hash(token)))
            .orElseThrow(
                () ->
                    refused(
                        "the API token is unknown or revoked; an administrator can create one with"
                            + " 'byssus token create'"));
    return new Identity(
        "token:" + stored.getToken().getName(),
        List.of(),
        Optional.empty(),
        stored.getToken().getExpiresMs());
  }

  private Identity ofCertificate(SSLSession session) {
    TlsMaterial material = tls.get();
    Verified verified = (Verified) session.getValue(SESSION_KEY);
    if (verified == null || verified.against() != material) {
      verified = verify(session, material);
      session.putValue(SESSION_KEY, verified);
    }
    if (denied.deniesSerial(verified.chain())) {
      throw refused(
          "the certificate of "
              + verified.identity().principal()
              + " is listed in this node's 'denied' file");
    }
    return verified.identity();
  }

  private Verified verify(SSLSession session, TlsMaterial material) {
    try {
      List<X509Certificate> chain =
          Arrays.stream(session.getPeerCertificates()).map(X509Certificate.class::cast).toList();
      material.verifyClient(chain);
      CertificateName name = CertificateName.of(chain.get(0));
      if (!name.cluster().equals(cluster)) {
        throw refused("the certificate " + name + " is not for the cluster " + cluster);
      }
      long expires = chain.stream().mapToLong(c -> c.getNotAfter().getTime()).min().orElseThrow();
      return new Verified(
          material, chain, new Identity(name.principal(), List.of(), Optional.of(name), expires));
    } catch (SSLPeerUnverifiedException e) {
      throw refused(
          "the call has neither a token nor a client certificate; supply one of them (over HTTP, a"
              + " bearer token)");
    } catch (CertificateException e) {
      throw refused(
          "the client certificate is not accepted; it must be unexpired, include its intermediates,"
              + " and come from an authority in this node's ca.crt: "
              + e.getMessage());
    }
  }

  static ByssusException refused(String reason) {
    return new ByssusException(ErrorCode.UNAUTHENTICATED, reason);
  }
}
