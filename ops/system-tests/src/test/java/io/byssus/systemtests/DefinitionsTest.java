package io.byssus.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.yaml.CheckedDefinition;
import io.byssus.definitions.yaml.DefinitionKinds;
import io.byssus.definitions.yaml.DefinitionSchema;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.keys.TableName;
import io.byssus.runtime.config.ConfigException;
import io.byssus.runtime.config.HostPort;
import io.byssus.sinks.SinkSpec;
import io.byssus.sinks.kind.SinkKind;
import io.byssus.sinks.namespaces.NamespacesSpec;
import io.byssus.sinks.opensearch.OpenSearchSpec;
import io.byssus.sinks.verify.VerificationSpec;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.mysql.DatabaseConnection;
import io.byssus.tables.origin.Tls;
import io.byssus.tables.postgres.PostgresOrigin;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DefinitionsTest {
  private static final String SOURCE =
      """
      apiVersion: byssus/v1
      kind: ChangeSource
      metadata:
        name: sakila
      spec:
        mariadb:
          address: db.internal:3306
          user: byssus
          passwordFile: sakila-password
        tables: [sakila.film, "sakila.film_*"]
      """;

  private static final String SINK =
      """
      apiVersion: byssus/v1
      kind: Sink
      metadata:
        name: films
      spec:
        from: sakila
        namespaces:
      """;

  @Test
  void anOptionalColumnMustBeHiddenAndNeedsFormat6() {
    String optional = SOURCE + "  optionalColumns: [sakila.film.pin]\n";
    String refusal =
        assertThrows(ConfigException.class, () -> Definitions.read(optional)).getMessage();
    assertTrue(refusal.contains("sakila.film.pin is not hidden"), refusal);
    var masked = Definitions.read(optional + "  maskColumns: [sakila.film.PIN]\n").get(0).spec();
    assertEquals(
        Map.of("optionalColumns", 6),
        ChangeSourceSpec.KIND.settingFormats((ChangeSourceSpec) masked));
  }

  @Test
  void definitionsComeAfterThoseThatTheyReadFrom() {
    List<CheckedDefinition> definitions = Definitions.read(SINK + "---\n" + SOURCE);
    CheckedDefinition source = definitions.get(0);
    assertEquals(new DefinitionName("ChangeSource", "sakila"), source.name());
    assertEquals(SOURCE, source.yaml());
    assertEquals(9, source.line());
    assertEquals(
        new ChangeSourceSpec(
            new DatabaseConnection(
                DatabaseConnection.Engine.MARIADB,
                new HostPort("db.internal", 3306),
                "byssus",
                "sakila-password",
                Optional.empty()),
            List.of("sakila.film", "sakila.film_*"),
            List.of(),
            List.of(),
            4),
        source.spec());
    CheckedDefinition sink = definitions.get(1);
    assertEquals(new SinkSpec(source.name(), List.of(), NamespacesSpec.DEFAULT), sink.spec());
    assertEquals(List.of(source.name()), sink.inputs());
    assertEquals(sink.spec(), Definitions.readStored(sink.yaml(), SinkKind.KIND));
  }

  @Test
  void tlsTrustsAFileOrTheJvm() {
    assertEquals(Optional.of(new Tls(Optional.empty())), tls("{}"));
    assertEquals(tls("{}"), tls(""));
    assertEquals(Optional.of(new Tls(Optional.of("ca.pem"))), tls("{certificateFile: ca.pem}"));
  }

  private static Optional<Tls> tls(String yaml) {
    String source = SOURCE.replace("  tables:", "    tls: " + yaml + "\n  tables:");
    var spec = (ChangeSourceSpec) Definitions.read(source).get(0).spec();
    return ((DatabaseConnection) spec.origin()).tls();
  }

  @Test
  void aPublicationHasANameThatPostgresDoesNotTruncate() {
    String source = SOURCE.replace("mariadb:", "postgresql:\n    database: a\n    publication: %s");
    var spec = (ChangeSourceSpec) Definitions.read(source.formatted("Cdc")).get(0).spec();
    assertEquals(Optional.of("Cdc"), ((PostgresOrigin) spec.origin()).publication());
    assertProblems(
        source.formatted("é".repeat(32)),
        "8:18 spec.postgresql.publication: must be a name of 1 to 63 bytes");
  }

  @Test
  void whatMeansTheSameIsEqual() {
    Object spec = Definitions.read(SOURCE).get(0).spec();
    String commented = SOURCE.replace("spec:", "# where\nspec:") + "  partitions: 4\n";
    assertEquals(spec, Definitions.read(commented).get(0).spec());
    assertNotEquals(spec, Definitions.read(SOURCE + "  partitions: 8\n").get(0).spec());
  }

  @Test
  void allProblemsOfAllDocumentsAreNamedAtOnce() {
    assertProblems(
        """
        apiVersion: v1
        kind: ChangeSource
        metadata: {name: Sakila}
        spec:
          mariadb: {address: localhost, user: byssus}
          mysql:
          tabels: [film]
        ---
        kind: sink
        spec: {anything: 1}
        ---
        a: [
        ---
        apiVersion: byssus/v1
        kind: Sink
        metadata:
          name: films
        spec:
          tables: [film, a.b]
          memory:
        """,
        "1:13 apiVersion: \"v1\" is not one of byssus/v1",
        "3:18 metadata.name: \"Sakila\" is not a name: a letter a-z, then up to 39"
            + " characters of a-z, 0-9 and -, not ending in -",
        "5:3 spec.tables: missing",
        "5:12 spec.mariadb.passwordFile: missing",
        "5:22 spec.mariadb.address: \"localhost\" is not an address such as 127.0.0.1:7400 or"
            + " db-1.example.org:7400",
        "6:3 spec.mysql.address: missing",
        "6:3 spec.mysql.user: missing",
        "6:3 spec.mysql.passwordFile: missing",
        "6:3 spec.mysql: only one of spec.dynamodb, spec.mariadb, spec.mysql, spec.namespace,"
            + " spec.postgresql may be set",
        "7:3 unknown setting spec.tabels; did you mean tables?",
        "9:1 apiVersion: missing",
        "9:1 metadata.name: missing",
        "9:7 kind: \"sink\" is not one of Aggregate, ChangeSource, Connector, KafkaSource,"
            + " MergeQueue, Segment, Session, Signal, Sink, Verification, View",
        "13:1 not YAML: expected the node content, but found '<stream end>'",
        "19:3 spec.from: missing: set 'from' to a change source, or to results such as"
            + " Segment/NAME",
        "19:12 spec.tables: \"film\" is not DATABASE.TABLE, such as shop.orders or shop.* (for"
            + " PostgreSQL, SCHEMA.TABLE; for DynamoDB, dynamodb.TABLE)",
        "20:3 unknown setting spec.memory");
  }

  @Test
  void aNameThatIsTooLongToBeServedIsRefused() {
    String table = "sakila." + "a".repeat(60);
    ConfigException refused =
        assertThrows(
            ConfigException.class, () -> Definitions.read(SINK + "  tables: [" + table + "]\n"));
    assertEquals(7, refused.problems().get(0).line(), refused::getMessage);
    assertEquals(
        1, Definitions.read(SINK + "    name: \"{table}\"\n  tables: [" + table + "]\n").size());
  }

  @Test
  void eachTableNeedsANameOfItsOwn() {
    assertProblems(
        SINK + "    name: mirror\n",
        "7:3 spec.namespaces: name must contain {table}, so that each table has its own name");
    assertEquals(1, Definitions.read(SINK + "    name: mirror\n  tables: [a.b]\n").size());
    assertProblems(
        SINK + "  tables: [a.t, b.t]\n",
        "7:3 spec.namespaces: a.t and b.t would both be served as films-t; add {database} to the"
            + " name so that the two differ");
  }

  @Test
  void aViewIsCarriedAsAWholeToWhatItIsNotYet() {
    String sink =
        """
        apiVersion: byssus/v1
        kind: Sink
        metadata: {name: search}
        spec:
          view: films
        """;
    String target = "  openSearch: {url: 'https://search:9200'}\n";
    CheckedDefinition read = Definitions.read(sink + target).get(0);
    assertEquals(List.of(new DefinitionName("View", "films")), read.inputs());
    var spec = (SinkSpec) read.spec();
    assertEquals(
        "search",
        ((OpenSearchSpec) spec.target())
            .index()
            .served("search", spec, new TableName("results", "films")));
    assertProblems(
        sink + "  from: shop\n" + target,
        "5:3 spec.view: only one of 'from' and 'view' may be set");
    assertProblems(
        sink + "  tables: [a.b]\n" + target,
        "6:3 spec.tables: is only allowed with 'from': a view is always written in full");
    assertProblems(
        sink, "5:3 spec.view: is already readable as a namespace; choose another target");
    assertProblems(
        sink + "  openSearch: {url: 'search:9200', user: ada}\n",
        "6:21 spec.openSearch.url: \"search:9200\" is not a URL such as"
            + " https://search.example.org:9200",
        "6:36 spec.openSearch.user: user and passwordFile must be set together");
  }

  @Test
  void aSinkWarnsOfATableThatItsSourceDoesNotCapture() {
    List<CheckedDefinition> read =
        Definitions.read(SOURCE + "---\n" + SINK + "  tables: [sakila.film, sakila.actor]\n");
    assertEquals(
        List.of("ChangeSource sakila does not capture sakila.actor"),
        SinkKind.KIND.warnings(
            (SinkSpec) read.get(1).spec(), Map.of(read.get(0).name(), read.get(0).spec())));
  }

  @Test
  void aVerificationWarnsOfATableThatItsSinkDoesNotCopy() {
    CheckedDefinition sink = Definitions.read(SINK + "  tables: [sakila.film]\n").get(0);
    var verification =
        new VerificationSpec(
            sink.name(), List.of("sakila.film", "sakila.actor"), Duration.ofDays(1), false);
    assertEquals(
        List.of("Sink films does not copy sakila.actor"),
        VerificationSpec.KIND.warnings(verification, Map.of(sink.name(), sink.spec())));
  }

  @Test
  void aNameIsDeclaredOnce() {
    assertProblems(
        SINK + "---\n" + SINK,
        "1:1 Sink films is declared more than once",
        "9:1 Sink films is declared more than once");
  }

  @Test
  void limitsAreNamedWithTheNextStep() {
    assertProblems("# nothing\n---\n", "1:1 contains no definition");
    assertProblems(
        (SINK + "---\n").repeat(101),
        "801:1 more than 100 YAML documents; split them into several files and apply each"
            + " separately");
    assertProblems(
        SINK + "#" + "x".repeat(262_144),
        "1:1 the document has 262238 bytes; the limit is 256 KiB");
    assertProblems(
        "#" + "x".repeat(1 << 20),
        "1:1 the YAML text has 1048577 bytes; the limit is 1 MiB, so split it into several files"
            + " and apply each separately");
  }

  @Test
  void peopleMayWriteAKindAsTheyLike() {
    for (String text : List.of("ChangeSource", "changesources", "change-source", "CS")) {
      assertEquals(Optional.of("ChangeSource"), DefinitionKinds.meant(text), text);
    }
    assertEquals(Optional.of("Sink"), DefinitionKinds.meant("sinks"));
    assertEquals(Optional.empty(), DefinitionKinds.meant("s"));
  }

  @Test
  void theSchemaOfAllKindsHoldsThatOfEach() {
    Map<String, Object> source = DefinitionSchema.of(ChangeSourceSpec.KIND);
    assertEquals(List.of("apiVersion", "kind", "metadata", "spec"), source.get("required"));
    List<?> alternatives = (List<?>) DefinitionSchema.ofAll().get("allOf");
    assertEquals(DefinitionKinds.byName().size(), alternatives.size());
  }

  private static void assertProblems(String yaml, String... expected) {
    ConfigException refused = assertThrows(ConfigException.class, () -> Definitions.read(yaml));
    List<String> found =
        refused.problems().stream().map(p -> p.line() + ":" + p.column() + " " + p.text()).toList();
    assertEquals(String.join("\n", expected), String.join("\n", found));
  }
}
