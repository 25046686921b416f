package io.byssus.runtime.net;

import static jdk.net.ExtendedSocketOptions.TCP_KEEPCOUNT;
import static jdk.net.ExtendedSocketOptions.TCP_KEEPIDLE;
import static jdk.net.ExtendedSocketOptions.TCP_KEEPINTERVAL;

import io.byssus.runtime.LibraryField;
import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollSocketChannel;
import java.io.FileDescriptor;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketImpl;
import java.time.Duration;
import java.util.List;
import javax.net.SocketFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates sockets that fail if the remote host stops acknowledging packets. The two kernels
 * exchange the acknowledgments, so neither a long statement nor a starved process causes a failure.
 *
 * <p>Keep-alive probes cover a connection that is idle or waits for a response. The kernel sends
 * none while data is unacknowledged, so {@code TCP_USER_TIMEOUT} covers a request that is written
 * to a dead connection. That option exists only on Linux.
 *
 * <p>The JDBC drivers create this factory by its name.
 */
public final class ProbedSockets extends SocketFactory {
  /** A write shortly before the probes time out starts it again, so detection can take twice. */
  public static final Duration TIMEOUT = Duration.ofSeconds(7);

  private static final int IDLE_SECONDS = 2;
  private static final Logger log = LoggerFactory.getLogger(ProbedSockets.class);

  private static final List<LibraryField> PATH_TO_DESCRIPTOR =
      List.of(
          new LibraryField(Socket.class, "impl"),
          LibraryField.of("java.net.DelegatingSocketImpl", "delegate"),
          new LibraryField(SocketImpl.class, "fd"),
          new LibraryField(FileDescriptor.class, "fd"));

  static {
    if (!Epoll.isAvailable()) {
      log.warn(
          "TCP_USER_TIMEOUT is not available on this platform; a request to a lost database or"
              + " cache fails only after its read timeout");
    }
  }

  /** Enables the probes on a socket that was created with {@code new Socket()}. */
  public static void probe(Socket socket) throws IOException {
    // This also creates the file descriptor.
    socket.setKeepAlive(true);
    if (socket.supportedOptions().contains(TCP_KEEPIDLE)) {
      socket.setOption(TCP_KEEPIDLE, IDLE_SECONDS);
      socket.setOption(TCP_KEEPINTERVAL, 1);
      socket.setOption(TCP_KEEPCOUNT, (int) TIMEOUT.toSeconds() - IDLE_SECONDS);
    }
    if (Epoll.isAvailable()) {
      // The JDK lacks the option. The channel is never registered, and does not own the descriptor.
      new EpollSocketChannel(descriptor(socket))
          .config()
          .setTcpUserTimeout((int) TIMEOUT.toMillis());
    }
  }

  private static int descriptor(Socket socket) {
    Object value = socket;
    for (LibraryField field : PATH_TO_DESCRIPTOR) {
      value = field.get(value).orElseThrow();
    }
    return (Integer) value;
  }

  @Override
  public Socket createSocket() throws IOException {
    var socket = new Socket();
    probe(socket);
    return socket;
  }

  @Override
  public Socket createSocket(String host, int port) {
    throw withoutTimeout();
  }

  @Override
  public Socket createSocket(InetAddress host, int port) {
    throw withoutTimeout();
  }

  @Override
  public Socket createSocket(String host, int port, InetAddress localHost, int localPort) {
    throw withoutTimeout();
  }

  @Override
  public Socket createSocket(InetAddress host, int port, InetAddress localHost, int localPort) {
    throw withoutTimeout();
  }

  private static UnsupportedOperationException withoutTimeout() {
    return new UnsupportedOperationException(
        "create an unconnected socket, and connect it with a timeout");
  }
}
