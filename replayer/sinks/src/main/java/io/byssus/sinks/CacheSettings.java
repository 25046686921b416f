package io.byssus.sinks;

import io.byssus.keys.KeyExpression;
import io.byssus.runtime.config.Section;
import java.time.Duration;

/** Reads the settings that the targets for caches share. */
public final class CacheSettings {
  private static final Duration MAX_FILL_TIME = Duration.ofMinutes(10);
  private static final Duration DEFAULT_FILL_TIME = Duration.ofSeconds(10);

  private CacheSettings() {}

  /** Reads {@code key}, the text of a {@link KeyExpression}. */
  public static String key(Section r) {
    return r.string("key")
        .about(
            "a CEL expression that computes a row's cache key; the variable 'key' holds the row's"
                + " primary key columns, _partition_key and _sort_key")
        .check(CacheSettings::isExpression, "an expression in CEL, such as 'order:' + key.order_id")
        .required();
  }

  private static boolean isExpression(String text) {
    try {
      new KeyExpression(text);
      return true;
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  /** Reads {@code fillTime}; see {@code CacheInvalidation}. */
  public static Duration fillTime(Section r) {
    return r.duration("fillTime", Duration.ofMillis(1), MAX_FILL_TIME)
        .about(
            "the longest time that an application takes between reading a row from the database and"
                + " caching it. The sink deletes each invalidated key a second time after this"
                + " delay, in case an application has cached the old row in the meantime")
        .orElse(DEFAULT_FILL_TIME);
  }
}
