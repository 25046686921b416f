package io.byssus.changes.columns;

import io.byssus.tables.mysql.MySqlType;
import io.debezium.relational.Column;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The options of an ENUM or SET column. The binlog stores their numbers.
 *
 * @param set whether a value is a bit set rather than a position
 * @param lossy whether a question mark may replace a character that the catalog cannot print
 */
public record Options(String column, List<String> labels, boolean set, boolean lossy) {
  private static final Pattern LITERAL =
      Pattern.compile(
          "(?:[xX]'|0x)(\\p{XDigit}*+)'?|'((?:[^'\\\\]|\\\\.|'')*+)'|\"([^\"]*+)\"",
          Pattern.DOTALL);
  private static final Pattern ESCAPE = Pattern.compile("''|\\\\.", Pattern.DOTALL);

  /** These have characters that the catalog's utf8mb3 lacks. */
  private static final Set<String> WIDE =
      Set.of("utf8mb4", "utf16", "utf16le", "utf32", "gb18030", "binary");

  public static Options of(Column column) {
    String charset = String.valueOf(column.charsetName()).toLowerCase(Locale.ROOT);
    return new Options(
        column.name(),
        labels(String.join(",", column.enumValues())),
        ColumnTypes.of(column) == MySqlType.SET,
        WIDE.contains(charset));
  }

  /** The string literals in a column's type. */
  public static List<String> labels(String declared) {
    List<String> labels = new ArrayList<>();
    for (Matcher literal = LITERAL.matcher(declared); literal.find(); ) {
      if (literal.group(1) != null) {
        labels.add(new String(HexFormat.of().parseHex(literal.group(1)), StandardCharsets.UTF_8));
      } else {
        labels.add(unescaped(literal.group(literal.group(2) == null ? 3 : 2)));
      }
    }
    return labels;
  }

  private static String unescaped(String literal) {
    return ESCAPE
        .matcher(literal)
        .replaceAll(
            escape ->
                Matcher.quoteReplacement(
                    switch (escape.group().charAt(1)) {
                      case '0' -> "\0";
                      case 'n' -> "\n";
                      case 'r' -> "\r";
                      case 't' -> "\t";
                      case 'b' -> "\b";
                      case 'Z' -> "\032";
                      default -> escape.group().substring(1);
                    }));
  }

  /** Whether two valid values are known to have the same text. */
  public boolean isAmbiguous() {
    List<String> exact = labels.stream().filter(this::isExact).toList();
    return Set.copyOf(exact).size() < exact.size() || (set && labels.contains(""));
  }

  private boolean isExact(String label) {
    return !lossy || label.indexOf('?') < 0;
  }

  /**
   * The text of a stored number.
   *
   * @throws IllegalArgumentException if the column's definition does not determine it
   */
  String text(long stored) {
    if (!set) {
      // 0 is the value that the server stores for an invalid option.
      return stored == 0 ? "" : label((int) stored - 1);
    }
    var text = new StringBuilder();
    for (long left = stored; left != 0; left &= left - 1) {
      // As in the server, an empty first option is not followed by a comma.
      text.append(text.isEmpty() ? "" : ",").append(label(Long.numberOfTrailingZeros(left)));
    }
    return text.toString();
  }

  private String label(int index) {
    if (index >= labels.size() || !isExact(labels.get(index))) {
      throw new IllegalArgumentException(
          "the definition of column "
              + column
              + " does not show the exact text of its ENUM or SET value number "
              + (index + 1));
    }
    return labels.get(index);
  }
}
