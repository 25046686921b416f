package io.byssus.tables;

import io.byssus.runtime.config.Section;
import io.byssus.runtime.config.Setting;
import java.util.List;
import java.util.regex.Pattern;

/** Tables and columns as definitions name them. */
public final class TablePattern {
  private static final Pattern TABLE = Pattern.compile("[^.]+[.][^.]+");
  private static final Pattern COLUMN = Pattern.compile("[^.]+[.][^.]+[.][^.]+");

  private TablePattern() {}

  public static Setting<List<String>> tables(Section spec, String key) {
    return spec.allMatching(
        key,
        TABLE,
        "DATABASE.TABLE, such as shop.orders or shop.* (for PostgreSQL, SCHEMA.TABLE; for DynamoDB,"
            + " dynamodb.TABLE)");
  }

  static Setting<List<String>> columns(Section spec, String key) {
    return spec.allMatching(key, COLUMN, "DATABASE.TABLE.COLUMN, such as shop.customers.phone");
  }

  /** Whether a name stands for several. */
  public static boolean isPattern(String name) {
    return name.indexOf('*') >= 0;
  }
}
