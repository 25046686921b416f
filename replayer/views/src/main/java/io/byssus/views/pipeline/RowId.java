package io.byssus.views.pipeline;

import io.byssus.keys.RowKey;
import io.byssus.model.Limits;
import io.byssus.tables.types.OrderedText;
import java.nio.charset.StandardCharsets;

/**
 * What a row is found by among those of all tables of a view.
 *
 * @param table the table's number in the {@link ViewPlan}
 * @param key its key in the table
 */
public record RowId(int table, RowKey key) {

  /** The bytes that a key takes in stored keys, beside the letter before it. */
  public static int bytes(RowKey key) {
    return OrderedText.ofKey(key).getBytes(StandardCharsets.UTF_8).length - 1;
  }

  /** Whether a key is within {@link Limits#MAX_VIEW_KEY_BYTES}. */
  public static boolean fits(RowKey key) {
    int letters = key.partitionKey().length() + key.sortKey().length();
    return letters < Limits.MAX_VIEW_KEY_BYTES / 4 || bytes(key) <= Limits.MAX_VIEW_KEY_BYTES;
  }

  /** The partition key of all that is stored with the row. */
  public String text() {
    return table + "/" + OrderedText.ofKey(key);
  }

  /** Reads {@link #text}. */
  public static RowId parse(String text) {
    int slash = text.indexOf('/');
    return new RowId(
        Integer.parseInt(text.substring(0, slash)), OrderedText.toKey(text.substring(slash + 1)));
  }
}
