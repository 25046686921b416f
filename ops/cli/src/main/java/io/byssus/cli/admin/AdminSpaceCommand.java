package io.byssus.cli.admin;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.cli.text.SpaceText;
import io.byssus.cli.text.Table;
import io.byssus.client.ByssusClient;
import io.byssus.client.space.NamespaceSpace;
import io.byssus.client.space.ServerSpace;
import io.byssus.client.space.SpaceUsage;
import io.byssus.model.ByteCount;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code byssus admin space}. */
@Command(
    name = "space",
    description = {
      "Shows what uses the disk space of servers.",
      "A namespace's size is an estimate for all its replicas, and includes deleted records and"
          + " writes that are not on disk yet. OTHER is the rest of a server's data directory,"
          + " such as copies of moved or damaged replicas."
    })
final class AdminSpaceCommand extends ClientCommand {
  @Mixin private Output output;

  @Override
  protected int run(ByssusClient client) {
    SpaceUsage usage = client.space().usage();
    ObjectNode json = JsonNodeFactory.instance.objectNode().put("complete", usage.complete());
    json.putArray("namespaces").addAll(usage.namespaces().stream().map(SpaceText::json).toList());
    json.putArray("servers").addAll(usage.servers().stream().map(AdminSpaceCommand::json).toList());
    output.print(streams, json, String.join("\n", lines(usage)));
    if (!usage.complete()) {
      streams.err().println("warning: not all replicas were measured, so sizes are too low");
    }
    return ExitCodes.OK;
  }

  private static List<String> lines(SpaceUsage usage) {
    List<String> lines = new ArrayList<>(SpaceText.table(usage.namespaces()).lines());
    if (!usage.servers().isEmpty()) {
      Table servers = new Table("SERVER", ">REPLICAS", ">RESERVE", ">OTHER", ">FREE", "");
      for (ServerSpace server : usage.servers()) {
        servers.row(
            server.nodeId(),
            size(server, server.replicaBytes()),
            size(server, server.reserveBytes()),
            size(server, server.otherBytes()),
            size(server, server.freeBytes()),
            server.problem().orElse(compactions(server)));
      }
      lines.add("");
      lines.addAll(servers.lines());
      lines.addAll(SpaceText.obstacles(usage));
    }
    var purgeable = usage.namespaces().stream().filter(NamespaceSpace::purgeable).toList();
    if (!purgeable.isEmpty()) {
      lines.add("");
      lines.add(
          "'byssus namespaces purge' would free about "
              + ByteCount.show(SpaceText.total(purgeable)));
    }
    return lines;
  }

  private static String size(ServerSpace server, long bytes) {
    return server.hasSizes() ? ByteCount.show(bytes) : "-";
  }

  private static String compactions(ServerSpace server) {
    return server.pendingCompactions() > 0
        ? "compacting " + server.pendingCompactions() + " replica(s)"
        : server.failedCompactions().stream()
            .findFirst()
            .map(why -> "the last compaction failed in " + why)
            .orElse("");
  }

  private static ObjectNode json(ServerSpace server) {
    ObjectNode json = JsonNodeFactory.instance.objectNode().put("id", server.nodeId());
    if (server.hasSizes()) {
      json.put("replicaBytes", server.replicaBytes())
          .put("reserveBytes", server.reserveBytes())
          .put("otherBytes", server.otherBytes())
          .put("freeBytes", server.freeBytes())
          .put("pendingCompactions", server.pendingCompactions());
    }
    server.failedCompactions().forEach(json.putArray("failedCompactions")::add);
    server.obstacles().forEach(json.putArray("obstacles")::add);
    server.problem().ifPresent(why -> json.put("problem", why));
    return json;
  }
}
