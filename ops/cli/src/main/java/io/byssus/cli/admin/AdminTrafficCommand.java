package io.byssus.cli.admin;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.cli.kv.KeyText;
import io.byssus.cli.text.BytesJson;
import io.byssus.cli.text.Table;
import io.byssus.client.ByssusClient;
import io.byssus.client.HotPartition;
import io.byssus.client.status.CallerRates;
import io.byssus.client.status.NamespaceRates;
import io.byssus.client.status.TrafficSample;
import io.byssus.client.status.TrafficSample.Traffic;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code byssus admin traffic}: recent throughput and latency. */
@Command(
    name = "traffic",
    description = {
      "Shows the cluster's reads and writes per second, and their latency, for the last minute.",
      "Reads are requests that servers answered, timed on the server. Writes are timed on the"
          + " dispatcher. Percentiles are estimated from histograms. With --json: the last 15"
          + " minutes."
    },
    footer = {
      "",
      "Examples:",
      "  byssus admin traffic",
      "  byssus admin traffic --by-namespace",
      "  byssus admin traffic --by-caller",
      "  byssus admin traffic --hot-keys readings"
    })
final class AdminTrafficCommand extends ClientCommand {
  private static final int ROWS = 12;

  @Mixin private Output output;

  @ArgGroup private Selection selection = new Selection();

  private static final class Selection {
    @Option(
        names = "--by-namespace",
        description = "List the busiest namespaces, with their averages over the last minute.")
    private boolean byNamespace;

    @Option(
        names = "--by-caller",
        description =
            "List the 10 busiest callers of each namespace, with their averages over the last"
                + " minute. Refused requests are included.")
    private boolean byCaller;

    @Option(
        names = "--namespace",
        paramLabel = "NAME",
        description = "Show only the traffic of this namespace.")
    private String namespace;

    @Option(
        names = "--hot-keys",
        paramLabel = "NAME",
        description =
            "List this namespace's most requested partition keys (up to 10), from sampled"
                + " requests.")
    private String hotKeys;
  }

  @Override
  protected int run(ByssusClient client) {
    if (selection.byNamespace) {
      printNamespaces(client.status().busiestNamespaces());
    } else if (selection.byCaller) {
      printCallers(client.status().busiestCallers());
    } else if (selection.hotKeys != null) {
      printKeys(client.status().hotKeys(selection.hotKeys));
    } else if (selection.namespace != null) {
      printSamples(
          client.status().traffic(selection.namespace),
          "no samples: the namespace is new, or is not among the 256 busiest");
    } else {
      printSamples(client.status().traffic(), "no samples yet; try again in 15 seconds");
    }
    return ExitCodes.OK;
  }

  private void printNamespaces(List<NamespaceRates> loads) {
    Table table =
        new Table(
            "NAMESPACE",
            ">READS/S",
            ">KIB/S",
            ">P99 MS",
            ">WRITES/S",
            ">KIB/S",
            ">P99 MS",
            ">FAILED/S",
            ">THROTTLED/S");
    for (NamespaceRates each : loads) {
      table.row(
          each.namespace(),
          number(each.reads().perSecond()),
          number(each.readBytesPerSecond() / 1024),
          millis(each.reads().p99Millis()),
          number(each.writes().perSecond()),
          number(each.writtenBytesPerSecond() / 1024),
          millis(each.writes().p99Millis()),
          number(each.reads().failedPerSecond() + each.writes().failedPerSecond()),
          number(each.throttledPerSecond()));
    }
    output.print(streams, loads, AdminTrafficCommand::loadJson, table, "no namespaces");
  }

  private static ObjectNode loadJson(NamespaceRates load) {
    ObjectNode object = JsonNodeFactory.instance.objectNode().put("namespace", load.namespace());
    put(object.putObject("reads").put("bytes_per_second", load.readBytesPerSecond()), load.reads());
    put(
        object.putObject("writes").put("bytes_per_second", load.writtenBytesPerSecond()),
        load.writes());
    return object.put("throttled_per_second", load.throttledPerSecond());
  }

  private void printCallers(List<CallerRates> callers) {
    Table table =
        new Table("CALLER", "NAMESPACE", ">UNITS/S", ">READS/S", ">WRITES/S", ">THROTTLED/S");
    for (CallerRates each : callers) {
      table.row(
          each.caller(),
          each.namespace(),
          number(each.unitsPerSecond()),
          number(each.readsPerSecond()),
          number(each.writesPerSecond()),
          number(each.throttledPerSecond()));
    }
    output.print(
        streams, callers, AdminTrafficCommand::callerJson, table, "no requests in the last minute");
  }

  private static ObjectNode callerJson(CallerRates rates) {
    return JsonNodeFactory.instance
        .objectNode()
        .put("caller", rates.caller())
        .put("namespace", rates.namespace())
        .put("units_per_second", rates.unitsPerSecond())
        .put("reads_per_second", rates.readsPerSecond())
        .put("writes_per_second", rates.writesPerSecond())
        .put("throttled_per_second", rates.throttledPerSecond());
  }

  private void printKeys(List<HotPartition> keys) {
    Table table = new Table("PARTITION KEY", ">SHARE");
    keys.forEach(each -> table.row(KeyText.show(each.key()), number(100 * each.share()) + "%"));
    output.print(
        streams, keys, AdminTrafficCommand::keyJson, table, "no key stood out in the last minute");
  }

  private static ObjectNode keyJson(HotPartition hot) {
    ObjectNode object = JsonNodeFactory.instance.objectNode();
    BytesJson.put(object, "partition_key", hot.key().partitionKey());
    return object.put("share", hot.share());
  }

  private void printSamples(List<TrafficSample> samples, String ifEmpty) {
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
    output.print(streams, samples, AdminTrafficCommand::json, table, ifEmpty);
    if (!output.json() && samples.size() > ROWS) {
      streams
          .err()
          .printf("showing the last %d of %d samples; --json lists all%n", ROWS, samples.size());
    }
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
