package io.byssus.changes.source;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.tables.RowKey;
import java.io.IOException;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ChangedKeysTest {
  @Test
  void itEqualsAHashSetInMemoryAndInSeveralTablesOfTheFile() throws IOException {
    var random = new Random(1);
    Set<RowKey> expected = new HashSet<>();
    try (var keys = new ChangedKeys(10_000, 1)) {
      for (int i = 0; i < 10_000; i++) {
        // The keys ("1", "23") and ("12", "3") must differ.
        var key = new RowKey("" + random.nextInt(50), "" + random.nextInt(120));
        assertEquals(expected.contains(key), keys.contains(key), key::toString);
        if (random.nextInt(3) > 0) {
          expected.add(key);
          keys.add(key);
        }
      }
    }
  }
}
