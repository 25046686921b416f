package io.byssus.changes.binlog;

import io.debezium.connector.binlog.BinlogConnectorConfig;
import io.debezium.connector.binlog.charset.BinlogCharsetRegistry;
import io.debezium.connector.mariadb.antlr.MariaDbAntlrDdlParser;
import io.debezium.relational.Tables;
import io.debezium.relational.ddl.DdlChanges;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the statements that change tables. Debezium's grammar lacks some of MariaDB's: what cannot
 * change a table is not read at all, and types that it does not know are declared otherwise.
 */
final class TableStatements extends MariaDbAntlrDdlParser {
  /** What may stand between words. What a comment holds for some versions alone is no comment. */
  private static final String GAP = "(?:\\s|--[^\\n]*\\n|#[^\\n]*\\n|/\\*(?!M?!).*?\\*/)++";

  private static final Pattern OF_TABLES =
      pattern(
          "(?:GAP|/\\*M?!\\d*)*"
              + "(SET|USE|TRUNCATE|RENAMEGAPTABLES?"
              // Temporary tables have no rows in the binlog, and may have the name of one that
              // does.
              + "|(CREATE|ALTER|DROP)GAP"
              + "((ORGAPREPLACE|ONLINE|IGNORE|UNIQUE|FULLTEXT|SPATIAL)GAP)*"
              + "(TABLES?|DATABASE|SCHEMA|INDEX))\\b");

  /** Debezium's grammar has such a statement, and passes over it where the table is there. */
  private static final Pattern REPLACED =
      pattern(
          "^((?:GAP)?)CREATEGAPORGAPREPLACEGAPTABLEGAP"
              + "((?:`(?:[^`]|``)++`|[^\\s.`(]++)(?:\\s*+\\.\\s*+(?:`(?:[^`]|``)++`|[^\\s.`(]++))?)");

  private static final Pattern OF_DATABASE =
      pattern("(?:GAP)?(?:CREATE|ALTER)GAP(?:ORGAPREPLACEGAP)?(?:DATABASE|SCHEMA)\\b");

  private static final Pattern COMMENT =
      pattern("\\bCOMMENT\\s*+=?\\s*+(?:'(?:[^'\\\\]|\\\\.|'')*+'|\"(?:[^\"\\\\]|\\\\.|\"\")*+\")");

  /** Texts and quoted names, which stay as they are, or something that the grammar lacks. */
  private static final Pattern UNKNOWN =
      pattern(
          "'(?:[^'\\\\]|\\\\.|'')*+'|\"(?:[^\"\\\\]|\\\\.|\"\")*+\"|`[^`]*+`"
              + "|(?<address>(?<=[\\w$`]\\s{1,9})INET[46]\\b)"
              + "|(?<versioning>\\b(?:ADD|DROP)\\s+SYSTEM\\s+VERSIONING\\b)"
              + "|(?<constraint>\\bADD\\s+CONSTRAINT\\s+IF\\s+NOT\\s+EXISTS\\b)"
              + "|(?<=(?:TEXT|BLOB|\\))\\s{1,9})(?<compressed>COMPRESSED\\b)"
              + "|(?<history>\\bPARTITION\\s+BY\\s+SYSTEM_TIME\\b.*)");

  static Pattern pattern(String expression) {
    return Pattern.compile(
        expression.replace("GAP", GAP), Pattern.CASE_INSENSITIVE | Pattern.DOTALL);
  }

  TableStatements(BinlogConnectorConfig config, Tables.TableFilter tables) {
    super(
        true,
        false,
        false,
        tables,
        config.getServiceRegistry().getService(BinlogCharsetRegistry.class));
  }

  @Override
  public DdlChanges parse(String statement, Tables tables) {
    return OF_TABLES.matcher(statement).lookingAt()
        ? super.parse(known(ExistingColumns.without(statement, currentSchema(), tables)), tables)
        : new DdlChanges();
  }

  /** The statement in words that Debezium's grammar has, as far as columns depend on it. */
  static String known(String statement) {
    if (OF_DATABASE.matcher(statement).lookingAt()) {
      return COMMENT.matcher(statement).replaceAll("");
    }
    return UNKNOWN
        .matcher(
            REPLACED.matcher(statement).replaceFirst("$1DROP TABLE IF EXISTS $2; CREATE TABLE $2"))
        .replaceAll(found -> Matcher.quoteReplacement(known((Matcher) found)));
  }

  private static String known(Matcher found) {
    if (found.group("address") != null) {
      return "CHAR(45) CHARACTER SET '" + found.group().toLowerCase(Locale.ROOT) + "'";
    }
    if (found.group("versioning") != null) {
      return "FORCE";
    }
    if (found.group("constraint") != null) {
      return "ADD CONSTRAINT";
    }
    return found.group("compressed") != null || found.group("history") != null ? "" : found.group();
  }
}
