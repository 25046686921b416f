package io.byssus.changes.differential;

import io.byssus.changes.differential.Catalog.Column;
import io.byssus.changes.differential.Catalog.Table;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Generates DDL near the boundary between statements that keep all values and those that do not.
 */
final class RandomMigrations {
  private final Choices choose;

  RandomMigrations(Choices choose) {
    this.choose = choose;
  }

  String statement(Table table) {
    Column column = choose.of(table.columns());
    String name = column.quoted();
    String clause =
        switch (choose.between(0, 11)) {
          case 0 ->
              choose.of("ADD INDEX m (" + name + ")", "ADD UNIQUE m (" + name + ")", "DROP KEY m");
          case 1 -> choose.of("FORCE", "ENGINE = InnoDB", "ENGINE MyISAM", "FORCE, ALGORITHM=COPY");
          case 2 -> choose.of("COMMENT 'm' CHARSET ascii", "DEFAULT CHARACTER SET = utf8mb4");
          case 3 -> "ADD CHECK (" + name + " IS NOT NULL)";
          default ->
              choose.of("MODIFY ", "CHANGE " + name + " ") + name + " " + declaration(column);
        };
    if (choose.mysql()
        && column.key()
        && table.engine().equals("MyISAM")
        && !clause.contains("ALGORITHM")) {
      // MySQL 8.4 can make the table unreadable if it modifies a key column in place.
      clause += ", ALGORITHM=COPY";
    }
    boolean ignores = !choose.mysql() && clause.startsWith("ADD") && choose.oneIn(2);
    return "ALTER " + (ignores ? "IGNORE " : "") + "TABLE " + table.quoted() + " " + clause;
  }

  private String declaration(Column column) {
    String declared = column.declared();
    String resized =
        switch (column.type()) {
          case "char", "varchar", "binary", "varbinary", "decimal", "bit" ->
              declared.replaceFirst(
                  "\\d+", "" + Math.max(1, column.length(1) + choose.of(List.of(-2, 1, 9, 300))));
          case "tinyint", "smallint", "mediumint", "int" ->
              choose.of("SMALLINT", "MEDIUMINT", "INTEGER") + choose.maybe(3, " UNSIGNED");
          case "tinytext", "text", "mediumtext" -> choose.of("TINYTEXT", "LONGTEXT");
          case "enum", "set" ->
              choose.oneIn(3)
                  ? declared.replaceFirst("\\(", "('m0',")
                  : declared.replaceFirst("\\)$", ",'m" + choose.between(1, 99) + "')");
          default -> declared;
        };
    boolean keepsCharset = column.charset() != null && (column.key() || !choose.oneIn(5));
    return (column.key() || choose.oneIn(4) ? declared : resized)
        + (keepsCharset ? " CHARACTER SET " + column.charset() : "")
        + (column.key() || choose.oneIn(3) ? " NOT NULL" : "")
        + choose.maybe(4, " COMMENT 'm'");
  }

  /** Creates a table whose rows a foreign key changes without row events. */
  List<String> child(Table parent, String child) {
    if (parent.key().isEmpty()) {
      return List.of();
    }
    String key = parent.key().stream().map(Column::quoted).collect(Collectors.joining(", "));
    String primary = choose.of("child_id", key + ", child_id", key + ", child_id");
    return List.of(
        "CREATE TABLE %s (child_id INT AUTO_INCREMENT, KEY (child_id), PRIMARY KEY (%s)) SELECT %s FROM %s"
            .formatted(child, primary, key, parent.quoted()),
        "ALTER TABLE %s ADD FOREIGN KEY (%s) REFERENCES %s (%s) ON DELETE CASCADE ON UPDATE %s"
            .formatted(child, key, parent.quoted(), key, choose.of("CASCADE", "RESTRICT")));
  }
}
