package io.byssus.cli.admin;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Iterables;
import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.cli.text.Table;
import io.byssus.client.ByssusClient;
import io.byssus.client.admin.ReplicaDescription;
import io.byssus.client.admin.ShardDescription;
import io.byssus.model.Position;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code byssus admin shards}: where the shards are, and how far their replicas have come. */
@Command(
    name = "shards",
    description = {
      "Lists the replicas of every shard, and how far behind each is.",
      "Each row shows the server, the replica's state, its applied position and its lag in records."
          + " A position such as 1/42 means Kafka offset 42 in log number 1; the log number"
          + " increases only if the log is recreated.",
      "EPOCH increases whenever the shard's assignment to servers changes. A * marks the replica"
          + " that copies undecodable log records to the dead-letter topic. A replica that is"
          + " moving off its server is removed once all others have caught up."
    })
final class AdminShardsCommand extends ClientCommand {

  @Mixin private Output output;

  @Override
  protected int run(ByssusClient client) {
    List<ShardDescription> shards = client.admin().listShards();
    output.print(
        streams,
        shards,
        AdminShardsCommand::json,
        table(shards),
        "no shard is assigned to a server yet");
    return ExitCodes.OK;
  }

  private static Table table(List<ShardDescription> shards) {
    Table table =
        new Table(
            ">SHARD", "NODE", "STATE", "APPLIED", ">LAG", ">RECORDS", ">BYTES", ">EPOCH", "HALTED");
    for (ShardDescription shard : shards) {
      for (ReplicaDescription replica : Iterables.concat(shard.replicas(), shard.standby())) {
        String mark = replica.nodeId().equals(shard.feedOwner()) ? " *" : "";
        table.row(
            shard.shard(),
            replica.nodeId() + mark,
            shown(shard, replica),
            replica.applied().map(Position::toString).orElse("-"),
            replica.lagRecords(),
            replica.recordsEstimate(),
            replica.diskBytes(),
            shard.epoch(),
            replica.haltReason());
      }
    }
    return table;
  }

  private static String state(ReplicaDescription replica) {
    return replica.state().name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  private static String shown(ShardDescription shard, ReplicaDescription replica) {
    return state(replica)
        + (shard.standby().contains(replica) ? ", standby" : "")
        + (replica.leaving() ? ", leaving" : "")
        + (shard.differing().contains(replica.nodeId()) ? ", differs" : "");
  }

  private static ObjectNode json(ShardDescription shard) {
    ObjectNode object = JsonNodeFactory.instance.objectNode();
    object.put("shard", shard.shard());
    object.put("incarnation", shard.incarnation());
    object.put("epoch", shard.epoch());
    object.put("feed_owner", shard.feedOwner());
    addReplicas(object.putArray("replicas"), shard.replicas());
    if (!shard.standby().isEmpty()) {
      addReplicas(object.putArray("standby"), shard.standby());
    }
    if (!shard.differing().isEmpty()) {
      shard.differing().forEach(object.putArray("differing")::add);
    }
    return object;
  }

  private static void addReplicas(ArrayNode replicas, List<ReplicaDescription> all) {
    for (ReplicaDescription replica : all) {
      ObjectNode one = replicas.addObject();
      one.put("node", replica.nodeId());
      one.put("state", state(replica));
      one.put("applied", replica.applied().map(Position::toString).orElse(null));
      one.put("lag_records", replica.lagRecords());
      one.put("records_estimate", replica.recordsEstimate());
      one.put("disk_bytes", replica.diskBytes());
      one.put("halt_reason", replica.haltReason());
      one.put("leaving", replica.leaving());
    }
  }
}
