package io.byssus.cli.namespaces;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Lists;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.cli.core.Streams;
import io.byssus.cli.text.SpaceText;
import io.byssus.client.ByssusClient;
import io.byssus.client.space.NamespaceSpace;
import io.byssus.client.space.SpaceUsage;
import io.byssus.model.ByteCount;
import io.byssus.runtime.Await;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/** Purges namespaces, waits a short time for their removal, and reports what it has freed. */
record Purge(ByssusClient client, Streams streams, Output output) {
  private static final Duration WAIT = Duration.ofSeconds(30);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
  private static final int IDS_PER_CALL = 1_000;

  /** What the operator confirms. */
  static String plan(List<NamespaceSpace> namespaces, boolean complete) {
    boolean generations = namespaces.stream().anyMatch(each -> each.generation() != 0);
    return String.join("\n", SpaceText.table(namespaces).lines())
        + "\nThis frees %s %s in all replicas, and cannot be undone."
            .formatted(complete ? "about" : "at least", ByteCount.show(SpaceText.total(namespaces)))
        + (generations ? " Kept generations that read from these are removed too." : "");
  }

  /**
   * Returns the exit code.
   *
   * @param before the use of space before the purge
   */
  int run(List<Integer> ids, SpaceUsage before) throws InterruptedException {
    Set<Integer> purged = Set.copyOf(ids);
    List<NamespaceSpace> sizes = select(before, purged);
    Lists.partition(ids, IDS_PER_CALL).forEach(client.space()::purge);
    SpaceWatch watch = new SpaceWatch(client, streams.err(), before);
    Await.until(
        WAIT, POLL_INTERVAL, () -> watch.poll() && select(watch.comparable(), purged).isEmpty());
    List<NamespaceSpace> left = select(watch.comparable(), purged);
    long freed = Math.max(0, SpaceText.total(sizes) - SpaceText.total(left));
    ObjectNode json = JsonNodeFactory.instance.objectNode().put("freedBytes", freed);
    json.putArray("purged").addAll(sizes.stream().map(SpaceText::json).toList());
    json.putArray("remaining").addAll(left.stream().map(SpaceText::json).toList());
    output.print(
        streams,
        json,
        "purged %d namespace(s) and freed about %s".formatted(ids.size(), ByteCount.show(freed)));
    if (!left.isEmpty()) {
      streams.err().println("The removal continues; 'byssus admin space' shows its progress:");
      SpaceText.table(left).lines().forEach(streams.err()::println);
      SpaceText.problems(watch.latest()).forEach(streams.err()::println);
      SpaceText.obstacles(watch.latest()).forEach(streams.err()::println);
    }
    return ExitCodes.OK;
  }

  private static List<NamespaceSpace> select(SpaceUsage usage, Set<Integer> ids) {
    return usage.namespaces().stream().filter(each -> ids.contains(each.id())).toList();
  }
}
