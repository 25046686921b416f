package io.byssus.systemtests.hosts;

import io.byssus.cli.ByssusMain;
import io.byssus.cluster.ChildProcess;
import io.byssus.kafka.KafkaNodeMain;
import io.byssus.testkit.TestJvm;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Starts and kills the JVMs of the hosts. Those that remain end with the {@link Network}. */
final class HostProcesses {
  private static final int HEAP_MEBIBYTES = 384;
  private static final String KAFKA_CLUSTER_ID = "bmV0d29yay10ZXN0LWthZg";

  private final Network network;
  private final ClusterFiles files;
  private final Map<Integer, List<ChildProcess>> running = new HashMap<>();

  HostProcesses(Network network, ClusterFiles files) {
    this.network = network;
    this.files = files;
  }

  /** The roles of Byssus that a host runs. */
  static List<String> roles(int host) {
    return host <= 2
        ? List.of("control-plane", "server", "dispatcher", "replayer")
        : List.of("control-plane", "server", "dispatcher");
  }

  void startKafka(int host) throws IOException {
    String settings = files.writeKafka(host).toString();
    start(host, "kafka", List.of(), KafkaNodeMain.class, List.of(settings, KAFKA_CLUSTER_ID));
  }

  /** Starts a host's roles, whose certificates must exist. */
  void startRoles(int host) throws IOException {
    for (String role : roles(host)) {
      Path config = files.writeRole(role, host);
      Path tls = files.certificates().resolve(role.replace("control-plane", "cp") + "-" + host);
      List<String> arguments = List.of(role, "--config=" + config, "--security=" + tls);
      start(host, role, List.of(), ByssusMain.class, arguments);
    }
  }

  /** Starts a JVM on a host, with {@code options} in addition to the usual ones. */
  ChildProcess start(
      int host, String role, List<String> options, Class<?> main, List<String> arguments)
      throws IOException {
    List<String> command = TestJvm.command(HEAP_MEBIBYTES);
    command.add("-XX:+ExitOnOutOfMemoryError");
    command.add("-Djdk.net.hosts.file=" + files.hostNames());
    // Killed JVMs leave their native libraries there.
    command.add("-Djava.io.tmpdir=" + files.temporary());
    command.addAll(options);
    command.add(main.getName());
    command.addAll(arguments);
    String name = role + "-" + host;
    ChildProcess process = new ChildProcess(name, files.log(name));
    process.start(network.on(host, command), Map.of("CLASSPATH", TestJvm.classPath()));
    running.computeIfAbsent(host, any -> new ArrayList<>()).add(process);
    return process;
  }

  /** Kills all processes of a host. */
  void kill(int host) {
    running.remove(host).forEach(ChildProcess::kill);
  }

  /** Starts the hosts that were killed, and returns them. */
  List<Integer> restartKilled() throws IOException {
    List<Integer> killed =
        Network.CLUSTER_HOSTS.stream().filter(host -> !running.containsKey(host)).toList();
    for (int host : killed) {
      startKafka(host);
      startRoles(host);
    }
    return killed;
  }

  /** Throws if a process has exited that was not killed. */
  void requireAlive() {
    for (List<ChildProcess> ofHost : running.values()) {
      for (ChildProcess process : ofHost) {
        if (!process.isAlive()) {
          throw new IllegalStateException(process.name() + " exited:\n" + process.logTail(30));
        }
      }
    }
  }
}
