package io.byssus.systemtests.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.client.ByssusClient;
import io.byssus.cluster.NodeRole;
import io.byssus.mariadb.EmbeddedMariaDb;
import io.byssus.systemtests.TestCluster;
import java.nio.file.Files;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.openqa.selenium.Keys;

/** A mistake in a view is found and corrected in the console's editor. */
@Tag("slow")
final class EditorTest {
  private static final String HTML = "<b id=injected>Ada</b>";
  private static final String SOURCE =
      """
      {apiVersion: byssus/v1, kind: ChangeSource, metadata: {name: desk}, spec: {tables: [desk.*],
        mariadb: {address: "127.0.0.1:%d", user: %s, passwordFile: desk}}}
      """;
  private static final String VIEW =
      """
      apiVersion: byssus/v1
      kind: View
      metadata: {name: tickets}
      spec:
        from: desk
        table: desk.tickets
        joins:
          - {name: owner, one: desk.agents, by: agent_id}
        document:
          title: row.title
          owner: row.owner.name
      """;

  @RegisterExtension static final Browser BROWSER = new Browser();

  @Test
  void aViewIsCheckedTriedAndApplied() throws Exception {
    TestCluster.with(
        "editor",
        1,
        config ->
            config.withNodes(1, 1, 1).withEmbedded(NodeRole.values()).withReplayers(1).withHttp(),
        this::run);
  }

  private void run(TestCluster cluster) throws Exception {
    Files.writeString(
        cluster.directory().resolve("secrets/desk"), EmbeddedMariaDb.CAPTURE_PASSWORD);
    String console = cluster.processes().httpUrl("dispatcher-1") + "/#";
    try (var database = EmbeddedMariaDb.start(cluster.directory().resolve("mariadb"));
        ByssusClient client = cluster.client().build()) {
      database.execute(
          "CREATE DATABASE desk",
          "CREATE TABLE desk.agents (id INT PRIMARY KEY) SELECT 1 AS id, '" + HTML + "' AS name",
          "CREATE TABLE desk.tickets (id INT PRIMARY KEY) SELECT seq AS id, CONCAT('Ticket ', seq)"
              + " AS title, 1 AS agent_id FROM desk.seq_1_to_9");
      client.definitions().apply(SOURCE.formatted(database.port(), EmbeddedMariaDb.CAPTURE_USER));
      BROWSER.allowFailure("ApplyDefinitions");
      BROWSER.open(console + "/pipelines");
      BROWSER.click("New definition");
      BROWSER.type("YAML", VIEW.replace("joins:", "jions:"));
      BROWSER.awaitText(".notice", "Line 7", "did you mean joins?");
      BROWSER.type("YAML", VIEW.replace("owner.name", "owner.nmae"));
      BROWSER.awaitText(".notice", "Line 11", "desk.agents has no column nmae; did you mean name?");
      BROWSER.awaitText(".editor-lines .marked", "11");
      BROWSER.screenshot("editor-mistake");

      BROWSER.type("YAML", VIEW);
      BROWSER.awaitText(".notice", "No problems", "View tickets is created");
      BROWSER.type("Key", "7", Keys.ENTER);
      BROWSER.awaitText("pre", "Ticket 7", HTML);
      BROWSER.awaitCount("#injected", 0);
      BROWSER.screenshot("editor-corrected");
      assertEquals(1, client.definitions().list().size());
      BROWSER.click("Apply");
      BROWSER.click("dialog", "Apply");
      BROWSER.awaitText(".badge", "Serving");

      BROWSER.click("Edit");
      BROWSER.awaitText(".notice", "View tickets is unchanged");
      client.definitions().apply(VIEW.replace("title: row", "subject: row"));
      BROWSER.click("Apply");
      BROWSER.click("dialog", "Apply");
      BROWSER.awaitText("dialog", "was changed meanwhile");

      client.definitions().pause("ChangeSource", "desk");
      BROWSER.open(console + "/cluster");
      BROWSER.awaitText("tr", "tickets", "ChangeSource desk: The definition was paused");
      BROWSER.screenshot("first-page");
      // The page would keep polling the cluster while it stops.
      BROWSER.open("about:blank");
    }
  }
}
