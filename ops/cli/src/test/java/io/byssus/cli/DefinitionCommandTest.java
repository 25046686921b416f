package io.byssus.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.proto.admin.v1.GetBackupStatusResponse;
import io.byssus.proto.admin.v1.RebuildDefinitionsResponse;
import io.byssus.proto.definitions.v1.GenerationProblemKind;
import io.byssus.proto.definitions.v1.PartStatus;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code byssus apply} and its companions, from files to what the cluster is asked. */
@Tag("integration")
class DefinitionCommandTest {
  static final String SHOP =
      """
      apiVersion: byssus/v1
      kind: ChangeSource
      metadata:
        name: shop
      spec:
        mariadb: {address: "db:3306", user: byssus, passwordFile: shop}
        tables: [shop.orders]
      """;

  static final String ORDERS =
      """
      apiVersion: byssus/v1
      kind: Sink
      metadata:
        name: orders
      spec:
        from: shop
      """;

  @TempDir Path folder;
  private final CommandRun command = new CommandRun();
  private ScriptedDispatcher dispatcher;
  private Path shop;

  @BeforeEach
  void start() throws IOException {
    dispatcher = new ScriptedDispatcher();
    shop = Files.writeString(folder.resolve("shop.yaml"), SHOP + "---\n" + ORDERS);
  }

  @AfterEach
  void stop() {
    dispatcher.close();
  }

  private void run(int exit, String words) {
    command.expect(exit, dispatcher.address(), words.split(" "));
  }

  @Test
  void filesAreAppliedAndWhatBecameOfThemIsSaid() throws IOException {
    run(0, "apply --dry-run -f " + shop);
    assertEquals(
        "ChangeSource shop would be created\nSink orders would be created\n", command.text());
    run(0, "apply -f " + folder);
    assertEquals("ChangeSource shop is created\nSink orders is created\n", command.text());
    run(0, "get changesource shop");
    assertEquals(
        "KIND          NAME  GENERATION  STATE    APPLIED\n"
            + "ChangeSource  shop           1  SERVING  2023-11-14T22:13:20Z\n",
        command.text());
    Files.writeString(shop, SHOP + "  partitions: 8\n---\n" + ORDERS);
    run(0, "apply --json -f " + shop);
    assertEquals("CHANGED", command.json().get(0).get("change").asText());
    assertEquals("UNCHANGED", command.json().get(1).get("change").asText());
  }

  @Test
  void problemsAreNamedByFileLineAndColumn() throws IOException {
    Path wrong = Files.writeString(folder.resolve("wrong.yaml"), "\r\n" + ORDERS + "  form: x\r\n");
    command.input(SHOP.replace("shop\n", "Shop\n").getBytes(StandardCharsets.UTF_8));
    run(2, "apply -f " + shop + " -f " + wrong + " -f -");
    assertTrue(
        command
            .errors()
            .startsWith(
                shop
                    + ":9:1: Sink orders is declared more than once\n"
                    + wrong
                    + ":2:1: Sink orders"),
        command::errors);
    assertTrue(
        command
            .errors()
            .contains("\n" + wrong + ":8:3: unknown setting spec.form; did you mean from?"),
        command::errors);
    assertTrue(command.errors().contains("\n<stdin>:4:9: metadata.name: "), command::errors);
    run(2, "apply --json -f " + wrong);
    assertEquals("INVALID_REQUEST", command.jsonError().get("error").get("code").asText());
  }

  @Test
  @Tag("slow")
  void filesAreReadInTheEncodingInWhichTheyWereSaved() throws IOException {
    Files.write(shop, ("\uFEFF" + SHOP).getBytes(StandardCharsets.UTF_16LE));
    run(0, "apply -f " + shop);
    Files.write(shop, ("# größe\n" + SHOP).getBytes(StandardCharsets.ISO_8859_1));
    run(2, "apply -f " + shop);
    assertEquals(shop + ":1:5: is not valid UTF-8; save the file as UTF-8\n", command.errors());
    run(2, "apply -f " + folder.resolve("none.yaml"));
    assertTrue(command.errors().startsWith("byssus: there is no file "), command::errors);
  }

  @Test
  void aStoppedDefinitionIsNotShownAsServing() throws IOException {
    run(0, "apply --wait -f " + shop);
    dispatcher.definitions.stop("Sink orders", "it waits for a replayer");
    for (String line : List.of("get sink", "describe sink orders")) {
      run(0, line);
      assertTrue(command.text().contains("STOPPED"), command::text);
      assertFalse(command.text().contains("SERVING"), command::text);
    }
    assertTrue(command.text().contains("  stopped: it waits for a replayer"), command::text);
    run(0, "describe --json sink orders");
    assertEquals("it waits for a replayer", command.json().at("/generations/0/stopped").asText());
    run(0, "apply --wait -f " + shop);
    assertTrue(command.errors().contains("Sink orders is stopped"), command::errors);
  }

  @Test
  void aFailingDefinitionIsMarked() throws IOException {
    run(0, "apply --wait -f " + shop);
    dispatcher.definitions.report("Sink orders", GenerationProblemKind.FAILING, "redis: refused");
    dispatcher.definitions.report("ChangeSource shop", GenerationProblemKind.LAGGING, "12 s");
    run(0, "get");
    assertTrue(
        command.text().matches("(?s).*shop +1  SERVING  .*orders +2  SERVING \\(failing\\).*"),
        command::text);
    run(0, "describe --json sink orders");
    assertEquals("SERVING", command.json().at("/generations/0/state").asText());
    assertEquals("redis: refused", command.json().at("/generations/0/failing").asText());

    Files.writeString(shop, ORDERS + "  tables: [shop.orders]\n");
    run(0, "apply -f " + shop);
    run(0, "get sink");
    assertTrue(command.text().contains("BUILDING, failing generation 2 serves"), command::text);
  }

  @Test
  void aDrillRefusesANamedPostgresSourceAndARebuildBeforeATakeOverWarnsOfItsSlot()
      throws IOException {
    String postgres = SHOP.replace("mariadb: {", "postgresql: {database: works, ");
    Files.writeString(shop, postgres.replace("name: shop", "name: pg") + "---\n" + SHOP);
    run(0, "apply --wait -f " + shop);
    dispatcher.definitions.freeze();
    var source =
        RebuildDefinitionsResponse.newBuilder().addDefinitions("ChangeSource/shop").build();
    var both = source.toBuilder().addDefinitions("ChangeSource/pg").build();
    var status = GetBackupStatusResponse.newBuilder();

    run(6, "admin rebuild-definitions --drill cs/pg");
    assertTrue(command.errors().contains("ChangeSource pg stays frozen"), command::errors);
    dispatcher.backups.responses.addAll(List.of(source, source));
    run(6, "admin rebuild-definitions --no-wait --drill cs/pg cs/shop");
    run(0, "admin rebuild-definitions --no-wait --drill");

    dispatcher.backups.responses.addAll(List.of(status.build(), both));
    run(0, "admin rebuild-definitions --no-wait");
    assertEquals("", command.errors());
    status.addFindingsBuilder().setKind("not-taken-over");
    dispatcher.backups.responses.addAll(List.of(status.build(), source, status.build(), both));
    run(0, "admin rebuild-definitions --no-wait cs/shop");
    assertEquals("", command.errors());
    run(0, "admin rebuild-definitions --no-wait");
    assertEquals(1, command.errors().lines().count(), command::errors);
    assertTrue(command.errors().contains("in the database db:3306/works"), command::errors);
    assertTrue(command.errors().contains("'byssus delete ChangeSource pg'"), command::errors);
  }

  @Test
  void aFrozenDefinitionIsMarkedAndNotWaitedFor() throws IOException {
    run(0, "apply --wait -f " + shop);
    dispatcher.definitions.freeze();
    run(0, "get");
    assertTrue(command.text().contains("SERVING (frozen)"), command::text);
    assertTrue(command.errors().contains("'byssus admin rebuild-definitions'"), command::errors);
    assertTrue(command.errors().contains("with --drill"), command::errors);
    run(0, "describe sink orders");
    assertTrue(command.text().endsWith("to build a new generation.\n"), command::text);
    run(0, "describe --json sink orders");
    assertTrue(command.json().get("generations").get(0).get("frozen").asBoolean());

    run(0, "apply --wait -f " + shop);
    Files.writeString(shop, SHOP + "  partitions: 8\n");
    run(6, "apply --wait -f " + shop);
    assertTrue(command.errors().startsWith("ChangeSource shop is frozen"), command::errors);
  }

  @Test
  void inputsAndReadersAreDescribed() throws IOException {
    run(0, "apply --wait -f " + shop);
    run(0, "describe sink orders");
    assertTrue(command.text().contains("\nreads:   ChangeSource/shop\n"), command::text);
    run(0, "describe changesource shop");
    assertTrue(command.text().contains("\nread by: Sink/orders\n"), command::text);
    run(0, "describe --json changesource shop");
    assertEquals("Sink/orders", command.json().at("/read_by/0").asText());
  }

  @Test
  void aKeptPartitionIsDescribedAndIsNoDifference() throws IOException {
    Files.writeString(shop, SHOP + "  partitions: 1\n");
    run(0, "apply -f " + shop);
    run(0, "describe ChangeSource shop");
    assertTrue(command.text().contains("\npartitions: 1\n"), command.text());
    Files.writeString(shop, SHOP.replace("shop.orders", "shop.items"));
    run(1, "diff -f " + shop);
    assertTrue(command.text().contains("\n   partitions: 1"), command.text());
  }

  @Test
  void aDifferenceIsShownLineByLine() throws IOException {
    run(1, "diff -f " + shop);
    assertTrue(command.text().startsWith("--- /dev/null\n+++ ChangeSource shop, " + shop));
    run(0, "apply -f " + shop);
    run(0, "diff -f " + shop);
    assertEquals("", command.text());
    Files.writeString(shop, SHOP.replace("user: byssus", "user: ada"));
    run(1, "diff -f " + shop);
    assertEquals(
        List.of(
            "--- ChangeSource shop, generation 1",
            "+++ ChangeSource shop, " + shop,
            "@@ -3,5 +3,5 @@",
            " metadata:",
            "   name: shop",
            " spec:",
            "-  mariadb: {address: \"db:3306\", user: byssus, passwordFile: shop}",
            "+  mariadb: {address: \"db:3306\", user: ada, passwordFile: shop}",
            "   tables: [shop.orders]"),
        command.text().lines().toList());
  }

  @Test
  void aDescriptionShowsWhatRunsAndWhatIsWrong() throws IOException {
    run(0, "apply --wait -f " + shop);
    Files.writeString(shop, SHOP + "  partitions: 8\n");
    run(0, "apply -f " + shop);
    dispatcher.definitions.reports.add(
        PartStatus.newBuilder()
            .setPart("capture")
            .setError("access denied")
            .setRole(PartStatus.Role.CAPTURE)
            .setState(PartStatus.State.FAILING)
            .setReason(PartStatus.Reason.TASK_FAILED)
            .addWarnings("beware")
            .build());
    run(0, "describe cs shop");
    for (String line :
        List.of(
            "         3  BUILDING  2023-11-14T22:13:20Z",
            "         3  capture  replayer-1  stopped        0    0",
            "  capture on replayer-1: access denied [TASK_FAILED]",
            "  beware",
            "+  partitions: 8")) {
      assertTrue(command.text().lines().anyMatch(line::equals), command::text);
    }
    run(3, "describe sink unknown");
  }

  @Test
  @Tag("slow")
  void aChangeCanBeRolledBackAndADefinitionDeleted() throws IOException {
    run(0, "apply --wait -f " + shop);
    Files.writeString(shop, SHOP + "  partitions: 8\n---\n" + ORDERS);
    run(0, "apply --wait -f " + shop);
    run(0, "rollback changesources shop");
    assertEquals("ChangeSource shop is rolled back to generation 1\n", command.text());
    run(0, "get cs shop -o yaml");
    assertEquals("---\n" + SHOP, command.text());
    run(0, "delete sink orders");
    run(3, "delete -f " + shop);
    assertEquals("ChangeSource shop is deleted\n", command.text());
    run(0, "get");
    assertEquals("no definitions\n", command.errors());
  }

  @Test
  void wrongUsageIsExplained() {
    run(2, "apply");
    run(2, "delete sink");
    run(2, "get t k");
    assertTrue(
        command.errors().contains("the kinds are Aggregate, ChangeSource, Connector"),
        command::errors);
  }

  @Test
  void theSchemaIsPrintedWithoutACluster() throws IOException {
    assertEquals(0, command.execute(List.of("schema", "sink")));
    assertEquals("Byssus Sink", command.json().get("title").asText());
    assertEquals(0, command.execute(List.of("schema")));
    assertTrue(command.json().get("allOf").size() >= 2);
  }
}
