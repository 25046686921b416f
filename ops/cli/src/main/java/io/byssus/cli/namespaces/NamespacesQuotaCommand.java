package io.byssus.cli.namespaces;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.cli.text.Table;
import io.byssus.client.ByssusClient;
import io.byssus.client.admin.CallerLimit;
import io.byssus.client.admin.NamespaceSizes;
import io.byssus.client.admin.Quota;
import io.byssus.client.admin.QuotaUsage;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code byssus namespaces quota}: limits how much may be done with a namespace. */
@Command(
    name = "quota",
    description = {
      "Shows a namespace's usage, or sets its quota.",
      "A read costs one unit per 4 KiB of response, and a write one unit per KiB. Requests over the"
          + " quota wait for up to two seconds, then fail with an error that specifies when the"
          + " client may retry. Other namespaces are not affected.",
      "Callers share the quota fairly, so the busiest is throttled first. With --caller, --units"
          + " limits one caller. That limit applies even if the namespace has no quota or uses"
          + " --count-only.",
      "In the output, 'requested' is the number of units per second that clients asked for, and"
          + " 'admitted' is the number that the quota allowed."
    },
    footer = {
      "",
      "Examples:",
      "  byssus namespaces quota places --units 5000 --count-only",
      "  byssus namespaces quota places",
      "  byssus namespaces quota places --units 5000",
      "  byssus namespaces quota places --caller token:reports --units 500",
      "  byssus namespaces quota places --units 0 --bytes 0"
    })
final class NamespacesQuotaCommand extends ClientCommand {
  /** The highest limit that a cluster takes. */
  private static final long MOST_UNITS = 1_000_000_000;

  @Mixin private Output output;

  @Parameters(index = "0", paramLabel = "NAMESPACE", description = "The namespace.")
  private String namespace;

  @Option(
      names = "--units",
      paramLabel = "NUMBER",
      description = "The throughput limit, in units per second across all clients; 0: no limit.")
  private Long units;

  @Option(
      names = "--bytes",
      paramLabel = "SIZE",
      converter = SizeText.class,
      description =
          "The storage limit for one copy of the data on disk, as in 10GiB; 0: no limit. The limit"
              + " is approximate. Above it, only deletes are accepted.")
  private Long bytes;

  @Option(
      names = "--count-only",
      description = "Measure usage without throttling, to help choose a quota.")
  private boolean countOnly;

  @Option(
      names = "--caller",
      paramLabel = "CALLER",
      description =
          "Apply --units to this caller alone: a principal such as token:shop, a client's name, or"
              + " anonymous. 'byssus admin traffic --by-caller' lists the callers.")
  private String caller;

  @Override
  protected void prepare() {
    if (caller != null && (units == null || bytes != null || countOnly)) {
      throw usage("--caller requires --units, and cannot be combined with --bytes or --count-only");
    }
    if (units != null && units < 0) {
      throw usage("--units must be at least 0; 0 removes the limit");
    }
  }

  @Override
  protected int run(ByssusClient client) {
    QuotaUsage usage = client.admin().quotaUsage(namespace);
    if (caller != null) {
      client.admin().setCallerLimit(namespace, caller, units);
    } else if (units != null || bytes != null || countOnly) {
      client.admin().setQuota(namespace, changed(usage.quota()));
      usage = client.admin().quotaUsage(namespace);
    }
    List<CallerLimit> limits = client.admin().callerLimits(namespace);
    Optional<NamespaceSizes> sizes = client.admin().describeNamespace(namespace).sizes();
    if (output.json()) {
      ObjectNode object = json(usage);
      sizes
          .filter(NamespacesQuotaCommand::isComplete)
          .ifPresent(s -> object.put("used_bytes", s.diskBytes()));
      limits.forEach(limit -> put(object.withArray("caller_limits").addObject(), limit));
      Output.print(streams, object);
    } else {
      new Table("NAMESPACE", namespace)
          .row("units per second", quota(usage.quota()))
          .row("bytes", usage.quota().storedBytes() == 0 ? "no limit" : usage.quota().storedBytes())
          .row("bytes in use", sizes.map(NamespacesQuotaCommand::used).orElse("unknown"))
          .row("requested", usage.askedPerSecond())
          .row("admitted", usage.takenPerSecond())
          .lines()
          .forEach(streams.out()::println);
      print(limits);
    }
    return ExitCodes.OK;
  }

  private void print(List<CallerLimit> limits) {
    if (limits.isEmpty()) {
      return;
    }
    Table table = new Table("CALLER", ">UNITS PER SECOND", ">REQUESTED", ">ADMITTED");
    limits.forEach(
        each ->
            table.row(
                each.caller(),
                each.unitsPerSecond(),
                each.askedPerSecond(),
                each.takenPerSecond()));
    streams.out().println();
    table.lines().forEach(streams.out()::println);
  }

  private static void put(ObjectNode object, CallerLimit limit) {
    object
        .put("caller", limit.caller())
        .put("units_per_second", limit.unitsPerSecond())
        .put("asked_per_second", limit.askedPerSecond())
        .put("taken_per_second", limit.takenPerSecond());
  }

  private static boolean isComplete(NamespaceSizes sizes) {
    return sizes.shardsCounted() == sizes.shardCount();
  }

  private static String used(NamespaceSizes sizes) {
    return isComplete(sizes)
        ? Long.toString(sizes.diskBytes())
        : "at least %d (%d of %d shards reported)"
            .formatted(sizes.diskBytes(), sizes.shardsCounted(), sizes.shardCount());
  }

  private Quota changed(Quota present) {
    // A limit on bytes alone leaves the units as they are.
    boolean counted = countOnly || (units == null && present.countOnly());
    long limit = units == null ? present.unitsPerSecond() : units;
    return new Quota(
        // Units are counted only where there is a limit; this one keeps nobody waiting.
        counted && limit == 0 ? MOST_UNITS : limit,
        counted,
        bytes == null ? present.storedBytes() : bytes);
  }

  private static String quota(Quota quota) {
    if (quota.unitsPerSecond() == 0) {
      return "no limit; usage is not measured";
    }
    return (quota.unitsPerSecond() == MOST_UNITS ? "no limit" : quota.unitsPerSecond())
        + (quota.countOnly() ? ", measured but not enforced" : "");
  }

  private static ObjectNode json(QuotaUsage usage) {
    ObjectNode object = JsonNodeFactory.instance.objectNode();
    object.put("units_per_second", usage.quota().unitsPerSecond());
    object.put("count_only", usage.quota().countOnly());
    object.put("stored_bytes", usage.quota().storedBytes());
    object.put("asked_per_second", usage.askedPerSecond());
    object.put("taken_per_second", usage.takenPerSecond());
    return object;
  }
}
