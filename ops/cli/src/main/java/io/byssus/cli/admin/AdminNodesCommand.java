package io.byssus.cli.admin;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.cli.text.Table;
import io.byssus.client.ByssusClient;
import io.byssus.client.admin.DiskUsage;
import io.byssus.client.admin.NodeDescription;
import io.byssus.clustermap.health.DiskHealth;
import io.byssus.model.ByteCount;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code byssus admin nodes}: the cluster's processes. */
@Command(
    name = "nodes",
    description =
        "Lists control-plane members, servers, dispatchers and replayers, with their free space.")
final class AdminNodesCommand extends ClientCommand {

  @Mixin private Output output;

  @Override
  protected int run(ByssusClient client) {
    List<NodeDescription> nodes = client.admin().listNodes();
    Table table =
        new Table(
            "NODE",
            "ROLE",
            "ADDRESS",
            "STATE",
            ">REPLICAS",
            ">USED",
            ">FREE",
            ">FULL IN",
            "LABELS");
    for (NodeDescription node : nodes) {
      Optional<DiskUsage> disk = node.disk().filter(usage -> usage.totalBytes() > 0);
      table.row(
          node.id(),
          role(node),
          node.address(),
          state(node),
          node.replicas(),
          disk.map(usage -> DiskHealth.percentUsed(usage.freeBytes(), usage.totalBytes()) + "%")
              .orElse("-"),
          disk.map(usage -> ByteCount.show(usage.freeBytes())).orElse("-"),
          disk.flatMap(DiskUsage::fullIn)
              .map(span -> DiskHealth.roughly(span.toSeconds()))
              .orElse("-"),
          labels(node));
    }
    output.print(streams, nodes, AdminNodesCommand::json, table, "no nodes");
    return ExitCodes.OK;
  }

  private static String role(NodeDescription node) {
    return node.role().name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  private static String state(NodeDescription node) {
    return (node.up() ? "up" : "down")
        + (node.leader() ? ", leader" : "")
        + (node.draining() ? ", draining" : "")
        + node.disk().map(AdminNodesCommand::state).orElse("");
  }

  private static String state(DiskUsage disk) {
    if (!disk.error().isEmpty()) {
      return ", disk failed";
    }
    return disk.writableBytes().orElse(1) == 0 ? ", disk full" : "";
  }

  private static String labels(NodeDescription node) {
    return new TreeMap<>(node.labels())
        .entrySet().stream()
            .map(label -> label.getKey() + "=" + label.getValue())
            .collect(Collectors.joining(","));
  }

  private static ObjectNode json(NodeDescription node) {
    ObjectNode object = JsonNodeFactory.instance.objectNode();
    object.put("id", node.id());
    object.put("role", role(node));
    object.put("address", node.address());
    object.put("up", node.up());
    object.put("leader", node.leader());
    object.put("replicas", node.replicas());
    object.put("draining", node.draining());
    ObjectNode labels = object.putObject("labels");
    new TreeMap<>(node.labels()).forEach(labels::put);
    node.disk().ifPresent(disk -> addDisk(object.putObject("disk"), disk));
    return object;
  }

  private static void addDisk(ObjectNode object, DiskUsage disk) {
    object.put("path", disk.path());
    object.put("total_bytes", disk.totalBytes());
    object.put("free_bytes", disk.freeBytes());
    disk.fullIn().ifPresent(span -> object.put("full_in_seconds", span.toSeconds()));
    disk.writableBytes().ifPresent(bytes -> object.put("writable_bytes", bytes));
    if (!disk.error().isEmpty()) {
      object.put("error", disk.error());
    }
  }
}
