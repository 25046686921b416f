package io.byssus.client.internal.writes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.byssus.testkit.Seed;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class UnansweredWritesTest {
  @Test
  void writesAreFoundByTheirNumbersInWhateverOrderResultsCome() {
    Random random = new Random(Seed.of("UnansweredWritesTest").value());
    UnansweredWrites<String> writes = new UnansweredWrites<>();
    TreeMap<Long, String> model = new TreeMap<>();
    long last = 0;
    for (int step = 0; step < 100_000; step++) {
      // Fills up and empties again, a few times.
      if (random.nextInt(100) < (step / 10_000 % 2 == 0 ? 60 : 40)) {
        String write = "write " + step;
        last = writes.add(write);
        model.put(last, write);
      } else {
        long number = random.nextInt((int) last + 2);
        assertEquals(model.remove(number), writes.remove(number));
        assertNull(writes.remove(number));
      }
      assertEquals(model.size(), writes.size());
      assertEquals(model.isEmpty(), writes.size() == 0);
    }
    assertEquals(List.copyOf(model.values()), writes.all());
  }
}
