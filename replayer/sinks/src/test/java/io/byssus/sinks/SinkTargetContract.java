package io.byssus.sinks;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.byssus.engine.feed.RowChange;
import io.byssus.engine.feed.RowChanges;
import io.byssus.engine.feed.SinkTarget;
import io.byssus.engine.feed.Sweep;
import io.byssus.engine.feed.TablePartition;
import io.byssus.keys.RowKey;
import io.byssus.keys.TableName;
import io.byssus.tables.TableRecord;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What every target promises that holds rows. */
public interface SinkTargetContract {
  TableName TABLE = new TableName("shop", "orders");

  /** A target that is empty. */
  SinkTarget target();

  /** The rows that it holds, by partition key. */
  Map<String, String> held();

  @Test
  default void olderChangesThatComeAgainChangeNothing() {
    write(put(1, "new", 5));
    write(put(1, "old", 3));
    write(put(1, "new", 5));
    assertEquals(Map.of("1", "new"), held());
    write(delete(1, 6));
    write(put(1, "new", 5));
    assertEquals(Map.of(), held());
    write(put(1, "newer", 7));
    assertEquals(Map.of("1", "newer"), held());
  }

  @Test
  default void aSweepRemovesWhatWasNotWrittenSince() {
    int[] own = IntStream.range(0, 99).filter(id -> of(id).partition() == 1).limit(3).toArray();
    int other = IntStream.range(0, 99).filter(id -> of(id).partition() == 0).findFirst().orElse(-1);
    write(put(own[0], "old", 1));
    write(put(own[1], "kept", 2));
    write(put(own[2], "old", 3));
    write(put(other, "of another partition", 1));
    write(put(own[1], "kept", 9));
    target().sweep(of(own[0]), new Sweep(4, List.of())).join();
    assertEquals(Map.of("" + own[1], "kept", "" + other, "of another partition"), held());
    write(put(own[0], "old", 1));
    assertEquals(2, held().size());
  }

  private static TablePartition of(int id) {
    return new TablePartition(TABLE, RowKey.of(List.of("" + id)).partition(2), 2, false, false);
  }

  private void write(RowChange change) {
    int id = Integer.parseInt(change.key().partitionKey());
    assertEquals(List.of(), target().write(of(id), new RowChanges(List.of(change))).join());
  }

  private static RowChange put(int id, String row, long offset) {
    RowKey key = RowKey.of(List.of("" + id));
    return change(
        key, new TableRecord.Written(key, ByteString.copyFromUtf8(row), Optional.empty()), offset);
  }

  private static RowChange delete(int id, long offset) {
    RowKey key = RowKey.of(List.of("" + id));
    return change(key, new TableRecord.Deleted(key), offset);
  }

  private static RowChange change(RowKey key, TableRecord state, long offset) {
    ByteString columns = ByteString.copyFromUtf8("{\"id\":" + key.partitionKey() + "}");
    return new RowChange(key, state, offset, columns, 0);
  }
}
