package io.byssus.sinks.webhook;

import io.byssus.definitions.family.ReplayerContext;
import io.byssus.engine.OffsetBackup;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.runtime.ServiceLoop;
import io.byssus.runtime.kafka.Topics;
import io.byssus.sinks.delivery.Cursor;
import io.byssus.sinks.delivery.HandoverPlanner;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * Plans the handovers for which a serving generation's sender is waiting. It runs on the thread of
 * its {@link WebhookRun}; any thread may read its status.
 */
final class HandoverRun {
  private static final Clock CLOCK = Clock.systemUTC();
  private static final Duration WAITING = Duration.ofMillis(200);
  private static final Duration REPORTED_STALL = Duration.ofSeconds(30);

  private final int number;
  private final WebhookSpec spec;
  private final ReplayerContext context;
  private final ServiceLoop loop;
  private final BooleanSupplier serving;
  private volatile String progress = "";
  private volatile String problem = "";
  private volatile boolean pending;

  HandoverRun(
      int number,
      WebhookSpec spec,
      ReplayerContext context,
      ServiceLoop loop,
      BooleanSupplier serving) {
    this.number = number;
    this.spec = spec;
    this.context = context;
    this.loop = loop;
    this.serving = serving;
    this.pending = !spec.store();
  }

  /**
   * Whether another generation may notify a change that is made now. That includes the time before
   * the switch, because the control plane shows the last report until the next one arrives.
   */
  boolean isPending() {
    return pending;
  }

  /** Updates {@link #isPending} from the cursors that all replayers have committed. */
  void check(GenerationState state, int series, String group, Topics topics) {
    if (spec.store()) {
      return;
    }
    if (state != GenerationState.SERVING) {
      pending = state != GenerationState.BUILDING || series != number;
    } else if (pending) {
      pending = !hasTakenOver(number, series, SenderProgress.cursors(group, topics));
    }
  }

  /** A partition without a cursor starts with the generation that began the series. */
  static boolean hasTakenOver(int number, int series, Map<Integer, Cursor> cursors) {
    return (series == number || cursors.size() == WebhookNames.PARTITIONS)
        && cursors.values().stream().allMatch(cursor -> cursor.destination() == number);
  }

  /** What a handover is waiting for; empty if none is. */
  String progress() {
    String current = progress;
    return current.isEmpty() && pending ? "sends no requests before a handover" : current;
  }

  /** Why that wait does not end; empty if it may. */
  String problem() {
    return problem;
  }

  /** Hands over the partitions that wait for it, and stores a warning if changes are skipped. */
  void step(SenderLoop sender, TrackerOutputs outputs, Topics topics, OffsetBackup warnings) {
    Map<Integer, Cursor> waiting = sender.queue().awaitingHandover();
    // A replayer that has not yet received a later switch must not hand the partitions back.
    if (!waiting.isEmpty() && outputs.serving().filter(it -> it.number() == number).isPresent()) {
      pending = true;
      int from = waiting.values().iterator().next().generation();
      waiting.values().removeIf(cursor -> cursor.generation() != from);
      try (var both = new HandoverOutputs(from, number, outputs, topics, context, CLOCK)) {
        var planner = new HandoverPlanner(from, number, both);
        if (await(planner)) {
          planner
              .gap()
              .map(gap -> WebhookWarnings.handover(from, gap, planner.comparison(), spec.replay()))
              .ifPresent(warnings::addWarning);
          waiting.forEach(
              (partition, cursor) ->
                  sender
                      .queue()
                      .handOver(
                          partition,
                          cursor,
                          planner.plan(partition, cursor, spec.replay(), CLOCK.millis())));
          sender.wakeUp();
        }
      }
    }
  }

  /** Clears the status. */
  void reset() {
    progress = "";
    problem = "";
  }

  /** Returns false if the generation stopped serving meanwhile. */
  private boolean await(HandoverPlanner planner) {
    for (int awaited = planner.awaited();
        !planner.step(CLOCK.millis());
        awaited = planner.awaited()) {
      progress =
          "handover: waiting for generation %d to process its input".formatted(planner.awaited());
      problem =
          planner.stalledFor(CLOCK.millis()).compareTo(REPORTED_STALL) < 0
              ? ""
              : ("no requests are sent, because the handover waits for generation %d, which makes"
                      + " no progress; check its part 'rows', and the definitions and change"
                      + " sources that it reads")
                  .formatted(planner.awaited());
      boolean advanced = awaited != planner.awaited();
      if (!serving.getAsBoolean() || !(advanced || loop.pause(WAITING))) {
        return false;
      }
    }
    return true;
  }
}
