package io.byssus.signals.state;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.engine.streams.Keys;
import io.byssus.testkit.Seed;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

final class PartitionStoreTest {
  private final CountingStore stored = new CountingStore();

  @Test
  void anEntryIsWrittenOncePerCommitAndReadOnce() {
    var store = new PartitionStore(stored, 1_000);
    for (int commit = 1; commit <= 3; commit++) {
      for (int event = 0; event < 1_000; event++) {
        byte[] count = store.get(Keys.of(7));
        store.put(Keys.of(7), Keys.of(count == null ? 1 : Keys.number(count) + 1));
      }
      store.flush();
    }
    assertEquals(
        5,
        stored.operations,
        "a read of the absent entry, one of the present one, and three writes");
    assertEquals(3_000, Keys.number(stored.get(Keys.of(7))));
  }

  @Test
  void aFullBufferIsFlushedBeforeTheCommit() {
    new PartitionStore(stored, 1_000).put(Keys.of(1), new byte[1_000]);
    assertEquals(1, stored.approximateNumEntries());
  }

  @Test
  void stepsReadWhatASortedMapHasAcrossCommitsAndAborts() {
    RandomGenerator random = Seed.of("PartitionStoreTest").random();
    var expected = new TreeMap<Long, Long>();
    var committed = new TreeMap<Long, Long>();
    var store = new PartitionStore(stored, Long.MAX_VALUE);
    for (int round = 0; round < 5_000; round++) {
      var step = new WriteBuffer(store);
      for (int writes = random.nextInt(6); writes > 0; writes--) {
        long key = random.nextLong(30);
        Long value =
            expected.compute(key, (same, old) -> random.nextBoolean() ? null : random.nextLong());
        step.put(Keys.of(key), value == null ? null : Keys.of(value));
      }
      compare(expected, step, random);
      step.flush();
      if (random.nextInt(5) == 0) {
        store.flush();
        committed = new TreeMap<>(expected);
      } else if (random.nextInt(20) == 0) {
        store = new PartitionStore(stored, Long.MAX_VALUE);
        expected = new TreeMap<>(committed);
      }
    }
  }

  private static void compare(
      NavigableMap<Long, Long> expected, WriteBuffer step, RandomGenerator random) {
    long from = random.nextLong(30);
    long to = random.nextLong(from, 30);
    boolean reverse = random.nextBoolean();
    int limit = random.nextInt(1, 10);
    assertArrayEquals(
        expected.containsKey(to) ? Keys.of(expected.get(to)) : null, step.get(Keys.of(to)));
    var range = expected.subMap(from, true, to, true);
    assertEquals(
        (reverse ? range.descendingMap() : range).entrySet().stream().limit(limit).toList(),
        step.page(Keys.of(from), Keys.of(to), reverse, limit).stream()
            .map(entry -> Map.entry(Keys.number(entry.key), Keys.number(entry.value)))
            .toList());
  }
}
