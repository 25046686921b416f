package io.byssus.views.spec;

import io.byssus.definitions.ClassName;
import io.byssus.definitions.DefinitionKind;
import io.byssus.definitions.DefinitionKind.DeadLetterRecovery;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.Endpoints;
import io.byssus.definitions.Needs;
import io.byssus.definitions.Partitions;
import io.byssus.model.Alert;
import io.byssus.proto.definitions.v1.Endpoint;
import io.byssus.runtime.config.Section;
import io.byssus.runtime.config.Setting;
import io.byssus.runtime.config.SettingTree;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.DerivedTable;
import io.byssus.tables.TableInput;
import io.byssus.tables.plan.Atomicity;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/**
 * A view: a document for each row of a table, with what is joined to it.
 *
 * @param root the table
 * @param where which of its rows have a document, in CEL over {@code row}
 * @param joins what is joined to it
 * @param having which rows have a document, in CEL over {@code row} with its joins
 * @param document the document's fields: expressions in CEL over {@code row}, lists and groups of
 *     such; empty: the row with all that is joined
 * @param function a class that makes the document, in place of {@code document}
 * @param partitions among how many partitions the documents are divided
 * @param indexes the indexes on the documents
 * @param atomicity empty if the definition does not set it
 */
public record ViewSpec(
    ViewTable root,
    String where,
    List<ViewJoin> joins,
    String having,
    Map<String, Object> document,
    Optional<String> function,
    int partitions,
    List<ViewIndex> indexes,
    Optional<Atomicity> atomicity)
    implements DerivedTable {
  /** The name of the kind. */
  public static final String NAME = TableInput.VIEW;

  /** Its kind. */
  public static final DefinitionKind<ViewSpec> KIND = checked(TableCheck.NONE);

  private static final String ALL = "true";

  public ViewSpec {
    joins = List.copyOf(joins);
    indexes = List.copyOf(indexes);
  }

  /** Whether documents show only whole transactions. */
  public boolean isTransactional() {
    return atomicity.equals(Optional.of(Atomicity.TRANSACTION));
  }

  /** Whether it needs a topic and a task for pages of references, which only joins have. */
  public boolean hasPages() {
    return !joins.isEmpty();
  }

  /** Returns this view with an atomicity, unless it sets one itself. */
  public ViewSpec withDefault(Atomicity chosen) {
    return new ViewSpec(
        root,
        where,
        joins,
        having,
        document,
        function,
        partitions,
        indexes,
        atomicity.or(() -> Optional.of(chosen)));
  }

  /** The kind whose definitions are also checked by what their tables are like. */
  public static DefinitionKind<ViewSpec> checked(TableCheck check) {
    return new Kind(check);
  }

  /** All tables that it reads, some perhaps more than once. */
  public Stream<ViewTable> tables() {
    return Stream.concat(Stream.of(root), allJoins().map(ViewJoin::table));
  }

  @Override
  public List<TableInput> inputTables() {
    return tables().map(table -> new TableInput(table.input(), table.name())).toList();
  }

  @Override
  public Reproduced reproduced() {
    return Reproduced.ROWS;
  }

  /** The joins of all levels, depth first. */
  public Stream<ViewJoin> allJoins() {
    return joins.stream().flatMap(ViewJoin::withNested);
  }

  private record Kind(TableCheck check) implements DefinitionKind<ViewSpec> {
    @Override
    public String name() {
      return NAME;
    }

    @Override
    public DeadLetterRecovery deadLetters() {
      return DeadLetterRecovery.REBUILD;
    }

    @Override
    public Optional<VerifyOperation> verification() {
      return Optional.of(
          new VerifyOperation(
              "A verification computes every document again and compares it with the stored"
                  + " document.",
              "byssus views verify"));
    }

    @Override
    public String recordUnit() {
      return "documents";
    }

    @Override
    public ViewSpec read(Section spec) {
      spec.about("maintains a document for each row of a table, including its related rows");
      ViewTable root = readRoot(spec);
      String where =
          RowExpression.read(
              spec, "where", "selects which rows of the main table produce a document", ALL);
      List<ViewJoin> joins = ViewJoin.readAll(spec, root, check);
      check.checkRoot(spec, root, where, joins);
      String having =
          RowExpression.read(
              spec, "having", "a filter like 'where' that can also use the joined rows", ALL);
      if (RowExpression.problem(having).isEmpty()) {
        check.problem(having, root, joins, true).ifPresent(text -> spec.problem("having", text));
      }
      Map<String, Object> document =
          SettingTree.read(
                  spec,
                  "document",
                  text ->
                      RowExpression.problem(text).or(() -> check.problem(text, root, joins, false)))
              .about(
                  "the document's fields, each as a CEL expression; the variable 'row' holds the"
                      + " row's columns and the joined rows")
              .orElse(Map.of());
      Optional<String> function = ClassName.read(spec, "builds the document").optional();
      if (function.isPresent() && !document.isEmpty()) {
        spec.problem("class", "only one of 'document' and 'class' may be set");
      }
      return new ViewSpec(
          root,
          where,
          joins,
          having,
          document,
          function,
          Partitions.read(
              spec,
              "the number of Kafka partitions over which the documents are distributed; if you"
                  + " change it, all documents are computed again"),
          ViewIndex.readAll(
              spec,
              function.isPresent()
                  ? IndexedFields.UNKNOWN
                  : IndexedFields.of(document, text -> check.shape(text, root, joins))),
          Atomicity.read(spec));
    }

    private static ViewTable readRoot(Section spec) {
      String from = TableInput.setting(spec, "from").required();
      Setting<String> table =
          ViewTable.readRoot(spec, "table")
              .about(
                  "the view's main table, required if 'from' is a change source; each of its rows"
                      + " produces one document");
      if (ViewTable.namesResults(from)) {
        Optional<ViewTable> results = ViewTable.results(spec, "from", from);
        if (results.isPresent() && table.optional().isPresent()) {
          spec.problem(
              "table",
              "is only allowed if 'from' is a change source; remove it, because "
                  + results.get().table()
                  + " is itself a table");
        }
        return results.orElse(ViewTable.INVALID);
      }
      if (!from.isEmpty()) {
        spec.refer("from", ChangeSourceSpec.KIND.name(), from);
      }
      return spec.isDescribing() ? ViewTable.INVALID : new ViewTable(from, table.required());
    }

    @Override
    public boolean hasTrials(ViewSpec spec) {
      return true;
    }

    @Override
    public Needs needs(String name, ViewSpec spec) {
      Needs needs = new Needs().serves(name);
      spec.function().ifPresent(needs::plugin);
      spec.tables().filter(ViewTable::isDerived).map(ViewTable::input).forEach(needs::readsResults);
      return needs;
    }

    @Override
    public OptionalInt partitions(ViewSpec spec) {
      return OptionalInt.of(spec.partitions());
    }

    @Override
    public List<Alert> alerts() {
      return List.of(Alert.LAG, Alert.STALENESS, Alert.SILENCE, Alert.DEAD_LETTERS);
    }

    @Override
    public List<Endpoint> reads(ViewSpec spec) {
      return spec.tables()
          .distinct()
          .filter(each -> !each.isDerived())
          .map(each -> Endpoints.table(each.source(), each.table()))
          .toList();
    }

    @Override
    public List<String> warnings(ViewSpec spec, Map<DefinitionName, Object> inputs) {
      return spec.tables()
          .distinct()
          .filter(table -> !isCaptured(table, inputs.get(table.input())))
          .map(table -> table.input() + " does not capture " + table.name())
          .toList();
    }

    private static boolean isCaptured(ViewTable table, Object source) {
      return !(source instanceof ChangeSourceSpec captured) || captured.captures(table.name());
    }
  }
}
