package io.byssus.sinks.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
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

  private static List<String> sent(Comparison comparison) {
    Cursor cursor =
        Cursor.decode("0,0,3,0,0,0")
            .handingOver(1, 3, 3, 3, 3, false, new Alignment(3, 3, Order.NONE, comparison), 0);
    List<String> sent = new ArrayList<>();
    var reader =
        new PartitionReader(
            new SenderSettings(1, 1, false, false),
            new KeyIndexes(20),
            cursor,
            (one, from) -> sent.add(one.change().type() + " " + one.change().key().toStringUtf8()));
    reader.committed(cursor);
    while (reader.cursor().handover().isPresent()) {
      ReadPosition at = reader.position().orElseThrow();
      reader.accept(OUTPUTS.get(at.generation()).subList((int) at.offset(), 3), 3);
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
