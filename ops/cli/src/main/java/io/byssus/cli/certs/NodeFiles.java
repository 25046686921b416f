package io.byssus.cli.certs;

import io.byssus.clustermap.tls.CertificateRole;
import io.byssus.controlplane.config.ControlPlaneConfig;
import io.byssus.dispatcher.DispatcherConfig;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.replayer.ReplayerConfig;
import io.byssus.runtime.ProcessConfig;
import io.byssus.runtime.certs.Authority;
import io.byssus.runtime.certs.CertificateTree;
import io.byssus.runtime.config.ConfigException;
import io.byssus.runtime.config.ConfigFile;
import io.byssus.runtime.config.HostPort;
import io.byssus.runtime.node.NodeConfig;
import io.byssus.server.ServerConfig;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** Derives the role, name and hosts of node certificates from configuration files. */
final class NodeFiles {
  static final String HELP =
      "A node's role is inferred from its file's settings, name or node-id; ROLE=FILE sets it.";

  private static final List<CertificateRole> ROLES =
      Arrays.stream(CertificateRole.values()).filter(CertificateRole::isNode).toList();

  @Option(
      names = "--host",
      paramLabel = "HOST",
      split = ",",
      description =
          "Additional DNS names or IP addresses of dispatchers, such as a load balancer's.")
  private List<String> dispatcherHosts = new ArrayList<>();

  @Option(
      names = "--helm-release",
      paramLabel = "NAMESPACE/RELEASE",
      description =
          "Issue one certificate per role of this Helm release, without configuration files. A"
              + " role's pods share its certificate.")
  private String helmRelease;

  record Node(CertificateRole role, String id, List<String> hosts) {}

  /** Reads and validates all files, so that a mistake is reported before anything is written. */
  List<Node> read(List<String> arguments) {
    if (arguments.isEmpty() == (helmRelease == null)) {
      throw invalid("give either the nodes' configuration files or --helm-release");
    }
    if (helmRelease != null) {
      Authority.checkHosts(dispatcherHosts);
      return HelmRelease.parse(helmRelease).nodes(dispatcherHosts);
    }
    Map<String, String> files = new HashMap<>();
    List<Node> nodes = new ArrayList<>();
    for (String argument : arguments) {
      Node node = read(argument);
      CertificateTree.checkName(node.role(), node.id());
      Authority.checkHosts(node.hosts());
      String other = files.put(node.id(), argument);
      if (other != null) {
        throw invalid(
            "%s and %s both have the node-id %s; each node needs its own"
                .formatted(other, argument, node.id()));
      }
      nodes.add(node);
    }
    return nodes;
  }

  private Node read(String argument) {
    for (CertificateRole role : ROLES) {
      if (argument.startsWith(role.text() + "=")) {
        return read(role, Path.of(argument.substring(role.text().length() + 1)));
      }
    }
    Path file = Path.of(argument);
    List<Node> valid = new ArrayList<>();
    List<ConfigException> failures = new ArrayList<>();
    for (CertificateRole role : ROLES) {
      try {
        valid.add(read(role, file));
      } catch (ConfigException e) {
        failures.add(e);
      }
    }
    if (valid.isEmpty()) {
      throw Collections.min(failures, Comparator.comparing(e -> e.problems().size()));
    }
    List<Node> matching =
        valid.stream()
            .filter(
                node ->
                    valid.size() == 1
                        || (file.getFileName() + " " + node.id()).contains(node.role().text()))
            .toList();
    if (matching.size() != 1) {
      throw invalid(
          "%s is valid for several roles (%s); specify one, as in %s=%s"
              .formatted(
                  file,
                  String.join(", ", valid.stream().map(node -> node.role().text()).toList()),
                  valid.get(0).role().text(),
                  file));
    }
    return matching.get(0);
  }

  private Node read(CertificateRole role, Path path) {
    // As with --security, which allows addresses beyond loopback.
    ConfigFile file = new ConfigFile(path, Optional.of(Path.of("tls")));
    if (role == CertificateRole.CONTROL_PLANE) {
      ControlPlaneConfig config = file.read(ControlPlaneConfig::read);
      List<String> memberHosts =
          config.members().stream()
              .filter(member -> member.id().equals(config.nodeId()))
              .flatMap(member -> Stream.of(member.address().host(), member.raft().host()))
              .toList();
      return node(role, config.nodeId(), config.process(), memberHosts);
    }
    NodeConfig config =
        switch (role) {
          case SERVER -> file.read(ServerConfig::read);
          case DISPATCHER -> file.read(DispatcherConfig::read);
          default -> file.read(ReplayerConfig::read);
        };
    return node(
        role,
        config.nodeId(),
        config.process(),
        role == CertificateRole.DISPATCHER ? dispatcherHosts : List.of());
  }

  private static Node node(
      CertificateRole role, String id, ProcessConfig process, List<String> more) {
    Stream<String> own =
        Stream.of(process.advertise(), process.listen(), process.metrics())
            .map(HostPort::host)
            .filter(host -> !host.matches("[0.:]+"));
    return new Node(
        role,
        id,
        Stream.of(own, more.stream(), Stream.of("localhost", "127.0.0.1"))
            .flatMap(hosts -> hosts)
            .distinct()
            .toList());
  }

  private static ByssusException invalid(String message) {
    return new ByssusException(ErrorCode.INVALID_REQUEST, message);
  }
}
