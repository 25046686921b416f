package io.byssus.controlplane.access;

import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.RSAKey;
import io.byssus.proto.access.v1.OidcProvider;
import io.byssus.runtime.certs.TrustedCertificates;
import io.byssus.runtime.net.HttpCalls;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.text.ParseException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;

/** Fetches an OIDC provider's JSON Web Key Set over HTTPS. */
final class OidcKeyReader {
  static final String NO_KEYS = new JWKSet().toString();
  static final int MAX_BYTES = 256 * 1024;
  private static final Duration TIMEOUT = Duration.ofSeconds(4);
  private static final int MIN_RSA_BITS = 2_048;

  private OidcKeyReader() {}

  /**
   * Returns the provider's public signature keys in a fixed order, so that equal sets give equal
   * text. Redirects are not followed.
   *
   * @throws IOException with a message that contains nothing of the response's body
   */
  static String read(OidcProvider provider) throws IOException {
    return read(provider, TIMEOUT);
  }

  static String read(OidcProvider provider, Duration timeout) throws IOException {
    HttpClient.Builder http =
        HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(timeout);
    if (!provider.getKeysCa().isEmpty()) {
      http.sslContext(trusting(provider.getKeysCa()));
    }
    return publicKeys(fetch(http.build(), URI.create(provider.getKeysUrl()), timeout));
  }

  private static String fetch(HttpClient http, URI url, Duration timeout) throws IOException {
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    CompletableFuture<HttpResponse<Void>> call =
        HttpCalls.send(
            http,
            HttpRequest.newBuilder(url).build(),
            BodyHandlers.ofByteArrayConsumer(chunk -> chunk.ifPresent(part -> append(body, part))),
            timeout);
    try {
      int status = call.get().statusCode();
      if (status != 200) {
        throw new IOException(
            "the server returned the HTTP status "
                + status
                + (status / 100 == 3 ? "; redirects are not followed, so use the final URL" : ""));
      }
      return body.toString(StandardCharsets.UTF_8);
    } catch (ExecutionException e) {
      throw new IOException(reason(e.getCause(), url), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("this member is stopping", e);
    }
  }

  private static void append(ByteArrayOutputStream body, byte[] part) {
    if (body.size() + part.length > MAX_BYTES) {
      throw new IllegalStateException("the response exceeds the limit of " + MAX_BYTES + " bytes");
    }
    body.writeBytes(part);
  }

  private static String reason(Throwable failure, URI url) {
    if (failure instanceof ConnectException) {
      return "the control plane cannot connect to " + url.getAuthority();
    }
    if (failure instanceof SSLException) {
      return "TLS failed (for a private authority, use --keys-ca): " + failure.getMessage();
    }
    return Objects.requireNonNullElse(failure.getMessage(), failure.toString());
  }

  private static SSLContext trusting(String authorities) throws IOException {
    try {
      return TrustedCertificates.sslContext(authorities);
    } catch (IllegalArgumentException e) {
      throw new IOException("keys_ca does not contain PEM certificates", e);
    }
  }

  private static String publicKeys(String body) throws IOException {
    List<JWK> keys;
    try {
      keys = JWKSet.parse(body).getKeys();
    } catch (ParseException | RuntimeException e) {
      throw new IOException(
          "the response is not a JSON Web Key Set; use the jwks_uri of the provider's"
              + " /.well-known/openid-configuration");
    }
    return new JWKSet(
            keys.stream()
                .filter(OidcKeyReader::verifiesSignatures)
                .sorted(Comparator.comparing(JWK::toJSONString))
                .toList())
        .toString();
  }

  /** Anyone could sign with a key whose private part is published. */
  private static boolean verifiesSignatures(JWK key) {
    return !key.isPrivate()
        && !KeyUse.ENCRYPTION.equals(key.getKeyUse())
        && ((key instanceof RSAKey && key.size() >= MIN_RSA_BITS)
            || (key instanceof ECKey curved && Curve.P_256.equals(curved.getCurve())));
  }
}
