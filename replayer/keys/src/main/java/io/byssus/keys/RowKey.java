package io.byssus.keys;

import io.byssus.model.XxHash64;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * What a row is found by in the store. Different rows of a table have different ones.
 *
 * @param partitionKey the text of the primary key's first column; one that is empty or consists of
 *     {@code ~} gets one {@code ~} more, since a partition key cannot be empty
 * @param sortKey the texts of the other columns with slashes between them; where there are at least
 *     two, {@code ~} in them is written {@code ~0} and a slash {@code ~1}
 */
public record RowKey(String partitionKey, String sortKey) {
  /** The key of the row whose primary key has these texts, in the key's order. */
  public static RowKey of(List<String> columns) {
    String first = columns.get(0);
    String partitionKey = isTildes(first) ? first + "~" : first;
    return new RowKey(
        partitionKey,
        switch (columns.size()) {
          case 1 -> "";
          case 2 -> columns.get(1);
          default -> columns.stream().skip(1).map(RowKey::escaped).collect(Collectors.joining("/"));
        });
  }

  /**
   * The texts that it was made of.
   *
   * @param count how many columns the primary key has
   */
  public List<String> columns(int count) {
    List<String> columns = new ArrayList<>();
    columns.add(firstColumn(partitionKey));
    if (count == 2) {
      columns.add(sortKey);
    } else if (count > 2) {
      for (String text : sortKey.split("/", -1)) {
        columns.add(unescaped(text));
      }
    }
    return columns;
  }

  /** The text of the primary key's first column, by a partition key. */
  public static String firstColumn(String partitionKey) {
    return isTildes(partitionKey) ? partitionKey.substring(1) : partitionKey;
  }

  /**
   * The Kafka partition that holds the row's changes: {@code xxhash64(partition key) mod
   * partitions}, the hash being unsigned and its seed 0.
   */
  public int partition(int partitions) {
    return partition(partitionKey.getBytes(StandardCharsets.UTF_8), partitions);
  }

  /** As {@link #partition(int)}, for a partition key as it was read from the store. */
  public static int partition(byte[] partitionKey, int partitions) {
    return (int) Long.remainderUnsigned(XxHash64.hash(partitionKey, 0), partitions);
  }

  /** The bytes of both parts, which the store limits. */
  public int bytes() {
    return partitionKey.getBytes(StandardCharsets.UTF_8).length
        + sortKey.getBytes(StandardCharsets.UTF_8).length;
  }

  private static boolean isTildes(String text) {
    return text.isEmpty() || (text.charAt(0) == '~' && text.chars().allMatch(c -> c == '~'));
  }

  /** Reverses {@link #escaped}. */
  public static String unescaped(String text) {
    return text.replace("~1", "/").replace("~0", "~");
  }

  /** A text without slashes, escaped as in a JSON pointer. */
  public static String escaped(String text) {
    return text.replace("~", "~0").replace("/", "~1");
  }
}
