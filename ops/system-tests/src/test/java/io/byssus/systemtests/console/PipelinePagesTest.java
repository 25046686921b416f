package io.byssus.systemtests.console;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.ByssusClient;
import io.byssus.client.Key;
import io.byssus.cluster.NodeRole;
import io.byssus.mariadb.EmbeddedMariaDb;
import io.byssus.systemtests.OversizedRecords;
import io.byssus.systemtests.TestCluster;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.openqa.selenium.Keys;

/** The Pipelines pages, with a MariaDB. The last two tests kill the database and the replayer. */
@Tag("slow")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class PipelinePagesTest {
  private static final String HTML = "<img src=x onerror=alert(1)>";
  private static final String SOURCE_AND_SINK =
      """
      apiVersion: byssus/v1
      kind: ChangeSource
      metadata: {name: shop}
      spec:
        mariadb: {address: "127.0.0.1:%d", user: %s, passwordFile: shop}
        tables: [shop.*]
        maskColumns: [shop.cards.number]
        optionalColumns: [shop.cards.number]
        partitions: 1
      ---
      apiVersion: byssus/v1
      kind: Sink
      metadata: {name: mirror}
      spec: {from: shop, namespaces: {}}
      """;
  private static final String VIEW =
      """
      ---
      apiVersion: byssus/v1
      kind: View
      metadata: {name: %s}
      spec:
        from: shop
        partitions: 1
        table: shop.%s
        document:
          label: "%s"
      """;

  @RegisterExtension static final Browser BROWSER = new Browser();
  @AutoClose private static TestCluster cluster;
  @AutoClose private static EmbeddedMariaDb database;
  @AutoClose private static ByssusClient client;
  private static String pipelines;
  private static ReadConditions reads;

  @BeforeAll
  static void applyDefinitions() throws Exception {
    cluster =
        TestCluster.start(
            "pipeline-pages",
            2,
            config ->
                config
                    .withNodes(1, 2, 1)
                    .withEmbedded(
                        NodeRole.KAFKA,
                        NodeRole.CONTROL_PLANE,
                        NodeRole.SERVER,
                        NodeRole.DISPATCHER)
                    .withReplayers(1)
                    .withHttp());
    client = cluster.client().build();
    pipelines = cluster.processes().httpUrl("dispatcher-1") + "/#/pipelines";
    BROWSER.open(pipelines);
    BROWSER.awaitText(".empty", "No definitions", "byssus apply -f FILE");
    BROWSER.click("Merge queue");
    BROWSER.awaitText(".empty", "No merge queues", "byssus apply -f FILE");

    Files.writeString(
        cluster.directory().resolve("secrets/shop"), EmbeddedMariaDb.CAPTURE_PASSWORD);
    database = EmbeddedMariaDb.start(cluster.directory().resolve("mariadb"));
    database.execute(
        "CREATE DATABASE shop",
        "CREATE TABLE shop.orders (id INT PRIMARY KEY, note TEXT)",
        "CREATE TABLE shop.files (id BIGINT, name VARCHAR(50), body LONGTEXT, PRIMARY KEY (id,"
            + " name))",
        "INSERT INTO shop.orders VALUES (1, 'first'), (2, 'second')");
    client
        .definitions()
        .apply(
            SOURCE_AND_SINK.formatted(database.port(), EmbeddedMariaDb.CAPTURE_USER)
                + VIEW.formatted("notes", "orders", "row.note"));
    BROWSER.open(pipelines);
    BROWSER.awaitCount(".node.ok", 3);
    reads = new ReadConditions(BROWSER, client, database, pipelines);
  }

  @Test
  @Order(1)
  void theGraphShowsTablesBetweenDefinitionsAndTheirRates() {
    BROWSER.open(pipelines);
    BROWSER.awaitText(".node", "ChangeSource · mariadb", "shop", "Serving");
    BROWSER.await(
        () -> {
          // Repeated, because a change counts towards the rate for only 10 s.
          database.execute("UPDATE shop.orders SET note = UUID() WHERE id = 2");
          String orders = BROWSER.texts(".node[title^='Table shop.orders']").toString();
          assertTrue(orders.matches("(?s).*\\s(?!0 )[\\d.]+ records/s.*"), orders);
        });
    BROWSER.screenshot("pipelines");

    BROWSER.type("Filter by name or kind", "notes");
    BROWSER.awaitCount(".node", 3);
    // The focus passes four buttons, and then follows the data: source, table, view.
    BROWSER.press(Keys.TAB.toString().repeat(7), Keys.ENTER);
    BROWSER.awaitText(".page-title", "notes", "View", "Serving");
    BROWSER.awaitText("[aria-label=Parts] tr", "documents", "replayer-1", "Running");

    BROWSER.click("Pause");
    BROWSER.click("dialog", "Pause");
    BROWSER.awaitText(".page-title", "notes", "Paused");
    BROWSER.awaitText("[aria-label=Parts] tr", "documents", "Paused", "DEFINITION_PAUSED");
    BROWSER.screenshot("definition-paused");
    BROWSER.click("Resume");
    BROWSER.click("dialog", "Resume");
    BROWSER.awaitText("[aria-label=Parts] tr", "documents", "replayer-1", "Running");
  }

  @Test
  @Order(2)
  void aChangedViewIsComparedRolledBackAndVerified() {
    int first = client.definitions().get("View", "notes").serving().orElseThrow().number();
    BROWSER.open(pipelines + "/View/notes?tab=generations");
    BROWSER.awaitText(".empty", "No other generation", "byssus apply -f FILE");
    client.definitions().apply(VIEW.formatted("notes", "orders", "'" + HTML + "'"));
    BROWSER.awaitText("del", "label: \"row.note\"");
    BROWSER.awaitText("ins", HTML);
    BROWSER.awaitText("header", "1 line added, 1 removed");
    BROWSER.awaitText("[aria-label=Generations] tr", "Kept");
    BROWSER.screenshot("definition-generations");
    BROWSER.click("YAML");
    BROWSER.awaitText("pre", "kind: View", HTML);

    BROWSER.click("Roll back");
    BROWSER.awaitText("dialog", "Roll View notes back to generation " + first + "?");
    BROWSER.click("dialog", "Roll back");
    BROWSER.awaitText("pre", "row.note");
    BROWSER.await(
        () ->
            assertEquals(
                "{\"label\":\"first\"}",
                client.namespace("notes").get(Key.of("1")).orElseThrow().valueUtf8()));

    BROWSER.click("Verification");
    BROWSER.awaitText(".empty", "No verification", "byssus views verify notes");
    verify(false);
    BROWSER.awaitText("tbody tr", "No differences remain", "2 documents");
  }

  @Test
  @Order(3)
  void aVerificationFindsAndRepairsARowThatChangedWithoutALogEntry() {
    database.execute("SET sql_log_bin = 0", "UPDATE shop.orders SET note = 'lost' WHERE id = 1");
    BROWSER.open(pipelines + "/Sink/mirror?tab=verification");
    verify(false);
    BROWSER.awaitText("tbody tr", "1 difference", "2 rows");
    BROWSER.awaitText("pre", "shop.orders");
    BROWSER.screenshot("definition-verification");
    verify(true);
    BROWSER.awaitText("tbody tr:first-child", "No differences remain", "repair: true");
  }

  private static void verify(boolean repair) {
    BROWSER.click("Verify");
    if (repair) {
      BROWSER.click("dialog", "repair");
    }
    BROWSER.click("dialog", "Verify");
  }

  @Test
  @Order(4)
  void aDeadLetterKeepsItsKeyAndIsReplayed() throws Exception {
    BROWSER.open(pipelines + "/Sink/mirror?tab=dead-letters");
    BROWSER.awaitText(".empty", "No dead letters");
    OversizedRecords.write(
        cluster.kafka(),
        "test.changes.shop.1.shop.files",
        "{\"id\":\"9007199254740993\",\"name\":\"" + HTML + "\"}");
    BROWSER.awaitText("tbody tr", "shop.files", "9007199254740993", HTML);
    BROWSER.awaitCount("main img", 0);
    BROWSER.screenshot("definition-dead-letters");
    BROWSER.click("Open");
    BROWSER.awaitText("[aria-label=Value]", "too_large");
    BROWSER.screenshot("definition-dead-letter");
    BROWSER.click("Back to the list");

    database.execute("INSERT INTO shop.files VALUES (9007199254740993, '" + HTML + "', 'small')");
    BROWSER.click("Replay");
    BROWSER.click("dialog", "Replay");
    BROWSER.awaitText(".empty", "No dead letters");
  }

  @Test
  @Order(5)
  void aSilentInputRaisesAnAlertWithoutARebuildAndABusyNamespaceIsOneClickAway() {
    int serving = client.definitions().get("View", "notes").serving().orElseThrow().number();
    String view = VIEW.formatted("notes", "orders", "row.note");
    client.definitions().apply(view + "alerts: {maxSilence: 15s}");
    BROWSER.open(pipelines.replace("pipelines", "cluster"));
    BROWSER.awaitText(".health", "View notes exceeds a limit", "maxSilence is 15 s");
    assertTrue(
        client
            .definitions()
            .get("View", "notes")
            .serving()
            .orElseThrow()
            .parts()
            .toString()
            .contains("maxSilence is 15 s"));
    IntStream.range(0, 300).forEach(i -> client.namespace("notes").get(Key.of(HTML)));
    BROWSER.click("[aria-label='Busiest namespaces']", "notes");
    BROWSER.awaitText("[aria-label='Hottest keys'] tr", HTML);
    BROWSER.awaitText(".page-header", "Written by", "Alert");
    BROWSER.awaitCount(".chart canvas", 2);
    BROWSER.screenshot("namespace-traffic");
    client.definitions().apply(view);
    assertEquals(serving, client.definitions().get("View", "notes").generations().get(0).number());
  }

  @Test
  @Order(6)
  @Tag("random")
  void wrongValuesInRedisInASearchIndexAndInAViewAreRepaired() throws Exception {
    new PlantedValues(client, database, cluster.directory()).assertRepaired();
  }

  @Test
  @Order(7)
  void everyReadShowsAPauseUntilItsResultIsCurrentAndErrorValuesAreErrors() {
    reads.assertPauseAndErrorValuesShown();
  }

  @Test
  @Order(8)
  void aRenamedColumnIsAProblemOnEveryPage() {
    reads.assertRenamedColumnShown();
  }

  @Test
  @Order(9)
  void theCauseOfAStaleViewIsOneClickAway() {
    BROWSER.open(pipelines);
    database.execute("CREATE TABLE shop.`<img src=x>` (note TEXT)");
    BROWSER.awaitText(".notice", "ChangeSource shop", "<img src=x>", "primary key");
    BROWSER.awaitCount("main img", 0);
    // The view does not read the failing table.
    BROWSER.awaitText(".node", "notes", "Serving");

    String overview = pipelines.replace("pipelines", "cluster");
    BROWSER.open(overview);
    BROWSER.awaitText(".health", "The cluster is healthy");
    database.execute(
        "CREATE TABLE shop.cards (id INT PRIMARY KEY, number TEXT)",
        "ALTER TABLE shop.cards RENAME COLUMN number TO pan");
    BROWSER.awaitText(".health", "at risk", "ChangeSource shop withholds a table; shop.cards");
    database.execute("DROP TABLE shop.cards");
    BROWSER.awaitText(".health", "The cluster is healthy");

    BROWSER.open(pipelines);
    database.close();
    BROWSER.awaitText(".node", "notes", "Stale");
    BROWSER.screenshot("pipelines-stale");
    BROWSER.click("Problems");
    BROWSER.click("Table");
    BROWSER.click("tbody", "notes");
    BROWSER.awaitText(".notice", "Stale because of ChangeSource shop", "database");
    BROWSER.screenshot("definition-stale");
    reads.awaitRead("notes", ".condition .notice", "Behind", "shop");
    BROWSER.awaitText(".page-header", "View notes", "Stale");
    BROWSER.open(overview);
    BROWSER.awaitText(".health", "at risk", "ChangeSource shop is failing", "database");
    client.status().health().findings().forEach(System.out::println);
  }

  @Test
  @Order(10)
  void twoHundredDefinitionsWithoutAReplayerDoNotBlockThePage() {
    cluster.processes().process("replayer-1").kill();
    // One call applies at most 100 documents.
    for (IntStream numbers : List.of(IntStream.range(0, 100), IntStream.range(100, 195))) {
      String yaml =
          numbers
              .mapToObj(i -> VIEW.formatted("view-" + i, "table" + i % 40, "row.note"))
              .collect(joining());
      client.definitions().apply(yaml);
    }
    BROWSER.open(pipelines);
    BROWSER.awaitCount(".node:not(.endpoint)", 200);
    BROWSER.awaitText(".node", "41 tables");
    BROWSER.awaitText(".notice", "ChangeSource shop: not running", "199 other definitions");
    BROWSER.screenshot("pipelines-200");

    // A stall of the machine delays one attempt, but slow code delays all of them.
    int millis = redrawMillis();
    for (int attempt = 1; attempt < 5 && millis >= 2000; attempt++) {
      millis = redrawMillis();
    }
    assertTrue(millis < 2000, millis + " ms");
  }

  /** Sets a filter, and measures the time to draw all nodes again when it is cleared. */
  private static int redrawMillis() {
    BROWSER.type("Filter by name or kind", "table39");
    BROWSER.awaitText("header", "5 of 200 definitions");
    Number millis =
        (Number)
            BROWSER.script(
                """
                const start = performance.now();
                const field = document.querySelector('input[type=search]');
                field.value = '';
                field.dispatchEvent(new Event('input'));
                return new Promise((done) =>
                    requestAnimationFrame(() => setTimeout(() => done(performance.now() - start))));
                """);
    assertEquals(200, BROWSER.texts(".node:not(.endpoint)").size());
    System.out.println("Drew 200 definitions in " + millis.intValue() + " ms");
    return millis.intValue();
  }
}
