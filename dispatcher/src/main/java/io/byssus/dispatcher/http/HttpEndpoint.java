package io.byssus.dispatcher.http;

import io.byssus.clustermap.Threads;
import io.byssus.clustermap.tls.TlsFiles;
import io.byssus.runtime.Await;
import io.byssus.runtime.DirectMemory;
import io.byssus.runtime.GrpcListener;
import io.byssus.runtime.HttpListener;
import io.byssus.runtime.SecurityMode;
import io.byssus.runtime.access.NodeSecurity;
import io.byssus.runtime.config.HostPort;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OptionalSslHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A dispatcher's HTTP/1.1 port. One thread reads and writes all connections ({@link
 * HttpConnection}). A small pool routes the requests ({@link HttpRoutes}) and converts between JSON
 * and Protobuf ({@link ConnectCall}), so that neither delays the event loops of gRPC.
 */
public final class HttpEndpoint implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(HttpEndpoint.class);

  private static final int THREADS =
      Math.max(2, Math.min(8, Runtime.getRuntime().availableProcessors()));
  private static final Duration CLIENT_TIMEOUT = Duration.ofSeconds(60);
  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration DRAIN_POLL = Duration.ofMillis(10);

  private final HttpListener listener;
  private final PortLimits limits;
  private final ExecutorService pool;

  private HttpEndpoint(HttpListener listener, PortLimits limits, ExecutorService pool) {
    this.listener = listener;
    this.limits = limits;
    this.pool = pool;
  }

  /**
   * Binds the port and serves the services of a listener. Close the listener first, so that its
   * last responses are delivered.
   *
   * @throws IOException if the port is taken or the address is not this machine's
   */
  public static HttpEndpoint start(HttpConfig config, GrpcListener services, NodeSecurity security)
      throws IOException {
    long memory = Math.min(Runtime.getRuntime().maxMemory(), DirectMemory.maxBytes());
    long maxBytes = Math.max(HttpConnection.MAX_BODY_BYTES, memory / 16);
    return start(
        config,
        services,
        security,
        new PortLimits(config.maxConnections(), maxBytes, CLIENT_TIMEOUT));
  }

  static HttpEndpoint start(
      HttpConfig config, GrpcListener services, NodeSecurity security, PortLimits limits)
      throws IOException {
    Optional<TlsFiles> certificates = security.files();
    Optional<SslContext> tls =
        certificates.isPresent() ? Optional.of(tls(certificates.get())) : Optional.empty();
    // The connection limit bounds the queue: a connection has one request in progress.
    ExecutorService pool = Threads.pool("dispatcher-http", THREADS);
    HttpRoutes routes =
        new HttpRoutes(
            new BrowserPolicy(config, security.mode() == SecurityMode.ENFORCE),
            new ConsoleFiles(),
            services.openInProcess(pool),
            pool);
    HttpListener listener =
        HttpListener.start(
            "dispatcher-http-io", config.listen(), channel -> serve(channel, tls, limits, routes));
    log.info("HTTP listening address={} tls={}", listener.address(), tls.isPresent());
    return new HttpEndpoint(listener, limits, pool);
  }

  /** Requests no client certificate, because a browser would send it for any site's request. */
  private static SslContext tls(TlsFiles certificates) throws SSLException {
    return SslContextBuilder.forServer(certificates.keyManager())
        .sslProvider(SslProvider.JDK)
        .clientAuth(ClientAuth.NONE)
        .build();
  }

  private static void serve(
      SocketChannel channel, Optional<SslContext> tls, PortLimits limits, HttpRoutes routes) {
    tls.ifPresent(context -> channel.pipeline().addLast(new TlsDetector(context)));
    HttpDecoderConfig decoder =
        new HttpDecoderConfig()
            .setMaxInitialLineLength(HttpConnection.MAX_LINE_BYTES)
            .setMaxHeaderSize(HttpConnection.MAX_HEADER_BYTES);
    channel
        .pipeline()
        .addLast(new HttpServerCodec(decoder), new HttpConnection(channel, limits, routes::route));
  }

  /** Admits plaintext too, so that a port that requires TLS can say so in an error. */
  private static final class TlsDetector extends OptionalSslHandler {
    TlsDetector(SslContext tls) {
      super(tls);
    }

    @Override
    protected SslHandler newSslHandler(ChannelHandlerContext context, SslContext tls) {
      SslHandler handler = tls.newHandler(context.alloc());
      // The connection's own timer covers the handshake.
      handler.setHandshakeTimeoutMillis(0);
      return handler;
    }
  }

  /** The listen address, with the real port. */
  public HostPort address() {
    return listener.address();
  }

  @Override
  public void close() {
    try {
      Await.until(DRAIN_TIMEOUT, DRAIN_POLL, () -> limits.openExchanges() == 0);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    listener.close();
    Threads.drain("dispatcher-http", pool, DRAIN_TIMEOUT);
  }
}
