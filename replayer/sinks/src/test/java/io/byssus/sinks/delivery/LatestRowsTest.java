package io.byssus.sinks.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.byssus.engine.KeyIndexes;
import io.byssus.sinks.delivery.LatestRows.Range;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LatestRowsTest {
  private static final int OFFSETS = 2_000;
  private static final int KEYS = 1_500;

  private final Random random = new Random(1);
  private final KeyIndexes indexes = new KeyIndexes(20);

  @Test
  void moreKeysThanFitInMemoryAreFoundInTwoReads() {
    // Holds the shared store open, with a value that the searches must not see.
    KeyIndexes.Index other = indexes.open();
    for (int key = 0; key < KEYS; key++) {
      other.put(key(key), 7);
    }
    search(0, true);
    search(OFFSETS / 2, false);
    assertEquals(7, other.get(key(KEYS - 1)).orElseThrow());
    other.close();
  }

  private void search(int from, boolean all) {
    List<List<Change>> outputs = List.of(output(), output());
    Set<ByteString> requested = Set.of(key(0), key(KEYS));
    Map<ByteString, Boolean> selected = new HashMap<>();
    requested.forEach(key -> selected.put(key, false));
    for (List<Change> output : outputs) {
      output.subList(from, OFFSETS).stream()
          .filter(change -> all || isRecent(change))
          .forEach(change -> selected.merge(change.key(), isRecent(change), Boolean::logicalOr));
    }
    Map<ByteString, Change> last = new HashMap<>();
    outputs.get(1).forEach(change -> last.put(change.key(), change));
    Map<Change, Boolean> expected = new HashMap<>();
    selected.forEach(
        (key, recent) ->
            expected.put(last.getOrDefault(key, Change.deletion(key, OFFSETS - 1, 9)), recent));

    Map<Change, Boolean> found = new HashMap<>();
    Pass pass =
        new LatestRows(
                new Range(1, from, OFFSETS, LatestRowsTest::isRecent, all),
                List.of(new Range(0, from, OFFSETS, LatestRowsTest::isRecent, all)),
                requested,
                indexes.open(),
                9,
                (change, recent) -> assertNull(found.put(change, recent)),
                () -> Pass.NONE)
            .begin();
    long read = 0;
    for (; !pass.equals(Pass.NONE); pass = pass.next().get()) {
      read += pass.to() - pass.from();
      outputs
          .get(pass.generation())
          .subList((int) pass.from(), (int) pass.to())
          .forEach(pass.visitor());
    }
    assertEquals(expected, found);
    assertTrue(read <= 2 * 2 * OFFSETS, read + " offsets were read");
  }

  private List<Change> output() {
    List<Change> changes = new ArrayList<>();
    for (int offset = 0; offset < OFFSETS; offset++) {
      ByteString key = key(random.nextInt(KEYS));
      changes.add(new Change(key, Change.Type.UPDATED, random.nextBoolean(), key, offset, 0));
    }
    return changes;
  }

  private static boolean isRecent(Change change) {
    return !change.snapshot();
  }

  private static ByteString key(int number) {
    return ByteString.copyFromUtf8("" + number);
  }
}
