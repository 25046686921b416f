package io.byssus.engine.feed;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import io.byssus.keys.RowKey;
import io.byssus.model.ErrorValue;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * A row whose key is too long for a mirror or a view is kept under a <em>stand-in</em>: a short key
 * of the same partition. Reads then show the gap, and the row's deletion or a sweep of its table
 * ends it.
 */
public final class LongKeys {
  /** Replaces what depends on such a key. */
  public static final ErrorValue ERROR =
      new ErrorValue(
          ErrorValue.TOO_LARGE,
          "a row's key is too long; 'byssus dead-letters' shows the row and the limit");

  private static final String PREFIX = ErrorValue.FIELD + ":";

  private static final Pattern STAND_IN = Pattern.compile(PREFIX + "[0-9a-f]{64}(:\\d+)?");

  private LongKeys() {}

  /** The key if it fits, and otherwise its stand-in. */
  public static RowKey fit(RowKey key, Predicate<RowKey> fits, TablePartition from) {
    if (fits.test(key)) {
      return key;
    }
    String name =
        PREFIX + Hashing.sha256().hashString(key.partitionKey() + '\0' + key.sortKey(), UTF_8);
    var standIn = new RowKey(key.partitionKey(), name);
    for (int salt = 0;
        !fits.test(standIn) || !from.holds(standIn.partitionKey().getBytes(UTF_8));
        salt++) {
      standIn = new RowKey(name + ":" + salt, "");
    }
    return standIn;
  }

  /** Whether {@link #fit} has made a key. */
  public static boolean isStandIn(RowKey key) {
    return isStandIn(key.partitionKey()) || isStandIn(key.sortKey());
  }

  private static boolean isStandIn(String part) {
    return part.startsWith(PREFIX) && STAND_IN.matcher(part).matches();
  }
}
