package io.byssus.kafka;

import io.byssus.ports.FreePorts;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.ServerSocketChannel;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.server.ServerSocketFactory;

/**
 * The broker's two listening sockets, bound before the broker exists, so that nobody else can take
 * the ports in between. Closing closes both, whether or not the broker has taken them over.
 */
final class BrokerSockets implements ServerSocketFactory, AutoCloseable {
  private static final int BACKLOG = 50;
  private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration RELEASE_INTERVAL = Duration.ofMillis(10);

  private final ServerSocketChannel client;
  private final ServerSocketChannel controller;

  private BrokerSockets(ServerSocketChannel client, ServerSocketChannel controller) {
    this.client = client;
    this.controller = controller;
  }

  /**
   * Binds both. If {@code clientPort} is 0, reserves a port on which the broker can be restarted.
   */
  static BrokerSockets bind(int clientPort) throws IOException {
    var client = bindOne(clientPort == 0 ? FreePorts.nextUntilExit() : clientPort);
    try {
      return new BrokerSockets(client, bindOne(0));
    } catch (IOException e) {
      client.close();
      throw e;
    }
  }

  int clientPort() {
    return client.socket().getLocalPort();
  }

  int controllerPort() {
    return controller.socket().getLocalPort();
  }

  @Override
  public ServerSocketChannel openServerSocket(
      String listenerName, InetSocketAddress address, int backlog, int receiveBufferBytes) {
    return listenerName.equals(BrokerSettings.CLIENT_LISTENER) ? client : controller;
  }

  @Override
  public void close() throws IOException {
    int port = clientPort();
    try (client) {
      controller.close();
    }
    // A child process that is being started holds a copy of the socket for a moment.
    long deadline = System.nanoTime() + RELEASE_TIMEOUT.toNanos();
    while (!FreePorts.isFree(port)) {
      if (System.nanoTime() - deadline > 0 || Thread.currentThread().isInterrupted()) {
        throw new IOException("port " + port + " is still in use after its socket was closed");
      }
      LockSupport.parkNanos(RELEASE_INTERVAL.toNanos());
    }
  }

  private static ServerSocketChannel bindOne(int port) throws IOException {
    var channel = ServerSocketChannel.open();
    try {
      channel.setOption(StandardSocketOptions.SO_REUSEADDR, true);
      channel.bind(new InetSocketAddress(BrokerSettings.HOST, port), BACKLOG);
      // Kafka's acceptor drives the channel by a selector.
      channel.configureBlocking(false);
      return channel;
    } catch (IOException e) {
      channel.close();
      var named =
          new BindException(
              "cannot listen on " + BrokerSettings.HOST + ":" + port + ": " + e.getMessage());
      named.initCause(e);
      throw named;
    }
  }
}
