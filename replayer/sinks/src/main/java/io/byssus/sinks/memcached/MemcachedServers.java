package io.byssus.sinks.memcached;

import io.byssus.engine.feed.CacheInvalidation;
import io.byssus.runtime.config.HostPort;
import io.byssus.runtime.net.ProbedSockets;
import java.io.BufferedOutputStream;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The servers of a Memcached, by its text protocol. An entry is deleted on every one of them: which
 * has it depends on how the readers' clients divide them, and client libraries differ in that.
 */
final class MemcachedServers implements CacheInvalidation.Cache {
  private static final int TIMEOUT_MILLIS = 5_000;
  private static final int MOST_NAME_BYTES = 250;

  /** The meta protocol takes any bytes in base 64, which must fit into the limit for names. */
  private static final int MAX_ENCODED_NAME_BYTES = MOST_NAME_BYTES / 4 * 3;

  private static final Set<String> SUCCESSES = Set.of("DELETED", "NOT_FOUND", "HD", "OK", "NF");

  private final List<HostPort> addresses;

  MemcachedServers(List<HostPort> addresses) {
    this.addresses = List.copyOf(addresses);
  }

  @Override
  public Optional<String> problem(String name) {
    int bytes = name.getBytes(StandardCharsets.UTF_8).length;
    return bytes > MAX_ENCODED_NAME_BYTES && bytes <= MOST_NAME_BYTES && !isPlain(name)
        ? Optional.of(
            "a Memcached key with spaces or control characters can be deleted only if it has at most %d bytes, but '%s' has %d bytes; change the sink's key expression"
                .formatted(MAX_ENCODED_NAME_BYTES, name, bytes))
        : Optional.empty();
  }

  @Override
  public void delete(List<String> names) {
    List<String> commands = new ArrayList<>();
    for (String name : names) {
      byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
      // Nothing can be stored under a name of another length.
      if (bytes.length > 0 && bytes.length <= MOST_NAME_BYTES) {
        commands.add(
            isPlain(name)
                ? "delete " + name
                : "md " + Base64.getEncoder().encodeToString(bytes) + " b");
      }
    }
    List<String> failures = new ArrayList<>();
    for (HostPort address : addresses) {
      try {
        delete(address, commands);
      } catch (IOException e) {
        failures.add("Memcached at " + address + " failed: " + e.getMessage());
      }
    }
    if (!failures.isEmpty()) {
      throw new IllegalStateException(
          String.join("; ", failures) + "; start it, or remove it from the sink's addresses");
    }
  }

  private static void delete(HostPort address, List<String> commands) throws IOException {
    try (Socket socket = new ProbedSockets().createSocket()) {
      socket.connect(new InetSocketAddress(address.host(), address.port()), TIMEOUT_MILLIS);
      socket.setSoTimeout(TIMEOUT_MILLIS);
      OutputStream out = new BufferedOutputStream(socket.getOutputStream());
      for (String command : commands) {
        out.write((command + "\r\n").getBytes(StandardCharsets.UTF_8));
      }
      out.flush();
      BufferedReader in =
          new BufferedReader(
              new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII));
      for (String command : commands) {
        String answer = in.readLine();
        if (answer == null) {
          throw new IOException("the connection was closed");
        }
        if (!SUCCESSES.contains(answer.strip())) {
          throw new IOException("'" + command + "' returned " + answer);
        }
      }
    }
  }

  private static boolean isPlain(String name) {
    return name.chars().noneMatch(c -> c <= ' ' || c == 127);
  }

  @Override
  public void close() {}
}
