package io.byssus.cli.namespaces;

import io.byssus.cli.core.StatusPoll;
import io.byssus.client.ByssusClient;
import io.byssus.client.space.SpaceUsage;
import java.io.PrintStream;
import java.util.List;
import java.util.Optional;

/**
 * Polls the use of disk space while servers free it. A replica that is no longer measured lowers
 * the sizes without freeing anything, so such measurements are kept apart.
 */
public final class SpaceWatch {
  private final ByssusClient client;
  private final StatusPoll poll;
  private final SpaceUsage before;
  private SpaceUsage latest;
  private SpaceUsage comparable;

  /** Starts from the use before the work. */
  public SpaceWatch(ByssusClient client, PrintStream err, SpaceUsage before) {
    this.client = client;
    this.poll = new StatusPoll(err::println);
    this.before = before;
    this.latest = before;
    this.comparable = before;
  }

  /** Measures again. Returns false if the cluster is temporarily unavailable. */
  public boolean poll() {
    Optional<SpaceUsage> now = poll.call(client.space()::usage);
    latest = now.orElse(latest);
    comparable = now.filter(this::isComparable).orElse(comparable);
    return now.isPresent();
  }

  /** The last measurement. */
  public SpaceUsage latest() {
    return latest;
  }

  /** The last measurement that includes every server which was measured before the work. */
  public SpaceUsage comparable() {
    return comparable;
  }

  /** A caller that may not describe the cluster only sees whether the measurement is complete. */
  private boolean isComparable(SpaceUsage now) {
    return now.complete() || (!before.complete() && problems(before).containsAll(problems(now)));
  }

  private static List<String> problems(SpaceUsage usage) {
    return usage.servers().stream()
        .filter(server -> server.problem().isPresent())
        .map(server -> server.nodeId() + " " + server.hasSizes())
        .toList();
  }
}
