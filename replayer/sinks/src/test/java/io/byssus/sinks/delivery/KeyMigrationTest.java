package io.byssus.sinks.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import com.google.protobuf.ByteString;
import io.byssus.engine.KeyIndexes;
import io.byssus.sinks.delivery.LatestRows.Range;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A row stays the same row if its key column is widened to BIGINT, or renamed. */
class KeyMigrationTest {
  private static final String INT = "{\"id\":7}";
  private static final String BIGINT = "{\"id\":\"7\"}";
  private static final String RENAMED = "{\"order_id\":7}";

  @Test
  void aRebuildDoesNotDeleteTheEarlierFormOfAKey() {
    for (String key : List.of(BIGINT, RENAMED)) {
      assertEquals(
          List.of(write(key, 0)),
          latest(List.of(write(INT, 0), write(key, 1)), List.of(write(key, 0)), Set.of()));
    }
  }

  @Test
  void aRebuildDoesNotReviveARowThatWasDeletedAfterTheMigration() {
    Change deletion = Change.deletion(ByteString.copyFromUtf8(BIGINT), 1, 0);
    assertEquals(List.of(deletion), latest(List.of(), List.of(write(INT, 0), deletion), Set.of()));
  }

  @Test
  void anEarlierDeadLetterIsReplayedAsTheCurrentRow() {
    assertEquals(
        List.of(write(BIGINT, 0)),
        latest(List.of(), List.of(write(BIGINT, 0)), Set.of(ByteString.copyFromUtf8(INT))));
  }

  @Test
  void bothFormsShareOneRequestInFlight() {
    var queue = new DeliveryQueue(new SenderSettings(1, 16, false, true), new Random(1));
    queue.open(0, Cursor.storing(1, 0));
    queue.committed(queue.commits(false));
    queue.read(0, new ReadPosition(1, 0), List.of(write(INT, 0), write(BIGINT, 1)), 2);
    assertEquals(1, queue.tasks(0).size());
  }

  @Test
  void differentRowsStayDifferent() {
    assertNotEquals(
        write("{\"a\":\"1/2\",\"b\":\"3\"}", 0).row(),
        write("{\"a\":\"1\",\"b\":\"2/3\"}", 0).row());
    assertNotEquals(write("{broken", 0).row(), write("{}", 0).row());
  }

  private static Change write(String key, long offset) {
    return new Change(
        ByteString.copyFromUtf8(key),
        Change.Type.UPDATED,
        false,
        ByteString.copyFromUtf8("{}"),
        offset,
        0);
  }

  private static List<Change> latest(
      List<Change> old, List<Change> own, Set<ByteString> requested) {
    List<Change> found = new ArrayList<>();
    Pass pass =
        new LatestRows(
                new Range(1, 0, own.size(), change -> false, true),
                List.of(new Range(0, 0, old.size(), change -> false, true)),
                requested,
                new KeyIndexes(20).open(),
                0,
                (change, recent) -> found.add(change),
                () -> Pass.NONE)
            .begin();
    for (; !pass.equals(Pass.NONE); pass = pass.next().get()) {
      (pass.generation() == 0 ? old : own)
          .subList((int) pass.from(), (int) pass.to())
          .forEach(pass.visitor());
    }
    return found;
  }
}
