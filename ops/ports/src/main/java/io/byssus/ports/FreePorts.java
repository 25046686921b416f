package io.byssus.ports;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;

/**
 * Reserves loopback TCP ports for servers that bind them later or keep them over restarts.
 *
 * <p>Three rules keep a port free while its server is down:
 *
 * <ul>
 *   <li>Ports lie below the ephemeral ranges of Linux (from 32,768) and macOS (from 49,152), so the
 *       operating system does not assign them to other sockets.
 *   <li>A reservation is a UDP socket with the same port number. It excludes every process,
 *       whatever its user or temporary directory, and ends with the process that holds it.
 *   <li>The search starts at a port that advances with the clock and wraps every five minutes. A
 *       port that an exiting process releases is therefore not assigned again before the restarted
 *       process can {@linkplain #reserve reserve} it, unless the search passes it at that time.
 * </ul>
 *
 * <p>Thread-safe.
 */
public final class FreePorts implements AutoCloseable {
  private static final InetAddress HOST = InetAddress.getLoopbackAddress();
  private static final int MIN_PORT = 20_000;
  private static final int PORT_COUNT = 12_000;
  private static final int MILLIS_PER_PORT = 25;
  private static final FreePorts UNTIL_EXIT = new FreePorts();

  private final InstantSource clock;
  private final List<DatagramSocket> reservations = new ArrayList<>();

  /** Creates an empty set of reservations. */
  public FreePorts() {
    this(InstantSource.system());
  }

  FreePorts(InstantSource clock) {
    this.clock = clock;
  }

  /** Like {@link #next()}, but the port stays reserved until this process exits. */
  public static int nextUntilExit() {
    return UNTIL_EXIT.next();
  }

  /** Returns whether a server could listen on a loopback port now. */
  public static boolean isFree(int port) {
    // A starting child process holds a copy of the probe. That blocks no bind unless it listens.
    try (Socket socket = new Socket()) {
      socket.setReuseAddress(true);
      socket.bind(new InetSocketAddress(HOST, port));
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * Reserves a free port until {@link #close()}.
   *
   * @throws UncheckedIOException if no port can be reserved
   */
  public synchronized int next() {
    long start = clock.millis() / MILLIS_PER_PORT;
    SocketException lastFailure = null;
    for (int i = 0; i < PORT_COUNT; i++) {
      int port = MIN_PORT + Math.floorMod(start + i, PORT_COUNT);
      try {
        // Reserve first: probing another process's port could make that process fail to bind it.
        DatagramSocket reservation = bind(port);
        if (isFree(port)) {
          reservations.add(reservation);
          return port;
        }
        reservation.close();
      } catch (SocketException e) {
        lastFailure = e;
      }
    }
    String message =
        "no free loopback port from " + MIN_PORT + " to " + (MIN_PORT + PORT_COUNT - 1);
    throw new UncheckedIOException(message, new IOException(message, lastFailure));
  }

  /**
   * Reserves a stored or configured port until {@link #close()}.
   *
   * @return false if the port is already reserved, for example by the process that configured it
   */
  public synchronized boolean reserve(int port) {
    try {
      return reservations.add(bind(port));
    } catch (SocketException e) {
      return false;
    }
  }

  /** Releases all reservations. */
  @Override
  public synchronized void close() {
    reservations.forEach(DatagramSocket::close);
    reservations.clear();
  }

  private static DatagramSocket bind(int port) throws SocketException {
    return new DatagramSocket(new InetSocketAddress(HOST, port));
  }
}
