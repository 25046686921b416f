package io.byssus.tables.subscriptions;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.proto.internal.v1.PartitionPosition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CommitPositionTest {
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "the last change,                         1, 3, 500, 8000, true",
    "an earlier change with the latest time,  1, 3, 400, 9000, true",
    "the next change in the same second,      1, 3, 600, 9000, false",
    "the later commit of a long transaction,  1, 3, 600, 1000, false",
    "a change on a promoted replica,          2, 1, 100, 9500, false",
    "a change on a replica with higher files, 2, 7, 100, 9500, false",
    "a change on the former primary,          2, 7, 100, 1000, true",
    "a change after a restore,                1, 1, 100, 9500, false",
    "a later change of an earlier release,    0, 1, 100, 9500, false",
    "an earlier change of an earlier release, 0, 1, 100, 1000, true"
  })
  void onlyTheChangesThatASubscriberHadAreKnown(
      String change, long server, long file, long position, long commitMs, boolean known) {
    var seen = PartitionPosition.newBuilder();
    read(1, 3, 400).addTo(seen, 9000);
    read(1, 3, 500).addTo(seen, 8000);
    assertEquals(known, read(server, file, position).isIn(seen.build(), commitMs), change);
  }

  @Test
  void aCursorOfAnEarlierReleaseIsComparedByPosition() {
    var seen = PartitionPosition.newBuilder().setCommitFile(3).setCommitPosition(500).build();
    assertTrue(read(1, 3, 500).isIn(seen, 8000));
    assertFalse(read(1, 3, 600).isIn(seen, 8000));
    assertFalse(CommitPosition.UNKNOWN.isIn(seen, 8000));
  }

  private static CommitPosition read(long server, long file, long position) {
    String value =
        "{\"op\":\"c\",\"after\":{},\"source\":{\"file\":\"binlog.%06d\",\"pos\":%d,\"server\":%d}}"
            .formatted(file, position, server);
    return ChangeReader.read("{\"id\":1}".getBytes(UTF_8), value.getBytes(UTF_8), false)
        .committed();
  }
}
