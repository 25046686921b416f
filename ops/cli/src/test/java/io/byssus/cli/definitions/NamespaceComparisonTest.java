package io.byssus.cli.definitions;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.client.Key;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

class NamespaceComparisonTest {
  /** Records from one number to another, but for one; each value ends with the text. */
  private static NamespaceComparison.Side numbers(int from, int to, int changed) {
    Map<Key, byte[]> records = new LinkedHashMap<>();
    for (int i = from; i < to; i++) {
      String value = i == changed ? "changed" : "value " + i;
      records.put(Key.of("" + i), value.getBytes(StandardCharsets.UTF_8));
    }
    return new NamespaceComparison.Side() {
      @Override
      public void all(BiConsumer<Key, byte[]> taker) {
        records.forEach(taker);
      }

      @Override
      public Map<Key, byte[]> values(Collection<Key> keys) {
        Map<Key, byte[]> found = new HashMap<>(records);
        found.keySet().retainAll(keys);
        return found;
      }
    };
  }

  @Test
  void everyRecordIsCountedOnce() {
    NamespaceComparison found =
        NamespaceComparison.of(numbers(0, 1_000, -1), numbers(7, 1_250, 500));
    assertEquals(992, found.same());
    assertEquals(List.of(Key.of("500")), found.different().samples());
    assertEquals(7, found.onlyBefore().count());
    assertEquals(Key.of("0"), found.onlyBefore().samples().get(0));
    assertEquals(250, found.onlyAfter().count());
    assertEquals(5, found.onlyAfter().samples().size());
  }
}
