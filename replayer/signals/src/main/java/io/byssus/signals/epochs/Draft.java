package io.byssus.signals.epochs;

import io.byssus.engine.streams.StreamsSettings;
import io.byssus.runtime.kafka.TopicSpec;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.header.Headers;

/**
 * The topic to which a gated topology writes the results of all its tables. A record has the key,
 * the value and the partition of its result, and a header with the index of its table.
 */
public final class Draft {
  private static final String TABLE_HEADER = "table";

  private Draft() {}

  /** The topic of an application. */
  public static String topic(String application) {
    return application + ".draft";
  }

  /** How the topic is created. Its owner deletes the records that it has published. */
  public static TopicSpec spec(String application, int partitions) {
    Map<String, String> settings = new HashMap<>(StreamsSettings.KEPT);
    settings.put("cleanup.policy", "delete");
    settings.put("segment.bytes", String.valueOf(50 << 20));
    return new TopicSpec(topic(application), partitions, settings);
  }

  /** Addresses a record to a table. */
  public static void address(Headers headers, int table) {
    headers.add(TABLE_HEADER, new byte[] {(byte) table});
  }

  /** The table to which a record is addressed. */
  public static int table(Headers headers) {
    return headers.lastHeader(TABLE_HEADER).value()[0];
  }
}
