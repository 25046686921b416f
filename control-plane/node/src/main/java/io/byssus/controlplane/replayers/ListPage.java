package io.byssus.controlplane.replayers;

import com.google.protobuf.MessageLite;
import io.byssus.model.Limits;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;

/**
 * As much of a list as a caller wants in one answer.
 *
 * @param items the items, in their order
 * @param token names the last of them; empty where none is left behind it
 */
public record ListPage<T extends MessageLite>(List<T> items, String token) {
  /** More than a token takes, and more than stands before an item. */
  private static final int TOKEN_BYTES = 256;

  private static final int ITEM_PREFIX_BYTES = 6;

  /**
   * Takes the first items.
   *
   * @param size how many at the most, in an answer that every client takes; 0: all of them
   * @param token names an item
   */
  public static <T extends MessageLite> ListPage<T> of(
      Iterator<T> items, int size, Function<T, String> token) {
    List<T> taken = new ArrayList<>();
    long bytes = TOKEN_BYTES;
    while (items.hasNext()) {
      T next = items.next();
      bytes += ITEM_PREFIX_BYTES + next.getSerializedSize();
      boolean full =
          Integer.compareUnsigned(taken.size(), size) >= 0 || bytes > Limits.MAX_ANSWER_BYTES;
      if (size != 0 && full && !taken.isEmpty()) {
        return new ListPage<>(taken, token.apply(taken.get(taken.size() - 1)));
      }
      taken.add(next);
    }
    return new ListPage<>(taken, "");
  }
}
