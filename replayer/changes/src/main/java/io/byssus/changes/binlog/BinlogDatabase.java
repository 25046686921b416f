package io.byssus.changes.binlog;

import io.byssus.changes.database.ChangeStream;
import io.byssus.changes.database.Database;
import io.byssus.changes.database.DatabaseCheck;
import io.byssus.changes.database.DatabaseException;
import io.byssus.changes.database.TableReader;
import io.byssus.tables.TableName;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import org.apache.kafka.connect.errors.ConnectException;

/** A MariaDB or MySQL server. */
public final class BinlogDatabase implements Database {
  /** Debezium's setting for the columns whose texts become three asterisks. */
  public static final String MASKED = "column.mask.with.3.chars";

  private static final int ACCESS_DENIED = 1045;

  /** The errors for a database, a table or a column that the user may not read. */
  private static final Set<Integer> NOT_ALLOWED = Set.of(1044, 1142, 1143);

  private final Map<String, String> config;

  /** The server that a connector's configuration names, with secrets resolved. */
  public BinlogDatabase(Map<String, String> config) {
    this.config = config;
  }

  @Override
  public DatabaseCheck check() {
    var result =
        new DatabaseCheck(
            new HashMap<>(), new LinkedHashMap<>(), new ArrayList<>(), new ArrayList<>());
    try (Connection connection = connect();
        Statement statement = connection.createStatement()) {
      ServerCheck.run(statement, config.get("database.user"), result);
      TableCheck.run(statement, config, result);
    } catch (SQLException e) {
      result.problems().add(unreachable(e));
    }
    return result;
  }

  @Override
  public boolean isWanted(TableName table) {
    return TableCheck.isWanted(config, table);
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

  @Override
  public ChangeStream stream() {
    return new BinlogTask();
  }

  @Override
  public TableReader reader() {
    return new BinlogTableReader(config);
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

  private String unreachable(SQLException e) {
    return e.getErrorCode() == ACCESS_DENIED
        ? "the database at "
            + address()
            + " refuses user '"
            + config.get("database.user")
            + "': the password in 'passwordFile' is wrong, or the user may not log in from here"
        : "the database at " + address() + " does not answer as it should: " + e.getMessage();
  }

  private String address() {
    return config.get("database.hostname") + ":" + config.get("database.port");
  }

  private Connection connect() throws SQLException {
    var login = new Properties();
    login.put("user", config.get("database.user"));
    login.put("password", config.get("database.password"));
    login.put("connectTimeout", "10000");
    login.put("socketTimeout", "60000");
    return DriverManager.getConnection("jdbc:mariadb://" + address() + "/", login);
  }
}
