package io.byssus.bench.flink;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import java.time.LocalDateTime;
import java.time.ZoneOffset;

/** A write to the store. A null value is a deletion. */
public final class Row {
  public String namespace;
  public String user;
  public String at;
  public String json;

  static Row of(String namespace, String user, String at, String json) {
    Row row = new Row();
    row.namespace = namespace;
    row.user = user;
    row.at = at;
    row.json = json;
    return row;
  }

  static Row signal(String namespace, Event event, String value) {
    return of(namespace, event.user, event.at(), "{\"value\":" + quoted(value) + "}");
  }

  static String quoted(String text) {
    return '"' + new String(JsonStringEncoder.getInstance().quoteAsString(text)) + '"';
  }

  /** A time of fixed width. The last nanosecond makes toString print all digits. */
  static String time(long ms) {
    int nanos = (int) (ms % 1_000) * 1_000_000 + 1;
    return LocalDateTime.ofEpochSecond(ms / 1_000, nanos, ZoneOffset.UTC)
            .toString()
            .substring(0, 23)
        + "Z";
  }
}
