package io.byssus.changes.binlog;

import io.byssus.changes.database.ChangeStream;
import io.byssus.changes.database.Database;
import io.byssus.changes.database.DatabaseCheck;
import io.byssus.changes.database.TableReader;
import io.byssus.changes.database.UnmatchedEntries;
import io.byssus.keys.TableName;
import io.byssus.runtime.certs.TrustedCertificates;
import io.byssus.tables.TableSelection;
import io.byssus.tables.mysql.DatabaseConnection;
import io.byssus.tables.origin.DatabaseException;
import io.debezium.config.Configuration;
import io.debezium.relational.TableId;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.apache.kafka.connect.errors.ConnectException;

/** A MariaDB or MySQL server. */
public final class BinlogDatabase implements Database {
  /** Debezium's setting for the columns whose texts become three asterisks. */
  public static final String MASKED = "column.mask.with.3.chars";

  static final String DRIVER = "driver.";

  /** The setting with the content of {@code certificateFile}. */
  static final String CERTIFICATES = DRIVER + "serverSslCert";

  private static final String SSL_MODE = "database.ssl.mode";
  private static final int ACCESS_DENIED = 1045;
  private static final int TLS_REQUIRED = 3159;
  private static final Pattern TLS_FAILURE = Pattern.compile("(?i)ssl|tls|certif|PKIX");

  /** The errors for a database, a table or a column that the user may not read. */
  private static final Set<Integer> NOT_ALLOWED = Set.of(1044, 1142, 1143);

  private final Map<String, String> config;

  /** The server that a connector's configuration names, with secrets resolved. */
  public BinlogDatabase(Map<String, String> config) {
    this.config = config;
  }

  /** The settings of a connector that concern the connection. */
  public static Map<String, String> settings(
      DatabaseConnection database, UnaryOperator<String> secrets) {
    Map<String, String> driver = new HashMap<>(database.driverSettings(secrets));
    Map<String, String> config = new HashMap<>();
    config.put("database.hostname", database.address().host());
    config.put("database.port", String.valueOf(database.address().port()));
    config.put("database.user", driver.remove("user"));
    config.put("database.password", driver.remove("password"));
    config.put(SSL_MODE, driver.get("sslMode"));
    driver.forEach((name, value) -> config.put(DRIVER + name, value));
    // BinlogTask detects a lost connection. The library would reconnect, even if only Kafka is
    // slow, and receive the rows of a long transaction again and again.
    config.put("connect.keep.alive", "false");
    // Debezium derives the interval of the server's heartbeats from it.
    config.put("connect.keep.alive.interval.ms", "2000");
    return config;
  }

  static boolean usesTls(Map<String, String> config) {
    return config.get(SSL_MODE).equals("verify-full");
  }

  @Override
  public Optional<String> obstacle(Map<String, ?> offset) {
    try (Connection connection = connect()) {
      return Optional.ofNullable(
          Resumption.of(offset, new ServerState(connection), Configuration.from(config))
              .obstacle());
    } catch (SQLException e) {
      throw new ConnectException(unreachable(e), e);
    }
  }

  @Override
  public DatabaseCheck check() {
    var result = new DatabaseCheck();
    try {
      // The driver would take any other text for the name of a file.
      Optional.ofNullable(config.get(CERTIFICATES)).ifPresent(TrustedCertificates::sslContext);
    } catch (IllegalArgumentException e) {
      result.problems().add(e.getMessage());
      return result;
    }
    try (Connection connection = connect();
        Statement statement = connection.createStatement()) {
      ServerCheck.run(statement, config.get("database.user"), result);
      if (usesTls(config) && result.serverProblems().isEmpty()) {
        // MariaDB's driver also accepts an untrusted certificate if the password vouches for it.
        FileStamps.read(Configuration.from(config), new ServerState(connection).binlogEnd().file());
      }
      TableCheck.run(statement, config, result);
    } catch (SQLException e) {
      result.problems().add(unreachable(e));
    }
    return result;
  }

  @Override
  public List<String> unmatchedEntries(DatabaseCheck check) {
    return UnmatchedEntries.of(BinlogSettings.selection(config), config, check);
  }

  @Override
  public Optional<TableSelection> selection() {
    return Optional.of(BinlogSettings.selection(config));
  }

  @Override
  public Optional<String> check(TableName table) {
    try (Connection connection = connect();
        Statement statement = connection.createStatement()) {
      return TableCheck.obstacle(statement, config, table);
    } catch (SQLException e) {
      throw new ConnectException(unreachable(e), e);
    }
  }

  @Override
  public Collection<TableName> unloggedTables() {
    return check().tables().values();
  }

  @Override
  public List<TableName> dropped(Collection<TableName> tables) {
    try (Connection connection = connect();
        Statement statement = connection.createStatement()) {
      return TableCheck.dropped(statement, tables);
    } catch (SQLException e) {
      throw new ConnectException(unreachable(e), e);
    }
  }

  /** The server hides such a table, and does not reveal whether it exists. */
  @Override
  public Optional<String> denial(DatabaseCheck check, Set<TableName> captured) {
    Set<TableName> hidden = new HashSet<>(captured);
    check.tables().values().forEach(hidden::remove);
    hidden.removeAll(check.leftOut().keySet());
    for (TableName table : hidden) {
      try (Connection connection = connect();
          Statement statement = connection.createStatement()) {
        Catalog.read(statement, new TableId(table.database(), null, table.table()));
      } catch (SQLException e) {
        String next = "GRANT SELECT on it, or add it to 'exclude' if it no longer exists";
        return Optional.of(
            table + ": " + (NOT_ALLOWED.contains(e.getErrorCode()) ? next : unreachable(e)));
      }
    }
    return Optional.empty();
  }

  @Override
  public boolean keepsSchemaHistory() {
    return true;
  }

  @Override
  public ChangeStream stream() {
    return new BinlogTask();
  }

  @Override
  public TableReader reader() {
    return new ServerTextReader(
        this::connect,
        TableCheck.columns(config, "column.exclude.list"),
        TableCheck.columns(config, MASKED));
  }

  /** Classifies a driver's exception. */
  static DatabaseException failure(SQLException e) {
    if (e.getErrorCode() == ACCESS_DENIED) {
      return new DatabaseException(DatabaseException.Kind.LOGIN_REFUSED, e);
    }
    return new DatabaseException(
        NOT_ALLOWED.contains(e.getErrorCode())
            ? DatabaseException.Kind.NOT_ALLOWED
            : DatabaseException.Kind.OTHER,
        e);
  }

  /** Whether a connection has failed because of the login or of TLS. */
  boolean isRejection(SQLException e) {
    return e.getErrorCode() == ACCESS_DENIED
        || (usesTls(config) && TLS_FAILURE.matcher(String.valueOf(e.getMessage())).find());
  }

  private String unreachable(SQLException e) {
    String database = name();
    String message = String.valueOf(e.getMessage());
    if (e.getErrorCode() == TLS_REQUIRED) {
      return database + " accepts only TLS connections; add 'tls' to the ChangeSource";
    }
    if (e.getErrorCode() == ACCESS_DENIED) {
      return database
          + " rejected user '"
          + config.get("database.user")
          + "': check 'passwordFile', and that the user may log in from"
          + " this host"
          + (usesTls(config) ? "" : " without 'tls'");
    }
    if (usesTls(config) && TLS_FAILURE.matcher(message).find()) {
      return "TLS to "
          + database
          + " failed: "
          + message
          + "; the server needs a certificate for the host in 'address', issued by a certificate"
          + " authority in 'tls.certificateFile'";
    }
    return database
        + (Catalog.isDisconnect(e) ? DatabaseCheck.NO_CONNECTION : " cannot be queried: ")
        + message;
  }

  @Override
  public String name() {
    return "the database at " + config.get("database.hostname") + ":" + config.get("database.port");
  }

  Connection connect() throws SQLException {
    Map<String, String> driver =
        new HashMap<>(Configuration.from(config).subset(DRIVER, true).asMap());
    driver.put("user", config.get("database.user"));
    driver.put("password", config.get("database.password"));
    return DatabaseConnection.connect(
        config.get("database.hostname"), Integer.parseInt(config.get("database.port")), driver);
  }
}
