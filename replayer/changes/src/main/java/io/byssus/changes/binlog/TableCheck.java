package io.byssus.changes.binlog;

import io.byssus.changes.binlog.TableDefinition.ForeignKey;
import io.byssus.changes.columns.Addresses;
import io.byssus.changes.columns.Options;
import io.byssus.changes.database.ChangeStream;
import io.byssus.changes.database.ColumnNotice;
import io.byssus.changes.database.DatabaseCheck;
import io.byssus.changes.database.UnmatchedEntries;
import io.byssus.keys.TableName;
import io.byssus.model.Limits;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.TableSelection;
import io.byssus.tables.mysql.MySqlType;
import io.debezium.relational.Column;
import io.debezium.relational.Table;
import io.debezium.relational.TableId;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Types;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks which of the selected tables can be captured. */
final class TableCheck {
  private static final Logger log = LoggerFactory.getLogger(TableCheck.class);
  private static final int TINY_TEXT_BYTES = 255;
  private static final int TEXT_BYTES = 65_535;

  @SuppressWarnings("InlineFormatString")
  private static final String NO_SUCH_TABLE =
      "'tables' has %s, which matched no table when capture started; check the name, or GRANT"
          + " SELECT on the table to the capture user";

  @SuppressWarnings("InlineFormatString")
  private static final String CASCADES =
      "the binlog does not record foreign key cascades, so a table is read again whenever one may"
          + " have changed its rows (completely, unless the foreign key leads its primary key)."
          + " Tables with cascading foreign keys (%d): %s";

  /** Engines that do not store the rows themselves. */
  private static final Set<String> INDIRECT_ENGINES =
      Set.of("MRG_MYISAM", "FEDERATED", "SPIDER", "CONNECT", "BLACKHOLE");

  private final Statement statement;
  private final Predicate<String> excluded;
  private final Function<Table, List<String>> hidingProblems;
  private final BinlogFilter filter;
  private final ChangeTopics topics;
  private final Map<String, Integer> bytesPerCharacter = new HashMap<>();
  private final List<String> cascading = new ArrayList<>();
  private final List<String> tableWarnings = new ArrayList<>();

  private TableCheck(Statement statement, Map<String, String> config, BinlogFilter filter)
      throws SQLException {
    this.statement = statement;
    excluded = columns(config, "column.exclude.list");
    hidingProblems = hidingProblems(config);
    this.filter = filter;
    topics = ChangeStream.topics(config);
    Catalog.prepare(statement);
    try (ResultSet rows =
        statement.executeQuery(
            "SELECT character_set_name, maxlen FROM information_schema.character_sets")) {
      while (rows.next()) {
        bytesPerCharacter.put(rows.getString(1), rows.getInt(2));
      }
    }
  }

  /** Adds the findings to {@code result}. */
  static void run(Statement statement, Map<String, String> config, DatabaseCheck result)
      throws SQLException {
    // Without a binlog or the right to read it, the query would fail.
    BinlogFilter filter =
        result.serverProblems().isEmpty() ? filter(statement) : new BinlogFilter("", "");
    var check = new TableCheck(statement, config, filter);
    List<Pattern> wanted = patterns(config, "table.include.list");
    List<TableId> all = Catalog.tables(statement);
    all.sort(Comparator.comparing(TableId::toString));
    TableSelection selection = BinlogSettings.selection(config);
    result.warnOfShadowTables(selection, all.stream().map(TableCheck::name).toList());
    for (TableId id : all) {
      if (matches(wanted, id.toString()) && selection.selects(name(id))) {
        check.add(id, result);
      }
    }
    for (Pattern entry : wanted) {
      if (all.stream().noneMatch(id -> entry.matcher(id.toString()).matches())) {
        result.warnings().add(NO_SUCH_TABLE.formatted(BinlogSettings.asWritten(entry.pattern())));
      }
    }
    result.warnings().addAll(UnmatchedEntries.of(selection, config, result));
    if (!filter.isEmpty()) {
      result
          .warnings()
          .add(
              "the server runs with "
                  + filter
                  + ", which excludes databases from the binlog. Capture misses TRUNCATE and DDL"
                  + " from sessions whose default database is excluded, and foreign key cascades"
                  + " that start in an excluded database; restart the server without that option");
    }
    if (!check.cascading.isEmpty()) {
      result
          .warnings()
          .add(CASCADES.formatted(check.cascading.size(), String.join(", ", check.cascading)));
    }
    // These come last, because a status report keeps only the first warnings.
    result.warnings().addAll(check.tableWarnings);
    if (result.tables().isEmpty() && result.leftOut().isEmpty()) {
      result.problems().add(DatabaseCheck.NO_TABLES);
    }
  }

  /** Returns why a table cannot be captured as it is now. */
  static Optional<String> obstacle(Statement statement, Map<String, String> config, TableName table)
      throws SQLException {
    var check = new TableCheck(statement, config, filter(statement));
    return check.read(id(table)).flatMap(definition -> check.obstacle(definition.table()));
  }

  /** Those of some tables that were dropped; not those that may not be read any more. */
  static List<TableName> dropped(Statement statement, Collection<TableName> some) {
    List<TableName> dropped = new ArrayList<>();
    for (TableName table : some) {
      try {
        if (Catalog.read(statement, id(table)).isEmpty()) {
          dropped.add(table);
        }
      } catch (SQLException e) {
        log.warn("Failed to check whether {} exists: {}", table, e.getMessage());
      }
    }
    return dropped;
  }

  private static BinlogFilter filter(Statement statement) throws SQLException {
    return new ServerState(statement.getConnection()).binlogFilter();
  }

  private static TableName name(TableId id) {
    return new TableName(id.catalog(), id.table());
  }

  private static TableId id(TableName table) {
    return new TableId(table.database(), null, table.table());
  }

  /** A table that is locked or unreadable is not judged; reading its rows reports the failure. */
  private Optional<TableDefinition> read(TableId id) throws SQLException {
    try {
      return Catalog.read(statement, id);
    } catch (SQLException e) {
      if (Catalog.isDisconnect(e)) {
        throw e;
      }
      log.warn("Failed to read the definition of {}: {}", id, e.getMessage());
      return Optional.empty();
    }
  }

  /** Adds the findings about one table. */
  private void add(TableId id, DatabaseCheck result) throws SQLException {
    TableName name = name(id);
    Optional<TableDefinition> definition = read(id);
    Optional<Table> table = definition.map(TableDefinition::table);
    List<String> columns = table.map(Table::retrieveColumnNames).orElse(List.of());
    table.ifPresent(t -> result.columns().put(name, new ColumnNotice.Columns("", columns)));
    Optional<String> obstacle = table.flatMap(this::obstacle);
    table.ifPresent(t -> result.problems().addAll(hidingProblems.apply(t)));
    if (obstacle.isPresent()) {
      result.leftOut().put(name, obstacle.get());
      return;
    }
    result.tables().put(name.toString(), name);
    String engine = definition.map(TableDefinition::engine).orElse("");
    if (INDIRECT_ENGINES.contains(engine)) {
      tableWarnings.add(
          "%s has engine %s, so its rows can differ from what the binlog records; capture the underlying tables instead"
              .formatted(name, engine));
    }
    if (table.stream().flatMap(TableCheck::keyOptions).anyMatch(o -> o.labels().contains(""))) {
      tableWarnings.add(
          name
              + " has an ENUM with the member '' in its key. Mirrors cannot distinguish that"
              + " member from an invalid value, so write to the table in strict SQL mode only");
    }
    List<ForeignKey> keys = definition.map(TableDefinition::foreignKeys).orElse(List.of());
    if (!keys.isEmpty()) {
      cascading.add(
          keys.stream().map(ForeignKey::name).collect(Collectors.joining(", ", name + " (", ")")));
    }
  }

  private Optional<String> obstacle(Table table) {
    if (!filter.logs(table.id().catalog())) {
      return Optional.of(
          "the server runs with "
              + filter
              + ", so the binlog lacks this table's changes; restart the server without that"
              + " option");
    }
    List<String> hiding = hidingProblems.apply(table);
    if (!hiding.isEmpty()) {
      return Optional.of(String.join("; ", hiding));
    }
    if (table.primaryKeyColumns().isEmpty()) {
      return Optional.of(DatabaseCheck.NO_KEY);
    }
    var name = new TableName(table.id().catalog(), table.id().table());
    Optional<String> unsupported =
        DatabaseCheck.unsupportedName(topics, name, table.primaryKeyColumnNames());
    if (unsupported.isPresent()) {
      return unsupported;
    }
    Optional<Options> ambiguous = keyOptions(table).filter(Options::isAmbiguous).findFirst();
    if (ambiguous.isPresent()) {
      return Optional.of(
          "its key column "
              + ambiguous.get().column()
              + " has an empty SET member or two equal members, so different rows could have the"
              + " same key in a mirror; remove that member");
    }
    long bytes = table.primaryKeyColumns().stream().mapToLong(this::keyBytes).sum();
    if (bytes > Limits.MAX_KEY_BYTES) {
      return Optional.of(
          "its primary key can have %d bytes, but the limit is %d; the table is not captured"
              .formatted(bytes, Limits.MAX_KEY_BYTES));
    }
    return table.columns().stream()
        .filter(c -> MySqlType.named(c.typeName()).isEmpty())
        .filter(c -> !excluded.test(table.id() + "." + c.name()))
        .findFirst()
        .map(
            c ->
                "column %s has type %s, which cannot be captured; add it to 'leaveOutColumns'"
                    .formatted(c.name(), c.typeName()));
  }

  private static Stream<Options> keyOptions(Table table) {
    return table.primaryKeyColumns().stream().filter(c -> c.enumValues() != null).map(Options::of);
  }

  private long keyBytes(Column column) {
    int unbounded = column.typeName().startsWith("TINY") ? TINY_TEXT_BYTES : TEXT_BYTES;
    return switch (column.jdbcType()) {
      // Binary columns are written as hex digits.
      case Types.BINARY, Types.VARBINARY -> 2L * column.length();
      case Types.BLOB -> unbounded;
      case Types.CHAR, Types.VARCHAR ->
          column.length() < 0
              ? unbounded
              : (long) column.length() * bytesPerCharacter.getOrDefault(column.charsetName(), 1);
      default -> 0;
    };
  }

  /** The ways in which the columns to leave out or to mask contradict a table. */
  static Function<Table, List<String>> hidingProblems(Map<String, String> config) {
    Predicate<String> excluded = columns(config, "column.exclude.list");
    Predicate<String> masked = columns(config, BinlogDatabase.MASKED);
    return table -> hidingProblems(table, excluded, masked);
  }

  private static List<String> hidingProblems(
      Table table, Predicate<String> excluded, Predicate<String> masked) {
    List<String> problems = new ArrayList<>();
    for (Column column : table.columns()) {
      String name = table.id() + "." + column.name();
      boolean hidden = masked.test(name);
      if (table.isPrimaryKeyColumn(column.name()) && (hidden || excluded.test(name))) {
        problems.add(name + " is part of the primary key and cannot be excluded or masked");
      } else if (hidden && !isText(column)) {
        problems.add(
            name + " is not a text column and cannot be masked; add it to 'leaveOutColumns'");
      }
    }
    return problems;
  }

  private static boolean isText(Column column) {
    return column.charsetName() != null
        && !Set.of(Addresses.INET4, Addresses.INET6).contains(column.charsetName())
        && (column.jdbcType() == Types.VARCHAR || column.typeName().equals("CHAR"));
  }

  /** Tests a qualified column name against a setting that hides columns. */
  static Predicate<String> columns(Map<String, String> config, String setting) {
    List<Pattern> patterns = patterns(BinlogSettings.hidingInAnyCase(config), setting);
    return name -> matches(patterns, name);
  }

  private static boolean matches(List<Pattern> patterns, String name) {
    return patterns.stream().anyMatch(p -> p.matcher(name).matches());
  }

  private static List<Pattern> patterns(Map<String, String> config, String key) {
    String list = config.getOrDefault(key, "");
    return list.isEmpty()
        ? List.of()
        : Pattern.compile(",")
            .splitAsStream(list)
            .map(p -> Pattern.compile(p, Pattern.CASE_INSENSITIVE))
            .toList();
  }
}
