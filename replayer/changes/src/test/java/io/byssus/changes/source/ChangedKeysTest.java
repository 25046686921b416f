package io.byssus.changes.source;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.engine.KeyIndexes;
import io.byssus.keys.RowKey;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ChangedKeysTest {
  @Test
  void itEqualsAHashSetInMemoryAndOnDisk() {
    var random = new Random(1);
    Set<RowKey> expected = new HashSet<>();
    KeyIndexes.Index keys = new KeyIndexes(100).open();
    try {
      for (int i = 0; i < 10_000; i++) {
        // The keys ("1", "23") and ("12", "3") must differ.
        var key = new RowKey("" + random.nextInt(50), "" + random.nextInt(120));
        assertEquals(
            expected.contains(key), keys.get(CopyWriter.encode(key)).isPresent(), key::toString);
        if (random.nextInt(3) > 0) {
          expected.add(key);
          keys.put(CopyWriter.encode(key), 0);
        }
      }
    } finally {
      keys.close();
    }
  }
}
