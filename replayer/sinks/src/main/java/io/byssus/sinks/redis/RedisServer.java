package io.byssus.sinks.redis;

import io.byssus.engine.feed.CacheInvalidation;
import io.byssus.runtime.certs.TrustedCertificates;
import io.byssus.runtime.net.ProbedSockets;
import java.io.IOException;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import redis.clients.jedis.ConnectionFactory;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.DefaultJedisSocketFactory;
import redis.clients.jedis.DefaultRedisCredentials;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.JedisClientConfig;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.RedisClusterClient;
import redis.clients.jedis.SSLSocketWrapper;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.exceptions.JedisException;
import redis.clients.jedis.exceptions.JedisRedirectionException;
import redis.clients.jedis.providers.PooledConnectionProvider;
import redis.clients.jedis.util.IOUtils;

/** A Redis server, or for deletions a Redis Cluster. Connects on first use. Thread-safe. */
@SuppressWarnings("deprecation") // SslOptions cannot take the SSLContext of TrustedCertificates.
final class RedisServer implements CacheInvalidation.Cache {
  private static final Logger log = LoggerFactory.getLogger(RedisServer.class);
  private static final int TIMEOUT_MILLIS = 5_000;
  private static final int MAX_LOGGED_NODES = 1_000;

  private final HostAndPort address;
  private final JedisClientConfig config;
  private final RedisClient redis;
  private final Set<HostAndPort> loggedNodes = ConcurrentHashMap.newKeySet();

  /** Set once the server has proved to be a node of a cluster. */
  private volatile RedisClusterClient cluster;

  /**
   * @param secrets returns the content of a file in the folder for secrets
   * @param sink the name of the sink, which names the connections
   */
  RedisServer(RedisSpec spec, UnaryOperator<String> secrets, String sink) {
    DefaultJedisClientConfig.Builder builder =
        DefaultJedisClientConfig.builder()
            // Proxies may refuse HELLO, and the replies of scripts are read as RESP2.
            .serverDefaultProtocol()
            .connectionTimeoutMillis(TIMEOUT_MILLIS)
            .socketTimeoutMillis(TIMEOUT_MILLIS)
            .clientName("byssus-sink-" + sink);
    spec.user().ifPresent(builder::user);
    if (spec.passwordFile().isPresent()) {
      // Each new connection reads the file, whose content may have changed.
      builder.credentialsProvider(
          () ->
              new DefaultRedisCredentials(
                  spec.user().orElse(null), secrets.apply(spec.passwordFile().get())));
      builder.hostAndPortMapper(node -> logFirstLogin(node, sink));
    }
    if (spec.tls().isPresent()) {
      SSLParameters verifyHostName = new SSLParameters();
      verifyHostName.setEndpointIdentificationAlgorithm("HTTPS");
      builder.ssl(true).sslParameters(verifyHostName);
      spec.tls()
          .get()
          .certificateFile()
          .map(secrets)
          .map(TrustedCertificates::sslContext)
          .ifPresent(context -> builder.sslSocketFactory(context.getSocketFactory()));
    }
    this.address = new HostAndPort(spec.address().host(), spec.address().port());
    this.config = builder.build();
    this.redis =
        RedisClient.builder()
            .clientConfig(config)
            .connectionProvider(
                new PooledConnectionProvider(new ConnectionFactory(this::connect, config)))
            .build();
  }

  /** The read timeout does not end a blocked write, and Jedis hides the socket beneath TLS. */
  private Socket connect() {
    JedisClientConfig withoutTls =
        DefaultJedisClientConfig.builder().timeoutMillis(TIMEOUT_MILLIS).build();
    Socket plain = new DefaultJedisSocketFactory(address, withoutTls).createSocket();
    try {
      ProbedSockets.probe(plain);
      if (!config.isSsl()) {
        return plain;
      }
      SSLSocketFactory tls =
          Objects.requireNonNullElseGet(
              config.getSslSocketFactory(), () -> (SSLSocketFactory) SSLSocketFactory.getDefault());
      var secure = (SSLSocket) tls.createSocket(plain, address.getHost(), address.getPort(), true);
      secure.setSSLParameters(config.getSslParameters());
      return new SSLSocketWrapper(secure, plain);
    } catch (IOException e) {
      IOUtils.closeQuietly(plain);
      throw new JedisConnectionException(e);
    }
  }

  /** The author's permission covers one address, but a Redis Cluster names its other nodes. */
  private HostAndPort logFirstLogin(HostAndPort node, String sink) {
    if (loggedNodes.size() >= MAX_LOGGED_NODES) {
      loggedNodes.clear();
    }
    if (!node.equals(address) && loggedNodes.add(node)) {
      log.warn(
          "Sending a sink's password to another node of its Redis Cluster: sink={} address={}"
              + " node={}",
          sink,
          address,
          node);
    }
    return node;
  }

  /**
   * Runs commands on the server.
   *
   * @throws IllegalStateException if they fail; the message names the address
   */
  <T> T call(Function<RedisClient, T> commands) {
    try {
      return commands.apply(redis);
    } catch (JedisException e) {
      throw failure(
          e, isFromCluster(e) ? "; Redis Cluster is supported only with mode: invalidate" : "");
    }
  }

  HostAndPort address() {
    return address;
  }

  /** The fields of a section of INFO; throws as {@link #call} does. */
  Map<String, String> info(String section) {
    String text;
    try {
      text = redis.info(section);
    } catch (JedisException e) {
      boolean denied = String.valueOf(e.getMessage()).matches("(?s)(NOPERM|ERR unknown command).*");
      throw failure(e, denied ? "; allow INFO, which the sink needs to detect lost rows" : "");
    }
    return text.lines()
        .map(line -> line.split(":", 2))
        .filter(field -> field.length == 2)
        .collect(Collectors.toMap(field -> field[0], field -> field[1], (first, later) -> first));
  }

  /** Connects and logs in, without a command that the user may lack the permission for. */
  void login() {
    call(
        pooled -> {
          pooled.getPool().getResource().close();
          return null;
        });
  }

  @Override
  public void delete(List<String> names) {
    try {
      if (cluster != null || !deleteOnServer(names)) {
        // One command cannot span hash slots.
        names.forEach(cluster::del);
      }
    } catch (JedisException e) {
      throw failure(e, "");
    }
  }

  /** Returns false, after connecting to the cluster, if the server belongs to one. */
  private boolean deleteOnServer(List<String> names) {
    try {
      redis.del(names.toArray(String[]::new));
      return true;
    } catch (JedisException e) {
      if (!isFromCluster(e)) {
        throw e;
      }
      connectToCluster();
      return false;
    }
  }

  private synchronized void connectToCluster() {
    if (cluster == null) {
      cluster = RedisClusterClient.builder().nodes(Set.of(address)).clientConfig(config).build();
    }
  }

  private static boolean isFromCluster(JedisException e) {
    return e instanceof JedisRedirectionException
        || String.valueOf(e.getMessage()).startsWith("CROSSSLOT");
  }

  private IllegalStateException failure(JedisException e, String advice) {
    // After a fail-over, open connections still lead to the former primary, which is read-only.
    redis.getPool().clear();
    return new IllegalStateException(
        "Redis at " + address + " failed: " + e.getMessage() + advice, e);
  }

  @Override
  public synchronized void close() {
    redis.close();
    if (cluster != null) {
      cluster.close();
    }
  }
}
