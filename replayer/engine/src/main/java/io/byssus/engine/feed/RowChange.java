package io.byssus.engine.feed;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.byssus.keys.RowKey;
import io.byssus.tables.TableRecord;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * What became of a row.
 *
 * @param key what it is found by
 * @param state the row, that it is too large, or that it is no more
 * @param offset where its partition of the topic has it
 * @param columns the primary key's columns, as a JSON object
 * @param timestampMs of the record in its topic
 */
public record RowChange(
    RowKey key, TableRecord state, long offset, ByteString columns, long timestampMs) {
  /** The change that a record is; empty where it is about no single row. */
  static Optional<RowChange> of(TableRecord read, ConsumerRecord<byte[], byte[]> record) {
    RowKey key = null;
    if (read instanceof TableRecord.Written written) {
      key = written.key();
    } else if (read instanceof TableRecord.TooLarge large) {
      key = large.key();
    } else if (read instanceof TableRecord.Deleted deleted) {
      key = deleted.key();
    }
    return Optional.ofNullable(key)
        .map(
            of ->
                new RowChange(
                    of,
                    read,
                    record.offset(),
                    UnsafeByteOperations.unsafeWrap(record.key()),
                    record.timestamp()));
  }

  /**
   * The version that the row has in a mirror. Never that of an event's time: two changes of one
   * moment would tie. Never 0, which is no version.
   */
  public long version() {
    return offset + 1;
  }

  /** The row, or the marker of one whose columns are unknown; empty if the row was deleted. */
  public Optional<ByteString> json() {
    return switch (state) {
      case TableRecord.Written written -> Optional.of(written.row());
      case TableRecord.TooLarge large -> Optional.of(TableRecord.TooLarge.marker(large.bytes()));
      default -> Optional.empty();
    };
  }
}
