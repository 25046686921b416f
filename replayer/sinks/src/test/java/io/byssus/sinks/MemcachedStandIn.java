package io.byssus.sinks;

import io.byssus.runtime.config.HostPort;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;

/** Entries under names, and the one command that is used of the text protocol. */
final class MemcachedStandIn implements MemcachedServer {
  private final Set<String> entries = new ConcurrentSkipListSet<>();
  private final ServerSocket socket = new ServerSocket(0, 9, InetAddress.getLoopbackAddress());

  MemcachedStandIn(String... names) throws IOException {
    entries.addAll(List.of(names));
    new Thread(this::serve, "memcached").start();
  }

  @Override
  public HostPort address() {
    return new HostPort("127.0.0.1", socket.getLocalPort());
  }

  @Override
  public Set<String> held(Set<String> names) {
    Set<String> held = new TreeSet<>(entries);
    held.retainAll(names);
    return held;
  }

  private void serve() {
    while (!socket.isClosed()) {
      try (Socket client = socket.accept()) {
        var in =
            new BufferedReader(
                new InputStreamReader(client.getInputStream(), StandardCharsets.UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
          client.getOutputStream().write(answer(line).getBytes(StandardCharsets.US_ASCII));
        }
      } catch (IOException e) {
        // It is closed, or the client is gone.
      }
    }
  }

  private String answer(String line) {
    if (!line.startsWith("delete ")) {
      return "ERROR\r\n";
    }
    return entries.remove(line.substring("delete ".length())) ? "DELETED\r\n" : "NOT_FOUND\r\n";
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
