package io.byssus.simulation.types;

import java.util.List;
import java.util.Locale;

/**
 * A value of a row, in both languages.
 *
 * @param cel over the variable {@code row}
 * @param sql over the alias {@code r}
 * @param type that of the column from which it derives
 * @param total whether it derives from a sum
 */
record Field(String cel, String sql, SqlType type, boolean total) {
  static final String KEY = "_partition_key";

  /** The column {@code n}, which identifies a row of every relation. */
  static final Field SERIAL = column("n", computed(Family.NUMBER), false);

  static Field column(String name, SqlType type, boolean total) {
    return new Field("row." + name, "r." + name, type, total);
  }

  /** The type of a computed value. */
  static SqlType computed(Family family) {
    var use = family == Family.FLOAT ? SqlType.Use.VALUE : SqlType.Use.JOIN_WITH_KEY;
    return new SqlType("computed", family, use, "$", List.of());
  }

  Family family() {
    return type.family();
  }

  /** The name of a column. */
  String name() {
    return cel.substring("row.".length());
  }

  /** This value of another row. */
  Field of(String variable, String alias) {
    return new Field(
        cel.replace("row.", variable + "."), sql.replace("r.", alias + "."), type, total);
  }

  /** This value as a column of a result. */
  Field as(String name) {
    return column(name, type, total);
  }

  /** Names the values in the report. */
  String label() {
    String prefix = type.literals().isEmpty() ? "computed " : "";
    return total ? "a total" : prefix + family().name().toLowerCase(Locale.ROOT);
  }
}
