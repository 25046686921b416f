package io.byssus.views.plan;

import com.google.common.collect.Maps;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.keys.TableName;
import io.byssus.tables.SourceDatabases;
import io.byssus.tables.origin.Table;
import io.byssus.tables.types.TableType;
import io.byssus.views.pipeline.JoinKey;
import io.byssus.views.pipeline.NumberColumns;
import io.byssus.views.pipeline.ViewLayout;
import io.byssus.views.rows.ResultRows;
import io.byssus.views.spec.ViewJoin;
import io.byssus.views.spec.ViewSpec;
import io.byssus.views.spec.ViewTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The current definitions of a view's tables, and the layout that follows from them. */
public record ViewCatalog(ViewSpec spec, Map<ViewTable, Table> tables) {

  private record Resolved(
      ViewJoin join, JoinResolver resolver, Optional<JoinKey> key, List<String> problems) {}

  /**
   * Reads the definitions from the databases.
   *
   * @throws IOException if a database does not respond
   */
  public static ViewCatalog read(ViewSpec spec, SourceDatabases databases) throws IOException {
    Map<ViewTable, Table> tables = new HashMap<>();
    spec.tables().filter(ViewTable::isDerived).forEach(each -> tables.put(each, ResultRows.TABLE));
    var bySource =
        spec.tables()
            .distinct()
            .filter(each -> !each.isDerived())
            .collect(Collectors.groupingBy(ViewTable::source));
    for (var own : bySource.entrySet()) {
      Map<TableName, Table> found =
          databases.tables(own.getKey(), own.getValue().stream().map(ViewTable::name).toList());
      own.getValue().forEach(table -> tables.put(table, found.get(table.name())));
    }
    return new ViewCatalog(spec, tables);
  }

  /**
   * Checks the view and returns the layout for a new generation.
   *
   * @param yaml the definition that {@link #spec} was read from
   * @param types its {@link #types}; empty for a generation without types
   * @throws io.byssus.runtime.config.ConfigException with all problems, each with its line
   */
  public ViewLayout layout(String yaml, Map<ViewTable, TableType> types) {
    Definitions.readStored(yaml, ViewSpec.checked(new CatalogCheck(tables, types, true)));
    List<JoinKey> keys = resolve(types).stream().map(join -> join.key.orElseThrow()).toList();
    var layout = new ViewLayout(keys, true, schemaless(), numbers());
    return types.isEmpty() ? layout : layout.with(types);
  }

  /** Returns the layout for a view without joins whose database does not respond. */
  static ViewLayout uncheckedLayout(ViewSpec spec) {
    return new ViewLayout(
        List.of(),
        true,
        List.of(),
        new ViewCatalog(spec, Map.of(spec.root(), Table.ABSENT)).numbers());
  }

  /**
   * The types that the tables have now.
   *
   * @param results returns the type of a definition's results
   */
  public Map<ViewTable, TableType> types(Function<DefinitionName, TableType> results) {
    Map<ViewTable, TableType> types = new HashMap<>();
    tables.forEach(
        (name, table) ->
            types.put(name, name.isDerived() ? results.apply(name.input()) : TableType.of(table)));
    return types;
  }

  private Map<ViewTable, NumberColumns> numbers() {
    return Map.copyOf(Maps.transformValues(tables, ExpressionCheck::numbers));
  }

  private List<String> schemaless() {
    return spec.tables()
        .filter(table -> tables.get(table).isSchemaless())
        .map(ViewTable::source)
        .distinct()
        .toList();
  }

  /** Names the joins that a generation with this layout does not perform as the database does. */
  public List<String> warnings(ViewLayout layout) {
    List<String> warnings = new ArrayList<>();
    List<Resolved> joins = resolve(layout.types());
    for (int i = 0; i < joins.size(); i++) {
      Resolved each = joins.get(i);
      String name = "join " + each.join.name();
      JoinKey used = layout.joins().get(i);
      each.problems.forEach(problem -> warnings.add(name + " may be wrong: " + problem));
      if (each.key.isPresent() && !each.key.get().equals(used)) {
        warnings.add(
            "%s may be wrong: the view was built to join on %s, but the current database schema requires a join on %s. To rebuild the view,"
                    .formatted(name, used, each.key.get())
                + " add or remove the join's 'references' and apply the view");
      }
      each.resolver.ambiguity().ifPresent(warnings::add);
    }
    return warnings;
  }

  /** In the order of {@link ViewSpec#allJoins}. */
  private List<Resolved> resolve(Map<ViewTable, TableType> types) {
    List<Resolved> resolved = new ArrayList<>();
    resolve(spec.root(), spec.joins(), types, resolved);
    return resolved;
  }

  private void resolve(
      ViewTable above,
      List<ViewJoin> joins,
      Map<ViewTable, TableType> types,
      List<Resolved> resolved) {
    for (ViewJoin join : joins) {
      List<String> problems = new ArrayList<>();
      var resolver =
          new JoinResolver(tables, types, join, above, (key, text) -> problems.add(text));
      resolved.add(new Resolved(join, resolver, resolver.resolve(), problems));
      resolve(join.table(), join.joins(), types, resolved);
    }
  }
}
