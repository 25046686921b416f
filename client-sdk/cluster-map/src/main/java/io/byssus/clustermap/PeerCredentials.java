package io.byssus.clustermap;

import io.byssus.model.CallHeaders;
import io.grpc.CallCredentials;
import io.grpc.ChannelCredentials;
import io.grpc.ClientInterceptor;
import io.grpc.CompositeChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.Metadata;
import io.grpc.TlsChannelCredentials;
import io.grpc.stub.MetadataUtils;
import java.util.List;
import java.util.function.Supplier;

/** How a client or node secures its connections and authenticates its calls. Immutable. */
public final class PeerCredentials {
  /** No encryption and no identity. */
  public static final PeerCredentials PLAINTEXT =
      new PeerCredentials(InsecureChannelCredentials.create(), false, () -> "", "");

  private final ChannelCredentials grpc;
  private final boolean tls;
  private final Supplier<Object> version;
  private final String callerName;

  private PeerCredentials(
      ChannelCredentials grpc, boolean tls, Supplier<Object> version, String callerName) {
    this.grpc = grpc;
    this.tls = tls;
    this.version = version;
    this.callerName = callerName;
  }

  /** TLS with the JVM's trusted authorities and no client certificate. */
  public static PeerCredentials systemTls() {
    return new PeerCredentials(TlsChannelCredentials.create(), true, () -> "", "");
  }

  /**
   * TLS with the given trust and key managers.
   *
   * @param version see {@link #version}
   */
  public static PeerCredentials tls(ChannelCredentials tls, Supplier<Object> version) {
    return new PeerCredentials(tls, true, version, "");
  }

  /**
   * Adds a bearer token to every call.
   *
   * @throws IllegalStateException without TLS
   */
  public PeerCredentials withToken(CallCredentials token) {
    if (!tls) {
      throw new IllegalStateException("a token is never sent without TLS");
    }
    return new PeerCredentials(
        CompositeChannelCredentials.create(grpc, token), true, version, callerName);
  }

  /** Sends a name for quotas with every call; empty for none. */
  public PeerCredentials withCallerName(String name) {
    return new PeerCredentials(grpc, tls, version, name);
  }

  /** The interceptors that send the caller's name, if there is one. */
  List<ClientInterceptor> interceptors() {
    if (callerName.isEmpty()) {
      return List.of();
    }
    Metadata headers = new Metadata();
    headers.put(CallHeaders.CALLER_NAME, callerName);
    return List.of(MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  /** The credentials in gRPC's form. */
  public ChannelCredentials grpc() {
    return grpc;
  }

  /** Whether connections are encrypted. */
  public boolean isTls() {
    return tls;
  }

  /** An object that is replaced when new calls must use a new connection. */
  public Object version() {
    return version.get();
  }
}
