package io.byssus.systemtests.counting;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Locale;

/** The kinds of SQL databases. */
public enum Engine {
  POSTGRESQL,
  MYSQL,
  MARIADB;

  /** The name of the engine's setting in a change source. */
  public String setting() {
    return name().toLowerCase(Locale.ROOT);
  }

  public Database start(Path directory, boolean withStandby) throws IOException, SQLException {
    return this == POSTGRESQL
        ? new PostgresDatabase(directory, withStandby)
        : new BinlogDatabase(this, directory, withStandby);
  }
}
