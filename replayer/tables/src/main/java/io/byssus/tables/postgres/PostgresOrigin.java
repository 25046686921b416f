package io.byssus.tables.postgres;

import io.byssus.definitions.ConnectionSettings;
import io.byssus.definitions.Endpoints;
import io.byssus.definitions.Needs;
import io.byssus.proto.definitions.v1.Endpoint;
import io.byssus.runtime.certs.TrustedCertificates;
import io.byssus.runtime.config.HostPort;
import io.byssus.runtime.config.Section;
import io.byssus.runtime.net.ProbedSockets;
import io.byssus.tables.origin.Catalog;
import io.byssus.tables.origin.Origin;
import io.byssus.tables.origin.SecretFile;
import io.byssus.tables.origin.SqlCatalog;
import io.byssus.tables.origin.Tls;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.function.UnaryOperator;
import org.postgresql.Driver;
import org.postgresql.PGConnection;
import org.postgresql.ssl.DefaultJavaSSLFactory;
import org.postgresql.ssl.WrappedFactory;

/**
 * A PostgreSQL database and the login to it. Its tables are named {@code SCHEMA.TABLE}.
 *
 * @param passwordFile the name of a file in the replayers' secrets directory
 * @param tls empty for unencrypted connections
 * @param publication the name of an existing publication; empty if capture maintains its own
 */
public record PostgresOrigin(
    HostPort address,
    String database,
    String user,
    String passwordFile,
    Optional<Tls> tls,
    Optional<String> publication)
    implements Origin {
  private static final String CERTIFICATES = "byssusCertificates";
  private static final int MAX_NAME_BYTES = 63;
  private static final String FEATURE_NOT_SUPPORTED = "0A000";

  /**
   * Fixes the text of values, and overrides the defaults of the database or the user that would
   * hide rows or abort long reads. Keep-alives end the session of a vanished host. A setting that
   * the server's version lacks is skipped.
   */
  private static final String SESSION =
      """
      SELECT pg_catalog.set_config(name, value, false) FROM (VALUES
        ('search_path', 'pg_catalog'), ('TimeZone', 'UTC'), ('DateStyle', 'ISO, MDY'),
        ('IntervalStyle', 'postgres'), ('extra_float_digits', '3'), ('bytea_output', 'hex'),
        ('standard_conforming_strings', 'on'), ('row_security', 'off'), ('jit', 'off'),
        ('default_transaction_read_only', 'off'), ('synchronous_commit', 'local'),
        ('default_transaction_isolation', 'read committed'), ('lock_timeout', '0'),
        ('statement_timeout', '0'), ('transaction_timeout', '0'), ('idle_session_timeout', '0'),
        ('tcp_keepalives_idle', '5'), ('tcp_keepalives_interval', '5'), ('tcp_keepalives_count', '3'),
        ('idle_in_transaction_session_timeout', '0')) AS settings (name, value)
      WHERE pg_catalog.current_setting(name, true) IS NOT NULL
      """;

  /** Trusts the certificates of {@code certificateFile}. The driver creates it by its name. */
  public static final class TrustingFactory extends WrappedFactory {
    /** Reads the certificates from the driver's settings. */
    public TrustingFactory(Properties settings) {
      factory =
          TrustedCertificates.sslContext(settings.getProperty(CERTIFICATES)).getSocketFactory();
    }
  }

  /** Creates an origin without an existing publication. */
  public PostgresOrigin(
      HostPort address, String database, String user, String passwordFile, Optional<Tls> tls) {
    this(address, database, user, passwordFile, tls, Optional.empty());
  }

  /** Reads the block {@code postgresql}. */
  public static PostgresOrigin read(Section r) {
    r.about("the PostgreSQL database's address and credentials");
    return new PostgresOrigin(
        r.address("address").about("the address of the primary server").required(),
        r.string("database").about("the name of the database").required(),
        r.string("user")
            .about(
                "a user with the REPLICATION attribute and the privileges of the tables' owner;"
                    + " with 'publication', REPLICATION and SELECT are sufficient")
            .required(),
        SecretFile.password(r).required(),
        Tls.of(r),
        r.string("publication")
            .about(
                "an existing publication, which capture never alters or drops; by default capture"
                    + " maintains its own publication")
            .check(PostgresOrigin::isName, "a name of 1 to " + MAX_NAME_BYTES + " bytes")
            .optional());
  }

  private static boolean isName(String text) {
    int bytes = text.getBytes(StandardCharsets.UTF_8).length;
    return bytes > 0 && bytes <= MAX_NAME_BYTES && text.indexOf(0) < 0;
  }

  @Override
  public Catalog catalog(UnaryOperator<String> secrets) throws IOException {
    return new PostgresCatalog(SqlCatalog.call(() -> connect(secrets)), publication);
  }

  @Override
  public Optional<ConnectionSettings> connection() {
    return Optional.of(
        new ConnectionSettings(
            "postgresql",
            List.of("user", "passwordFile", "tls"),
            List.of("address"),
            List.of("database")));
  }

  @Override
  public String retention() {
    return "the replication slot makes PostgreSQL retain its write-ahead log until the source"
        + " resumes, so watch the server's disk. If the log exceeds max_slot_wal_keep_size,"
        + " capture takes a new snapshot, and the changes in between are skipped";
  }

  @Override
  public boolean writesOutside() {
    return true;
  }

  @Override
  public boolean hasShadowTables() {
    return true;
  }

  @Override
  public Endpoint describe() {
    return Endpoints.of("postgresql", address + "/" + database);
  }

  @Override
  public boolean hasCommits() {
    return true;
  }

  @Override
  public Needs needs() {
    return new Needs()
        .connection(
            address.toString(), Optional.of(passwordFile), tls.flatMap(Tls::certificateFile));
  }

  /**
   * Opens a JDBC connection whose {@code search_path} is {@code pg_catalog}.
   *
   * @param secrets returns the content of a file in the secrets directory
   * @throws SQLException also if the address is that of a connection pooler
   */
  public Connection connect(UnaryOperator<String> secrets) throws SQLException {
    return connect(secrets, Map.of());
  }

  /** As {@link #connect(UnaryOperator)}, with more settings of the driver. */
  public Connection connect(UnaryOperator<String> secrets, Map<String, String> more)
      throws SQLException {
    var settings = new Properties();
    settings.put("user", user);
    settings.put("password", secrets.apply(passwordFile));
    settings.put("ApplicationName", "byssus");
    // The driver then sends its settings with the login, instead of executing SET.
    settings.put("assumeMinServerVersion", "12");
    settings.put("connectTimeout", "10");
    settings.put("socketTimeout", "60");
    settings.put("socketFactory", ProbedSockets.class.getName());
    settings.put("tcpKeepAlive", "true");
    settings.put("gssEncMode", "disable");
    // The details of an error can contain values of rows.
    settings.put("logServerErrorDetail", "false");
    settings.put("sslmode", tls.isPresent() ? "verify-full" : "disable");
    Optional<String> certificates = tls.flatMap(Tls::certificateFile).map(secrets);
    certificates.ifPresent(pem -> settings.put(CERTIFICATES, pem));
    Class<?> factory =
        certificates.isPresent() ? TrustingFactory.class : DefaultJavaSSLFactory.class;
    settings.put("sslfactory", factory.getName());
    settings.putAll(more);
    String name = URLEncoder.encode(database, StandardCharsets.UTF_8);
    Connection connection =
        new Driver().connect("jdbc:postgresql://" + address + "/" + name, settings);
    try (Statement statement = connection.createStatement()) {
      rejectPooler(connection, statement);
      statement.execute(SESSION);
    } catch (SQLException e) {
      connection.close();
      throw e;
    }
    return connection;
  }

  /**
   * A pooler could pass this session's settings on to an application. It answers the login itself,
   * so the process ID that it reports is not that of the server process.
   */
  private static void rejectPooler(Connection connection, Statement statement) throws SQLException {
    try (ResultSet process = statement.executeQuery("SELECT pg_catalog.pg_backend_pid()")) {
      process.next();
      if (process.getInt(1) != connection.unwrap(PGConnection.class).getBackendPID()) {
        throw new SQLException(
            "this address belongs to a connection pooler, such as PgBouncer; set 'address' to the"
                + " PostgreSQL server itself",
            FEATURE_NOT_SUPPORTED);
      }
    }
  }
}
