package io.byssus.cli;

import static io.byssus.cli.DefinitionCommandTest.ORDERS;
import static io.byssus.cli.DefinitionCommandTest.SHOP;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.model.ErrorCode;
import io.byssus.proto.definitions.v1.PartStatus;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code byssus apply --wait} prints, and when it ends. */
@Tag("integration")
class ApplyWaitTest {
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
  void waitingSaysWhatForUntilAllOfItServes() {
    dispatcher.definitions.reports.add(
        PartStatus.newBuilder()
            .setPart("capture")
            .setProgress("snapshot of shop.orders")
            .addWarnings("shop.log has no primary key")
            .build());
    run(0, "apply --wait -f " + shop);
    assertEquals(
        List.of(
            "warning: ChangeSource shop: shop.log has no primary key",
            "waiting for ChangeSource shop and 1 more: snapshot of shop.orders",
            "ChangeSource shop serves",
            "Sink orders serves"),
        command.errors().lines().toList());
    dispatcher.definitions.reports.addAll(
        List.of(PartStatus.getDefaultInstance(), PartStatus.getDefaultInstance()));
    command.input((ORDERS + "  tables: [shop.a]\n").getBytes(StandardCharsets.UTF_8));
    run(4, "apply --wait 1ms -f -");
    assertTrue(command.errors().contains("Sink orders is not serving yet"), command::errors);
  }

  @Test
  void waitingEndsWhenNewConnectionSettingsAreInUse() throws IOException {
    run(0, "apply --wait -f " + shop);
    Files.writeString(shop, SHOP.replace("user: byssus", "user: ada") + "---\n" + ORDERS);
    dispatcher.definitions.reconnectingCalls = 3;
    run(0, "apply --dry-run -f " + shop);
    assertTrue(command.text().contains("shop would be changed without a rebuild"), command::text);
    run(4, "apply --wait 1ms -f " + shop);
    assertTrue(command.errors().contains("waits for new connection settings"), command::errors);
    run(0, "apply --wait -f " + shop);
    assertEquals(0, dispatcher.definitions.reconnectingCalls);
    assertTrue(command.errors().endsWith("shop serves\nSink orders serves\n"), command::errors);
  }

  @Test
  void waitingFollowsTheRebuildFromAnotherDatabase() throws IOException {
    run(0, "apply --wait -f " + shop);
    Files.writeString(shop, SHOP.replace("db:3306", "other:3306") + "---\n" + ORDERS);
    dispatcher.definitions.reconnectingCalls = 2;
    dispatcher.definitions.otherDatabase = true;
    run(0, "apply --wait -f " + shop);
    assertEquals(
        List.of(
            "waiting for ChangeSource shop and 1 more: connecting",
            "ChangeSource shop is rebuilt, because capture cannot continue in the database at its"
                + " address",
            "ChangeSource shop serves, generation 3",
            "Sink orders serves, generation 4"),
        command.errors().lines().toList());
  }

  @Test
  void waitingOutlastsAnUnavailableStatus() {
    // Has the exit code of a timeout, but the SDK does not retry it until the deadline of the call.
    dispatcher.definitions.failures.add(ErrorCode.REPLICA_HALTED);
    run(0, "apply --wait -f " + shop);
    assertTrue(command.errors().startsWith("warning: failed to get the status"), command::errors);
    dispatcher.definitions.failures.add(ErrorCode.PERMISSION_DENIED);
    run(9, "apply --wait -f " + shop);
    dispatcher.definitions.failures.addAll(Collections.nCopies(1_000, ErrorCode.REPLICA_HALTED));
    run(4, "apply --wait 1ms -f " + shop);
    assertTrue(command.errors().contains("--wait has timed out"), command::errors);
  }

  @Test
  void waitingPrintsTheErrorsOfAGenerationThatServes() {
    dispatcher.definitions.servingReport =
        PartStatus.newBuilder().setPart("shop.log").setError("it has no primary key").build();
    run(0, "apply --wait -f " + shop);
    assertEquals(
        "warning: ChangeSource shop has errors, which 'byssus describe ChangeSource shop' lists:"
            + " shop.log on replayer-1: it has no primary key",
        command.errors().lines().findFirst().orElseThrow());
  }

  @Test
  void waitingIncludesTheHandoverOfAWebhook() {
    var part = PartStatus.newBuilder().setRole(PartStatus.Role.SHARE);
    dispatcher.definitions.servingReport =
        part.setReason(PartStatus.Reason.AWAITING_HANDOVER).build();
    run(4, "apply --wait 1ms -f " + shop);
    assertTrue(command.errors().contains("shop waits for its handover"), command::errors);
  }

  @Test
  void aTerminalKeepsProblemsAndWarningsButNoProgress() {
    var starting =
        PartStatus.newBuilder()
            .setPart("capture")
            .setError("it has not started yet")
            .setReason(PartStatus.Reason.NOT_STARTED);
    dispatcher.definitions.reports.add(starting.build());
    dispatcher.definitions.reports.add(starting.clone().clearReason().setError("refused").build());
    dispatcher.definitions.servingReport = starting.build();
    command.errorsToTerminal();
    run(0, "apply --wait -f " + shop);
    assertTrue(command.errors().contains("1 more: it has not started yet"), command::errors);
    assertEquals(
        "waiting for ChangeSource shop: capture on replayer-1: refused\n"
            + "ChangeSource shop serves\nSink orders serves\n",
        command.errors().replaceAll("(?m)^[^\n]*\r\033\\[K", ""));
  }
}
