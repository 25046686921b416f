package io.byssus.tables;

import io.byssus.definitions.ConnectionSettings;
import io.byssus.definitions.DefinitionKind;
import io.byssus.definitions.Endpoints;
import io.byssus.definitions.Needs;
import io.byssus.definitions.Partitions;
import io.byssus.keys.TableName;
import io.byssus.model.Alert;
import io.byssus.model.Formats;
import io.byssus.proto.definitions.v1.Endpoint;
import io.byssus.runtime.config.Section;
import io.byssus.runtime.config.Setting;
import io.byssus.tables.dynamodb.DynamoDbOrigin;
import io.byssus.tables.mysql.DatabaseConnection;
import io.byssus.tables.mysql.DatabaseConnection.Engine;
import io.byssus.tables.namespace.NamespaceOrigin;
import io.byssus.tables.origin.Origin;
import io.byssus.tables.postgres.PostgresOrigin;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A database whose changes are captured into topics, one for each table.
 *
 * @param origin the system that is read
 * @param tables which tables: {@code DATABASE.TABLE}, in which * stands for any characters
 * @param excluded tables that are not captured although 'tables' matches them
 * @param leftOut columns that are left out: {@code DATABASE.TABLE.COLUMN}
 * @param masked columns whose texts are replaced by ***, in the same form
 * @param partitions of each topic; fixed for a generation
 * @param snapshotRowsPerSecond the most rows that snapshots read per second; 0 for no limit
 * @param optionalColumns the entries of {@code leftOut} and {@code masked} that may match nothing
 */
public record ChangeSourceSpec(
    Origin origin,
    List<String> tables,
    List<String> excluded,
    List<String> leftOut,
    List<String> masked,
    int partitions,
    int snapshotRowsPerSecond,
    List<String> optionalColumns) {
  /** Its kind. */
  public static final DefinitionKind<ChangeSourceSpec> KIND = new Kind();

  private static final int MAX_SNAPSHOT_RATE = 10_000_000;

  public ChangeSourceSpec {
    tables = List.copyOf(tables);
    leftOut = List.copyOf(leftOut);
    masked = List.copyOf(masked);
    excluded = List.copyOf(excluded);
    optionalColumns = List.copyOf(optionalColumns);
  }

  /** A source that excludes no table, and whose snapshots have no limit. */
  public ChangeSourceSpec(
      Origin origin,
      List<String> tables,
      List<String> leftOut,
      List<String> masked,
      int partitions) {
    this(origin, tables, List.of(), leftOut, masked, partitions, 0, List.of());
  }

  /** The entries of 'leaveOutColumns' and 'maskColumns'. */
  private List<String> hidden() {
    return Stream.concat(leftOut.stream(), masked.stream()).toList();
  }

  /** Whether 'tables' matches a table, and the source does not skip it. */
  public boolean captures(TableName table) {
    return new TablePatterns(tables).match(table) && !skips(table);
  }

  /** Whether a table is excluded, or is a shadow table in an SQL database. */
  public boolean skips(TableName table) {
    var selection = new TableSelection(tables, excluded, leftOut, masked);
    return selection.excludes(table)
        || (origin.hasShadowTables() && selection.skipsAsShadow(table));
  }

  private static final class Kind implements DefinitionKind<ChangeSourceSpec> {
    @Override
    public String name() {
      return ChangeTopics.SOURCE_KIND;
    }

    @Override
    public boolean runsInConnect() {
      return true;
    }

    @Override
    public String recordUnit() {
      return "changes";
    }

    @Override
    public List<String> pauseWarnings(ChangeSourceSpec spec) {
      return List.of(spec.origin().retention());
    }

    @Override
    public ChangeSourceSpec read(Section spec) {
      spec.about("a database whose changes are captured into topics, one for each table");
      Origin origin = origin(spec);
      return new ChangeSourceSpec(
          origin,
          tables(spec, origin),
          TablePattern.tables(spec, "exclude")
              .about("the tables to skip even if 'tables' matches them")
              .orElse(List.of()),
          TablePattern.columns(spec, "leaveOutColumns")
              .about("the columns that are not captured, each as DATABASE.TABLE.COLUMN")
              .orElse(List.of()),
          TablePattern.columns(spec, "maskColumns")
              .about(
                  "the text columns whose values are captured as ***, each as"
                      + " DATABASE.TABLE.COLUMN")
              .orElse(List.of()),
          Partitions.read(
              spec,
              "the number of partitions of each table's Kafka topic; if you change it, all"
                  + " tables are captured again"),
          spec.integer("snapshotRowsPerSecond", 0, MAX_SNAPSHOT_RATE)
              .about("the maximum rows per second that snapshots read, or 0 for no limit")
              .orElse(0),
          TablePattern.columns(spec, "optionalColumns")
              .about(
                  "the entries of 'leaveOutColumns' and 'maskColumns' that may match no column,"
                      + " such as the names before and after a rename; any other entry that"
                      + " matches no column is refused")
              .orElse(List.of()));
    }

    private static Origin origin(Section spec) {
      Map<String, Function<Section, Origin>> blocks =
          Map.of(
              "mariadb",
              r -> DatabaseConnection.read(Engine.MARIADB, r),
              "mysql",
              r -> DatabaseConnection.read(Engine.MYSQL, r),
              "postgresql",
              PostgresOrigin::read,
              "dynamodb",
              DynamoDbOrigin::read);
      Supplier<Origin> namespace = () -> NamespaceOrigin.read(spec);
      return spec.oneSection(blocks, Map.of("namespace", namespace)).required();
    }

    private static List<String> tables(Section spec, Origin origin) {
      Setting<List<String>> selected =
          TablePattern.tables(spec, "tables")
              .about(
                  "the tables to capture; * matches any characters; required unless the source is"
                      + " a namespace")
              .check(tables -> !tables.isEmpty(), "at least one table, such as shop.orders");
      if (origin == null || origin.tables().isEmpty()) {
        // The schema cannot require it, because it does not apply to every origin.
        return spec.isDescribing() ? List.of() : selected.required();
      }
      if (selected.optional().isPresent()) {
        spec.problem("tables", "remove it; this source always captures " + origin.tables().get(0));
      }
      return origin.tables();
    }

    @Override
    public void check(String name, ChangeSourceSpec value, Section spec) {
      Origin origin = value.origin();
      if (origin == null) {
        // The missing block is already reported.
        return;
      }
      if (!value.excluded().isEmpty() && !origin.tables().isEmpty()) {
        spec.problem("exclude", "remove it; this source always captures " + value.tables().get(0));
      }
      for (String entry : value.optionalColumns()) {
        if (value.hidden().stream().noneMatch(entry::equalsIgnoreCase)) {
          spec.problem(
              "optionalColumns",
              entry + " is not hidden; add the same entry to 'maskColumns' or 'leaveOutColumns'");
        }
      }
      if (!value.hidden().isEmpty()) {
        String setting = value.leftOut().isEmpty() ? "maskColumns" : "leaveOutColumns";
        origin.whyNoHiddenColumns().ifPresent(why -> spec.problem(setting, "remove it; " + why));
      }
    }

    @Override
    public Needs needs(String name, ChangeSourceSpec spec) {
      return spec.origin().needs();
    }

    @Override
    public OptionalInt partitions(ChangeSourceSpec spec) {
      return OptionalInt.of(spec.partitions());
    }

    @Override
    public List<Alert> alerts() {
      return List.of(Alert.STALENESS, Alert.SILENCE);
    }

    @Override
    public Map<String, Integer> settingFormats(ChangeSourceSpec spec) {
      return spec.optionalColumns().isEmpty()
          ? Map.of()
          : Map.of("optionalColumns", Formats.OPTIONAL_COLUMNS);
    }

    @Override
    public boolean isCheckedBeforeApply(ChangeSourceSpec spec) {
      return !spec.hidden().isEmpty();
    }

    @Override
    public boolean connectsSame(ChangeSourceSpec one, ChangeSourceSpec other) {
      return one.origin().equals(other.origin());
    }

    @Override
    public Optional<ConnectionSettings> connection(ChangeSourceSpec spec) {
      return spec.origin().connection();
    }

    @Override
    public boolean capturesTables() {
      return true;
    }

    @Override
    public List<Endpoint> reads(ChangeSourceSpec spec) {
      return List.of(spec.origin().describe());
    }

    @Override
    public List<Endpoint> writes(String name, ChangeSourceSpec spec) {
      return Endpoints.tables(name, spec.tables());
    }

    @Override
    public boolean writesOutside(ChangeSourceSpec spec) {
      return spec.origin().writesOutside();
    }

    @Override
    public List<String> refusals(ChangeSourceSpec spec) {
      return spec.origin().refusals();
    }

    @Override
    public List<String> insecureSettings(ChangeSourceSpec spec) {
      return spec.origin().insecureSettings();
    }
  }
}
