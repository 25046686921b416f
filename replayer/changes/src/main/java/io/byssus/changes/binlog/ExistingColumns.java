package io.byssus.changes.binlog;

import io.debezium.relational.Table;
import io.debezium.relational.TableId;
import io.debezium.relational.Tables;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Columns that a statement adds if they are missing. MariaDB leaves those that are there as they
 * are. Debezium would give them the type and the place of the statement, and every later row other
 * values.
 */
final class ExistingColumns {
  private static final String TEXT =
      "'(?:[^'\\\\]|\\\\.|'')*+'|\"(?:[^\"\\\\]|\\\\.|\"\")*+\"|`[^`]*+`";

  private static final String WORD = "(?:`(?:[^`]|``)++`|[^\\s`.(,]++)";

  private static final Pattern ALTERED =
      TableStatements.pattern(
          "(?:GAP)?ALTERGAP(?:(?:ONLINE|IGNORE)GAP)*TABLEGAP(?:IFGAPEXISTSGAP)?(?:(WORD)\\s*+\\.\\s*+)?(WORD)"
              .replace("WORD", WORD));

  /** With all that is said of a column: to the next comma that is in no brackets. */
  private static final Pattern ADDED =
      TableStatements.pattern(
          TEXT
              + "|\\bADDGAP(?:COLUMNGAP)?IFGAPNOTGAPEXISTSGAP("
              + WORD
              + ")(?:[^,()'\"`]|"
              + TEXT
              + "|"
              + brackets(brackets(brackets("(?!)")))
              + ")*+");

  private ExistingColumns() {}

  private static String brackets(String inner) {
    return "\\((?:[^()'\"`]|" + TEXT + "|" + inner + ")*+\\)";
  }

  /** The statement without the clauses for columns that are there. */
  static String without(String statement, String database, Tables tables) {
    Matcher altered = ALTERED.matcher(statement);
    if (!altered.lookingAt()) {
      return statement;
    }
    String of = altered.group(1) == null ? database : name(altered.group(1));
    Table table = tables.forTable(new TableId(of, null, name(altered.group(2))));
    return table == null
        ? statement
        : ADDED
            .matcher(statement)
            .replaceAll(
                found -> Matcher.quoteReplacement(isThere(found, table) ? "FORCE" : found.group()));
  }

  private static boolean isThere(MatchResult found, Table table) {
    return found.group(1) != null && table.columnWithName(name(found.group(1))) != null;
  }

  private static String name(String word) {
    return word.startsWith("`") ? word.substring(1, word.length() - 1).replace("``", "`") : word;
  }
}
