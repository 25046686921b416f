package io.byssus.tables;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/**
 * What a change source writes into every partition of a table's topic beside the rows. Each kind
 * has a key of its own, so that compaction keeps the last of each.
 */
public final class ControlRecords {
  /**
   * The first field of their keys and values. A table with a primary key of this name is refused.
   */
  public static final String FIELD = "byssus";

  /**
   * A field of a snapshot's rows and of its end. If two snapshots have the same value, they encode
   * equal rows alike. Earlier releases do not write it, and skip it when they read.
   */
  public static final String SCHEMA_DIGEST = "schema_digest";

  /** A field of a change whose row was read from the table, after a later commit had changed it. */
  public static final String REREAD = "reread";

  /** The text of the watermark at which capture has stopped reading a table. */
  public static final String INTERRUPTED =
      "the table cannot be read; a snapshot will replace the changes from here on";

  static final String END_OF_SNAPSHOT = "end-of-snapshot";
  static final String TRUNCATED = "truncated";
  static final String WATERMARK = "watermark";
  static final String BEGIN = "begin";
  static final String PARTITION_KEYS = "partition_keys";
  static final String TEXT = "text";
  static final String STALE_COLUMNS = "stale_columns";

  private static final byte[] KEYS_BEGIN = ("{\"" + FIELD + "\":").getBytes(StandardCharsets.UTF_8);

  private ControlRecords() {}

  /** Whether a record with this key is one of these, of a newer version perhaps. */
  public static boolean isKey(byte[] key) {
    return key != null
        && key.length > KEYS_BEGIN.length
        && Arrays.equals(key, 0, KEYS_BEGIN.length, KEYS_BEGIN, 0, KEYS_BEGIN.length);
  }

  /** Whether a record is a change of a row, and neither one of these nor a tombstone. */
  public static boolean isChange(byte[] key, byte[] value) {
    return key != null && value != null && !isKey(key);
  }

  /** The key of {@link TableRecord.EndOfSnapshot}, with the same partition keys as its value. */
  public static byte[] endOfSnapshotKey(List<String> partitionKeys) {
    return json(END_OF_SNAPSHOT, -1, partitionKeys);
  }

  /** The value of {@link TableRecord.EndOfSnapshot}. */
  public static byte[] endOfSnapshot(long begin, List<String> partitionKeys) {
    return endOfSnapshot(begin, partitionKeys, "");
  }

  /** The same with a {@link #SCHEMA_DIGEST}, unless that is empty. */
  public static byte[] endOfSnapshot(long begin, List<String> partitionKeys, String schemaDigest) {
    return json(END_OF_SNAPSHOT, begin, PARTITION_KEYS, partitionKeys, SCHEMA_DIGEST, schemaDigest);
  }

  /** The end of a snapshot of a whole table whose only cause was DDL on some columns. */
  public static byte[] endOfMigration(long begin, List<String> columns, String schemaDigest) {
    return json(END_OF_SNAPSHOT, begin, STALE_COLUMNS, columns, SCHEMA_DIGEST, schemaDigest);
  }

  /** The value of {@link TableRecord.Truncated}, with the commit time unless that is 0. */
  public static byte[] truncated(long commitMillis) {
    return commitMillis == 0
        ? truncated()
        : ("{\"" + FIELD + "\":\"" + TRUNCATED + "\",\"source\":{\"ts_ms\":" + commitMillis + "}}")
            .getBytes(StandardCharsets.UTF_8);
  }

  /** The key of {@link TableRecord.Truncated}. */
  public static byte[] truncated() {
    return json(TRUNCATED, -1, List.of());
  }

  /** The key of {@link TableRecord.Watermark}: of each partition the last one is kept. */
  public static byte[] watermarkKey() {
    return json(WATERMARK, -1, List.of());
  }

  /** The value of {@link TableRecord.Watermark}. */
  public static byte[] watermark(String text) {
    return json(WATERMARK, -1, "", List.of(), TEXT, text);
  }

  private static byte[] json(String what, long begin, List<String> partitionKeys) {
    return json(what, begin, PARTITION_KEYS, partitionKeys, TEXT, "");
  }

  private static byte[] json(
      String what, long begin, String list, List<String> items, String field, String value) {
    ObjectNode json = JsonNodeFactory.instance.objectNode().put(FIELD, what);
    if (begin >= 0) {
      json.put(BEGIN, begin);
    }
    if (!items.isEmpty()) {
      items.forEach(json.putArray(list)::add);
    }
    if (!value.isEmpty()) {
      json.put(field, value);
    }
    return json.toString().getBytes(StandardCharsets.UTF_8);
  }
}
