package io.byssus.systemtests.hosts;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.byssus.testkit.Program;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.opentest4j.TestAbortedException;

/**
 * Four hosts on one bridge. Each host and the bridge is a network namespace, and none has a link to
 * the machine's network, so processes can use fixed ports and listen on every address.
 *
 * @param name the prefix of the namespaces' names
 */
record Network(String name) {
  /** The hosts that run Kafka and Byssus. */
  static final List<Integer> CLUSTER_HOSTS = List.of(1, 2, 3);

  /** The host that runs the databases and the client. */
  static final int CLIENT_HOST = 4;

  static final List<Integer> HOSTS = List.of(1, 2, 3, CLIENT_HOST);
  static final String SUBNET = "10.77.0.";

  private static final int BRIDGE = 0;

  /** At the end of its input, kills the processes in the given namespaces and deletes these. */
  private static final String GUARD =
      """
      trap '' INT TERM HUP; ip=$1; shift; cat > /dev/null
      for namespace; do
        while pids=$("$ip" netns pids "$namespace") && [ -n "$pids" ]; do
          kill -KILL $pids; sleep 0.1
        done
        "$ip" netns delete "$namespace"
      done
      """;

  /** What a test does with a network. */
  @FunctionalInterface
  interface Body {
    void on(Network network) throws Exception;
  }

  /**
   * Creates a network and runs the body. Afterwards, or if this JVM is killed, the network is
   * removed with all its processes. Skips the test if namespaces cannot be created.
   */
  static void with(Body body) throws Exception {
    Network network = new Network("byssus-" + UUID.randomUUID());
    List<String> command = new ArrayList<>(List.of("sh", "-c", GUARD, "sh", ip()));
    // The client's host is first, because its JVM starts the processes of the others.
    for (int host = CLIENT_HOST; host >= BRIDGE; host--) {
      command.add(network.namespace(host));
    }
    Process guard =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(Redirect.DISCARD)
            .start();
    try {
      network.create();
      body.on(network);
    } finally {
      guard.getOutputStream().close();
      guard.onExit().join();
    }
  }

  static String address(int host) {
    return SUBNET + host;
  }

  /** Returns a command that runs the given one on a host, with the same process id. */
  List<String> on(int host, List<String> command) {
    List<String> all = new ArrayList<>(List.of(ip(), "netns", "exec", namespace(host)));
    all.addAll(command);
    return all;
  }

  /**
   * Drops the packets that match any of these nftables expressions, and no others. The receiving
   * host discards them, so the sender gets no error.
   */
  void drop(List<String> matches) throws IOException {
    StringBuilder rules =
        new StringBuilder(
            """
            add table ip faults
            add chain ip faults input { type filter hook input priority 0; }
            flush chain ip faults input
            """);
    matches.forEach(m -> rules.append("add rule ip faults input iifname eth0 " + m + " drop\n"));
    for (int host : HOSTS) {
      run(on(host, List.of(Program.NFTABLES.require(), "-f", "-")), rules.toString());
    }
  }

  /** Stops dropping packets. */
  void heal() throws IOException {
    drop(List.of());
  }

  /** Returns matches for both directions of every connection that a host accepted on the ports. */
  List<String> connectionsTo(int host, List<Integer> ports) throws IOException {
    List<String> ss = List.of(Program.IPROUTE2.require("ss"), "-4Htn", "state", "established");
    List<String> matches = new ArrayList<>();
    for (String line : run(on(host, ss), "").lines().toList()) {
      // Two queue lengths, the local address and port, and the peer's address and port.
      String[] fields = line.strip().split("[ :]+", -1);
      if (fields[2].equals(address(host)) && ports.contains(Integer.valueOf(fields[3]))) {
        matches.add(
            "ip saddr %s tcp sport %s tcp dport %s".formatted(fields[4], fields[5], fields[3]));
        matches.add(
            "ip daddr %s tcp dport %s tcp sport %s".formatted(fields[4], fields[5], fields[3]));
      }
    }
    return matches;
  }

  private void create() throws IOException {
    try {
      ip("netns add " + namespace(BRIDGE));
    } catch (IOException e) {
      String message = "this test needs the right to create network namespaces: " + e.getMessage();
      // Maven's console output omits the reason of a skipped test.
      System.out.println("Test skipped: " + message);
      throw new TestAbortedException(message, e);
    }
    String bridge = "-n " + namespace(BRIDGE);
    ip(bridge + " link add br0 up type bridge");
    for (int host : HOSTS) {
      String own = namespace(host);
      ip("netns add " + own);
      ip(bridge + " link add port" + host + " type veth peer name eth0 netns " + own);
      ip(bridge + " link set port" + host + " master br0 up");
      ip("-n " + own + " address add " + address(host) + "/24 dev eth0");
      ip("-n " + own + " link set eth0 up");
      ip("-n " + own + " link set lo up");
    }
    heal();
  }

  private String namespace(int host) {
    return name + "-" + host;
  }

  private static String ip() {
    return Program.IPROUTE2.require();
  }

  private static void ip(String arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of(ip()));
    command.addAll(List.of(arguments.split(" ", -1)));
    run(command, "");
  }

  private static String run(List<String> command, String input) throws IOException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    try (OutputStream in = process.getOutputStream()) {
      in.write(input.getBytes(UTF_8));
    }
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    if (process.onExit().join().exitValue() != 0) {
      throw new IOException(String.join(" ", command) + " failed: " + output.strip());
    }
    return output;
  }
}
