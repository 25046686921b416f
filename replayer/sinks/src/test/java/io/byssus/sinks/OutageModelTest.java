package io.byssus.sinks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.base.Ticker;
import io.byssus.engine.feed.BatchCarrier;
import io.byssus.engine.feed.PartitionBatch;
import io.byssus.engine.feed.RefusedRow;
import io.byssus.engine.feed.RowChange;
import io.byssus.engine.feed.RowChanges;
import io.byssus.engine.feed.SinkTarget;
import io.byssus.engine.feed.Sweep;
import io.byssus.engine.feed.TablePartition;
import io.byssus.engine.letters.DeadLetters;
import io.byssus.sinks.OutageGuard.Witness;
import io.byssus.tables.TableRecord;
import io.byssus.testkit.RandomRuns;
import io.byssus.testkit.Seed;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs {@link OutageGuard} against a target with invalid rows and an outage, in simulated time. */
final class OutageModelTest {
  enum Rule {
    /** A rejection alone makes no dead letter. */
    WITNESS,
    /** A witness is later than the rejected row. */
    LATER_WITNESS,
    /** Witnesses are also read from Kafka. */
    PROBE,
    /** The guard remembers an outage, and waits for the end of its repair. */
    RECOVERY_DELAY,
    /** A rejected row that has been deleted needs no witness. */
    DELETED_ROWS
  }

  private enum Fault {
    NONE,
    /** Such as a broken pipeline. It can begin in the middle of a batch. */
    ALL_ROWS,
    /** Such as a strict mapping after a column was added. */
    NEW_ROWS,
    /** Such as foreign values in Redis, which an operator deletes one by one. */
    ALL_KEYS
  }

  @Test
  @Tag("random")
  void onlyInvalidRowsBecomeDeadLettersAndTheSinkCatchesUp() {
    RandomRuns.of("OutageModelTest", 50, 20_000).run(seed -> new Run(seed, Optional.empty()).run());
  }

  @ParameterizedTest
  @EnumSource(Rule.class)
  void everyRuleIsNeeded(Rule rule) {
    assertThrows(
        AssertionError.class,
        () ->
            LongStream.range(0, 2_000)
                .forEach(seed -> new Run(new Seed(seed), Optional.of(rule)).run()));
  }

  private static final class Run extends Ticker implements SinkTarget, DeadLetters {
    private static final int KEYS = 10;
    private static final int MAX_RETRY_SECONDS = 5;

    private final RandomGenerator random;
    private final Optional<Rule> omitted;
    private final ModelTable table = new ModelTable(3);
    private final InMemoryMirror mirror = new InMemoryMirror();
    private final Set<String> letters = new HashSet<>();
    private final int[] positions = new int[3];
    private final long[] retryAt = new long[3];
    private final Set<String> repairedKeys = new HashSet<>();
    private final List<String> violations = new ArrayList<>();
    private RejectionPlanner planner = new RejectionPlanner(this);
    private Fault fault = Fault.NONE;
    private int rowsBeforeFault;
    private long second;

    Run(Seed seed, Optional<Rule> omitted) {
      this.random = seed.random();
      this.omitted = omitted;
    }

    private boolean keeps(Rule rule) {
      return !omitted.equals(Optional.of(rule));
    }

    void run() {
      IntStream.range(0, KEYS).forEach(id -> table.put(id, "valid"));
      changes("valid", true);
      List<Fault> faults = List.of(Fault.values());
      Fault next = faults.get(random.nextInt(faults.size()));
      if (next != Fault.NONE) {
        outage(next);
      }
      changes("valid", true);
      // Fewer than three invalid rows at the end are no outage.
      int invalid = random.nextInt(OutageGuard.OUTAGE_ROWS);
      table.put(KEYS, "valid");
      IntStream.range(0, invalid).forEach(id -> table.put(id, "invalid"));
      settle();
      // The table's only rows are invalid, and are then deleted.
      IntStream.rangeClosed(0, KEYS).forEach(table::delete);
      int only = 1 + random.nextInt(KEYS);
      IntStream.range(0, only).forEach(id -> table.put(id, "invalid"));
      pass(random.nextInt(40));
      IntStream.range(0, only).forEach(table::delete);
      settle();
    }

    private void settle() {
      for (long end = second + 300; second < end && !caughtUp(); ) {
        pass(1);
      }
      assertTrue(caughtUp(), "the sink is stuck");
      Map<String, String> expected = new TreeMap<>();
      table.rows.forEach(
          (id, row) -> {
            String json = ModelTable.json(row);
            if (json.contains("invalid")) {
              assertTrue(letters.contains(json), "no dead letter for " + json);
            } else {
              expected.put(id, json);
            }
          });
      assertEquals(expected, mirror.rows(ModelTable.NAME));
    }

    private void outage(Fault next) {
      fault = next;
      rowsBeforeFault = next == Fault.ALL_ROWS ? random.nextInt(4) : 0;
      String field = next == Fault.NEW_ROWS ? "added" : "valid";
      for (int id = 0; id < OutageGuard.OUTAGE_ROWS; id++) {
        table.put(id, field);
        // If even the old rows are rejected, the changes may be far apart.
        pass(random.nextInt(next == Fault.NEW_ROWS ? 9 : 40));
      }
      changes(field, false);
      pass(30 + random.nextInt(30));
      for (int id = 0; id < KEYS && next == Fault.ALL_KEYS; id++) {
        repairedKeys.add("" + (KEYS - 1 - id));
        pass(random.nextInt(2));
      }
      fault = Fault.NONE;
    }

    private void changes(String field, boolean mixed) {
      for (int left = random.nextInt(12); left > 0; left--) {
        int id = random.nextInt(KEYS);
        switch (mixed ? random.nextInt(6) : -1) {
          case 0 -> table.put(id, "invalid");
          case 1 -> table.delete(id);
          default -> table.put(id, field);
        }
        pass(random.nextInt(3) == 0 ? random.nextInt(8) : 0);
      }
    }

    private boolean caughtUp() {
      return IntStream.range(0, 3).allMatch(p -> positions[p] == table.partitions.get(p).size());
    }

    private void pass(int seconds) {
      for (long end = second + seconds; second < end; second++) {
        for (int number = 0; number < 3; number++) {
          if (retryAt[number] <= second
              && positions[number] < table.partitions.get(number).size()) {
            carry(number);
          }
        }
        assertEquals(List.of(), violations);
      }
    }

    private void carry(int number) {
      var records = table.read(number, positions[number], 1 + random.nextInt(5));
      if (!keeps(Rule.RECOVERY_DELAY) && !repairedKeys.isEmpty() && fault != Fault.NONE) {
        planner = new RejectionPlanner(this);
      }
      SinkTarget target =
          keeps(Rule.WITNESS)
              ? new OutageGuard(this, this::newest, this::deletions, planner, Runnable::run)
              : this;
      if (new BatchCarrier(target, this)
          .carry(table.partition(number), PartitionBatch.of(records), records)
          .isCompletedExceptionally()) {
        retryAt[number] = second + 1 + random.nextInt(MAX_RETRY_SECONDS);
      } else {
        positions[number] += records.size();
      }
    }

    private List<Witness> newest(TablePartition of) {
      long shift = keeps(Rule.LATER_WITNESS) ? 0 : 1_000;
      return table.rows.values().stream()
          .filter(row -> keeps(Rule.PROBE))
          .map(
              row ->
                  new Witness(
                      table.partition(row.key().partition(of.partitions())),
                      new RowChange(
                          row.key(),
                          row.state(),
                          row.offset(),
                          row.columns(),
                          row.timestampMs() + shift)))
          .sorted(Witness.NEWEST_FIRST)
          .toList();
    }

    private List<RowChange> deletions(TablePartition of, List<RowChange> rows) {
      var later = new LaterDeletions(rows);
      if (keeps(Rule.DELETED_ROWS)) {
        List<ConsumerRecord<byte[], byte[]>> all = table.partitions.get(of.partition());
        later.add(PartitionBatch.of(all.subList((int) rows.get(0).offset(), all.size())));
      }
      return later.deletions();
    }

    private boolean rejects(RowChange row) {
      String json = ModelTable.json(row);
      return json.contains("invalid")
          || switch (fault) {
            case NONE -> false;
            case ALL_ROWS -> !json.isEmpty() && rowsBeforeFault-- <= 0;
            case NEW_ROWS -> json.contains("added");
            case ALL_KEYS -> !json.isEmpty() && !repairedKeys.contains(row.key().partitionKey());
          };
    }

    @Override
    public CompletableFuture<List<RefusedRow>> write(TablePartition from, RowChanges changes) {
      // Shards apply their parts of a request in any order.
      List<RowChange> rows = new ArrayList<>(changes.latest());
      List<RefusedRow> refused = new ArrayList<>();
      while (!rows.isEmpty()) {
        RowChange row = rows.remove(random.nextInt(rows.size()));
        if (rejects(row)) {
          refused.add(new RefusedRow(row, ModelTable.json(row), true));
        } else {
          mirror.write(from, new RowChanges(List.of(row))).join();
        }
      }
      return CompletableFuture.completedFuture(refused);
    }

    @Override
    public CompletableFuture<Void> discard(TablePartition from, List<RowChange> rejected) {
      for (RowChange row : rejected) {
        if (!letters.contains(ModelTable.json(row))) {
          violations.add("removed without a dead letter: " + row);
        }
        var deleted = new TableRecord.Deleted(row.key());
        var deletion = new RowChange(row.key(), deleted, row.offset(), row.columns(), 0);
        mirror.write(from, new RowChanges(List.of(deletion))).join();
      }
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Void> sweep(TablePartition from, Sweep sweep) {
      return mirror.sweep(from, sweep);
    }

    @Override
    public CompletableFuture<Void> append(ConsumerRecord<byte[], byte[]> record, String why) {
      if (!new String(record.value(), UTF_8).contains("invalid") || !letters.add(why)) {
        violations.add("dead letter " + why + " in second " + second + ", fault " + fault);
      }
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public long read() {
      return TimeUnit.SECONDS.toNanos(second);
    }

    @Override
    public void close() {}
  }
}
