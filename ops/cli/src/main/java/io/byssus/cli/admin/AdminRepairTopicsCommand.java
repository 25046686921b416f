package io.byssus.cli.admin;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.cli.text.Table;
import io.byssus.client.AdminClient;
import io.byssus.client.ByssusClient;
import io.byssus.client.admin.TopicReport;
import io.byssus.clustermap.health.ClusterHealth;
import io.byssus.runtime.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code byssus admin repair-topics}: gives Kafka topics the replication of the log. */
@Command(
    name = "repair-topics",
    description = {
      "Makes the cluster's other Kafka topics as durable as the log topic.",
      "Raises their replication factor and min.insync.replicas to the values of the log topic. Adds"
          + " replicas first and raises min.insync.replicas when they are in sync, so writes"
          + " continue. Waits until all topics are done. If it is interrupted, run it again."
    },
    footer = {
      "",
      "Examples:",
      "  byssus admin repair-topics --dry-run",
      "  byssus admin repair-topics"
    })
final class AdminRepairTopicsCommand extends ClientCommand {
  private static final Duration STEP_INTERVAL = Duration.ofSeconds(1);

  @Mixin private Output output;

  @Option(
      names = "--dry-run",
      description = "List the topics that need repair, without changing them.")
  private boolean dryRun;

  @Parameters(
      paramLabel = "TOPIC",
      description =
          "Additional topics to repair, such as those that a Kafka Connect connector writes.")
  private List<String> others = new ArrayList<>();

  private int remaining;

  @Override
  protected int run(ByssusClient client) throws InterruptedException {
    TopicReport found = client.admin().checkTopics(others);
    if (!dryRun && !found.topics().isEmpty()) {
      Await.until(Await.FOREVER, STEP_INTERVAL, () -> step(client.admin()));
    }
    if (output.json()) {
      Output.print(streams, json(found));
    } else {
      print(found);
    }
    return ExitCodes.OK;
  }

  /** Returns whether the repair is complete. */
  private boolean step(AdminClient admin) {
    List<TopicReport.Topic> left = admin.repairTopics(others).topics();
    if (!left.isEmpty() && left.size() != remaining) {
      streams
          .err()
          .println(
              "topics still being repaired: " + left.size() + ", such as " + left.get(0).name());
    }
    remaining = left.size();
    return left.isEmpty();
  }

  private void print(TopicReport found) {
    String wanted =
        ClusterHealth.replication(found.logReplicationFactor(), found.logMinInsyncReplicas());
    if (found.topics().isEmpty()) {
      streams.out().println("every topic has at least the log's " + wanted);
      return;
    }
    Table table = new Table("TOPIC", ">COPIES", ">MIN.INSYNC.REPLICAS", "COPYING");
    for (TopicReport.Topic topic : found.topics()) {
      table.row(
          topic.name(),
          topic.replicationFactor(),
          topic.minInsyncReplicas(),
          topic.copying() ? "yes" : "no");
    }
    table.lines().forEach(streams.out()::println);
    streams
        .out()
        .println(
            (dryRun ? "these topics would be raised to " : "these topics were raised to ")
                + wanted);
  }

  private ObjectNode json(TopicReport found) {
    ObjectNode object = JsonNodeFactory.instance.objectNode();
    object.put("dry_run", dryRun);
    object.put("log_replication_factor", found.logReplicationFactor());
    object.put("log_min_insync_replicas", found.logMinInsyncReplicas());
    ArrayNode topics = object.putArray("topics");
    for (TopicReport.Topic topic : found.topics()) {
      topics
          .addObject()
          .put("topic", topic.name())
          .put("replication_factor", topic.replicationFactor())
          .put("min_insync_replicas", topic.minInsyncReplicas())
          .put("copying", topic.copying());
    }
    return object;
  }
}
