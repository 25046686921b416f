package io.byssus.changes.dynamodb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.testkit.RandomRuns;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.dynamodb.model.Shard;

class StreamProgressTest {
  private static final Shard ROOT = shard("c", null);
  private static final Shard CHILD = shard("b", "c");
  private static final Shard GRANDCHILD = shard("a", "b");

  private final StreamProgress progress = StreamProgress.start("arn", List.of(ROOT), 100);

  private static Shard shard(String id, String parent) {
    return Shard.builder().shardId(id).parentShardId(parent).build();
  }

  private static List<String> readable(StreamProgress progress) {
    return progress.readable().stream().map(cursor -> cursor.id).toList();
  }

  @Test
  void aShardWaitsForAParentThatIsMissingFromAListing() {
    assertTrue(progress.list(List.of(GRANDCHILD, ROOT), 200));
    progress.finish(progress.readable().get(0));
    progress.estimate();
    assertEquals(List.of(), readable(progress));
    assertEquals(0, progress.reached());

    assertTrue(progress.list(List.of(GRANDCHILD, CHILD, ROOT), 201));
    assertEquals(List.of("b"), readable(progress));
  }

  @Test
  void theEstimateWaitsALimitedTimeForTheChildrenOfAFinishedShard() {
    progress.list(List.of(ROOT), 200);
    progress.read(progress.readable().get(0), "17", 190);
    progress.finish(progress.readable().get(0));
    progress.list(List.of(ROOT), 230);
    progress.estimate();
    assertEquals(190, progress.reached());

    progress.list(List.of(ROOT), 1_128);
    progress.estimate();
    assertEquals(1_000, progress.reached());
  }

  @Test
  void aParentThatStaysMissingIsAGap() {
    assertFalse(
        IntStream.range(0, 100).allMatch(n -> progress.list(List.of(GRANDCHILD, ROOT), 200 + n)));
  }

  @Test
  void finishedShardsAreStoredUntilTheyExpire() {
    progress.list(List.of(GRANDCHILD, CHILD, ROOT), 200);
    progress.finish(progress.readable().get(0));
    progress.finish(progress.readable().get(0));
    progress.read(progress.readable().get(0), "17", 150);
    progress.estimate();

    StreamProgress resumed = StreamProgress.decode(progress.encode());
    assertEquals(List.of(), readable(resumed));
    resumed.list(List.of(GRANDCHILD, CHILD), 300);
    assertEquals(List.of("a"), readable(resumed));
    assertEquals("arn 100 150 a 17 b finished c finished", resumed.encode());
    IntStream.range(0, 20).forEach(n -> resumed.list(List.of(GRANDCHILD, CHILD), 301 + n));
    assertEquals("arn 100 150 a 17 b finished", resumed.encode());
  }

  @Test
  void aForgottenShardThatIsListedAgainIsNotRead() {
    progress.list(List.of(GRANDCHILD, CHILD, ROOT), 200);
    progress.finish(progress.readable().get(0));
    progress.finish(progress.readable().get(0));
    IntStream.range(0, 100).forEach(n -> progress.list(List.of(), 201 + n));
    assertEquals("arn 100 0 a ", progress.encode());

    progress.list(List.of(ROOT), 400);
    assertEquals(List.of("a"), readable(progress));
    progress.list(List.of(GRANDCHILD, CHILD, ROOT), 401);
    assertEquals(List.of("a"), readable(progress));
    assertFalse(progress.awaitsShards());
  }

  @Test
  @Tag("random")
  void everyShardIsReadOnceAndAfterItsParentWhateverTheListingsOmit() {
    RandomRuns.of("StreamProgressTest", 200, 20_000)
        .run(seed -> readRandomTree(new Random(seed.value())));
  }

  private static void readRandomTree(Random random) {
    List<Shard> shards = new ArrayList<>(List.of(shard("0", null)));
    StreamProgress progress = StreamProgress.start("arn", shards, 100);
    Map<String, String> parents = new HashMap<>();
    for (int id = 1; id < 12; id++) {
      parents.put("" + id, "" + random.nextInt(id));
      shards.add(shard("" + id, parents.get("" + id)));
    }
    Set<String> read = new HashSet<>();
    for (int step = 0; step < 60; step++) {
      int omitted = step < 45 ? random.nextInt(5) : 0;
      assertTrue(
          progress.list(shards.stream().filter(s -> random.nextInt(4) >= omitted).toList(), step)
              || omitted > 0);
      for (StreamProgress.Cursor cursor : progress.readable()) {
        assertTrue(cursor.id.equals("0") || read.contains(parents.get(cursor.id)), cursor.id);
        assertTrue(read.add(cursor.id), "read again: " + cursor.id);
        progress.finish(cursor);
      }
      progress = random.nextInt(4) == 0 ? StreamProgress.decode(progress.encode()) : progress;
    }
    assertEquals(shards.size(), read.size());
  }
}
