package io.byssus.engine.tracking;

import com.google.protobuf.ByteString;
import io.byssus.engine.streams.StreamsSettings;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.ControlRecords;
import io.byssus.tables.TableInput;
import io.byssus.tables.TableRecord;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * A copy of a table's topic in which every expiry is a tombstone. Expiry writes no record to the
 * table's own topic, so consumers that cannot expire rows themselves read this copy instead.
 */
public final class ExpiringCopy implements TrackerFormat {
  private ExpiringCopy() {}

  /** The topics of the copy that an application writes. The table keeps its name among them. */
  public static ChangeTopics topics(String application) {
    return new ChangeTopics(application + ".");
  }

  /**
   * The plan of a copy.
   *
   * @param application see {@link TrackerPlan#application}
   * @param topic the table's topic
   */
  public static TrackerPlan plan(String application, TableInput table, String topic) {
    return new TrackerPlan(
        application,
        topic,
        table.isDerived(),
        topics(application).topic(table.table()),
        OptionalInt.empty(),
        StreamsSettings.TABLE,
        new ExpiringCopy());
  }

  @Override
  public Optional<ByteString> output(TableRecord row, byte[] key, byte[] value) {
    return Optional.of(ByteString.copyFrom(value));
  }

  @Override
  public Encoded changed(TrackedChange change) {
    return new Encoded(
        change.key().toByteArray(), change.after().map(ByteString::toByteArray).orElse(null));
  }

  /** The copy has a tombstone for each swept row, so its own control records sweep nothing. */
  @Override
  public Optional<Encoded> passed(TableRecord control) {
    if (control instanceof TableRecord.Watermark watermark) {
      return Optional.of(
          new Encoded(ControlRecords.watermarkKey(), ControlRecords.watermark(watermark.text())));
    }
    if (control instanceof TableRecord.EndOfSnapshot end && end.partitionKeys().isEmpty()) {
      return Optional.of(
          new Encoded(
              ControlRecords.endOfSnapshotKey(List.of()),
              ControlRecords.endOfSnapshot(0, List.of())));
    }
    return Optional.empty();
  }

  /** The copy's consumer makes a dead letter of it. */
  @Override
  public Encoded unreadable(byte[] key, byte[] value, String problem) {
    return new Encoded(key == null ? new byte[0] : key, value);
  }
}
