package io.byssus.sinks.memcached;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.runtime.config.HostPort;
import io.byssus.testkit.Program;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.ProcessBuilder.Redirect;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;

/** A Memcached server on a free loopback port, which starts with the given entries. */
final class MemcachedProcess implements AutoCloseable {
  private static final Pattern PORT = Pattern.compile("TCP INET: (\\d+)\n");

  private final String executable = Program.MEMCACHED.require();
  private final Path ports = Files.createTempFile("memcached", ".ports");
  private final Process process;
  private final HostPort address;

  MemcachedProcess(String... names) throws IOException {
    // Port -1: a free one. Root has to name the user as whom it runs.
    String user = System.getProperty("user.name");
    ProcessBuilder command =
        new ProcessBuilder(executable, "-l", "127.0.0.1", "-p", "-1", "-m", "16", "-u", user);
    command.environment().put("MEMCACHED_PORT_FILENAME", ports.toString());
    process = command.redirectOutput(Redirect.DISCARD).redirectError(Redirect.DISCARD).start();
    try {
      address = new HostPort("127.0.0.1", port());
      for (String name : names) {
        assertEquals("HD", ask("ms " + encode(name) + " 1 b\r\nx"));
      }
    } catch (IOException | RuntimeException | AssertionError e) {
      process.destroy();
      throw e;
    }
  }

  private int port() {
    Matcher port =
        Awaitility.await("memcached listens")
            .atMost(Duration.ofSeconds(30))
            .until(() -> PORT.matcher(Files.readString(ports)), Matcher::find);
    return Integer.parseInt(port.group(1));
  }

  private String ask(String command) throws IOException {
    try (Socket socket = new Socket(address.host(), address.port())) {
      socket.getOutputStream().write((command + "\r\n").getBytes(StandardCharsets.UTF_8));
      return new BufferedReader(
              new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8))
          .readLine();
    }
  }

  private static String encode(String name) {
    return Base64.getEncoder().encodeToString(name.getBytes(StandardCharsets.UTF_8));
  }

  HostPort address() {
    return address;
  }

  /** Returns those of the names for which the server still has an entry. */
  Set<String> held(Set<String> names) throws IOException {
    Set<String> held = new TreeSet<>();
    for (String name : names) {
      if (ask("mg " + encode(name) + " b").equals("HD")) {
        held.add(name);
      }
    }
    return held;
  }

  @Override
  public void close() throws IOException {
    process.destroy();
    Files.delete(ports);
  }
}
