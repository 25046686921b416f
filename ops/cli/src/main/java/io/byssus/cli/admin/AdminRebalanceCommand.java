package io.byssus.cli.admin;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.cli.text.Table;
import io.byssus.client.ByssusClient;
import io.byssus.client.admin.RebalancePlan;
import io.byssus.client.operations.OperationDescription;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code byssus admin rebalance}: gives servers as much to do as each other. */
@Command(
    name = "rebalance",
    description = {
      "Moves replicas until the load is even across servers.",
      "The control plane rebalances automatically if the load of two servers differs by a fifth of"
          + " the average load. This command also corrects smaller differences, down to a tenth of"
          + " the average. 'byssus admin plan-rebalance' shows the moves without making them."
    },
    footer = {"", "Example:", "  byssus admin rebalance"})
final class AdminRebalanceCommand extends ClusterOperationCommand {

  @Override
  protected OperationDescription start(ByssusClient client) {
    return client.admin().rebalance();
  }

  /** {@code byssus admin plan-rebalance}: what a rebalance would do. */
  @Command(
      name = "plan-rebalance",
      description = "Shows how many replicas each server would gain or lose by a rebalance.")
  static final class Plan extends ClientCommand {

    @Mixin private Output output;

    @Override
    protected int run(ByssusClient client) {
      RebalancePlan plan = client.admin().planRebalance();
      if (output.json()) {
        Output.print(streams, json(plan));
      } else if (plan.moves().isEmpty()) {
        streams.out().println("the servers are balanced: nothing would move");
      } else {
        Table table = new Table("SERVER", ">REPLICAS", ">AFTER");
        plan.servers().forEach(s -> table.row(s.nodeId(), s.replicas(), s.replicasAfter()));
        table.lines().forEach(streams.out()::println);
        streams.out().println(plan.moves().size() + " replicas would move");
      }
      return ExitCodes.OK;
    }

    private static ObjectNode json(RebalancePlan plan) {
      ObjectNode object = JsonNodeFactory.instance.objectNode();
      ArrayNode moves = object.putArray("moves");
      for (RebalancePlan.Move move : plan.moves()) {
        moves.addObject().put("shard", move.shard()).put("from", move.from()).put("to", move.to());
      }
      ArrayNode servers = object.putArray("servers");
      for (RebalancePlan.Server server : plan.servers()) {
        servers
            .addObject()
            .put("node", server.nodeId())
            .put("replicas", server.replicas())
            .put("replicas_after", server.replicasAfter());
      }
      return object;
    }
  }
}
