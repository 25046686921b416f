package io.byssus.sinks.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.byssus.engine.KeyIndexes;
import io.byssus.sinks.delivery.Alignment.Comparison;
import io.byssus.sinks.delivery.Alignment.Order;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a handover sends if two first loads differ. */
class OutputDifferenceTest {
  private static final List<List<Change>> OUTPUTS =
      List.of(load("same=1", "changed=1", "gone=1"), load("same=1", "changed=2", "added=1"));

  @Test
  void aComparedRowHasTheTypeThatFollowsFromTheOldOutput() {
    assertEquals(
        List.of("UPDATED changed", "CREATED added", "DELETED gone"), sent(Comparison.ROWS));
  }

  @Test
  void aComparisonOfKeysIgnoresBodies() {
    assertEquals(List.of("CREATED added", "DELETED gone"), sent(Comparison.KEYS));
    assertEquals(List.of(), sent(Comparison.NONE));
  }

  @Test
  void theChangesOfAFormerPrimaryAreOrderedByTime() {
    Change former = logged("former", 1, 900, 1_000);
    Change first = logged("first", 2, 10, 2_000);
    Change second = logged("second", 2, 20, 2_000);
    Change third = logged("third", 2, 30, 2_000);
    assertEquals(List.of("first", "second"), later(List.of(former), former, first, second));
    assertEquals(List.of("second", "third"), later(List.of(first), former, first, second, third));
    // Release 4 stored no position.
    assertEquals(List.of("first", "second"), later(List.of(logged("", 0, 0, 1)), first, second));
  }

  private static Change logged(String body, long server, long position, long timeMs) {
    ByteString key = ByteString.copyFromUtf8("row");
    return new Change(key, Change.Type.UPDATED, false, ByteString.copyFromUtf8(body), 0, timeMs)
        .at(new Change.Position(0, position, server));
  }

  /** The bodies that a handover from a stopped source sends. */
  private static List<String> later(List<Change> old, Change... logged) {
    List<Change> changes = new ArrayList<>();
    for (Change one : logged) {
      changes.add(
          new Change(one.key(), one.type(), false, one.body(), changes.size(), one.timeMs())
              .at(one.position()));
    }
    return sent(List.of(old, changes), 0, new Alignment(0, 0, Order.LOG, Comparison.ROWS)).stream()
        .map(change -> change.body().toStringUtf8())
        .toList();
  }

  private static List<String> sent(Comparison comparison) {
    return sent(OUTPUTS, 3, new Alignment(3, 3, Order.NONE, comparison)).stream()
        .map(change -> change.type() + " " + change.key().toStringUtf8())
        .toList();
  }

  private static List<Change> sent(List<List<Change>> outputs, int recent, Alignment alignment) {
    int oldEnd = outputs.get(0).size();
    Cursor cursor =
        Cursor.decode("0,0,%d,0,0,0".formatted(oldEnd))
            .handingOver(1, oldEnd, recent, oldEnd, outputs.get(1).size(), false, alignment, 0);
    List<Change> sent = new ArrayList<>();
    var reader =
        new PartitionReader(
            new SenderSettings(1, 1, false, false),
            new KeyIndexes(20),
            cursor,
            (one, from) -> sent.add(one.change()));
    reader.committed(cursor);
    while (reader.cursor().handover().isPresent()) {
      ReadPosition at = reader.position().orElseThrow();
      List<Change> output = outputs.get(at.generation());
      reader.accept(output.subList((int) at.offset(), output.size()), output.size());
    }
    return sent;
  }

  private static List<Change> load(String... rows) {
    List<Change> changes = new ArrayList<>();
    for (String row : rows) {
      ByteString key = ByteString.copyFromUtf8(row.substring(0, row.indexOf('=')));
      ByteString body = ByteString.copyFromUtf8(row);
      changes.add(new Change(key, Change.Type.CREATED, true, body, changes.size(), 0));
    }
    return changes;
  }
}
