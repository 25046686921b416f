package io.byssus.client.calls;

import io.byssus.clustermap.PeerCredentials;
import io.byssus.clustermap.tls.BearerToken;
import io.byssus.clustermap.tls.TlsFiles;
import io.byssus.model.ErrorCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** A client's certificates and token, and the failures that concern them. */
public final class ClientSecurity implements AutoCloseable {
  private final PeerCredentials credentials;
  private final Optional<TlsFiles> files;
  private final Optional<BearerToken> token;
  private final List<String> endpoints;
  private final Set<String> mismatched = ConcurrentHashMap.newKeySet();
  private volatile boolean everAnswered;

  private ClientSecurity(
      List<String> endpoints,
      PeerCredentials credentials,
      Optional<TlsFiles> files,
      Optional<BearerToken> token) {
    this.credentials = credentials;
    this.endpoints = List.copyOf(endpoints);
    this.files = files;
    this.token = token;
  }

  /** No encryption and no identity. */
  public static ClientSecurity plaintext(List<String> endpoints) {
    return new ClientSecurity(
        endpoints, PeerCredentials.PLAINTEXT, Optional.empty(), Optional.empty());
  }

  /**
   * Reads the certificates, and starts to follow changes of them.
   *
   * @param directory empty for the JVM's trusted authorities
   * @throws IllegalArgumentException if the directory's files are missing or invalid
   */
  public static ClientSecurity tls(
      List<String> endpoints,
      Optional<Path> directory,
      Optional<Supplier<String>> token,
      LongSupplier nanoTime) {
    Optional<TlsFiles> files = directory.map(ClientSecurity::open);
    PeerCredentials transport =
        files.map(TlsFiles::credentials).orElseGet(PeerCredentials::systemTls);
    Optional<BearerToken> bearer = token.map(supplier -> new BearerToken(supplier, nanoTime));
    return new ClientSecurity(
        endpoints, bearer.map(transport::withToken).orElse(transport), files, bearer);
  }

  private static TlsFiles open(Path directory) {
    try {
      return TlsFiles.open(directory, material -> {});
    } catch (IOException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  /** Returns a replacement for this object that sends a caller name; empty for none. */
  public ClientSecurity named(String callerName) {
    return new ClientSecurity(endpoints, credentials.withCallerName(callerName), files, token);
  }

  public PeerCredentials credentials() {
    return credentials;
  }

  void answered() {
    if (!everAnswered) {
      everAnswered = true;
    }
  }

  /**
   * Fetches the token again if a dispatcher has rejected it, and explains TLS failures. These are
   * final only if all dispatchers have one and none has ever responded: otherwise the cluster may
   * be in the middle of a change of its certificates.
   */
  CallFailure failed(String address, CallFailure failure) {
    if (failure.code() == ErrorCode.UNAUTHENTICATED) {
      token.ifPresent(BearerToken::rejected);
    }
    if (failure.named()) {
      answered();
      return failure;
    }
    if (!everAnswered && TlsHints.isOtherProtocol(failure.cause())) {
      return failure.explained(
          address
              + " is not a gRPC port; connect to a dispatcher's gRPC port (7400 by default), not"
              + " its HTTP port",
          CallFailure.Retry.BY_REASON);
    }
    if (!credentials.isTls()) {
      return !everAnswered && TlsHints.mayRequireTls(failure.cause())
          ? failure.explained(
              address
                  + " closed the connection; if the cluster requires TLS, give this client a TLS"
                  + " directory with the cluster's ca.crt ("
                  + failure.message()
                  + ")",
              CallFailure.Retry.BY_REASON)
          : failure;
    }
    Optional<String> mismatch = TlsHints.mismatch(failure.cause());
    if (mismatch.isEmpty()) {
      mismatched.remove(address);
      return failure;
    }
    mismatched.add(address);
    return failure.explained(
        "the TLS handshake with " + address + " failed: " + mismatch.get(),
        !everAnswered && mismatched.containsAll(endpoints)
            ? CallFailure.Retry.NEVER
            : CallFailure.Retry.BY_REASON);
  }

  @Override
  public void close() {
    token.ifPresent(BearerToken::close);
    files.ifPresent(TlsFiles::close);
  }
}
