package io.byssus.views.run;

import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A collation of MariaDB or MySQL.
 *
 * @param pads whether trailing spaces are ignored. The name does not determine it: {@code
 *     utf8mb4_0900_bin} pads in some versions of MariaDB
 */
record Collation(String name, boolean pads) {
  /** Of a column that is not text. */
  static final Collation NONE = new Collation("", false);

  /** Of a column of another system, whose texts are equal only if their characters are. */
  static final Collation EXACT = new Collation("exact", false);

  private static final int UNRANKED = -1;

  /** The server's {@code WEIGHT_STRING} and {@code =} disagree under these. */
  private static final Pattern UNRELIABLE_WEIGHTS =
      Pattern.compile("(big5|gb18030)_chinese_.*|tis620_thai_.*|.*_czech_cs|.*_nopad_ai_cs");

  Collation {
    if (!name.matches("\\w*")) {
      throw new IllegalArgumentException("not a collation: " + name);
    }
  }

  static Collation read(Connection connection, String name) throws SQLException {
    var named = new Collation(name, false);
    try (Statement statement = connection.createStatement();
        ResultSet equal =
            statement.executeQuery("SELECT " + named.literal("a") + " = " + named.literal("a "))) {
      return new Collation(name, equal.next() && equal.getBoolean(1));
    }
  }

  /** A text in SQL. Hexadecimal, so that neither the text nor the SQL mode affects the query. */
  String literal(String text) {
    return "CONVERT(_utf8mb4 X'%s' USING %s) COLLATE %s"
        .formatted(
            HexFormat.of().formatHex(text.getBytes(StandardCharsets.UTF_8)), charset(), name);
  }

  private String charset() {
    return name.split("_", 2)[0];
  }

  /** Whether different characters are never equal. */
  boolean isBinary() {
    return name.endsWith("_bin");
  }

  /** Whether texts can be joined under it. */
  boolean isSupported() {
    return !UNRELIABLE_WEIGHTS.matcher(name).matches();
  }

  /** The collation under which {@code =} compares two columns; empty if there is none. */
  Optional<Collation> common(Collation other) {
    if (equals(other)) {
      return Optional.of(this);
    }
    if (!charset().equals(other.charset())) {
      if (rank() != other.rank() && Math.min(rank(), other.rank()) != UNRANKED) {
        return Optional.of(rank() > other.rank() ? this : other);
      }
    } else if (isBinary() != other.isBinary()) {
      return Optional.of(isBinary() ? this : other);
    }
    return isBinary() && other.isBinary() ? Optional.of(pads ? other : this) : Optional.empty();
  }

  /** A character set of a higher rank has all characters of those with a lower one. */
  private int rank() {
    return switch (charset()) {
      case "ascii" -> 0;
      case "utf8", "utf8mb3" -> 2;
      case "utf8mb4" -> 3;
      case "ucs2", "utf16", "utf16le", "utf32" -> UNRANKED;
      default -> 1;
    };
  }

  /** Whether texts that differ under {@code other} also differ under this one. */
  boolean distinguishesAllOf(Collation other) {
    return equals(other) || (isBinary() && (other.pads || !pads));
  }
}
