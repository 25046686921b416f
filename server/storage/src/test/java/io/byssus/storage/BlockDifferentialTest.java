package io.byssus.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.byssus.model.Position;
import io.byssus.model.WriteBlocks;
import io.byssus.proto.internal.v1.WriteOutcome;
import io.byssus.proto.kv.v1.ReadChangesRequest;
import io.byssus.proto.kv.v1.ReadChangesResponse;
import io.byssus.proto.log.v1.Condition;
import io.byssus.proto.log.v1.Increment;
import io.byssus.proto.log.v1.LogRecord;
import io.byssus.proto.log.v1.NamespaceRules;
import io.byssus.proto.log.v1.Operation;
import io.byssus.proto.log.v1.Write;
import io.byssus.proto.log.v1.WriterStamp;
import io.byssus.testkit.RandomRuns;
import io.byssus.testkit.Seed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The same writes, with retries, duplicates and reordering, go to one shard in blocks, to another
 * as single records, and to a plain map. Values, outcomes, histories and changes must agree.
 */
@Tag("random")
class BlockDifferentialTest {
  private static final int WRITES = 600;
  private static final int KEYS = 40;

  @TempDir Path directory;
  private long inBlocks;
  private long ignored;

  /**
   * A write of one record.
   *
   * @param after the write whose version the record must have; null for no condition
   */
  private record Sent(WriterStamp stamp, String key, Operation operation, Sent after) {}

  private record Value(long number, Sent by) {}

  @Test
  void blocksMeanWhatSingleRecordsMean() {
    RandomRuns.of("BlockDifferentialTest", 5, 500).run(this::check);
    System.out.printf(
        "BlockDifferentialTest: %d writes in blocks, %d copies ignored%n", inBlocks, ignored);
    assertTrue(inBlocks > 0 && ignored > 0);
  }

  private void check(Seed seed) throws IOException {
    RandomGenerator random = seed.random();
    List<Sent> arrivals = arrivals(random);
    NamespaceRules.Builder rules =
        TestShard.rules().setMaxVersions(random.nextBoolean() ? 1 : 4).setChangeRetentionMs(60_000);
    try (Side singles = new Side(rules);
        Side blocks = new Side(rules)) {
      PlainMap map = new PlainMap();
      for (int from = 0; from < arrivals.size(); ) {
        int to = Math.min(arrivals.size(), from + 1 + random.nextInt(30));
        List<Sent> message = arrivals.subList(from, to);
        message.forEach(map::apply);
        message.forEach(sent -> singles.append(List.of(sent)));
        blocks.append(message);
        if (random.nextInt(30) == 0) {
          blocks.shard.crash();
        }
        singles.shard.replay();
        blocks.shard.replay();
        for (Sent sent : message) {
          assertEquals(singles.outcome(sent), blocks.outcome(sent), sent::toString);
          Value value = map.values.get(sent.key);
          assertEquals(
              value == null ? null : Long.toString(value.number), blocks.shard.value(sent.key));
          assertEquals(singles.history(sent.key), blocks.history(sent.key));
        }
        from = to;
      }
      assertEquals(singles.changes(), blocks.changes());
    }
  }

  /** The writes of two writers, in the order in which their copies reach the log. */
  private static List<Sent> arrivals(RandomGenerator random) {
    List<Sent> arrivals = new ArrayList<>();
    Map<String, Sent> last = new HashMap<>();
    long[] sequences = new long[2];
    int writer = 0;
    for (int i = 0; i < WRITES; i++) {
      writer = random.nextInt(20) == 0 ? 1 - writer : writer;
      long sequence = ++sequences[writer];
      long lowestOpen = Math.max(1, sequence - random.nextInt(10, 40));
      long until = LogBuilder.EPOCH_MILLIS + (random.nextInt(30) == 0 ? -1 : 300_000 + i);
      String key = "k" + random.nextInt(KEYS);
      Operation operation =
          switch (random.nextInt(6)) {
            case 0 -> LogBuilder.delete("");
            case 1, 2 ->
                Operation.newBuilder().setIncrement(Increment.newBuilder().setDelta(i)).build();
            default -> LogBuilder.put("", Integer.toString(i));
          };
      Sent after = random.nextInt(4) == 0 ? last.get(key) : null;
      Sent sent =
          new Sent(LogBuilder.stamp(writer, sequence, lowestOpen, until), key, operation, after);
      last.put(key, sent);
      int back = random.nextInt(5) == 0 ? random.nextInt(10) : 0;
      arrivals.add(Math.max(0, arrivals.size() - back), sent);
      if (random.nextInt(20) == 0) {
        int from = Math.max(0, arrivals.size() - 1 - random.nextInt(80));
        arrivals.addAll(List.copyOf(arrivals.subList(from, Math.min(arrivals.size(), from + 8))));
      }
    }
    return arrivals;
  }

  private final class PlainMap {
    final Map<String, Value> values = new HashMap<>();
    private final Map<Long, Long> floors = new HashMap<>();
    private final Set<WriterStamp> decided = new HashSet<>();

    void apply(Sent sent) {
      WriterStamp stamp = sent.stamp;
      if (stamp.getAcceptUntilMs() < LogBuilder.EPOCH_MILLIS
          || stamp.getSequence()
              < floors.merge(stamp.getWriterHigh(), stamp.getLowestOpen(), Math::max)
          || !decided.add(stamp)) {
        ignored++;
        return;
      }
      Value old = values.getOrDefault(sent.key, new Value(0, null));
      if (sent.after != null && !sent.after.equals(old.by)) {
        return;
      }
      if (sent.operation.hasDelete()) {
        values.remove(sent.key);
      } else if (sent.operation.hasIncrement()) {
        values.put(
            sent.key, new Value(old.number + sent.operation.getIncrement().getDelta(), sent));
      } else {
        values.put(
            sent.key, new Value(Long.parseLong(sent.operation.getPut().toStringUtf8()), sent));
      }
    }
  }

  /** A shard and its log. Versions differ between logs, so they are compared by their writes. */
  private final class Side implements AutoCloseable {
    final TestShard shard;
    private final NamespaceRules rules;
    private final Map<Sent, Long> versions = new HashMap<>();
    private final Map<String, WriterStamp> writesByVersion = new HashMap<>();

    Side(NamespaceRules.Builder rules) throws IOException {
      this.rules = rules.build();
      shard = new TestShard(Files.createTempDirectory(directory, "shard"), rules);
    }

    void append(List<Sent> message) {
      WriteBlocks.Builder block = new WriteBlocks.Builder();
      for (Sent sent : message) {
        if (!block.reserve(write(sent), sent.stamp)) {
          append(block);
          block = new WriteBlocks.Builder();
          assertTrue(block.reserve(write(sent), sent.stamp));
        }
        block.add(write(sent), sent.stamp);
        long position = Position.pack(1, shard.log.entries().size());
        versions.putIfAbsent(sent, position);
        assertEquals(null, writesByVersion.put(sent.key + "@" + position, sent.stamp));
      }
      append(block);
    }

    private void append(WriteBlocks.Builder block) {
      LogRecord.Builder record =
          LogRecord.newBuilder()
              .setNamespaceId(rules.getNamespaceId())
              .setRulesVersion(1)
              .setNamespaceRules(rules);
      shard.log.append(block.setBody(record));
      inBlocks += record.getBlock().getWritesCount();
    }

    private Write write(Sent sent) {
      Operation.Builder operation = sent.operation.toBuilder();
      if (sent.after != null) {
        operation.setCondition(
            Condition.newBuilder().setVersionEquals(versions.getOrDefault(sent.after, 1L)));
      }
      return Write.newBuilder()
          .setPartitionKey(ByteString.copyFromUtf8(sent.key))
          .addOperations(operation)
          .setKeepOutcome(sent.stamp.getSequence() % 2 == 0)
          .build();
    }

    private String writeOf(String key, long version) {
      return version == 0 ? "none" : writesByVersion.get(key + "@" + version).toString();
    }

    List<Object> outcome(Sent sent) {
      WriteOutcome outcome = shard.shard().outcome(sent.stamp);
      return List.of(
          outcome.getKind(),
          outcome.getSumsList(),
          writeOf(sent.key, outcome.getVersion()),
          outcome.getFailure().getReason(),
          writeOf(sent.key, outcome.getFailure().getVersion()));
    }

    List<String> history(String key) {
      return shard.versions(key).stream()
          .map(line -> line.split("[= ]"))
          .map(parts -> writeOf(key, Long.parseLong(parts[0])) + parts[1])
          .toList();
    }

    /** Reads in pages that end inside blocks. */
    List<String> changes() {
      List<String> changes = new ArrayList<>();
      ReadChangesRequest.Builder request =
          ReadChangesRequest.newBuilder()
              .setNamespaceId(rules.getNamespaceId())
              .setAfter(Position.pack(1, 0))
              .setMaxBytes(200);
      ReadChangesResponse page;
      do {
        page = shard.shard().changes().changes(request.build());
        page.getChangesList()
            .forEach(
                change -> {
                  String key = change.getKey().getPartitionKey().toStringUtf8();
                  changes.add(
                      change.getKind()
                          + key
                          + change.getRecord().getValue().toStringUtf8()
                          + writeOf(key, change.getPosition()));
                });
        request.setAfter(page.getPosition()).setSkip(page.getSkip());
      } while (!page.getCaughtUp());
      return changes;
    }

    @Override
    public void close() {
      shard.close();
    }
  }
}
