package io.byssus.tables.subscriptions;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.proto.changes.v1.ChangeKind;
import io.byssus.tables.ControlRecords;
import java.util.List;
import org.junit.jupiter.api.Test;

class ChangeReaderTest {
  private static ChangeKind endOfSnapshot(List<String> partitionKeys) {
    return ChangeReader.read(
            ControlRecords.endOfSnapshotKey(partitionKeys),
            ControlRecords.endOfSnapshot(7, partitionKeys),
            false)
        .change()
        .getKind();
  }

  private static boolean isBeforeUnknown(String op, String before) {
    String value = "{\"op\":\"%s\",\"before\":%s,\"after\":{}}".formatted(op, before);
    return ChangeReader.read("{\"id\":1}".getBytes(UTF_8), value.getBytes(UTF_8), false)
        .change()
        .getBeforeUnknown();
  }

  @Test
  void anUpdateWithoutThePreviousRowDiffersFromAnInsert() {
    assertEquals(
        List.of(true, false, false),
        List.of(
            isBeforeUnknown("u", "null"),
            isBeforeUnknown("u", "{}"),
            isBeforeUnknown("c", "null")));
  }

  @Test
  void onlyTheEndOfAWholeSnapshotTellsWhichRowsAreNoMore() {
    assertEquals(ChangeKind.SNAPSHOT_ENDED, endOfSnapshot(List.of()));
    assertEquals(
        ChangeKind.CHANGE_KIND_UNSPECIFIED,
        endOfSnapshot(List.of("3")),
        "a copy would lose all rows that were not read anew");
  }
}
