package io.byssus.runtime.net;

import static java.util.Objects.requireNonNull;
import static jdk.net.ExtendedSocketOptions.TCP_KEEPCOUNT;
import static jdk.net.ExtendedSocketOptions.TCP_KEEPIDLE;
import static jdk.net.ExtendedSocketOptions.TCP_KEEPINTERVAL;

import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollSocketChannel;
import io.grpc.netty.shaded.io.netty.util.internal.PlatformDependent;
import java.io.FileDescriptor;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketImpl;
import java.time.Duration;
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

  /** The offsets of the fields that lead from a socket to its file descriptor, or none. */
  private static final long[] PATH_TO_DESCRIPTOR = pathToDescriptor();

  private static long[] pathToDescriptor() {
    try {
      if (Epoll.isAvailable() && PlatformDependent.hasUnsafe()) {
        return new long[] {
          offset(Socket.class, "impl"),
          offset(Class.forName("java.net.DelegatingSocketImpl"), "delegate"),
          offset(SocketImpl.class, "fd"),
          offset(FileDescriptor.class, "fd")
        };
      }
    } catch (ReflectiveOperationException e) {
      log.warn("The sockets of this JDK have an unknown structure", e);
    }
    log.warn(
        "TCP_USER_TIMEOUT is not available on this platform; a request to a lost database or"
            + " cache fails only after its read timeout");
    return new long[0];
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
    if (PATH_TO_DESCRIPTOR.length > 0) {
      // The JDK lacks the option. The channel is never registered, and does not own the descriptor.
      new EpollSocketChannel(descriptor(socket))
          .config()
          .setTcpUserTimeout((int) TIMEOUT.toMillis());
    }
  }

  private static int descriptor(Socket socket) {
    Object socks = PlatformDependent.getObject(socket, PATH_TO_DESCRIPTOR[0]);
    if (!socks.getClass().getName().equals("java.net.SocksSocketImpl")) {
      throw new IllegalArgumentException("the socket was not created with new Socket()");
    }
    Object plain = PlatformDependent.getObject(socks, PATH_TO_DESCRIPTOR[1]);
    Object file = PlatformDependent.getObject(plain, PATH_TO_DESCRIPTOR[2]);
    return PlatformDependent.getInt(requireNonNull(file), PATH_TO_DESCRIPTOR[3]);
  }

  private static long offset(Class<?> type, String field) throws NoSuchFieldException {
    return PlatformDependent.objectFieldOffset(type.getDeclaredField(field));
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
