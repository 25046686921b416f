package io.byssus.changes.columns;

import io.byssus.tables.mysql.MySqlType;
import io.debezium.relational.Column;
import java.util.List;
import java.util.Objects;

/** Decides whether the conversion of a column to another type keeps the JSON of every value. */
public final class Widening {
  /** The integer types that are JSON numbers, from the smallest. {@code BIGINT} is a string. */
  private static final List<MySqlType> INTEGERS =
      List.of(MySqlType.TINYINT, MySqlType.SMALLINT, MySqlType.MEDIUMINT, MySqlType.INT);

  private static final int MAX_CHARACTER_BYTES = 4;

  private Widening() {}

  /**
   * Returns whether a successful conversion has changed no value.
   *
   * @param strict whether the session used a strict SQL mode, in which the server rejects a value
   *     that it would otherwise replace
   */
  public static boolean keepsValues(Column from, Column to, boolean strict) {
    MySqlType type = ColumnTypes.of(from);
    MySqlType target = ColumnTypes.of(to);
    // Even a strict mode replaces NULL in a TIMESTAMP with the current time.
    if (from.isOptional() && !to.isOptional() && (!strict || type == MySqlType.TIMESTAMP)) {
      return false;
    }
    if (INTEGERS.contains(type)) {
      return INTEGERS.indexOf(target) >= INTEGERS.indexOf(type) && sameSign(from, to);
    }
    boolean sameType = from.typeName().equals(to.typeName());
    boolean sameCharset = Objects.equals(from.charsetName(), to.charsetName());
    return type == target
        && switch (type) {
          case BIGINT -> sameSign(from, to);
          case DECIMAL ->
              sameType && to.length() >= from.length() && to.scale().equals(from.scale());
          case TEXT -> sameCharset && isAsLong(from, to, MAX_CHARACTER_BYTES);
          case BLOB -> isAsLong(from, to, 1);
          // The server converts by label. Only a strict mode rules out labels that compare equal.
          case ENUM, SET ->
              strict && sameCharset && keepsMembers(from.enumValues(), to.enumValues());
          default -> sameType && to.length() == from.length() && to.scale().equals(from.scale());
        };
  }

  /** Describes how a column's values are written. A conversion that keeps the values keeps it. */
  public static String form(Column column) {
    MySqlType type = ColumnTypes.of(column);
    return switch (type) {
      case TINYINT, SMALLINT, MEDIUMINT, INT -> MySqlType.INT.name();
      case BIGINT, TEXT, BLOB, ENUM, SET -> type.name();
      case DECIMAL -> type.name() + " " + column.scale().orElse(0);
      default -> type.name() + " " + column.length() + " " + column.scale().orElse(0);
    };
  }

  private static boolean sameSign(Column from, Column to) {
    return from.typeName().contains("UNSIGNED") == to.typeName().contains("UNSIGNED");
  }

  private static boolean isAsLong(Column from, Column to, int unitBytes) {
    if (from.typeName().equals(to.typeName())) {
      return to.length() >= from.length();
    }
    long bytes =
        from.typeName().startsWith("VAR") ? (long) from.length() * unitBytes : maxBytes(from);
    return bytes >= 0 && maxBytes(to) >= bytes;
  }

  /** The capacity of a TEXT or BLOB type; -1 for any other type. */
  private static long maxBytes(Column column) {
    return switch (column.typeName()) {
      case "TINYTEXT", "TINYBLOB" -> 0xFF;
      case "TEXT", "BLOB" -> 0xFFFF;
      case "MEDIUMTEXT", "MEDIUMBLOB" -> 0xFF_FFFF;
      case "LONGTEXT", "LONGBLOB" -> 0xFFFF_FFFFL;
      default -> -1;
    };
  }

  /** The catalog shows an emoji in a label as a question mark, so such labels may differ. */
  private static boolean keepsMembers(List<String> from, List<String> to) {
    return to.size() >= from.size()
        && to.subList(0, from.size()).equals(from)
        && from.stream().noneMatch(label -> label.contains("?"));
  }
}
