package io.byssus.spark;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.spark.Hours.Range;
import java.time.Instant;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class HoursTest {
  private static Instant hour(long number) {
    return Instant.ofEpochSecond(3_600 * number);
  }

  private static NavigableSet<Instant> hours(LongStream numbers) {
    return numbers.mapToObj(HoursTest::hour).collect(Collectors.toCollection(TreeSet::new));
  }

  @Test
  void consecutiveHoursShareARange() {
    assertEquals(List.of(), Hours.cover(new TreeSet<>()));
    assertEquals(
        List.of(new Range(hour(-1), hour(2)), new Range(hour(3), hour(4))),
        Hours.cover(hours(LongStream.of(-1, 0, 1, 3))));
  }

  @Test
  void scatteredHoursGetABoundedNumberOfRangesThatOmitTheWidestGaps() {
    NavigableSet<Instant> hours = hours(LongStream.range(0, 5_000).map(i -> 2 * i));
    hours.add(hour(400_000));
    List<Range> ranges = Hours.cover(hours);
    assertEquals(Hours.MAX_RANGES, ranges.size());
    assertEquals(new Range(hour(400_000), hour(400_001)), ranges.get(ranges.size() - 1));
    for (Instant hour : hours) {
      assertTrue(
          ranges.stream()
              .anyMatch(one -> !hour.isBefore(one.from()) && hour.isBefore(one.until())));
    }
  }
}
