package io.byssus.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.ProtocolFamily;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.DatagramChannel;
import java.nio.channels.Pipe;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.spi.AbstractSelector;
import java.nio.channels.spi.SelectorProvider;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/**
 * Makes every attempt to open a socket fail in a test JVM started with {@code -Dsockets=forbidden},
 * which is how Maven runs the unit tests. JUnit finds this listener on the class path of every
 * module that depends on the test kit.
 */
public final class SocketGuard implements LauncherSessionListener {
  private static final AtomicBoolean INSTALLED = new AtomicBoolean();

  /** Called by the service loader. */
  public SocketGuard() {}

  @Override
  public void launcherSessionOpened(LauncherSession session) {
    if ("forbidden".equals(System.getProperty("sockets")) && !INSTALLED.getAndSet(true)) {
      install();
    }
  }

  // The factories are the only JVM-wide hook into java.net sockets.
  @SuppressWarnings("deprecation")
  private static void install() {
    System.setProperty(SelectorProvider.class.getName(), RefusingProvider.class.getName());
    // Netty's native transports bypass the JDK.
    System.setProperty("io.netty.transport.noNative", "true");
    System.setProperty("io.grpc.netty.shaded.io.netty.transport.noNative", "true");
    try {
      Socket.setSocketImplFactory(SocketGuard::refuse);
      ServerSocket.setSocketFactory(SocketGuard::refuse);
      DatagramSocket.setDatagramSocketImplFactory(SocketGuard::refuse);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Throws an error, because code under test would treat an exception as a network failure. */
  private static <T> T refuse() {
    throw new AssertionError(
        "Unit tests must not open sockets. Add @Tag(\"integration\") to this test.");
  }

  /** Replaces the JDK's provider of NIO channels, which Netty, gRPC and Kafka use. */
  public static final class RefusingProvider extends SelectorProvider {
    /** Called by the JDK. */
    public RefusingProvider() {}

    @Override
    public DatagramChannel openDatagramChannel() {
      return refuse();
    }

    @Override
    public DatagramChannel openDatagramChannel(ProtocolFamily family) {
      return refuse();
    }

    @Override
    public Pipe openPipe() {
      return refuse();
    }

    @Override
    public AbstractSelector openSelector() {
      return refuse();
    }

    @Override
    public ServerSocketChannel openServerSocketChannel() {
      return refuse();
    }

    @Override
    public SocketChannel openSocketChannel() {
      return refuse();
    }
  }
}
