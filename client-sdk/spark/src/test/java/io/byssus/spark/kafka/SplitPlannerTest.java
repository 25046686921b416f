package io.byssus.spark.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.testkit.RandomRuns;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SplitPlannerTest {
  private static final int MANY = 20_000;

  @Test
  @Tag("random")
  void twentyThousandSplitsWeighTheSameTheLastOneIncluded() {
    RandomRuns.of("twentyThousandSplits", 5, 1_000)
        .run(seed -> checkEvenness(topics(seed.random(), 489e6 * MANY), MANY));
  }

  @Test
  @Tag("random")
  void everyOffsetIsInOneSplitInOrderHoweverFewThereAre() {
    RandomRuns.of("everyOffset", 300, 100_000)
        .run(
            seed -> {
              RandomGenerator random = seed.random();
              Map<OffsetRange, Double> weights = new HashMap<>();
              List<OffsetRange> ranges = new ArrayList<>();
              for (int p = random.nextInt(1, 20); p > 0; p--) {
                OffsetRange range = range(p, random.nextLong(100), random.nextLong(1, 50));
                ranges.add(range);
                weights.put(range, Math.exp(random.nextDouble(-5, 12)));
              }
              int splits = random.nextInt(1, 40);
              List<List<OffsetRange>> plan = SplitPlanner.plan(ranges, weights::get, splits);
              assertTrue(plan.size() <= splits);
              assertCovers(ranges, plan);
              int most = random.nextInt(1, 30);
              List<List<OffsetRange>> limited = SplitPlanner.limitOffsets(plan, most);
              assertCovers(ranges, limited);
              for (List<OffsetRange> split : limited) {
                assertTrue(split.stream().mapToLong(OffsetRange::size).sum() <= most);
              }
            });
  }

  @Test
  void onePartitionIsReadByAsManyTasksAsAreAskedFor() {
    List<OffsetRange> one = List.of(range(0, 1_000, 400_000));
    assertEquals(8, SplitPlanner.plan(one, range -> 700, 8).size());
    assertEquals(3, SplitPlanner.plan(List.of(range(0, 0, 3)), range -> 1, 8).size());
    assertEquals(List.of(), SplitPlanner.plan(List.of(), range -> 1, 8));
  }

  private static void checkEvenness(Map<OffsetRange, Double> weights, int splits) {
    List<OffsetRange> ranges = List.copyOf(weights.keySet());
    List<List<OffsetRange>> plan = SplitPlanner.plan(ranges, weights::get, splits);
    assertEquals(splits, plan.size());
    assertCovers(ranges, plan);
    Map<TopicPartition, Double> perOffset = new HashMap<>();
    weights.forEach((range, weight) -> perOffset.put(range.partition(), weight));
    double[] sizes =
        plan.stream()
            .mapToDouble(
                split ->
                    split.stream().mapToDouble(r -> r.size() * perOffset.get(r.partition())).sum())
            .toArray();
    double least = Double.MAX_VALUE;
    double most = 0;
    for (double size : sizes) {
      least = Math.min(least, size);
      most = Math.max(most, size);
    }
    assertTrue(most / least <= 1.001, "from " + least + " to " + most);
  }

  /**
   * Skewed as real topics are: a few partitions hold most of the bytes; records of 50 B to 50 kB.
   */
  private static Map<OffsetRange, Double> topics(RandomGenerator random, double bytes) {
    int partitions = (int) Math.exp(random.nextDouble(0, Math.log(50_000)));
    double[] shares = new double[partitions];
    double sum = 0;
    for (int p = 0; p < partitions; p++) {
      shares[p] = Math.exp(3 * random.nextGaussian());
      sum += shares[p];
    }
    Map<OffsetRange, Double> weights = new HashMap<>();
    for (int p = 0; p < partitions; p++) {
      double weight = Math.exp(random.nextDouble(Math.log(50), Math.log(50_000)));
      long size = Math.max(1, (long) (bytes * shares[p] / sum / weight));
      weights.put(range(p, random.nextLong(1L << 40), size), weight);
    }
    return weights;
  }

  private static void assertCovers(List<OffsetRange> ranges, List<List<OffsetRange>> plan) {
    List<OffsetRange> joined = new ArrayList<>();
    for (List<OffsetRange> split : plan) {
      assertTrue(!split.isEmpty());
      assertEquals(split.size(), split.stream().map(OffsetRange::partition).distinct().count());
      for (OffsetRange range : split) {
        int last = joined.size() - 1;
        if (last >= 0 && joined.get(last).partition().equals(range.partition())) {
          assertEquals(joined.get(last).until(), range.from());
          joined.set(last, joined.get(last).part(joined.get(last).from(), range.until()));
        } else {
          joined.add(range);
        }
      }
    }
    assertEquals(ranges, joined);
  }

  private static OffsetRange range(int partition, long from, long size) {
    return new OffsetRange(new TopicPartition("events", partition), from, from + size);
  }
}
