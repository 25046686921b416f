package io.byssus.controlplane.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.HashMap;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ShardProblemsTest {
  @Test
  void shardsWithEqualProblemsAreNamedTogetherInOrder() {
    assertEquals(
        "shards 1, 7: full. shard 3: down",
        ShardProblems.text(Map.of(7, "full", 3, "down", 1, "full")));
  }

  @Test
  void manyShardsAndProblemsAreCounted() {
    Map<Integer, String> problems = new HashMap<>();
    IntStream.range(0, 1_024)
        .forEach(shard -> problems.put(shard, shard < 10 ? "down" : "error " + shard / 2));

    assertEquals(
        "shards 0, 1, 2, 3, 4, 5, 6, 7 and 2 more: down. shards 10, 11: error 5. shards 12, 13:"
            + " error 6. Other affected shards: 1010",
        ShardProblems.text(problems));
  }
}
