package io.byssus.cli.admin;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.cli.text.Table;
import io.byssus.client.ByssusClient;
import io.byssus.client.admin.PoolDescription;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code byssus admin pools list}: the pools and their readiness. */
@Command(
    name = "list",
    description = {
      "Lists the pools of servers, and how many shards are ready in each.",
      "A shard is ready if the pool has as many caught-up replicas of it as the replication factor."
    })
final class AdminPoolsListCommand extends ClientCommand {

  @Mixin private Output output;

  @Override
  protected int run(ByssusClient client) {
    List<PoolDescription> pools = client.pools().list();
    Table table = new Table("POOL", "ROLE", ">READY", ">UP", "SERVERS");
    for (PoolDescription pool : pools) {
      table.row(
          pool.name(),
          role(pool),
          pool.readyShards() + "/" + pool.shardCount(),
          pool.serversUp() + "/" + pool.servers().size(),
          String.join(",", pool.servers()));
    }
    output.print(streams, pools, AdminPoolsListCommand::json, table, "no pools");
    return ExitCodes.OK;
  }

  private static String role(PoolDescription pool) {
    return pool.role().name().toLowerCase(Locale.ROOT);
  }

  private static ObjectNode json(PoolDescription pool) {
    ObjectNode object = JsonNodeFactory.instance.objectNode();
    object.put("name", pool.name());
    object.put("role", role(pool));
    object.put("ready_shards", pool.readyShards());
    object.put("shard_count", pool.shardCount());
    object.put("servers_up", pool.serversUp());
    pool.servers().forEach(object.putArray("servers")::add);
    return object;
  }
}
