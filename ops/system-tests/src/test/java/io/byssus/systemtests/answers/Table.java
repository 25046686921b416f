package io.byssus.systemtests.answers;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The application's tables, as they are before and after each run. */
enum Table {
  ACCOUNTS("name varchar(20)", "tier int"),
  ORDERS(
      "account_id int",
      "amount int",
      "parts int",
      "discount int",
      "state varchar(20)",
      "note text",
      "secret varchar(20)"),
  /** A ban has the id of its account. */
  BANS("severity int", "reason varchar(20)", "secret varchar(20)");

  static final String KEY = "id";

  /** The masked column. One table has none, because capture treats such tables differently. */
  static final String SECRET = "secret";

  /** The value of every masked column. */
  static final String HIDDEN_VALUE = "hidden-value";

  static final List<Integer> ACCOUNT_IDS = List.of(1, 2, 3, 4, 5, 6, 7);

  /** An order's first digit is its account. */
  static final List<Integer> ORDER_IDS = List.of(11, 12, 13, 21, 22, 31, 32, 41, 51, 61, 71, 72);

  /** The account and the orders of which one transaction changes several. See {@link Shop}. */
  static final Set<Integer> BUSY_IDS = Set.of(1, 11, 12, 13);

  // Never changed after the constructor.
  @SuppressWarnings("ImmutableEnumChecker")
  private final Map<String, String> types = new LinkedHashMap<>(Map.of(KEY, "int"));

  Table(String... columns) {
    for (String column : columns) {
      types.put(
          column.substring(0, column.indexOf(' ')), column.substring(column.indexOf(' ') + 1));
    }
  }

  List<String> columns() {
    return List.copyOf(types.keySet());
  }

  String type(String column, boolean postgres) {
    // MySQL's TEXT ends at 64 KiB.
    return postgres ? types.get(column) : types.get(column).replace("text", "mediumtext");
  }

  /**
   * The statement that creates such a table. The masked column is first, because capture withholds
   * a replaced table that has an unknown column before it, as after a rename that capture has
   * missed.
   */
  String create(String name, String constraint, boolean postgres) {
    return "CREATE TABLE %s (%s, CONSTRAINT %s PRIMARY KEY (id))"
        .formatted(
            name,
            columns().stream()
                .sorted(Comparator.comparing(column -> !column.equals(SECRET)))
                .map(column -> column + " " + type(column, postgres))
                .collect(Collectors.joining(", ")),
            constraint);
  }

  List<Integer> ids() {
    return this == ORDERS ? ORDER_IDS : ACCOUNT_IDS;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
