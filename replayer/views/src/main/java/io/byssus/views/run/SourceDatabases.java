package io.byssus.views.run;

import io.byssus.client.definitions.GenerationDescription;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.DatabaseConnection;
import io.byssus.tables.DynamoDbClients;
import io.byssus.tables.DynamoDbOrigin;
import io.byssus.tables.NamespaceOrigin;
import io.byssus.tables.Origin;
import io.byssus.tables.PostgresOrigin;
import io.byssus.tables.TableName;
import io.byssus.tables.TablePatterns;
import io.byssus.views.run.TableCatalog.Table;
import io.byssus.views.spec.ViewTable;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Connects to the databases of a view's change sources.
 *
 * @param specs returns the definition of a change source by its name
 * @param secrets reads a file of the folder for secrets
 */
record SourceDatabases(Function<String, ChangeSourceSpec> specs, UnaryOperator<String> secrets) {
  static SourceDatabases of(RunnableGeneration view, ReplayerContext context) {
    return new SourceDatabases(
        source -> {
          String kind = ChangeSourceSpec.KIND.name();
          int number = view.inputs().get(new DefinitionName(kind, source));
          return Definitions.readStored(yaml(context, kind, source, number), ChangeSourceSpec.KIND);
        },
        context.secrets());
  }

  /** The stored text of a generation of a definition. */
  static String yaml(ReplayerContext context, String kind, String name, int number) {
    return context.client().definitions().get(kind, name).generations().stream()
        .filter(generation -> generation.number() == number)
        .map(GenerationDescription::yaml)
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalStateException(
                    kind + " " + name + " was changed while the view was reading its definition"));
  }

  /** Opens a connection to MariaDB or MySQL, which the caller closes. */
  Connection connect(ChangeSourceSpec source) throws SQLException {
    return ((DatabaseConnection) source.origin()).connect(secrets);
  }

  /**
   * Reads the current definitions of tables of one change source.
   *
   * @throws SQLException if its database does not respond
   */
  Map<ViewTable, Table> tables(String name, List<ViewTable> tables) throws SQLException {
    ChangeSourceSpec source = specs.apply(name);
    Origin origin = source.origin();
    if (origin instanceof NamespaceOrigin) {
      return captured(source, tables, table -> JsonTables.namespace(source, table));
    }
    if (origin instanceof DynamoDbOrigin region) {
      return captured(source, tables, table -> dynamoDb(source, region, table));
    }
    if (origin instanceof PostgresOrigin database) {
      try (Connection connection = database.connect(secrets)) {
        var catalog = new TableCatalog(connection, new PostgresDialect(), source);
        return captured(source, tables, catalog::table);
      }
    }
    try (Connection connection = connect(source)) {
      var catalog = new TableCatalog(connection, new MariaDbDialect(connection), source);
      return captured(source, tables, catalog::table);
    }
  }

  private Table dynamoDb(ChangeSourceSpec source, DynamoDbOrigin region, TableName table)
      throws SQLException {
    try {
      return DynamoDbClients.keys(region, secrets, table.table())
          .filter(key -> table.database().equals("dynamodb"))
          .map(key -> JsonTables.dynamoDb(source, table, key))
          .orElse(Table.ABSENT);
    } catch (IOException e) {
      throw new SQLException(e.getMessage(), e);
    }
  }

  private interface Catalog {
    Table table(TableName name) throws SQLException;
  }

  private static Map<ViewTable, Table> captured(
      ChangeSourceSpec source, List<ViewTable> tables, Catalog catalog) throws SQLException {
    var selected = new TablePatterns(source.tables());
    Map<ViewTable, Table> found = new HashMap<>();
    for (ViewTable table : tables) {
      found.put(table, selected.match(table.name()) ? catalog.table(table.name()) : Table.ABSENT);
    }
    return found;
  }
}
