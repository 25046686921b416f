package io.byssus.sinks;

import io.byssus.runtime.config.HostPort;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * The servers of a Memcached, by its text protocol. An entry is deleted on every one of them: which
 * has it depends on how the readers' clients divide them, and client libraries differ in that.
 */
final class MemcachedServers implements CacheInvalidation.Cache {
  private static final int TIMEOUT_MILLIS = 5_000;
  private static final int MOST_NAME_BYTES = 250;

  private final List<HostPort> addresses;

  MemcachedServers(List<HostPort> addresses) {
    this.addresses = List.copyOf(addresses);
  }

  @Override
  public void delete(List<String> names) {
    StringBuilder commands = new StringBuilder();
    int sent = 0;
    for (String name : names) {
      // Nothing can be stored under any other name.
      if (isName(name)) {
        commands.append("delete ").append(name).append("\r\n");
        sent++;
      }
    }
    byte[] bytes = commands.toString().getBytes(StandardCharsets.UTF_8);
    for (HostPort address : addresses) {
      try {
        delete(address, bytes, sent);
      } catch (IOException e) {
        throw new IllegalStateException(
            "Memcached at " + address + " refuses: " + e.getMessage(), e);
      }
    }
  }

  private static void delete(HostPort address, byte[] commands, int answers) throws IOException {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(address.host(), address.port()), TIMEOUT_MILLIS);
      socket.setSoTimeout(TIMEOUT_MILLIS);
      OutputStream out = socket.getOutputStream();
      out.write(commands);
      out.flush();
      BufferedReader in =
          new BufferedReader(
              new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII));
      for (int i = 0; i < answers; i++) {
        String answer = in.readLine();
        if (!"DELETED".equals(answer) && !"NOT_FOUND".equals(answer)) {
          throw new IOException(answer == null ? "the connection was closed" : answer);
        }
      }
    }
  }

  private static boolean isName(String name) {
    return !name.isEmpty()
        && name.getBytes(StandardCharsets.UTF_8).length <= MOST_NAME_BYTES
        && name.chars().noneMatch(c -> c <= ' ' || c == 127);
  }

  @Override
  public void close() {}
}
