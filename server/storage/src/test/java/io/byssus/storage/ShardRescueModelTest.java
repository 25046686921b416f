package io.byssus.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.model.ByssusException;
import io.byssus.proto.internal.v1.OutcomeKind;
import io.byssus.proto.internal.v1.WriteOutcome;
import io.byssus.proto.log.v1.LogRecord;
import io.byssus.proto.log.v1.NamespaceDrop;
import io.byssus.proto.log.v1.Tick;
import io.byssus.proto.log.v1.WriterStamp;
import io.byssus.testkit.RandomRuns;
import io.byssus.testkit.Seed;
import io.byssus.wal.LogEntry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Applies a random log to two replicas. One of them crashes, and discards namespaces at random
 * positions before their drop. It must never report a digest or an outcome that differs from the
 * other's, and must equal it in the end.
 */
class ShardRescueModelTest {
  private static final int RECORDS = 400;

  @TempDir Path directory;
  private NodeStorage node;
  private Shard steady;
  private Shard rescued;
  private long rescues;
  private long equalDigests;
  private long refusedDigests;
  private long unknownOutcomes;

  @Test
  @Tag("random")
  void aRescuedReplicaEndsEqualToTheOthers() {
    try (NodeStorage storage = NodeStorage.withoutRemoval(StorageConfig.DEFAULT)) {
      node = storage;
      RandomRuns.of("ShardRescueModelTest", 4, 300).run(this::check);
    }
    System.out.printf(
        "ShardRescueModelTest: %d rescues, %d equal and %d refused digests, %d unknown outcomes%n",
        rescues, equalDigests, refusedDigests, unknownOutcomes);
  }

  private void check(Seed seed) throws IOException {
    RandomGenerator random = seed.random();
    RandomLog log = new RandomLog(random, RECORDS, true);
    List<LogEntry> entries = new ArrayList<>(log.entries());
    Path home = Files.createTempDirectory(directory, "run");
    Path rescuedHome = home.resolve("rescued");
    steady = open(home.resolve("steady"));
    rescued = open(rescuedHome);
    Set<Integer> doomed = new HashSet<>();
    try {
      while (steady.nextOffset() < RECORDS) {
        if (random.nextInt(4) == 0) {
          doomed.add(1 + random.nextInt(RandomLog.NAMESPACES));
          rescue(rescuedHome, doomed, random);
        } else if (random.nextInt(6) == 0) {
          rescued.abandon();
          rescued = open(rescuedHome);
        }
        rescued.removeEnded(random.nextInt(100_000));
        applyUntil(entries, Math.min(RECORDS, steady.nextOffset() + 1 + random.nextInt(50)));
        compare(log.stamps());
      }
      for (int id : doomed) {
        var drop = NamespaceDrop.getDefaultInstance();
        append(entries, 0, LogRecord.newBuilder().setNamespaceId(id).setNamespaceDrop(drop));
      }
      applyUntil(entries, entries.size());
      assertEquals(Set.of(), rescued.space().discarded());
      compare(log.stamps());

      append(entries, 30_000, LogRecord.newBuilder().setTick(Tick.getDefaultInstance()));
      applyUntil(entries, entries.size());
      assertEquals(digest(steady), digest(rescued));
      assertTrue(digest(rescued).isPresent());
    } finally {
      steady.close();
      rescued.close();
    }
    new IndexCheck(rescuedHome, node).run();
  }

  private Shard open(Path home) {
    return Shard.open(home, TestShard.IDENTITY, node);
  }

  private void rescue(Path home, Set<Integer> doomed, RandomGenerator random) {
    if (random.nextBoolean()) {
      rescued.close();
    } else {
      rescued.abandon();
    }
    Set<Integer> compacted = random.nextInt(3) == 0 ? Set.of(0) : Set.of();
    new ShardRescue(home, TestShard.IDENTITY, node, doomed, compacted).start(Runnable::run).join();
    rescued = open(home);
    rescues++;
  }

  private static void append(List<LogEntry> entries, long laterMillis, LogRecord.Builder record) {
    LogEntry last = entries.get(entries.size() - 1);
    long time = last.appendTimeMillis() + laterMillis;
    byte[] bytes = record.setFormatVersion(1).setWriterTimeMs(time).build().toByteArray();
    entries.add(new LogEntry(entries.size(), last.leaderEpoch(), time, bytes));
  }

  private void applyUntil(List<LogEntry> entries, long end) {
    steady.apply(entries.subList((int) steady.nextOffset(), (int) end));
    rescued.apply(entries.subList((int) rescued.nextOffset(), (int) end));
  }

  private void compare(List<WriterStamp> stamps) {
    Optional<Long> digest = digest(rescued);
    if (digest.isPresent()) {
      assertEquals(digest(steady), digest);
      equalDigests++;
    } else {
      refusedDigests++;
    }
    Set<Integer> discarded = rescued.space().discarded();
    assertEquals(steady.namespaces(), rescued.namespaces());
    assertEquals(
        records(steady).stream().filter(each -> !discarded.contains(each.get(0))).toList(),
        records(rescued));
    for (WriterStamp stamp : stamps) {
      WriteOutcome outcome = rescued.outcome(stamp);
      if (!outcome.equals(steady.outcome(stamp))) {
        assertEquals(OutcomeKind.OUTCOME_KIND_UNSPECIFIED, outcome.getKind());
        unknownOutcomes++;
      }
    }
  }

  private static List<List<Object>> records(Shard shard) {
    List<List<Object>> records = new ArrayList<>();
    try (ShardDump dump = shard.dump()) {
      for (; dump.isValid(); dump.next()) {
        records.add(List.of(dump.namespaceId(), dump.key(), dump.version()));
      }
    }
    return records;
  }

  private static Optional<Long> digest(Shard shard) {
    try (ShardDump dump = shard.dump()) {
      return Optional.of(dump.digest());
    } catch (ByssusException refused) {
      assertTrue(refused.getMessage().contains("compare again"), refused::getMessage);
      return Optional.empty();
    }
  }
}
