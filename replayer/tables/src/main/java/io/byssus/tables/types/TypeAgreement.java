package io.byssus.tables.types;

import io.byssus.client.definitions.GenerationDescription;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.proto.definitions.v1.GenerationTypes;
import io.byssus.proto.internal.v1.GenerationReport;
import io.byssus.runtime.Await;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.SourceDatabases;
import io.byssus.tables.TableGeneration;
import io.byssus.tables.TableInput;
import io.byssus.tables.TableKind.Trait;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Determines the types of one generation. Replayers that start at different times can find
 * different schemas, so each proposes its types in its report, and all use those that the control
 * plane has stored first. One thread calls it; any thread may call {@link #addTo}.
 */
public final class TypeAgreement {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);
  private static final Duration INTERVAL = Duration.ofMillis(40);

  private final RunnableGeneration generation;
  private final ReplayerContext context;
  private final SourceDatabases databases;
  private Optional<StoredTypes> agreed = Optional.empty();
  private volatile Optional<GenerationTypes> proposal = Optional.empty();

  public TypeAgreement(RunnableGeneration generation, ReplayerContext context) {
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

  /**
   * Returns the generation's types; empty if it computes without types.
   *
   * @param propose is called only if the control plane has none yet
   * @throws IllegalStateException if the call must be repeated later
   */
  public Optional<StoredTypes> agree(Supplier<StoredTypes> propose) {
    if (generation.typed() && agreed.isEmpty()) {
      agreed = stored();
      if (agreed.isEmpty()) {
        proposal = Optional.of(propose.get().toProto());
        context.reportChanged().run();
        agreed = Optional.of(await(this::stored, "the control plane to store its column types"));
      }
      proposal = Optional.empty();
    }
    return agreed;
  }

  /** As {@link #agree}, for a generation that reads one table, and whose results have no type. */
  public Optional<TableType> agreeOnInput(TableInput table, FieldUses uses) {
    return agree(
            () -> {
              Map<String, TableType> current = current(List.of(table));
              requireFormer(table, uses, current);
              return new StoredTypes(TableType.UNKNOWN, current);
            })
        .map(types -> types.input(table));
  }

  /**
   * Applies {@link FieldUses#requireFormer} to the serving generation, if a table has columns.
   *
   * @param current the result of {@link #current}
   */
  public void requireFormer(TableInput table, FieldUses uses, Map<String, TableType> current) {
    if (!table.isDerived() || Trait.DOCUMENTS.holdsFor(table.from())) {
      StoredTypes.of(serving().flatMap(GenerationDescription::types))
          .ifPresent(
              served ->
                  uses.requireFormer(
                      table.toString(), served.input(table), current.get(StoredTypes.name(table))));
    }
  }

  private Optional<StoredTypes> stored() {
    return StoredTypes.of(fetch(generation.definition(), generation.number()).types());
  }

  /** Adds the proposal, while there is one. */
  public void addTo(GenerationReport.Builder report) {
    proposal.ifPresent(report::setTypes);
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

  /** The generation of this definition that serves reads. */
  public Optional<GenerationDescription> serving() {
    DefinitionName name = generation.definition();
    return context.client().definitions().get(name.kind(), name.name()).serving();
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
    return await(
        () -> {
          var types = fetchInput(input).types();
          return types.isEmpty()
              ? Optional.of(TableType.UNKNOWN)
              : StoredTypes.of(types).map(stored -> stored.results().withKeyFields());
        },
        input + " to start");
  }

  private TableGeneration fetchInput(DefinitionName input) {
    return fetch(input, generation.inputs().get(input));
  }

  private TableGeneration fetch(DefinitionName name, int number) {
    return TableGeneration.fetch(context.client().definitions(), name, number);
  }

  private static <T> T await(Supplier<Optional<T>> poll, String what) {
    try {
      return Await.present(TIMEOUT, INTERVAL, poll::get)
          .orElseThrow(() -> new IllegalStateException("waiting for " + what));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while waiting for " + what, e);
    }
  }
}
