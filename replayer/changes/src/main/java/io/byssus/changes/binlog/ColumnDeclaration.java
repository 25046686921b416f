package io.byssus.changes.binlog;

import io.debezium.relational.Column;
import io.debezium.relational.ColumnEditor;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A column as a {@code MODIFY} or {@code CHANGE} clause declares it. Declarations are only compared
 * with each other; the type that they denote comes from the catalog.
 *
 * @param type the tokens of the declaration without the arguments of the type, the nullability, the
 *     default and the comment
 * @param arguments the length or the members of the type
 */
record ColumnDeclaration(String name, List<String> type, List<String> arguments, boolean notNull) {
  private static final List<String> COMPUTED = List.of("AS", "AUTO_INCREMENT", "SERIAL");
  private static final List<String> STRUCTURAL =
      List.of("FIRST", "AFTER", "PRIMARY", "KEY", "UNIQUE", "VERSIONING", "PARTITION", "REMOVE");

  /** Reads the rest of a clause; empty if it moves the column, or affects keys or partitions. */
  static Optional<ColumnDeclaration> parse(String name, SqlTokens sql) {
    List<String> type = new ArrayList<>(List.of(sql.keyword()));
    List<String> arguments = sql.accept("(") ? sql.arguments() : List.of();
    boolean notNull = false;
    int depth = 0;
    while (depth > 0 ? !sql.atEnd() : !sql.atElementEnd()) {
      if (depth == 0 && sql.accept("NOT", "NULL")) {
        notNull = true;
      } else if (depth == 0 && (sql.accept("DEFAULT") || sql.accept("COMMENT"))) {
        sql.skip();
      } else if (!sql.accept("NULL")) {
        depth += sql.at("(") ? 1 : sql.at(")") ? -1 : 0;
        type.add(sql.keyword());
      }
    }
    return type.stream().anyMatch(STRUCTURAL::contains)
        ? Optional.empty()
        : Optional.of(new ColumnDeclaration(name, type, arguments, notNull));
  }

  /** Whether the server computes values for the column. */
  boolean isComputed() {
    return type.stream().anyMatch(COMPUTED::contains);
  }

  /**
   * Returns the column that this declaration produced, if that follows from a later declaration.
   *
   * @param result the column that the later declaration produced
   */
  Optional<Column> deriveFrom(ColumnDeclaration later, Column result) {
    String kind = result.typeName();
    // Depending on the session, a TIMESTAMP is implicitly NOT NULL.
    if (!type.equals(later.type) || (kind.equals("TIMESTAMP") && notNull != later.notNull)) {
      return Optional.empty();
    }
    ColumnEditor column =
        result.edit().optional(notNull == later.notNull ? result.isOptional() : !notNull);
    if (arguments.equals(later.arguments)) {
      return Optional.of(column.create());
    }
    int count = arguments.size();
    if (kind.matches("VAR(CHAR|BINARY)") && count == 1 && arguments.get(0).matches("\\d{1,5}")) {
      return Optional.of(column.length(Integer.parseInt(arguments.get(0))).create());
    }
    if (kind.matches("ENUM|SET")
        && result.enumValues().size() == later.arguments.size()
        && count < later.arguments.size()
        && arguments.equals(later.arguments.subList(0, count))) {
      return Optional.of(
          TableDefinition.withMembers(column, kind, result.enumValues().subList(0, count))
              .create());
    }
    return Optional.empty();
  }
}
