package io.byssus.changes.postgres;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.byssus.changes.database.ChangeStream;
import io.byssus.changes.database.TextLists;
import io.byssus.model.XxHash64;
import io.byssus.runtime.config.HostPort;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.TableSelection;
import io.byssus.tables.origin.Tls;
import io.byssus.tables.postgres.PostgresOrigin;
import java.net.URLDecoder;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** The connector settings of a PostgreSQL source, and the connections that they describe. */
public final class PostgresSettings {
  /** The value of {@link ChangeStream#ORIGIN}. */
  public static final String ORIGIN = "postgresql";

  private static final String ADDRESS = "postgresql.address";
  private static final String DATABASE = "postgresql.database";
  private static final String USER = "postgresql.user";
  private static final String PASSWORD = "database.password";
  private static final String PUBLICATION = "postgresql.publication";
  private static final String TLS = "postgresql.tls";
  private static final String CERTIFICATES = "postgresql.certificates";
  private static final String TABLES = "postgresql.tables";
  private static final String EXCLUDED = "postgresql.exclude";
  private static final String LEFT_OUT = "postgresql.leave.out.columns";
  private static final String MASKED = "postgresql.mask.columns";

  private static final String UNTRANSLATABLE_CHARACTER = "22P05";

  /** With the prefix, the generation and the hash, a name stays within PostgreSQL's 63 bytes. */
  private static final int MAX_SOURCE_LENGTH = 30;

  private final Map<String, String> config;
  private final PostgresOrigin origin;

  /** Reads a connector's configuration whose secrets are resolved. */
  PostgresSettings(Map<String, String> config) {
    this.config = config;
    // The names of the secrets are the keys of the settings that contain them.
    var tls = new Tls(Optional.of(CERTIFICATES).filter(config::containsKey));
    origin =
        new PostgresOrigin(
            HostPort.parse(config.get(ADDRESS)).orElseThrow(),
            URLDecoder.decode(config.get(DATABASE), UTF_8),
            URLDecoder.decode(config.get(USER), UTF_8),
            PASSWORD,
            config.containsKey(TLS) ? Optional.of(tls) : Optional.empty());
  }

  /**
   * The settings of a source. Names are URL-encoded, so that Kafka Connect expands nothing in them.
   *
   * @param secrets returns the text that stands for a secret file
   */
  public static Map<String, String> of(
      PostgresOrigin origin, ChangeSourceSpec spec, UnaryOperator<String> secrets) {
    Map<String, String> config = new HashMap<>();
    config.put(ChangeStream.ORIGIN, ORIGIN);
    config.put(ADDRESS, origin.address().toString());
    config.put(DATABASE, TextLists.encode(List.of(origin.database())));
    config.put(USER, TextLists.encode(List.of(origin.user())));
    config.put(PASSWORD, secrets.apply(origin.passwordFile()));
    origin
        .publication()
        .ifPresent(name -> config.put(PUBLICATION, TextLists.encode(List.of(name))));
    origin.tls().ifPresent(tls -> config.put(TLS, "true"));
    origin
        .tls()
        .flatMap(Tls::certificateFile)
        .ifPresent(file -> config.put(CERTIFICATES, secrets.apply(file)));
    config.put(TABLES, TextLists.encode(spec.tables()));
    if (!spec.excluded().isEmpty()) {
      config.put(EXCLUDED, TextLists.encode(spec.excluded()));
    }
    config.put(LEFT_OUT, TextLists.encode(spec.leftOut()));
    config.put(MASKED, TextLists.encode(spec.masked()));
    return config;
  }

  private List<String> decode(String setting) {
    return TextLists.decode(config.getOrDefault(setting, ""));
  }

  /**
   * The name of a generation's replication slot, and of the publication that capture creates.
   *
   * @param tag the generation's tag; if empty, a hash that includes the cluster's name replaces it
   */
  public static String slotName(ChangeTopics topics, String tag) {
    String[] parts = topics.prefix().split("[.]", -1);
    String source = topics.source().toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]", "_");
    return "byssus_%s_%s_%s"
        .formatted(
            source.substring(0, Math.min(source.length(), MAX_SOURCE_LENGTH)),
            parts[parts.length - 2],
            tag.isEmpty()
                ? "%08x".formatted((int) XxHash64.hash(topics.prefix().getBytes(UTF_8), 0))
                : tag);
  }

  String slotName() {
    return slotName(topics(), config.getOrDefault(ChangeStream.CLUSTER_TAG, ""));
  }

  Optional<ExistingPublication> existingPublication() {
    return decode(PUBLICATION).stream().findFirst().map(ExistingPublication::new);
  }

  String publicationName() {
    return existingPublication().map(ExistingPublication::name).orElseGet(this::slotName);
  }

  ChangeTopics topics() {
    return ChangeStream.topics(config);
  }

  PostgresOrigin origin() {
    return origin;
  }

  Selection selection() {
    return new Selection(
        new TableSelection(decode(TABLES), decode(EXCLUDED), decode(LEFT_OUT), decode(MASKED)));
  }

  Optional<String> certificates() {
    return Optional.ofNullable(config.get(CERTIFICATES));
  }

  /** Opens a session for SQL. */
  Session connect() throws SQLException {
    return Session.of(origin.connect(config::get));
  }

  /** Opens a connection for one quick query. */
  Connection connectBriefly() throws SQLException {
    return origin.connect(config::get, Map.of("socketTimeout", "10"));
  }

  /** Opens a connection for the replication protocol. */
  Connection connectForReplication() throws SQLException {
    return origin.connect(
        config::get,
        Map.of(
            "replication", "database",
            "preferQueryMode", "simple"));
  }

  String serverName() {
    return "the database at " + origin.address();
  }

  boolean isUnreachable(SQLException e) {
    return Session.isDisconnect(e) && !isTlsFailure(e);
  }

  private boolean isTlsFailure(SQLException e) {
    return origin.tls().isPresent()
        && String.valueOf(e.getMessage())
            .matches("(?s).*(SSL|certificate|could not be verified).*");
  }

  /** Describes a failure, with the next step if there is one. */
  String explain(SQLException e) {
    String server = serverName();
    String message = String.valueOf(e.getMessage());
    if (Session.isLoginRefused(e)) {
      return "%s rejected user '%s': %s; check 'passwordFile', 'tls' and the server's pg_hba.conf"
          .formatted(server, origin.user(), message);
    }
    if (isTlsFailure(e)) {
      return ("TLS to %s failed: %s; the server needs a certificate for the host in 'address',"
              + " issued by a certificate authority in 'tls.certificateFile'")
          .formatted(server, message);
    }
    if (Session.state(e).equals(UNTRANSLATABLE_CHARACTER)) {
      return "%s cannot convert a value to UTF-8: %s; correct that row".formatted(server, message);
    }
    return "a request to " + server + " failed: " + message;
  }
}
