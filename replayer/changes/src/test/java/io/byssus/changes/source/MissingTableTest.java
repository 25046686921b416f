package io.byssus.changes.source;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.changes.database.CopyRequest;
import io.byssus.changes.database.SnapshotRate;
import io.byssus.changes.database.TableCopy;
import io.byssus.changes.source.TopicRecords.Position;
import io.byssus.keys.TableName;
import io.byssus.model.Formats;
import io.byssus.tables.SnapshotRequest;
import io.byssus.tables.TableRecord;
import io.byssus.tables.TableRecordReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;

/** Requests a watermark for a table that no longer exists. */
final class MissingTableTest {
  private static final TableName TABLE = new TableName("d", "t");

  private record EmptyDatabase(boolean dropIsUnread) implements ModelStream {
    @Override
    public boolean isKnown(TableName table) {
      return dropIsUnread;
    }

    @Override
    public List<SourceRecord> poll() {
      return List.of();
    }

    @Override
    public Optional<TableCopy> copy(CopyRequest request) {
      return Optional.empty();
    }
  }

  @Test
  void theWatermarkFollowsTheInterruptionAndNoRowIsRemoved() {
    assertEquals(
        List.of(
            TableRecord.Watermark.class,
            TableRecord.EndOfSnapshot.class,
            TableRecord.Watermark.class),
        published(new EmptyDatabase(false)));
  }

  @Test
  void noWatermarkPrecedesChangesThatTheStreamHasNotRead() {
    assertEquals(List.of(), published(new EmptyDatabase(true)));
  }

  private static List<?> published(EmptyDatabase database) {
    var topics = new ModelTopics(TABLE, () -> 0);
    CaptureStatus status = CaptureStatus.start("missing-table");
    var position = new Position(Map.of(), Map.of());
    List<SourceRecord> records = new ArrayList<>();
    try (var copies =
        new TableCopies(
            database,
            topics,
            null,
            new TopicRecords(topics, any -> Set.of(), () -> Formats.HIGHEST),
            status,
            new DueCopies(() -> 0, new CopyProgress(Map.of())),
            new SnapshotRate(0, 1, () -> 0),
            () -> 0,
            next -> position)) {
      copies.add(new DueCopies.Due(TABLE, SnapshotRequest.ofWatermark(TABLE, "w"), 1, ""));
      copies.open(position, records);
    }
    return records.stream()
        .filter(record -> record.topic().equals(topics.topic(TABLE)))
        .map(record -> TableRecordReader.read((byte[]) record.key(), (byte[]) record.value()))
        .map(Object::getClass)
        .toList();
  }
}
