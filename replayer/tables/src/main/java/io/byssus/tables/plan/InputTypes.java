package io.byssus.tables.plan;

import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.SourceDatabases;
import io.byssus.tables.TableGeneration;
import io.byssus.tables.TableInput;
import io.byssus.tables.TableKind.Trait;
import io.byssus.tables.types.FieldUses;
import io.byssus.tables.types.StoredTypes;
import io.byssus.tables.types.TableType;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads the types that the inputs of a generation have now. The methods block. */
public final class InputTypes {

  private final RunnableGeneration generation;
  private final ReplayerContext context;
  private final SourceDatabases databases;

  public InputTypes(RunnableGeneration generation, ReplayerContext context) {
    this.generation = generation;
    this.context = context;
    this.databases = new SourceDatabases(this::source, context.secrets());
  }

  /** The databases of the generation's change sources. */
  public SourceDatabases databases() {
    return databases;
  }

  private ChangeSourceSpec source(String name) {
    var source = new DefinitionName(ChangeTopics.SOURCE_KIND, name);
    return Definitions.readStored(fetchInput(source).yaml(), ChangeSourceSpec.KIND);
  }

  /** The types of a new generation that reads one table, and whose results have no type. */
  public StoredTypes ofInput(TableInput table, FieldUses uses) {
    Map<String, TableType> current = current(List.of(table));
    requireFormer(table, uses, current);
    return new StoredTypes(TableType.UNKNOWN, current);
  }

  /**
   * Applies {@link FieldUses#requireFormer} to the serving generation, if a table has columns.
   *
   * @param current the result of {@link #current}
   */
  public void requireFormer(TableInput table, FieldUses uses, Map<String, TableType> current) {
    if (!table.isDerived() || Trait.DOCUMENTS.holdsFor(table.from())) {
      TableGeneration.serving(context.controlPlane(), generation.definition())
          .flatMap(serving -> StoredTypes.of(serving.stored()))
          .ifPresent(
              served ->
                  uses.requireFormer(
                      table.toString(), served.input(table), current.get(StoredTypes.name(table))));
    }
  }

  /**
   * Reads the types that tables have now, by {@link StoredTypes#name}.
   *
   * @throws IllegalStateException if a database does not respond, or results have no types yet
   */
  public Map<String, TableType> current(Collection<TableInput> tables) {
    Map<String, TableType> types = new HashMap<>();
    for (TableInput table : tables) {
      types.put(
          StoredTypes.name(table), table.isDerived() ? results(table.from()) : captured(table));
    }
    return types;
  }

  private TableType captured(TableInput table) {
    try {
      return TableType.of(
          databases.tables(table.from().name(), List.of(table.table())).get(table.table()));
    } catch (IOException e) {
      throw new IllegalStateException(
          "waiting for the database, to read the column types of " + table + ": " + e.getMessage(),
          e);
    }
  }

  /** The type of an input's results, with the fields of their key. Throws as {@link #current}. */
  public TableType results(DefinitionName input) {
    if (Trait.UNTYPED.holdsFor(input)) {
      return TableType.UNKNOWN;
    }
    return ShortWait.until(
        () -> {
          Generation stored = fetchInput(input).stored();
          return stored.hasTypes()
              ? StoredTypes.of(stored).map(types -> types.results().withKeyFields())
              : Optional.of(TableType.UNKNOWN);
        },
        input + " to start");
  }

  private TableGeneration fetchInput(DefinitionName input) {
    return TableGeneration.fetch(context.controlPlane(), input, generation.inputs().get(input));
  }
}
