package io.byssus.runtime;

import io.byssus.clustermap.tls.TlsFiles;
import io.byssus.runtime.config.HostPort;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.timeout.IdleStateHandler;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A process' HTTP port: {@code GET /metrics} for Prometheus, {@code GET /healthz} which answers 200
 * while the process serves and 503 with the reason while it does not.
 *
 * <p>One thread, at most 64 connections, of which the one that has been silent longest gives way to
 * another, requests of at most 4 KiB, half a minute of silence: of the client that asks nothing,
 * and takes nothing of an answer.
 */
public final class MetricsEndpoint implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(MetricsEndpoint.class);
  static final int MOST_CONNECTIONS = 64;
  private static final int MOST_REQUEST_BYTES = 4 << 10;
  private static final int SILENCE_SECONDS = 30;

  private final HttpListener listener;

  private MetricsEndpoint(HttpListener listener) {
    this.listener = listener;
  }

  /**
   * Binds the port and serves, over TLS if there are certificates; port 0 takes any free one.
   * Clients are not authenticated.
   *
   * @throws IOException if the port is taken or the address is not this machine's
   */
  public static MetricsEndpoint start(
      HostPort listen, ProcessMetrics metrics, Readiness readiness, Optional<TlsFiles> certificates)
      throws IOException {
    Optional<SSLContext> tls = certificates.map(MetricsEndpoint::tls);
    var connections = new OpenConnections(MOST_CONNECTIONS);
    var listener =
        HttpListener.start(
            "metrics-http",
            listen,
            connection -> {
              tls.ifPresent(context -> connection.pipeline().addLast(encrypting(context)));
              admit(connection, connections, metrics, readiness);
            });
    log.info("metrics listening address={}", listener.address());
    return new MetricsEndpoint(listener);
  }

  /** Where it listens, with the real port. */
  public HostPort address() {
    return listener.address();
  }

  @Override
  public void close() {
    listener.close();
  }

  private static SSLContext tls(TlsFiles files) {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(
          new KeyManager[] {files.keyManager()}, new TrustManager[] {files.trustManager()}, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JVM does not support TLS", e);
    }
  }

  private static SslHandler encrypting(SSLContext context) {
    SSLEngine engine = context.createSSLEngine();
    engine.setUseClientMode(false);
    return new SslHandler(engine);
  }

  private static void admit(
      SocketChannel connection,
      OpenConnections connections,
      ProcessMetrics metrics,
      Readiness readiness) {
    connections.opened(connection);
    connection
        .pipeline()
        .addLast(new IdleStateHandler(true, 0, 0, SILENCE_SECONDS, TimeUnit.SECONDS))
        .addLast(new HttpServerCodec())
        .addLast(new HttpObjectAggregator(MOST_REQUEST_BYTES))
        .addLast(new MetricsHandler(metrics::scrape, readiness, connections));
  }
}
