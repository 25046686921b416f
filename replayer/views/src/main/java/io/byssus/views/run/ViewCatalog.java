package io.byssus.views.run;

import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.tables.SourceDatabases;
import io.byssus.tables.TableName;
import io.byssus.tables.origin.Table;
import io.byssus.tables.types.TableType;
import io.byssus.views.pipeline.JoinKey;
import io.byssus.views.pipeline.NumberColumns;
import io.byssus.views.pipeline.ViewLayout;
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
record ViewCatalog(ViewSpec spec, Map<ViewTable, Table> tables) {
  /** The first format whose replayers read a stored layout. */
  static final int FORMAT_OF_LAYOUTS = 3;

  /** The first format whose replayers compute with {@code BIGINT} and {@code DECIMAL} values. */
  static final int FORMAT_OF_NUMBERS = 4;

  private record Resolved(
      ViewJoin join, JoinResolver resolver, Optional<JoinKey> key, List<String> problems) {}

  /**
   * Reads the definitions from the databases.
   *
   * @throws IOException if a database does not respond
   */
  static ViewCatalog read(ViewSpec spec, SourceDatabases databases) throws IOException {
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
   * @param format the cluster's format
   * @throws io.byssus.runtime.config.ConfigException with all problems, each with its line
   * @throws IllegalStateException if a join needs a higher format
   */
  ViewLayout layout(String yaml, int format) {
    return layout(yaml, format, Map.of());
  }

  /** As {@link #layout(String, int)}, with the {@link #types} of a generation that has them. */
  ViewLayout layout(String yaml, int format, Map<ViewTable, TableType> types) {
    Definitions.readStored(
        yaml, ViewSpec.checked(new CatalogCheck(tables, types, format >= FORMAT_OF_NUMBERS)));
    List<Resolved> joins = resolve(types);
    if (format >= FORMAT_OF_LAYOUTS) {
      var layout =
          new ViewLayout(
              joins.stream().map(join -> join.key.orElseThrow()).toList(),
              true,
              schemaless(),
              numbers(format));
      return types.isEmpty() ? layout : layout.with(types);
    }
    for (Resolved each : joins) {
      if (!each.resolver.hasPlainForm(each.key.orElseThrow())) {
        throw new IllegalStateException(
            "join %s on %s needs cluster format %d; upgrade all processes, then run byssus admin finish-upgrade"
                .formatted(each.join.name(), each.key.get(), FORMAT_OF_LAYOUTS));
      }
    }
    return ViewLayout.plain(spec);
  }

  /** Returns the layout for a view without joins whose database does not respond. */
  static ViewLayout uncheckedLayout(ViewSpec spec, int format) {
    return new ViewLayout(
        List.of(),
        format >= FORMAT_OF_LAYOUTS,
        List.of(),
        new ViewCatalog(spec, Map.of(spec.root(), Table.ABSENT)).numbers(format));
  }

  /**
   * The types that the tables have now.
   *
   * @param results returns the type of a definition's results
   */
  Map<ViewTable, TableType> types(Function<DefinitionName, TableType> results) {
    Map<ViewTable, TableType> types = new HashMap<>();
    tables.forEach(
        (name, table) ->
            types.put(name, name.isDerived() ? results.apply(name.input()) : TableType.of(table)));
    return types;
  }

  private Map<ViewTable, NumberColumns> numbers(int format) {
    Map<ViewTable, NumberColumns> numbers = new HashMap<>();
    if (format >= FORMAT_OF_NUMBERS) {
      tables.forEach((name, table) -> numbers.put(name, ExpressionCheck.numbers(table)));
    }
    return numbers;
  }

  private List<String> schemaless() {
    return spec.tables()
        .filter(table -> tables.get(table).isSchemaless())
        .map(ViewTable::source)
        .distinct()
        .toList();
  }

  /** Names the joins that a generation with this layout does not perform as the database does. */
  List<String> warnings(ViewLayout layout) {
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
