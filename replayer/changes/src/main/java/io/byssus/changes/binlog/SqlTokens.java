package io.byssus.changes.binlog;

import io.debezium.relational.TableId;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * A cursor over the tokens of an SQL statement. Comments are skipped. The content of a versioned
 * comment counts as part of the statement, because the server turns those that it did not execute
 * into plain comments before it logs them.
 */
final class SqlTokens {
  private final String sql;
  private final boolean backslashEscapes;
  private int start;
  private int end;

  SqlTokens(String sql, boolean backslashEscapes) {
    this.sql = sql;
    this.backslashEscapes = backslashEscapes;
    scan(0);
  }

  boolean atEnd() {
    return start == sql.length();
  }

  /** Whether the current token is one of these keywords or symbols. A quoted name is neither. */
  boolean at(String... alternatives) {
    for (String word : alternatives) {
      if (word.length() == end - start && sql.regionMatches(true, start, word, 0, word.length())) {
        return true;
      }
    }
    return false;
  }

  /** Consumes these tokens if all of them follow in this order. */
  boolean accept(String... sequence) {
    int first = start;
    int firstEnd = end;
    for (String word : sequence) {
      if (!at(word)) {
        start = first;
        end = firstEnd;
        return false;
      }
      scan(end);
    }
    return true;
  }

  /** Consumes tokens while they are among these. */
  void skipAny(String... words) {
    while (at(words)) {
      scan(end);
    }
  }

  /** Consumes a token and returns it as written; empty at the end. */
  String next() {
    String token = sql.substring(start, end);
    scan(end);
    return token;
  }

  /** Consumes a token and returns it in upper case. */
  String keyword() {
    return next().toUpperCase(Locale.ROOT);
  }

  /** Consumes a name and returns it without quotes. */
  String name() {
    String token = next();
    if (token.length() < 2 || !isQuote(token.charAt(0))) {
      return token;
    }
    String quote = token.substring(0, 1);
    return token.substring(1, token.length() - 1).replace(quote + quote, quote);
  }

  /** Consumes a table name, which may be qualified. */
  TableId table(String defaultDatabase) {
    accept(".");
    String first = name();
    return accept(".")
        ? new TableId(first, null, name())
        : new TableId(defaultDatabase, null, first);
  }

  /** Consumes the arguments of a type and their closing parenthesis; returns them as written. */
  List<String> arguments() {
    List<String> arguments = new ArrayList<>();
    do {
      // MySQL prints a binary label that is not valid text as two tokens: x'f09f9880'.
      var argument = new StringBuilder();
      while (!atElementEnd()) {
        argument.append(next());
      }
      arguments.add(argument.toString());
    } while (accept(","));
    accept(")");
    return arguments;
  }

  /** Whether the current element of a comma-separated list has ended. */
  boolean atElementEnd() {
    return atEnd() || at(",", ")");
  }

  /** Consumes a token, or a whole group in parentheses. */
  void skip() {
    int depth = 0;
    do {
      depth += at("(") ? 1 : at(")") ? -1 : 0;
      scan(end);
    } while (depth > 0 && !atEnd());
  }

  /** Consumes the rest of the current element of a list. */
  void skipElement() {
    while (!atElementEnd()) {
      skip();
    }
  }

  private void scan(int from) {
    start = afterGap(from);
    end = start;
    if (atEnd()) {
      return;
    }
    char first = sql.charAt(end++);
    if (isQuote(first)) {
      scanQuoted(first);
    } else if (isWordPart(first)) {
      while (end < sql.length() && isWordPart(sql.charAt(end))) {
        end++;
      }
    }
  }

  private void scanQuoted(char quote) {
    while (end < sql.length()) {
      char c = sql.charAt(end++);
      if (c == quote && (end == sql.length() || sql.charAt(end) != quote)) {
        return;
      }
      if (c == quote || (c == '\\' && backslashEscapes && quote != '`')) {
        end = Math.min(end + 1, sql.length());
      }
    }
  }

  private int afterGap(int from) {
    int i = from;
    while (i < sql.length()) {
      if (sql.charAt(i) <= ' ') {
        i++;
      } else if (sql.startsWith("/*!", i) || sql.startsWith("/*M!", i)) {
        i = sql.indexOf('!', i) + 1;
        while (i < sql.length() && Character.isDigit(sql.charAt(i))) {
          i++;
        }
      } else if (sql.startsWith("/*", i)) {
        i = after("*/", i + 2);
      } else if (sql.startsWith("*/", i) && !sql.startsWith("*/*", i)) {
        i += 2;
      } else if (sql.charAt(i) == '#'
          || (sql.startsWith("--", i) && (i + 2 == sql.length() || sql.charAt(i + 2) <= ' '))) {
        i = after("\n", i);
      } else {
        break;
      }
    }
    return i;
  }

  private int after(String text, int from) {
    int found = sql.indexOf(text, from);
    return found < 0 ? sql.length() : found + text.length();
  }

  private static boolean isQuote(char c) {
    return c == '`' || c == '"' || c == '\'';
  }

  private static boolean isWordPart(char c) {
    return c >= 0x80 || c == '_' || c == '$' || Character.isLetterOrDigit(c);
  }
}
