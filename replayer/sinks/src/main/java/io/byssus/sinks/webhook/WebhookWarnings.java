package io.byssus.sinks.webhook;

import io.byssus.clustermap.health.SkippedChanges;
import io.byssus.sinks.delivery.Alignment.Comparison;
import io.byssus.sinks.delivery.HandoverPlanner.Gap;

/** Describes the changes that a notifying webhook has skipped. */
final class WebhookWarnings {
  private static final String REMEDY =
      ". To send the current rows, apply the sink with 'replay: true'";

  private WebhookWarnings() {}

  /** The old generation of a handover was left before it had read its input. */
  static SkippedChanges handover(int from, Gap gap, Comparison comparison, boolean replay) {
    String effect =
        replay || comparison != Comparison.NONE
            ? "only the latest state of each row that differs was sent, and not the states before"
                + " it"
            : "changes of that period may not have been sent" + REMEDY;
    return new SkippedChanges(
        gap.fromMs(),
        gap.toMs(),
        "generation %d or its input was stopped or stalled at the switch, so %s"
            .formatted(from, effect));
  }

  /** The successor of a frozen generation begins a new series, so it has no handover. */
  static SkippedChanges recovery(long loadedMs, boolean replay) {
    return new SkippedChanges(
        0,
        loadedMs,
        "this generation replaces a frozen one, so "
            + (replay
                ? "it sends all rows, but not the deletions since the frozen one stopped. When it"
                    + " has no lag, remove the rows that it has not sent from the receiver's copy"
                : "the changes between the frozen one's stop and this one's first load are not sent"
                    + REMEDY));
  }
}
