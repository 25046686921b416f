package io.byssus.tables.origin;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A collation of MariaDB or MySQL.
 *
 * @param pads whether trailing spaces are ignored. The name does not determine it: {@code
 *     utf8mb4_0900_bin} pads in some versions of MariaDB
 */
public record Collation(String name, boolean pads) {
  /** Of a column that is not text. */
  public static final Collation NONE = new Collation("", false);

  /** Of a column of another system, whose texts are equal only if their characters are. */
  public static final Collation EXACT = new Collation("exact", false);

  private static final int UNRANKED = -1;

  /** The server's {@code WEIGHT_STRING} and {@code =} disagree under these. */
  private static final Pattern UNRELIABLE_WEIGHTS =
      Pattern.compile("(big5|gb18030)_chinese_.*|tis620_thai_.*|.*_czech_cs|.*_nopad_ai_cs");

  public Collation {
    if (!name.matches("\\w*")) {
      throw new IllegalArgumentException("not a collation: " + name);
    }
  }

  /** The name of its character set. */
  public String charset() {
    return name.split("_", 2)[0];
  }

  /** Whether different characters are never equal. */
  public boolean isBinary() {
    return name.endsWith("_bin");
  }

  /** Whether texts can be joined under it. */
  public boolean isSupported() {
    return !UNRELIABLE_WEIGHTS.matcher(name).matches();
  }

  /** The collation under which {@code =} compares two columns; empty if there is none. */
  public Optional<Collation> common(Collation other) {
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
  public boolean distinguishesAllOf(Collation other) {
    return equals(other) || (isBinary() && (other.pads || !pads));
  }
}
