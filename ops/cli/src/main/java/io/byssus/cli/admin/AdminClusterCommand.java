package io.byssus.cli.admin;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.cli.text.Table;
import io.byssus.client.ByssusClient;
import io.byssus.client.admin.ClusterDescription;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code byssus admin cluster}: tells what the cluster is. */
@Command(
    name = "cluster",
    description = {
      "Shows the cluster's settings, and whether its log is ready and its shards have servers.",
      "In the output, 'format' is the version of the cluster's storage format, and 'revision' is"
          + " the version of the cluster map."
    })
final class AdminClusterCommand extends ClientCommand {

  @Mixin private Output output;

  @Override
  protected int run(ByssusClient client) {
    ClusterDescription cluster = client.admin().describeCluster();
    if (output.json()) {
      Output.print(streams, json(cluster));
    } else {
      new Table("CLUSTER", cluster.name())
          .row("id", cluster.id())
          .row("shards", cluster.shardCount())
          .row("replication factor", cluster.replicationFactor())
          .row("expected servers", cluster.expectedServers())
          .row("log", cluster.logReady() ? "ready" : "not ready")
          .row("copies of the log", copies(cluster.logReplicationFactor()))
          .row("shards placed", cluster.placed() ? "yes" : "waiting for servers")
          .row("format", format(cluster))
          .row("revision", cluster.revision())
          .lines()
          .forEach(streams.out()::println);
    }
    return ExitCodes.OK;
  }

  private static String copies(int factor) {
    return factor == 0 ? "broker default" : Integer.toString(factor);
  }

  private static String format(ClusterDescription cluster) {
    return cluster.format() >= cluster.highestFormat()
        ? Integer.toString(cluster.format())
        : cluster.format() + "; " + cluster.highestFormat() + " once the upgrade is finished";
  }

  private static ObjectNode json(ClusterDescription cluster) {
    ObjectNode object = JsonNodeFactory.instance.objectNode();
    object.put("cluster_id", cluster.id());
    object.put("name", cluster.name());
    object.put("shard_count", cluster.shardCount());
    object.put("replication_factor", cluster.replicationFactor());
    object.put("expected_servers", cluster.expectedServers());
    object.put("log_ready", cluster.logReady());
    object.put("log_replication_factor", cluster.logReplicationFactor());
    object.put("placed", cluster.placed());
    object.put("format", cluster.format());
    object.put("highest_format", cluster.highestFormat());
    object.put("revision", cluster.revision());
    return object;
  }
}
