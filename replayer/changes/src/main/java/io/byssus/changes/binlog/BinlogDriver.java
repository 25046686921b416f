package io.byssus.changes.binlog;

import io.byssus.changes.database.Database;
import io.byssus.changes.database.SourceDriver;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.mysql.DatabaseConnection;
import java.util.Map;
import java.util.function.UnaryOperator;

/** Captures MySQL and MariaDB. */
public final class BinlogDriver implements SourceDriver {
  @Override
  public Class<DatabaseConnection> originType() {
    return DatabaseConnection.class;
  }

  /** Its settings name no origin, as in the first release. */
  @Override
  public String id() {
    return "";
  }

  @Override
  public Map<String, String> settings(
      ChangeSourceSpec spec,
      String identity,
      UnaryOperator<String> secrets,
      Map<String, String> clients) {
    return BinlogSettings.of((DatabaseConnection) spec.origin(), spec, identity, secrets, clients);
  }

  @Override
  public Database database(Map<String, String> config) {
    return new BinlogDatabase(config);
  }
}
