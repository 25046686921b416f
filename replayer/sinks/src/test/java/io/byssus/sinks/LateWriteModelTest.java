package io.byssus.sinks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.common.collect.Maps;
import com.google.common.util.concurrent.MoreExecutors;
import io.byssus.engine.feed.BatchCarrier;
import io.byssus.engine.feed.LateWriteGuard;
import io.byssus.engine.feed.Lease;
import io.byssus.engine.feed.PartitionBatch;
import io.byssus.engine.feed.RefusedRow;
import io.byssus.engine.feed.RowChange;
import io.byssus.engine.feed.RowChanges;
import io.byssus.engine.feed.SinkTarget;
import io.byssus.engine.feed.Sweep;
import io.byssus.engine.feed.TablePartition;
import io.byssus.testkit.RandomRuns;
import io.byssus.testkit.Seed;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs {@link LateWriteGuard} against a target that forgets deletions. A replayer is suspended at
 * any step, and a successor applies further changes meanwhile.
 */
final class LateWriteModelTest {
  enum Rule {
    /** A replayer that was replaced gets no new lease. */
    LEASE,
    /** Deletions are repeated after a write that ended too late. */
    REPAIR
  }

  @Test
  @Tag("random")
  void noDeletedRowRemains() {
    RandomRuns.of("LateWriteModelTest", 300, 50_000)
        .run(seed -> new Run(seed, Optional.empty()).run());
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

  private static final class Run {
    private final RandomGenerator random;
    private final Optional<Rule> omitted;
    private final ModelTable table = new ModelTable(1);
    private final InMemoryMirror mirror = new InMemoryMirror();
    private Instant now = Instant.EPOCH;
    private int suspensions = 3;
    private int owner;
    private int committed;

    Run(Seed seed, Optional<Rule> omitted) {
      this.random = seed.random();
      this.omitted = omitted;
    }

    void run() {
      for (int round = 0; round < 3; round++) {
        changes();
        while (committed < table.partitions.get(0).size()) {
          new Replayer().catchUp();
        }
        assertEquals(
            Maps.transformValues(table.rows, ModelTable::json), mirror.rows(ModelTable.NAME));
      }
    }

    private void changes() {
      for (int left = 1 + random.nextInt(6); left > 0; left--) {
        switch (random.nextInt(8)) {
          case 0 -> table.truncate();
          case 1, 2, 3 -> table.delete(random.nextInt(3));
          default -> table.put(random.nextInt(3), "value");
        }
      }
    }

    private void maybeSuspend() {
      if (suspensions == 0 || random.nextInt(6) > 0) {
        return;
      }
      suspensions--;
      changes();
      if (random.nextInt(4) > 0) {
        new Replayer().catchUp();
      }
      Duration pause = Duration.ofSeconds(random.nextInt(random.nextBoolean() ? 60 : 900));
      now = now.plus(pause);
      if (pause.compareTo(LateWriteGuard.MIN_RETENTION) >= 0) {
        mirror.expireDeletions();
      }
    }

    private List<RowChange> deletions(TablePartition from, List<RowChange> rows) {
      var later = new LaterDeletions(rows);
      if (!omitted.equals(Optional.of(Rule.REPAIR))) {
        int first = (int) rows.stream().mapToLong(RowChange::offset).min().orElse(0);
        later.add(PartitionBatch.of(table.read(from.partition(), first, 1_000)));
      }
      return later.deletions();
    }

    private final class Replayer implements SinkTarget, Lease {
      private final int member = ++owner;
      private Instant confirmed = Instant.MIN;

      /** Ends at the end of the partition, or after it was replaced. */
      void catchUp() {
        var guard =
            new LateWriteGuard(
                this, Run.this::deletions, () -> now, MoreExecutors.newDirectExecutorService());
        while (member == owner && committed < table.partitions.get(0).size()) {
          var records = table.read(0, committed, 1 + random.nextInt(4));
          maybeSuspend();
          boolean failed =
              new BatchCarrier(guard, null)
                  .carry(table.partition(0).with(this), PartitionBatch.of(records), records)
                  .isCompletedExceptionally();
          committed += member == owner && !failed ? records.size() : 0;
        }
      }

      @Override
      public CompletableFuture<Instant> confirm() {
        if (LateWriteGuard.needsRenewal(confirmed, now)) {
          if (member != owner && !omitted.equals(Optional.of(Rule.LEASE))) {
            return CompletableFuture.failedFuture(new IllegalStateException("replaced"));
          }
          confirmed = now;
        }
        maybeSuspend();
        return CompletableFuture.completedFuture(confirmed);
      }

      @Override
      public CompletableFuture<List<RefusedRow>> write(TablePartition from, RowChanges changes) {
        maybeSuspend();
        var written = mirror.write(from, changes);
        return random.nextInt(8) == 0
            ? CompletableFuture.failedFuture(new IllegalStateException("the response was lost"))
            : written;
      }

      @Override
      public CompletableFuture<Void> sweep(TablePartition from, Sweep sweep) {
        maybeSuspend();
        return mirror.sweep(from, sweep);
      }

      @Override
      public void close() {}
    }
  }
}
