package io.byssus.cli.suggest;

import io.byssus.changes.database.DatabaseCheck;
import io.byssus.changes.source.ChangeSourceConfig;
import io.byssus.cli.core.ClusterContext;
import io.byssus.cli.core.Connection;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.LocalClusters;
import io.byssus.cli.core.Subcommand;
import io.byssus.clustermap.AtomicFile;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.model.ByssusException;
import io.byssus.runtime.config.ConfigException;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.TableSelection;
import io.byssus.tables.origin.Catalog;
import io.byssus.tables.origin.Table;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code byssus suggest}. It reads only the database's settings and schema, and calls no cluster.
 */
@Command(
    name = "suggest",
    description = {
      "Prints definitions for your database: a change source, mirrors and views.",
      "Checks the database first. Missing settings and grants (exit code 2), tables that cannot"
          + " be captured, and likely secrets are reported on standard error.",
      "The password is read from $BYSSUS_DATABASE_PASSWORD, $PGPASSWORD or $MYSQL_PWD, or at a"
          + " prompt. If the cluster is a running 'byssus local', the password is saved in its"
          + " secrets directory."
    },
    footer = {
      "",
      "Examples:",
      "  byssus suggest postgres://capture@localhost/shop --view orders | byssus apply -f - --wait",
      "  byssus suggest mysql://capture@db:3307/crm --database-tls ca.pem > crm.yaml"
    })
public final class SuggestCommand extends Subcommand {
  /** The checks name the fields of a change source, which this command takes from its arguments. */
  private static final Map<String, String> ARGUMENTS =
      Map.of(
          "'address'",
          "the URL",
          "'passwordFile'",
          "the password",
          "'tls'",
          "--database-tls",
          "'tls.certificateFile'",
          "--database-tls",
          "'tables'",
          "--tables",
          "'leaveOutColumns'",
          "--leave-out",
          "'publication'",
          "--publication");

  @Mixin private Connection connection;

  @Parameters(
      paramLabel = "URL",
      description = "postgres://, mysql:// or mariadb://, followed by USER@HOST[:PORT]/DATABASE.")
  private String location;

  @Option(
      names = "--view",
      paramLabel = "TABLE",
      description =
          "Add a view of this table, whose joins follow the foreign keys. May be repeated.")
  private List<String> views = List.of();

  @Option(names = "--only-views", description = "Capture only the tables that the views read.")
  private boolean onlyViews;

  @Option(names = "--all-warnings", description = "Do not shorten the warnings.")
  private boolean allWarnings;

  @Option(
      names = "--tables",
      paramLabel = "PATTERN",
      split = ",",
      description = "The tables to capture, as in shop.orders,crm.*. Default: all tables")
  private List<String> patterns = List.of();

  @Option(
      names = "--leave-out",
      paramLabel = "COLUMN",
      split = ",",
      description = "Columns not to capture, as in shop.users.notes.")
  private List<String> leftOut = List.of();

  @Option(
      names = "--name",
      paramLabel = "NAME",
      description = "The name of the change source and the sink. Default: the database name")
  private String name;

  @Option(
      names = "--publication",
      paramLabel = "NAME",
      description = "An existing PostgreSQL publication, for a user who does not own the tables.")
  private String publication;

  @Option(
      names = "--database-tls",
      paramLabel = "FILE",
      description =
          "Connect to the database with TLS, and trust the certificates in this PEM file. 'system'"
              + " trusts the JVM's authorities.")
  private String tls;

  private final Map<String, String> secrets = new TreeMap<>();

  @Override
  public Integer call() throws IOException, InterruptedException {
    DatabaseUrl url = DatabaseUrl.parse(location);
    String source = name == null ? Suggestion.name(url.database(), "database") : name;
    String all = url.isPostgres() ? "*.*" : url.database() + ".*";
    if (onlyViews && views.isEmpty()) {
      throw usage("--only-views needs at least one --view");
    }
    Schema schema = read(source, url, patterns.isEmpty() ? List.of(all) : patterns, true);
    if (onlyViews && !schema.tables.isEmpty()) {
      var whole = new Suggestion(source, schema.tables, new DefinitionWriter(), schema.notes);
      List<String> needed;
      try {
        needed = List.copyOf(whole.neededBy(views));
      } catch (ByssusException e) {
        // They can explain why a view's table is not captured.
        schema.notes.lines().forEach(this::report);
        throw e;
      }
      // Checked again, so that the other tables cause no warnings.
      schema = read(source, url, needed, false);
    }
    if (schema.tables.isEmpty()) {
      schema.notes.lines().forEach(this::report);
      schema.check.problems().forEach(this::report);
      streams.report("no definitions were printed; correct this, and run the command again");
      return schema.check.unreachable().isPresent() ? ExitCodes.UNAVAILABLE : ExitCodes.USAGE;
    }
    TableSelection selection = schema.choice.select(schema.tables);
    // The entry of an excluded table stays, because it also protects against copies.
    DefinitionWriter yaml =
        writeSource(source, url, selection)
            .list("optionalColumns", schema.choice.unmatchedColumns(selection));
    String definitions;
    try {
      definitions = new Suggestion(source, schema.tables, yaml, schema.notes).write(views);
    } finally {
      // They can explain why a view's table is not captured.
      schema.notes.lines().forEach(this::report);
    }
    // Before the output, because its reader may apply it at once.
    saveSecrets(url);
    streams.out().print(definitions);
    streams.out().flush();
    return ExitCodes.OK;
  }

  /** What was found in the database. It has no tables if the check has found a problem. */
  private record Schema(
      DatabaseCheck check, SourceTables choice, SortedMap<String, Table> tables, Notes notes) {}

  /** If {@code first}, the selection is the user's. */
  private Schema read(String source, DatabaseUrl url, List<String> selected, boolean first)
      throws IOException, InterruptedException {
    var requested = new TableSelection(selected, List.of(), leftOut, List.of());
    ChangeSourceSpec capture = parse(writeSource(source, url, requested));
    if (first) {
      secrets.put(url.passwordFile(), DatabasePassword.of(url));
    }
    DatabaseCheck check = ChangeSourceConfig.check(source, capture, secrets::get);
    var notes = new Notes(allWarnings);
    check.leftOut().forEach((table, reason) -> notes.exclude(table.toString(), reason));
    check.warnings().forEach(notes::detail);
    var choice = new SourceTables(requested, check, notes);
    if (!check.problems().isEmpty()) {
      return new Schema(check, choice, new TreeMap<>(), notes);
    }
    List<String> unknown = first ? choice.unknownColumns() : List.of();
    if (!unknown.isEmpty()) {
      throw usage(
          "--leave-out matches no column: %s; correct or remove it"
              .formatted(String.join(", ", unknown)));
    }
    try (Catalog catalog = capture.origin().catalog(secrets::get)) {
      return new Schema(check, choice, choice.read(catalog), notes);
    }
  }

  private void report(String finding) {
    String text = finding;
    for (var argument : ARGUMENTS.entrySet()) {
      text = text.replace(argument.getKey(), argument.getValue());
    }
    streams.report(text);
  }

  private DefinitionWriter writeSource(String source, DatabaseUrl url, TableSelection selection)
      throws IOException {
    var yaml = new DefinitionWriter();
    yaml.begin("ChangeSource", source)
        .line(url.engine() + ":")
        .line("  address: %s", url.address().toString())
        .line("  user: %s", url.user())
        .line("  passwordFile: %s", url.passwordFile());
    if (url.isPostgres()) {
      yaml.line("  database: %s", url.database());
    }
    if (publication != null) {
      yaml.line("  publication: %s", publication);
    }
    if (ClusterContext.SYSTEM.equals(tls)) {
      yaml.line("  tls: {}");
    } else if (tls != null) {
      String file = url.passwordFile() + ".pem";
      // The source is written twice, and a pipe can be read only once.
      if (!secrets.containsKey(file)) {
        secrets.put(file, new String(Files.readAllBytes(Path.of(tls)), StandardCharsets.UTF_8));
      }
      yaml.line("  tls: {certificateFile: %s}", file);
    }
    return yaml.list("tables", selection.tables())
        .list("exclude", selection.excluded())
        .list("maskColumns", selection.masked())
        .list("leaveOutColumns", selection.leftOut());
  }

  private ChangeSourceSpec parse(DefinitionWriter yaml) {
    try {
      return (ChangeSourceSpec) Definitions.read(yaml.toString()).get(0).spec();
    } catch (ConfigException e) {
      throw usage("the change source would be invalid: " + e.problems().get(0).text());
    }
  }

  private void saveSecrets(DatabaseUrl url) throws IOException {
    Optional<Path> directory =
        LocalClusters.dataOf(connection.select().endpoints().get(0))
            .map(data -> data.resolve("secrets"));
    for (var secret : secrets.entrySet()) {
      String what = secret.getKey().equals(url.passwordFile()) ? "the password" : tls;
      if (directory.isEmpty()) {
        streams.report(
            "save %s as the file %s in the secrets directory of every replayer"
                .formatted(what, secret.getKey()));
      } else {
        Path file = directory.get().resolve(secret.getKey());
        AtomicFile.write(file, secret.getValue().getBytes(StandardCharsets.UTF_8), "rw-------");
        streams.report("saved " + what + " as " + file);
      }
    }
  }
}
