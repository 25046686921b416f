package io.byssus.changes.binlog;

import com.github.shyiko.mysql.binlog.event.EventType;
import io.byssus.changes.binlog.ColumnChange.Effect;
import io.debezium.relational.TableId;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * A statement in the binlog, classified by its first words. Only the names of the tables that it
 * affects are read from it; their columns come from the catalog. A statement that is not recognized
 * counts as a {@link Kind#WRITE}.
 */
final class LoggedStatement {
  enum Kind {
    BEGIN,
    COMMIT,
    ROLLBACK,
    SAVEPOINT,
    ROLLBACK_TO,
    XA_END,
    XA_COMMIT,
    XA_ROLLBACK,
    /** Empties a table. */
    TRUNCATE,
    /** Drops tables or a database. */
    DROP,
    /** May change the definition and the rows of tables in any way. */
    DEFINE,
    /** May change rows of any table in some databases, also by triggers and through views. */
    WRITE,
    /** Changes no table. */
    HARMLESS
  }

  /** The event flag of a statement that used a temporary table, which may hide another table. */
  private static final int THREAD_SPECIFIC = 0x4;

  static final long NO_BACKSLASH_ESCAPES = 1L << 20;

  /** The bits of {@code STRICT_TRANS_TABLES} and {@code STRICT_ALL_TABLES} in an SQL mode. */
  private static final long STRICT = 3L << 21;

  private static final int QUERY_HEADER_BYTES = 13;
  private static final int LOAD_HEADER_BYTES = 26;
  private static final int MAX_EXCERPT_CHARS = 160;

  private final String database;
  private final String text;
  private final long sqlMode;
  private final List<TableId> tables = new ArrayList<>();
  private final Set<String> databases = new HashSet<>();
  private Kind kind;
  private Optional<ColumnChange> columns = Optional.empty();
  private String name = "";
  private boolean garbled;
  private boolean ifNotExists;
  private boolean ignoresErrors;
  private boolean overridesMode;

  /** Reads the body of a QUERY or EXECUTE_LOAD_QUERY event. */
  static LoggedStatement of(RawEvent event) {
    byte[] body = event.body();
    ByteBuffer fields = ByteBuffer.wrap(body).order(ByteOrder.LITTLE_ENDIAN);
    int databaseBytes = fields.get(8) & 0xFF;
    boolean failed = fields.getShort(9) != 0;
    int variables = event.type() == EventType.QUERY ? QUERY_HEADER_BYTES : LOAD_HEADER_BYTES;
    int database = variables + (fields.getShort(11) & 0xFFFF);
    // The status variables start with the session's flags (code 0) and its sql_mode (code 1).
    int mode = variables < database && body[variables] == 0 ? variables + 5 : variables;
    long sqlMode = mode < database && body[mode] == 1 ? fields.getLong(mode + 1) : 0;
    int text = database + databaseBytes + 1;
    return new LoggedStatement(
        new String(body, database, databaseBytes, StandardCharsets.UTF_8),
        new String(body, text, body.length - text, StandardCharsets.UTF_8),
        sqlMode,
        failed || (event.flags() & THREAD_SPECIFIC) != 0);
  }

  /**
   * Classifies a statement.
   *
   * @param database the session's default database
   * @param doubtful whether its effect on the tables that it names is uncertain
   */
  LoggedStatement(String database, String text, long sqlMode, boolean doubtful) {
    this.database = database;
    this.text = text;
    this.sqlMode = sqlMode;
    kind = classify(tokens());
    // A client's character set other than UTF-8 garbles names.
    garbled = (tables.toString() + databases).indexOf('\uFFFD') >= 0;
    if (doubtful || garbled || text.contains("/*M!")) {
      columns = Optional.empty();
      kind = kind == Kind.TRUNCATE ? Kind.DEFINE : kind;
    }
    kind = garbled && kind == Kind.DROP ? Kind.DEFINE : kind;
  }

  Kind kind() {
    return kind;
  }

  String text() {
    return text;
  }

  /** The name of the savepoint or of the XA transaction. */
  String name() {
    return name;
  }

  /** The tables that the statement names as its targets. */
  List<TableId> tables() {
    return tables;
  }

  /** The effect on the columns and the key of its one table; empty if it is unknown. */
  Optional<ColumnChange> columns() {
    return columns;
  }

  /** Whether this is an {@code ALTER IGNORE}, which deletes the rows that violate a constraint. */
  boolean ignoresErrors() {
    return ignoresErrors;
  }

  /** Whether the statement ran in a strict SQL mode. */
  boolean isStrict() {
    return (sqlMode & STRICT) != 0 && !overridesMode;
  }

  /** Whether the statement has no effect if its table exists. MySQL logs it even then. */
  boolean onlyCreates() {
    return ifNotExists && columns.isPresent();
  }

  /** Whether the statement may change a table. */
  boolean affects(TableId table, boolean ignoreCase) {
    return tables.stream().anyMatch(t -> equal(t.toString(), table.toString(), ignoreCase))
        || databases.stream().anyMatch(d -> equal(d, table.catalog(), ignoreCase))
        || (garbled && table.toString().chars().anyMatch(c -> c >= 0x80));
  }

  /** The start of the statement. Of a write only the verb, because values may be confidential. */
  String excerpt() {
    if (kind == Kind.WRITE) {
      return tokens().keyword();
    }
    String line = text.strip().replaceAll("\\s+", " ");
    return line.length() > MAX_EXCERPT_CHARS ? line.substring(0, MAX_EXCERPT_CHARS) + "..." : line;
  }

  private static boolean equal(String a, String b, boolean ignoreCase) {
    return ignoreCase ? a.equalsIgnoreCase(b) : a.equals(b);
  }

  SqlTokens tokens() {
    var sql = new SqlTokens(text, (sqlMode & NO_BACKSLASH_ESCAPES) == 0);
    while (sql.accept("SET", "STATEMENT")) {
      while (!sql.atEnd() && !sql.accept("FOR")) {
        overridesMode |= sql.at("sql_mode", "`sql_mode`");
        sql.skip();
      }
    }
    return sql;
  }

  private Kind classify(SqlTokens sql) {
    return switch (sql.keyword()) {
      case "BEGIN" -> Kind.BEGIN;
      case "COMMIT" -> Kind.COMMIT;
      case "ROLLBACK" -> sql.accept("TO") ? savepoint(Kind.ROLLBACK_TO, sql) : Kind.ROLLBACK;
      case "SAVEPOINT" -> savepoint(Kind.SAVEPOINT, sql);
      case "XA" -> xa(sql);
      case "CREATE" -> create(sql);
      case "ALTER" -> alter(sql);
      case "DROP" -> drop(sql);
      case "RENAME" -> sql.at("TABLE", "TABLES") ? list(Kind.DEFINE, sql) : Kind.HARMLESS;
      case "REPAIR" -> list(Kind.DEFINE, sql);
      case "TRUNCATE" -> {
        columns = Optional.of(ColumnChange.NONE);
        yield list(Kind.TRUNCATE, sql);
      }
      case "INSERT", "REPLACE" -> {
        sql.skipAny("LOW_PRIORITY", "DELAYED", "HIGH_PRIORITY", "IGNORE", "INTO");
        databases.add(sql.table(database).catalog());
        yield Kind.WRITE;
      }
      case "ANALYZE" -> {
        sql.skipAny("NO_WRITE_TO_BINLOG", "LOCAL");
        yield sql.at("TABLE", "TABLES") ? Kind.HARMLESS : write(sql);
      }
      case "", "GRANT", "REVOKE", "FLUSH", "OPTIMIZE", "SET", "RELEASE", "INSTALL", "UNINSTALL" ->
          Kind.HARMLESS;
      default -> write(sql);
    };
  }

  private Kind savepoint(Kind which, SqlTokens sql) {
    name = sql.name().toLowerCase(Locale.ROOT);
    return which;
  }

  private Kind xa(SqlTokens sql) {
    String verb = sql.keyword();
    var xid = new StringBuilder();
    while (!sql.atEnd()) {
      xid.append(sql.keyword());
    }
    name = xid.toString();
    return switch (verb) {
      case "START" -> Kind.BEGIN;
      case "END" -> Kind.XA_END;
      case "COMMIT" -> Kind.XA_COMMIT;
      case "ROLLBACK" -> Kind.XA_ROLLBACK;
      default -> Kind.HARMLESS;
    };
  }

  private Kind create(SqlTokens sql) {
    boolean replaces = sql.accept("OR", "REPLACE");
    sql.skipAny("ONLINE", "OFFLINE");
    boolean unique = sql.accept("UNIQUE");
    sql.skipAny("FULLTEXT", "SPATIAL", "VECTOR");
    if (sql.accept("INDEX")) {
      Set<Effect> effects = new HashSet<>(unique ? Set.of(Effect.ADDS_UNIQUE) : Set.of());
      if (replaces) {
        effects.add(Effect.DROPS_INDEX);
      }
      return index(ColumnChange.of(effects), sql);
    }
    if (sql.accept("TABLE") || (replaces && sql.accept("SEQUENCE"))) {
      if (sql.accept("IF", "NOT", "EXISTS")) {
        ifNotExists = true;
        columns = Optional.of(ColumnChange.NONE);
      }
      tables.add(sql.table(database));
      return Kind.DEFINE;
    }
    return replaces && sql.at("DATABASE", "SCHEMA") ? dropDatabase(sql) : Kind.HARMLESS;
  }

  private Kind alter(SqlTokens sql) {
    sql.skipAny("ONLINE", "OFFLINE");
    ignoresErrors = sql.at("IGNORE");
    sql.skipAny("ONLINE", "OFFLINE", "IGNORE");
    if (!sql.accept("TABLE")) {
      return Kind.HARMLESS;
    }
    sql.accept("IF", "EXISTS");
    tables.add(sql.table(database));
    columns = ColumnChange.parse(sql);
    // Both words are reserved, so that they cannot be the names of columns.
    for (SqlTokens all = tokens(); !all.atEnd(); ) {
      if (all.accept("RENAME") && !all.at("COLUMN", "INDEX", "KEY")) {
        all.skipAny("TO", "AS", "=");
        tables.add(all.table(database));
        columns = Optional.empty();
      } else if (all.accept("TABLE")) {
        all.accept("IF", "EXISTS");
        tables.add(all.table(database));
      } else {
        all.skip();
      }
    }
    return Kind.DEFINE;
  }

  private Kind drop(SqlTokens sql) {
    sql.skipAny("ONLINE", "OFFLINE");
    if (sql.accept("INDEX")) {
      return index(ColumnChange.of(Set.of(Effect.DROPS_INDEX)), sql);
    }
    if (sql.at("TABLE", "TABLES")) {
      return list(Kind.DROP, sql);
    }
    return sql.at("DATABASE", "SCHEMA") ? dropDatabase(sql) : Kind.HARMLESS;
  }

  private Kind dropDatabase(SqlTokens sql) {
    sql.skipAny("DATABASE", "SCHEMA");
    sql.accept("IF", "EXISTS");
    databases.add(sql.name());
    return Kind.DROP;
  }

  private Kind index(ColumnChange change, SqlTokens sql) {
    boolean primary = false;
    while (!sql.atEnd() && !sql.accept("ON")) {
      primary |= sql.name().equalsIgnoreCase("PRIMARY");
    }
    tables.add(sql.table(database));
    columns = primary ? Optional.empty() : Optional.of(change);
    return Kind.DEFINE;
  }

  /** Reads table names that are separated by commas or by {@code TO}. */
  private Kind list(Kind which, SqlTokens sql) {
    sql.skipAny("NO_WRITE_TO_BINLOG");
    if (!sql.accept("TABLE") && which != Kind.TRUNCATE) {
      sql.accept("TABLES");
    }
    sql.accept("IF", "EXISTS");
    do {
      tables.add(sql.table(database));
      while (!sql.atEnd() && !sql.at(",", "TO")) {
        sql.skip();
      }
    } while (sql.accept(",") || sql.accept("TO"));
    return which;
  }

  private Kind write(SqlTokens sql) {
    databases.add(database);
    while (!sql.atEnd()) {
      String word = sql.name();
      if (sql.accept(".")) {
        databases.add(word);
      }
    }
    return Kind.WRITE;
  }
}
