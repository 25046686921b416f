package io.byssus.dispatcher.http;

import io.byssus.runtime.OpenConnections;
import io.netty.channel.Channel;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Bounds the connections of the HTTP port and the memory that they hold. Only the port's thread
 * uses it, except for {@link #openExchanges}.
 */
final class PortLimits {
  /** Smaller requests are always accepted; the connection limit bounds their total. */
  private static final int SMALL_REQUEST_BYTES = 16 << 10;

  private final OpenConnections connections;
  private final long maxBytes;
  private final Duration clientTimeout;
  private final AtomicInteger openExchanges = new AtomicInteger();

  /** Unsent bytes by connection, beginning with the one that has stalled longest. */
  private final Map<Channel, Long> unsent = new LinkedHashMap<>();

  private long unsentBytes;
  private long requestBytes;

  /**
   * Creates the limits of a port without connections.
   *
   * @param maxBytes the limit of all request bodies together, and of all unsent responses
   * @param clientTimeout how long a client may take to send headers or a body, or to resume reading
   */
  PortLimits(int maxConnections, long maxBytes, Duration clientTimeout) {
    this.connections = new OpenConnections(maxConnections);
    this.maxBytes = maxBytes;
    this.clientTimeout = clientTimeout;
  }

  Duration clientTimeout() {
    return clientTimeout;
  }

  long maxBytes() {
    return maxBytes;
  }

  void opened(Channel connection) {
    connection.closeFuture().addListener(closed -> addUnsent(connection, 0));
    connections.opened(connection);
  }

  /** Protects a connection from eviction by a new one, until {@link #exchangeEnded}. */
  void exchangeStarted(Channel connection) {
    openExchanges.incrementAndGet();
    connections.busy(connection);
  }

  void exchangeEnded(Channel connection) {
    openExchanges.decrementAndGet();
    connections.used(connection);
  }

  /** The number of requests whose responses are incomplete. */
  int openExchanges() {
    return openExchanges.get();
  }

  /** Counts further bytes of a request that holds {@code held} bytes, unless the limit forbids. */
  boolean reserveRequest(int held, int further) {
    if (held + further > SMALL_REQUEST_BYTES && requestBytes + further > maxBytes) {
      return false;
    }
    requestBytes += further;
    return true;
  }

  void releaseRequest(int held) {
    requestBytes -= held;
  }

  /**
   * Counts a response. It cannot be refused, because its call may have taken effect, so the
   * connections that have stalled longest are closed to make room.
   */
  void queued(Channel connection, int bytes) {
    addUnsent(connection, bytes);
    while (unsentBytes > maxBytes && unsent.size() > 1) {
      Channel stalled = unsent.keySet().iterator().next();
      unsentBytes -= unsent.remove(stalled);
      HttpConnection.abort(stalled);
    }
  }

  void sent(Channel connection, int bytes) {
    if (unsent.containsKey(connection)) {
      addUnsent(connection, -bytes);
    }
  }

  private void addUnsent(Channel connection, long bytes) {
    long before = unsent.getOrDefault(connection, 0L);
    long after = connection.isOpen() ? before + bytes : 0;
    unsent.remove(connection);
    if (after > 0) {
      unsent.put(connection, after);
    }
    unsentBytes += after - before;
  }
}
