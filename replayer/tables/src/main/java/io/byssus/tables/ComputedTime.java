package io.byssus.tables;

import com.google.common.primitives.Longs;
import java.util.List;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeader;

/**
 * The header that says when a view computed a document. The record's timestamp is that of the
 * oldest change in its batch, so the document can include later commits.
 */
public final class ComputedTime {
  private static final String HEADER = "computed";

  private ComputedTime() {}

  /** The headers of a document's record, or of its tombstone. */
  public static List<Header> headers(long timeMs) {
    return List.of(new RecordHeader(HEADER, Longs.toByteArray(timeMs)));
  }

  /** The time in the headers of a table's record; its timestamp if they have none. */
  public static long of(Headers headers, long timestampMs) {
    Header header = headers.lastHeader(HEADER);
    return header == null ? timestampMs : Longs.fromByteArray(header.value());
  }
}
