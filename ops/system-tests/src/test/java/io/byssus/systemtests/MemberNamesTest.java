package io.byssus.systemtests;

import static io.byssus.cluster.NodeRole.CONTROL_PLANE;

import io.byssus.cli.ByssusMain;
import io.byssus.cluster.ClusterProcesses;
import io.byssus.cluster.ProcessesConfig;
import io.byssus.runtime.config.HostPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Members as in a StatefulSet: they have the same ports, and names that resolve late or to another
 * member's former address. A hosts file resolves the names to loopback addresses.
 */
@Tag("slow")
@EnabledOnOs(OS.LINUX)
final class MemberNamesTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  @TempDir Path directory;
  private ClusterProcesses processes;
  private List<String> members;
  private Path hosts;

  @Test
  void membersFindEachOtherUnderLateAndChangedAddresses() throws Exception {
    hosts = Files.writeString(directory.resolve("hosts"), "127.0.0.1 localhost\n");
    ProcessesConfig config =
        ProcessesConfig.usual(directory, ByssusMain.class.getName())
            .withProperty(CONTROL_PLANE, "jdk.net.hosts.file", hosts.toString());
    try (ClusterProcesses started = new ClusterProcesses(config)) {
      processes = started;
      members = new ArrayList<>(processes.nodes(CONTROL_PLANE));
      for (int i = 0; i < 3; i++) {
        start(members.get(i), i);
      }
      for (String member : members) {
        awaitLog(List.of(member), "a control-plane leader");
      }
      resolve(0, 1, 2);
      awaitAllReady();

      // Two members exchange their addresses, and the names follow only afterwards.
      for (int i = 1; i < 3; i++) {
        processes.process(members.get(i)).kill();
        Files.delete(processes.process(members.get(i)).log());
      }
      start(members.get(1), 2);
      start(members.get(2), 1);
      awaitLog(members, "Peer id not found");
      resolve(0, 2, 1);
      awaitAllReady();
    }
  }

  private void start(String member, int host) throws IOException {
    int port = HostPort.parse(processes.address(members.get(0))).orElseThrow().port();
    int raftPort = HostPort.parse(processes.raftAddress(members.get(0))).orElseThrow().port();
    List<Map<String, String>> group =
        members.stream()
            .map(id -> Map.of("id", id, "address", id + ":" + port, "raft", id + ":" + raftPort))
            .toList();
    processes.configure(
        member,
        Map.of(
            "listen", address(host) + ":" + port,
            "advertise", member + ":" + port,
            "raft-listen", address(host) + ":" + raftPort,
            "members", group));
    processes.start(member);
  }

  private static String address(int host) {
    return "127.0.0." + (11 + host);
  }

  private void resolve(int... addresses) throws IOException {
    StringBuilder lines = new StringBuilder("127.0.0.1 localhost\n");
    for (int i = 0; i < addresses.length; i++) {
      lines.append(address(addresses[i])).append(' ').append(members.get(i)).append('\n');
    }
    Files.writeString(hosts, lines);
  }

  /** A member is ready while it receives the leader's heartbeats. */
  private void awaitAllReady() {
    Awaitility.await("all members are ready")
        .atMost(TIMEOUT)
        .until(
            () ->
                members.stream()
                    .map(this::log)
                    .allMatch(
                        log -> log.lastIndexOf("serving=true") > log.lastIndexOf("serving=false")));
  }

  private void awaitLog(List<String> anyOf, String text) {
    Awaitility.await(anyOf + " logs " + text)
        .atMost(TIMEOUT)
        .until(() -> anyOf.stream().anyMatch(member -> log(member).contains(text)));
  }

  private String log(String member) {
    return processes.process(member).logTail(100_000);
  }
}
