package io.byssus.changes.columns;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.StringJoiner;
import java.util.function.Supplier;

/** Writes geometries as the database's own {@code ST_AsText} does. */
final class WellKnownText {
  private static final String[] NAMES = {
    "",
    "POINT",
    "LINESTRING",
    "POLYGON",
    "MULTIPOINT",
    "MULTILINESTRING",
    "MULTIPOLYGON",
    "GEOMETRYCOLLECTION"
  };

  private WellKnownText() {}

  /** The text of a stored geometry: its SRID, then the well-known binary form. */
  static String of(byte[] stored) {
    ByteBuffer in = ByteBuffer.wrap(stored).order(ByteOrder.LITTLE_ENDIAN);
    if (!in.hasRemaining()) {
      // The implicit default of a NOT NULL column, for which ST_AsText returns NULL.
      return null;
    }
    int srid = in.getInt();
    return (srid == 0 ? "" : "SRID=" + Integer.toUnsignedString(srid) + ";") + geometry(in, true);
  }

  private static String geometry(ByteBuffer in, boolean named) {
    in.order(in.get() == 0 ? ByteOrder.BIG_ENDIAN : ByteOrder.LITTLE_ENDIAN);
    int type = in.getInt();
    if (type < 1 || type >= NAMES.length) {
      throw new IllegalArgumentException("geometries of type " + type + " are unknown");
    }
    String body =
        switch (type) {
          case 1 -> "(" + point(in) + ")";
          case 2 -> points(in);
          case 3 -> list(in, () -> points(in));
          case 4 -> list(in, () -> inner(geometry(in, false)));
          case 5, 6 -> list(in, () -> geometry(in, false));
          default -> list(in, () -> geometry(in, true));
        };
    return named ? NAMES[type] + (body.equals("()") ? " EMPTY" : body) : body;
  }

  /** The points of a MULTIPOINT stand without parentheses. */
  private static String inner(String parentheses) {
    return parentheses.substring(1, parentheses.length() - 1);
  }

  private static String points(ByteBuffer in) {
    return list(in, () -> point(in));
  }

  private static String list(ByteBuffer in, Supplier<String> item) {
    var text = new StringJoiner(",", "(", ")");
    for (int left = in.getInt(); left > 0; left--) {
      text.add(item.get());
    }
    return text.toString();
  }

  private static String point(ByteBuffer in) {
    return number(in.getDouble()) + " " + number(in.getDouble());
  }

  private static String number(double value) {
    return value == Math.rint(value) && Math.abs(value) < 1e15
        ? String.valueOf((long) value)
        : String.valueOf(value);
  }
}
