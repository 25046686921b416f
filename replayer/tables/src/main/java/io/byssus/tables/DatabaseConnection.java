package io.byssus.tables;

import io.byssus.runtime.config.HostPort;
import io.byssus.runtime.config.Section;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Where a database is, and who asks.
 *
 * @param engine what it is
 * @param address where it listens
 * @param user a user who may read the tables and the binlog
 * @param passwordFile the name of a file in the replayers' folder for secrets
 */
public record DatabaseConnection(
    Engine engine, HostPort address, String user, String passwordFile) {
  public static final Pattern FILE_NAME = Pattern.compile("[A-Za-z0-9_][A-Za-z0-9._-]*");

  /** The databases that can be captured. */
  public enum Engine {
    /** MariaDB. */
    MARIADB,
    /** MySQL; its driver comes by the plugins folder. */
    MYSQL
  }

  /** Reads {@code mariadb} or {@code mysql}, one of which must be there. */
  static DatabaseConnection read(Section spec) {
    Map<String, Function<Section, DatabaseConnection>> engines =
        Map.of("mariadb", r -> read(Engine.MARIADB, r), "mysql", r -> read(Engine.MYSQL, r));
    return spec.oneSection(engines).required();
  }

  private static DatabaseConnection read(Engine engine, Section r) {
    r.about("where the database is, and who asks");
    return new DatabaseConnection(
        engine,
        r.address("address").about("where it listens").required(),
        r.string("user").about("a user who may read the tables and the binlog").required(),
        r.matching("passwordFile", FILE_NAME, "a file name without folders")
            .about("a file with the password, in the replayers' folder for secrets")
            .required());
  }
}
