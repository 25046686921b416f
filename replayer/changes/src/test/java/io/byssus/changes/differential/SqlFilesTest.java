package io.byssus.changes.differential;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.byssus.changes.differential.Catalog.Table;
import io.byssus.changes.source.Servers;
import io.byssus.mariadb.DatabaseServer;
import io.byssus.tables.mysql.DatabaseConnection.Engine;
import io.byssus.testkit.Seed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs an application's schema and migrations under a live capture, with generated rows between the
 * files, and compares the topics with {@link ServerText}.
 *
 * <p>{@code -Dsql=DIR[,DIR...]} names one directory for each application. Its {@code *.sql} files
 * run in the order of their names, in a new database. {@code -Dengine=MYSQL} selects one server.
 */
@Tag("slow")
@EnabledIfSystemProperty(named = "sql", matches = ".+")
class SqlFilesTest {
  /** Capture is stopped during every third file. */
  private static final int STOP_EVERY = 3;

  private static final int MAX_COMPARISONS = 8;

  /** Quoted text, comments and DELIMITER lines, in which a delimiter does not end a statement. */
  private static final String OPAQUE =
      "'(?:[^'\\\\]++|\\\\.)*+'|\"(?:[^\"\\\\]++|\\\\.)*+\"|`[^`]*+`|/\\*.*?\\*/"
          + "|(?<line>(?:--(?=\\s)|#)[^\\n]*+)|^DELIMITER +(?<delimiter>\\S+)";

  private final Findings findings = new Findings();
  private String step = "";

  @ParameterizedTest
  @EnumSource(Engine.class)
  void mirrorsEqualTheDatabase(Engine engine) throws Exception {
    assumeTrue(System.getProperty("engine", engine.name()).equals(engine.name()));
    var choose = new Choices(Seed.of("SqlFilesTest").random(), engine == Engine.MYSQL);
    for (String directory : System.getProperty("sql").split(",", -1)) {
      run(Servers.of(engine), Path.of(directory), choose);
      System.out.println(engine + ", up to " + directory + ": " + findings.counts());
    }
    assertEquals("", findings.report());
    assertTrue(findings.rows() > 0, "no row was compared");
  }

  private void run(DatabaseServer server, Path directory, Choices choose) throws Exception {
    List<Path> files;
    try (Stream<Path> all = Files.list(directory)) {
      files = all.filter(file -> file.toString().endsWith(".sql")).sorted().toList();
    }
    String database =
        ComparedCapture.APPLICATION + directory.getFileName().toString().replaceAll("\\W", "_");
    ComparedCapture.Listener listener =
        (table, kind, detail) -> findings.add(kind, table + ": " + detail + "; after " + step);
    try (var migrations = new Session(server.connect());
        var rows = new Session(server.connect())) {
      migrations.require("CREATE DATABASE " + database);
      migrations.require("USE " + database);
      // Generated rows satisfy no foreign key.
      migrations.require("SET foreign_key_checks = 0, sql_mode = ''");
      rows.require("SET foreign_key_checks = 0, sql_mode = ''");
      var writes = new RandomWrites(choose, rows, database);
      try (var capture = new ComparedCapture(server, List.of(database), findings, listener)) {
        capture.catchUp();
        for (int i = 0; i < files.size(); i++) {
          Path file = files.get(i);
          step = file.getFileName().toString();
          if (i % STOP_EVERY == STOP_EVERY - 1) {
            capture.stop();
            migrate(file, migrations, database);
            write(writes, migrations.tables(database));
          } else {
            capture.follow(() -> migrate(file, migrations, database));
            capture.follow(() -> write(writes, migrations.tables(database)));
          }
          if (i % (files.size() / MAX_COMPARISONS + 1) == 0 || i == files.size() - 1) {
            // After the snapshots that the migration caused, rows come from the binlog.
            capture.catchUp();
            capture.follow(() -> write(writes, migrations.tables(database)));
            capture.catchUp();
            capture.compare(database);
            capture.verify(database);
          }
        }
      }
      step = "a first snapshot of the final schema";
      try (var capture = new ComparedCapture(server, List.of(database), findings, listener)) {
        capture.catchUp();
        capture.compare(database);
      }
      System.out.println(
          database
              + ": "
              + files.size()
              + " files, "
              + migrations.tables(database).size()
              + " tables");
      migrations.require("DROP DATABASE " + database);
      migrations.countIn(findings);
      rows.countIn(findings);
    }
  }

  private static Void write(RandomWrites writes, List<Table> tables) throws SQLException {
    for (Table table : tables) {
      writes.insert(table, 1);
      writes.change(table);
    }
    return null;
  }

  private Void migrate(Path file, Session session, String database) throws IOException {
    for (String sql : statements(Files.readString(file))) {
      try {
        try {
          session.require(sql);
        } catch (SQLException e) {
          if (!String.valueOf(e.getSQLState()).matches("(22|23|01).*")) {
            throw e;
          }
          // The generated rows violate a new constraint.
          session.require("SET @checks = @@foreign_key_checks, foreign_key_checks = 0");
          for (Table table : session.tables(database)) {
            if (sql.contains(table.name())) {
              session.require("TRUNCATE " + table.quoted());
            }
          }
          session.require("SET foreign_key_checks = @checks");
          session.require(sql);
        }
      } catch (SQLException e) {
        findings.add("the server rejects a migration", file + ": " + e.getMessage());
      }
    }
    return null;
  }

  /** Splits a script as the command-line client does. */
  private static List<String> statements(String script) {
    List<String> statements = new ArrayList<>();
    var statement = new StringBuilder();
    Matcher opaque =
        Pattern.compile(OPAQUE, Pattern.DOTALL | Pattern.MULTILINE | Pattern.CASE_INSENSITIVE)
            .matcher(script)
            .useAnchoringBounds(false);
    String delimiter = ";";
    for (int at = 0; at < script.length(); ) {
      if (script.startsWith(delimiter, at)) {
        statements.add(statement.toString().strip());
        statement.setLength(0);
        at += delimiter.length();
      } else if (opaque.region(at, script.length()).lookingAt()) {
        if (opaque.group("delimiter") != null) {
          delimiter = opaque.group("delimiter");
        } else if (opaque.group("line") == null) {
          statement.append(opaque.group());
        }
        at = opaque.end();
      } else {
        statement.append(script.charAt(at++));
      }
    }
    statements.add(statement.toString().strip());
    statements.removeIf(String::isEmpty);
    return statements;
  }
}
