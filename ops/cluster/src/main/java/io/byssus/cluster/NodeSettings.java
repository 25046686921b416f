package io.byssus.cluster;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.common.FlowStyle;

/** The configuration file of a node, as YAML. */
final class NodeSettings {
  /** The folders that all replayers of a cluster on this machine share. */
  static final String PLUGINS = "plugins";

  static final String SECRETS = "secrets";
  static final String HISTORY = "history";

  /** The key that turns a dispatcher's HTTP port on. */
  static final String HTTP = "http-listen";

  /** A value of {@link #HTTP} that stands for the node's own HTTP address. */
  static final String OWN_ADDRESS = "own";

  private NodeSettings() {}

  /**
   * The file's text.
   *
   * @param node the node
   * @param all every node of its cluster
   * @param more keys that replace or join the others
   */
  static String yaml(ClusterNode node, List<ClusterNode> all, Map<String, Object> more) {
    Map<String, Object> settings = new LinkedHashMap<>();
    settings.put("node-id", node.name());
    settings.put("listen", node.listenAddress());
    settings.put("advertise", node.address());
    settings.put("metrics-listen", node.metricsAddress());
    settings.put("data", node.data().toString());
    if (node.role() == NodeRole.CONTROL_PLANE) {
      settings.put(
          "members", of(NodeRole.CONTROL_PLANE, all).stream().map(NodeSettings::member).toList());
      settings.put("raft-listen", node.raftListenAddress());
    } else {
      settings.put(
          "control-plane",
          of(NodeRole.CONTROL_PLANE, all).stream().map(ClusterNode::address).toList());
    }
    if (node.role() == NodeRole.REPLAYER) {
      settings.put("plugins", node.beside(PLUGINS).toString());
      settings.put("secrets", node.beside(SECRETS).toString());
      settings.put("history", node.beside(HISTORY).toString());
      Optional.ofNullable(System.getenv("BYSSUS_SLEEP_AFTER"))
          .ifPresent(idle -> settings.put("sleep-after", idle));
    }
    settings.put(
        "kafka",
        Map.of(
            "bootstrap",
            of(NodeRole.KAFKA, all).stream()
                .map(ClusterNode::address)
                .collect(Collectors.joining(","))));
    settings.putAll(more);
    settings.replace(HTTP, OWN_ADDRESS, node.httpAddress());
    return new Dump(DumpSettings.builder().setDefaultFlowStyle(FlowStyle.BLOCK).build())
        .dumpToString(settings);
  }

  /** Formats a duration for a configuration file. */
  static String text(Duration duration) {
    return duration.toMillisPart() == 0 ? duration.toSeconds() + "s" : duration.toMillis() + "ms";
  }

  private static Map<String, Object> member(ClusterNode node) {
    Map<String, Object> member = new LinkedHashMap<>();
    member.put("id", node.name());
    member.put("address", node.address());
    member.put("raft", node.raftAddress());
    return member;
  }

  private static List<ClusterNode> of(NodeRole role, List<ClusterNode> all) {
    return all.stream().filter(node -> node.role() == role).toList();
  }
}
