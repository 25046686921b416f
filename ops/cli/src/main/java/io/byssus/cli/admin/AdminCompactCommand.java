package io.byssus.cli.admin;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.Confirmation;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.cli.namespaces.SpaceWatch;
import io.byssus.cli.text.SpaceText;
import io.byssus.client.ByssusClient;
import io.byssus.client.space.NamespaceSpace;
import io.byssus.client.space.ServerSpace;
import io.byssus.client.space.SpaceUsage;
import io.byssus.model.ByteCount;
import io.byssus.runtime.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code byssus admin compact}. */
@Command(
    name = "compact",
    description = {
      "Frees the disk space of deleted, expired and overwritten records now.",
      "Every server, even one halted on a full disk, rewrites its replicas' files, one at a time."
          + " The command waits for completion; interrupting it does not stop the compaction. Exit"
          + " code 1 if a replica was not compacted."
    },
    footer = {"", "Examples:", "  byssus admin compact prices", "  byssus admin compact --yes"})
final class AdminCompactCommand extends ClientCommand {
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(15);
  private static final String RESTARTED = "the server has restarted; run the command again";

  @Mixin private Output output;
  @Mixin private Confirmation confirmation;

  @Parameters(
      paramLabel = "NAMESPACE",
      arity = "0..1",
      description = "Only this namespace. Default: all.")
  private String name;

  @Override
  protected int run(ByssusClient client) throws IOException, InterruptedException {
    int id = name == null ? 0 : client.admin().describeNamespace(name).id();
    SpaceWatch watch = new SpaceWatch(client, streams.err(), client.space().usage());
    long before = bytes(watch.latest(), id);
    String plan =
        "This rewrites about %s in all replicas, and frees what deleted, expired and overwritten records take of it."
            .formatted(ByteCount.show(before));
    if (!confirmation.isGiven(streams, plan)) {
      return ExitCodes.FAILED;
    }
    Map<String, String> skipped =
        name == null ? client.space().compact() : client.space().compact(name);
    awaitEnd(watch);
    List<String> failures = new ArrayList<>();
    for (ServerSpace server : watch.latest().servers()) {
      Optional.ofNullable(skipped.get(server.nodeId()))
          .or(server::problem)
          .or(() -> server.compactionRequested() ? Optional.empty() : Optional.of(RESTARTED))
          .map(List::of)
          .orElse(server.failedCompactions())
          .forEach(why -> failures.add(server.nodeId() + ": " + why));
    }
    long left = bytes(watch.comparable(), id);
    long freed = Math.max(0, before - left);
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("freedBytes", freed).put("bytes", left);
    failures.forEach(json.putArray("failures")::add);
    output.print(
        streams,
        json,
        "freed about %s; %s remain".formatted(ByteCount.show(freed), ByteCount.show(left)));
    failures.forEach(failure -> streams.report("not compacted: " + failure));
    if (watch.latest().servers().stream().anyMatch(each -> !each.failedCompactions().isEmpty())) {
      streams.report("if space is lacking, purge or delete a namespace, or enlarge the disk");
    }
    return failures.isEmpty() ? ExitCodes.OK : ExitCodes.FAILED;
  }

  private static long bytes(SpaceUsage usage, int id) {
    List<NamespaceSpace> selected =
        usage.namespaces().stream().filter(each -> id == 0 || each.id() == id).toList();
    return SpaceText.total(selected);
  }

  private void awaitEnd(SpaceWatch watch) throws InterruptedException {
    while (!Await.until(
        REPORT_INTERVAL, POLL_INTERVAL, () -> watch.poll() && pending(watch.latest()) == 0)) {
      streams.err().println(pending(watch.latest()) + " replica(s) remain to be compacted");
      SpaceText.obstacles(watch.latest()).forEach(streams.err()::println);
    }
  }

  private static int pending(SpaceUsage usage) {
    return usage.servers().stream().mapToInt(ServerSpace::pendingCompactions).sum();
  }
}
