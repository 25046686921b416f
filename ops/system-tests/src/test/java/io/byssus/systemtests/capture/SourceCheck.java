package io.byssus.systemtests.capture;

import static io.byssus.systemtests.capture.CaptureRun.await;

import io.byssus.client.ByssusClient;
import io.byssus.client.operations.OperationDescription;
import io.byssus.systemtests.capture.Store.Write;
import io.byssus.testkit.Violation;
import io.byssus.testkit.Violations;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Compares the mirror and the topic of one source with its acknowledged writes. In the topic no row
 * goes back and no write appears twice. Every write after the first snapshot appears, also during a
 * requested one.
 */
final class SourceCheck {
  private final StoreWriter writer;
  private final ByssusClient client;
  private final Supplier<TopicReader> topic;
  private final String name;
  private final Violations violations = new Violations();
  private int steadyFrom;
  private int snapshots;

  SourceCheck(StoreWriter writer, ByssusClient client, Supplier<TopicReader> topic) {
    this.writer = writer;
    this.client = client;
    this.topic = topic;
    this.name = writer.store().name();
  }

  /** Waits until the first snapshot is mirrored. */
  void beginSteadyFlow() {
    await(
        name + " is mirrored", () -> topic.get().snapshots(Store.TABLE) > 0 && !mirror().isEmpty());
    steadyFrom = writer.sent();
  }

  /** Must precede the request for the second snapshot. */
  void endSteadyFlow() {
    snapshots = topic.get().snapshots(Store.TABLE);
  }

  /** Checks everything, after the last write. */
  Violations run(Duration arrival) {
    await(name + " has a new snapshot", () -> topic.get().snapshots(Store.TABLE) > snapshots);
    Map<Integer, Long> rows = writer.rows();
    try {
      await(name + " equals its mirror", arrival, () -> mirror().equals(rows));
      verify();
    } catch (ConditionTimeoutException e) {
      differences(rows, mirror());
    }
    checkTopic();
    return violations;
  }

  private Map<Integer, Long> mirror() {
    Map<Integer, Long> rows = new HashMap<>();
    new MirrorReader(client)
        .records(name + "-" + Store.TABLE)
        .forEach(
            (key, row) ->
                rows.put(Integer.parseInt(key.replace("/", "")), MirrorReader.number(row)));
    return rows;
  }

  /** The product's own verification reads the source itself, and compares all columns. */
  private void verify() {
    long id = client.operations().start("verify", "Sink", name, Map.of()).id();
    OperationDescription done = client.operations().await(id, progress -> {});
    if (!done.result().endsWith("are equal to their mirror")) {
      violations.found(Violation.COPIES_DIFFER, "verify: " + done.result() + done.error());
    }
  }

  private void differences(Map<Integer, Long> rows, Map<Integer, Long> mirror) {
    Set<Integer> ids = new TreeSet<>(rows.keySet());
    ids.addAll(mirror.keySet());
    for (int id : ids) {
      if (!rows.getOrDefault(id, 0L).equals(mirror.getOrDefault(id, 0L))) {
        violations.found(
            Violation.COPIES_DIFFER,
            "row " + id + " has " + rows.get(id) + ", and its mirror " + mirror.get(id));
      }
    }
  }

  private void checkTopic() {
    List<Write> writes = writer.writes();
    Map<Integer, Long> newest = new HashMap<>();
    Set<Integer> deleted = new HashSet<>();
    Set<Long> seen = new HashSet<>();
    topic
        .get()
        .changes(
            Store.TABLE,
            (row, change) -> {
              int id = row.first();
              long n = change.after();
              if (n == 0) {
                deleted.add(id);
                return;
              }
              long before = newest.getOrDefault(id, 0L);
              boolean revived = deleted.remove(id) && n == before;
              if (n > writes.size() || writes.get((int) n - 1).to() != id) {
                violations.found(Violation.NEVER_WRITTEN, "row " + id + ": " + change);
              } else if (!change.snapshot() && !seen.add(n)) {
                violations.found(Violation.APPLIED_TWICE, "row " + id + ": " + change);
              } else if (n < before || revived) {
                violations.found(Violation.WENT_BACK, "row " + id + ": " + change);
              }
              newest.put(id, Math.max(n, before));
            });
    for (Write write : writes.subList(Math.min(steadyFrom, writes.size()), writes.size())) {
      if (write.to() != 0 && !seen.contains(write.n())) {
        violations.found(Violation.LOST, write.toString());
      }
    }
  }
}
