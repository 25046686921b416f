package io.byssus.runtime;

import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerBuilder;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.inprocess.AnonymousInProcessSocketAddress;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import javax.net.ssl.SSLSession;

/**
 * Calls the services of a {@link GrpcListener} for a client that is connected to another port of
 * this process. The calls pass the listener's interceptors and count towards its limits. The
 * interceptors see the client's address and TLS session, so a call never has this node's identity.
 */
public final class InProcessCalls {
  /** The in-process transport does not serialise metadata, so a header can hold an object. */
  private static final Metadata.Key<Attributes> PEER =
      Metadata.Key.of(
          "byssus-peer-bin",
          new Metadata.BinaryStreamMarshaller<Attributes>() {
            @Override
            public InputStream toStream(Attributes peer) {
              return new PeerHeader(peer);
            }

            @Override
            public Attributes parseStream(InputStream header) {
              return ((PeerHeader) header).peer;
            }
          });

  private final Server server;
  private final ManagedChannel channel;

  /** Starts a server without a socket, to which {@code services} adds services and interceptors. */
  InProcessCalls(Consumer<ServerBuilder<?>> services, Executor executor) throws IOException {
    SocketAddress address = new AnonymousInProcessSocketAddress();
    InProcessServerBuilder builder = InProcessServerBuilder.forAddress(address).executor(executor);
    services.accept(builder);
    server = builder.intercept(new PeerAttributes()).build().start();
    channel = InProcessChannelBuilder.forAddress(address).executor(executor).disableRetry().build();
  }

  /** The methods of all services. */
  public List<MethodDescriptor<?, ?>> methods() {
    return server.getServices().stream()
        .flatMap(service -> service.getMethods().stream())
        .<MethodDescriptor<?, ?>>map(ServerMethodDefinition::getMethodDescriptor)
        .toList();
  }

  /** Whether the listener has begun to close, and refuses new calls. */
  public boolean isClosing() {
    return server.isShutdown();
  }

  /**
   * Creates a call for a client.
   *
   * @param session absent if the client's connection does not use TLS
   */
  public <Q, R> ClientCall<Q, R> newCall(
      MethodDescriptor<Q, R> method,
      CallOptions options,
      SocketAddress client,
      Optional<SSLSession> session) {
    Attributes.Builder peer = Attributes.newBuilder().set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, client);
    session.ifPresent(tls -> peer.set(Grpc.TRANSPORT_ATTR_SSL_SESSION, tls));
    return new SimpleForwardingClientCall<>(channel.newCall(method, options)) {
      @Override
      public void start(Listener<R> listener, Metadata headers) {
        headers.put(PEER, peer.build());
        super.start(listener, headers);
      }
    };
  }

  /** Refuses new calls. */
  void shutdown() {
    server.shutdown();
    channel.shutdown();
  }

  /** Ends the open calls. */
  void shutdownNow() {
    server.shutdownNow();
  }

  private static final class PeerHeader extends ByteArrayInputStream {
    private final Attributes peer;

    PeerHeader(Attributes peer) {
      super(new byte[0]);
      this.peer = peer;
    }
  }

  private static final class PeerAttributes implements ServerInterceptor {
    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
      Attributes peer = headers.get(PEER);
      headers.discardAll(PEER);
      return next.startCall(
          new SimpleForwardingServerCall<>(call) {
            @Override
            public Attributes getAttributes() {
              return peer;
            }
          },
          headers);
    }
  }
}
