package io.byssus.changes.dynamodb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.IntStream;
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
    assertEquals("arn 100 150 a 17 b finished", resumed.encode());
  }
}
