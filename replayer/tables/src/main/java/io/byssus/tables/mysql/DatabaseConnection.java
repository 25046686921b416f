package io.byssus.tables.mysql;

import io.byssus.definitions.ConnectionSettings;
import io.byssus.definitions.Endpoints;
import io.byssus.definitions.Needs;
import io.byssus.model.Permission;
import io.byssus.proto.definitions.v1.Endpoint;
import io.byssus.runtime.config.HostPort;
import io.byssus.runtime.config.Section;
import io.byssus.runtime.net.ProbedSockets;
import io.byssus.tables.origin.Catalog;
import io.byssus.tables.origin.Origin;
import io.byssus.tables.origin.SecretFile;
import io.byssus.tables.origin.SqlCatalog;
import io.byssus.tables.origin.Tls;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.function.UnaryOperator;

/**
 * The address of a MariaDB or MySQL server and the login to it.
 *
 * @param engine what it is
 * @param address where it listens
 * @param user a user who may read the tables and the binlog
 * @param passwordFile the name of a file in the replayers' folder for secrets
 * @param tls empty for unencrypted connections
 */
public record DatabaseConnection(
    Engine engine, HostPort address, String user, String passwordFile, Optional<Tls> tls)
    implements Origin {
  /**
   * Overrides the global settings that would cut results, abort long reads, or hide a generated
   * primary key. Each engine ignores the other's comments.
   */
  private static final String SESSION =
      "SET sql_select_limit = 18446744073709551615, sql_big_selects = ON"
          + " /*M! , max_statement_time = 0 */ /*!80000 , max_execution_time = 0 */"
          + " /*!80030 , show_gipk_in_create_table_and_information_schema = ON */";

  /**
   * Assignments with which the server ends the session of a vanished replayer. They are not among
   * the driver's settings, which are stored with a connector.
   */
  public static final String TIMEOUTS = "wait_timeout = 20, net_write_timeout = 20";

  /** The driver's settings that detect a lost server. Like {@link #TIMEOUTS}, never stored. */
  public static final Map<String, String> SOCKET_SETTINGS =
      Map.of("socketFactory", ProbedSockets.class.getName(), "socketTimeout", "60000");

  /** The databases that can be captured. */
  public enum Engine {
    /** MariaDB. */
    MARIADB,
    /** MySQL. */
    MYSQL
  }

  /**
   * Opens a JDBC connection.
   *
   * @param secrets returns the content of a file in the folder for secrets
   */
  public Connection connect(UnaryOperator<String> secrets) throws SQLException {
    return connect(address.host(), address.port(), driverSettings(secrets));
  }

  /** Opens a JDBC connection with the result of {@link #driverSettings}. */
  public static Connection connect(String host, int port, Map<String, String> driverSettings)
      throws SQLException {
    var settings = new Properties();
    settings.put("connectTimeout", "10000");
    settings.putAll(SOCKET_SETTINGS);
    settings.putAll(driverSettings);
    settings.put("initSql", SESSION + ", " + TIMEOUTS);
    return DriverManager.getConnection("jdbc:mariadb://" + host + ":" + port + "/", settings);
  }

  /**
   * The login, session and TLS settings of MariaDB's JDBC driver, which is used for both engines.
   *
   * @param secrets returns the content of a file in the folder for secrets
   */
  public Map<String, String> driverSettings(UnaryOperator<String> secrets) {
    Map<String, String> settings = new HashMap<>();
    settings.put("user", user);
    settings.put("password", secrets.apply(passwordFile));
    settings.put("allowLocalInfile", "false");
    settings.put("initSql", SESSION);
    settings.put("sslMode", tls.isPresent() ? "verify-full" : "disable");
    // Without TLS, MySQL's default login encrypts the password with a key that the server sends.
    settings.put("allowPublicKeyRetrieval", String.valueOf(tls.isEmpty()));
    // With TLS, the driver would follow a server's redirection and send the password there.
    tls.ifPresent(on -> settings.put("permitRedirect", "false"));
    tls.flatMap(Tls::certificateFile)
        .ifPresent(file -> settings.put("serverSslCert", secrets.apply(file)));
    return settings;
  }

  @Override
  public Catalog catalog(UnaryOperator<String> secrets) throws IOException {
    return new MySqlCatalog(SqlCatalog.call(() -> connect(secrets)));
  }

  @Override
  public Optional<ConnectionSettings> connection() {
    return Optional.of(
        new ConnectionSettings(
            engine.name().toLowerCase(Locale.ROOT),
            List.of("user", "passwordFile", "tls"),
            List.of("address"),
            List.of()));
  }

  @Override
  public String retention() {
    return "the database must retain its binary log until the source resumes"
        + " (binlog_expire_logs_seconds); otherwise capture takes a new snapshot, and the"
        + " changes in between are skipped";
  }

  @Override
  public boolean writesOutside() {
    return false;
  }

  @Override
  public boolean hasShadowTables() {
    return true;
  }

  @Override
  public Endpoint describe() {
    return Endpoints.of(engine.name().toLowerCase(Locale.ROOT), address.toString());
  }

  @Override
  public boolean hasCommits() {
    return true;
  }

  @Override
  public Needs needs() {
    // A rollback can return to a stored user that expands to any secret.
    Needs needs = new Needs();
    if (user.contains("${file:")) {
      needs.add(Permission.MANAGE_CLUSTER);
    }
    return needs.connection(
        address.toString(), Optional.of(passwordFile), tls.flatMap(Tls::certificateFile));
  }

  /** The user is the only setting that reaches Kafka Connect unescaped and can contain this. */
  @Override
  public List<String> refusals() {
    return user.contains("${")
        ? List.of("user: must not contain '${'; set the name of the database user itself")
        : List.of();
  }

  /** Reads the block {@code mariadb} or {@code mysql}. */
  public static DatabaseConnection read(Engine engine, Section r) {
    r.about("the database's address and credentials");
    return new DatabaseConnection(
        engine,
        r.address("address").about("the address of the database").required(),
        r.string("user")
            .about("a user with permission to read the tables and the binlog")
            .required(),
        SecretFile.password(r).required(),
        Tls.of(r));
  }
}
