package io.byssus.tables;

import io.byssus.definitions.DefinitionName;
import io.byssus.keys.TableName;
import io.byssus.tables.origin.Catalog;
import io.byssus.tables.origin.Table;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Connects to the databases of change sources.
 *
 * @param specs returns the definition of a change source by its name
 * @param secrets returns the content of a file in the secrets directory
 */
public record SourceDatabases(
    Function<String, ChangeSourceSpec> specs, UnaryOperator<String> secrets) {
  /**
   * Reads the current definitions of tables, as a change source captures them.
   *
   * @throws IOException if its database does not respond
   */
  public Map<TableName, Table> tables(String source, Collection<TableName> names)
      throws IOException {
    ChangeSourceSpec spec = specs.apply(source);
    var leftOut = new TablePatterns(spec.leftOut());
    var masked = new TablePatterns(spec.masked());
    Map<TableName, Table> tables = new HashMap<>();
    try (Catalog catalog = spec.origin().catalog(secrets)) {
      for (TableName name : names) {
        Table table =
            spec.captures(name) ? catalog.table(name.database(), name.table()) : Table.ABSENT;
        tables.put(
            name,
            table.captured(
                column -> leftOut.matchColumn(name, column),
                column -> masked.matchColumn(name, column)));
      }
    }
    return tables;
  }

  /**
   * Returns the databases as they are captured after some sources have changed. For a source with
   * other connection settings, its methods throw {@link IllegalStateException}.
   */
  public SourceDatabases after(Map<DefinitionName, Object> changed) {
    return new SourceDatabases(
        name -> {
          ChangeSourceSpec running = specs.apply(name);
          var source = new DefinitionName(ChangeSourceSpec.KIND.name(), name);
          var next = (ChangeSourceSpec) changed.getOrDefault(source, running);
          if (!next.origin().equals(running.origin())) {
            throw new IllegalStateException(source + " is not running with its new connection yet");
          }
          return next;
        },
        secrets);
  }
}
