package io.byssus.cli.admin;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.cli.text.Table;
import io.byssus.client.ByssusClient;
import io.byssus.client.status.TrafficSample;
import io.byssus.client.status.TrafficSample.Traffic;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code byssus admin traffic}: recent throughput and latency. */
@Command(
    name = "traffic",
    description = {
      "Shows the cluster's reads and writes per second, and their latency, for the last minute.",
      "Reads are requests that servers answered, timed on the server. Writes are timed on the"
          + " dispatcher. Percentiles are estimated from histograms. With --json: the last 15"
          + " minutes."
    },
    footer = {"", "Example:", "  byssus admin traffic"})
final class AdminTrafficCommand extends ClientCommand {
  private static final int ROWS = 12;

  @Mixin private Output output;

  @Override
  protected int run(ByssusClient client) {
    List<TrafficSample> samples = client.status().traffic();
    Table table =
        new Table(
            "UNTIL",
            ">READS/S",
            ">P50 MS",
            ">P99 MS",
            ">WRITES/S",
            ">P50 MS",
            ">P99 MS",
            ">FAILED/S");
    for (TrafficSample each : samples.subList(Math.max(0, samples.size() - ROWS), samples.size())) {
      table.row(
          each.end(),
          number(each.reads().perSecond()),
          millis(each.reads().p50Millis()),
          millis(each.reads().p99Millis()),
          number(each.writes().perSecond()),
          millis(each.writes().p50Millis()),
          millis(each.writes().p99Millis()),
          number(each.reads().failedPerSecond() + each.writes().failedPerSecond()));
    }
    output.print(
        streams,
        samples,
        AdminTrafficCommand::json,
        table,
        "no samples yet; try again in 15 seconds");
    return ExitCodes.OK;
  }

  private static String number(double value) {
    return String.format(Locale.ROOT, "%,.1f", value);
  }

  private static String millis(OptionalDouble value) {
    return value.isPresent() ? number(value.getAsDouble()) : "-";
  }

  private static ObjectNode json(TrafficSample sample) {
    ObjectNode object = JsonNodeFactory.instance.objectNode();
    object.put("until", sample.end().toString());
    put(object.putObject("reads"), sample.reads());
    put(object.putObject("writes"), sample.writes());
    return object;
  }

  private static void put(ObjectNode object, Traffic traffic) {
    object
        .put("per_second", traffic.perSecond())
        .put("failed_per_second", traffic.failedPerSecond());
    traffic.p50Millis().ifPresent(millis -> object.put("p50_ms", millis));
    traffic.p99Millis().ifPresent(millis -> object.put("p99_ms", millis));
  }
}
