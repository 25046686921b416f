package io.byssus.changes.database;

import io.byssus.tables.TableName;
import java.util.Collection;
import java.util.List;

/** The database of a change source. An instance holds no connection. */
public interface Database {
  /** Checks the server and the selected tables. An unreachable server is reported as a problem. */
  DatabaseCheck check();

  /** Whether the change source selects a table of this name, even if it does not exist. */
  boolean isWanted(TableName table);

  /** Returns those of the given tables that do not exist. An unreadable table exists. */
  List<TableName> dropped(Collection<TableName> tables);

  /** Creates a stream that is not started yet. */
  ChangeStream stream();

  /** Creates a reader, which connects on first use. */
  TableReader reader();
}
