package io.byssus.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.cli.core.ExitCodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class SignalsCommandTest {
  private static final List<String> EVENTS =
      IntStream.range(0, 2_500).mapToObj(n -> "{\"n\":" + n + "}").toList();

  @TempDir Path folder;
  private final CommandRun command = new CommandRun();
  private ScriptedDispatcher dispatcher;

  @BeforeEach
  void start() throws IOException {
    dispatcher = new ScriptedDispatcher();
  }

  @AfterEach
  void stop() {
    dispatcher.close();
  }

  private void expect(int exit, String... words) {
    command.expect(exit, dispatcher.address(), words);
  }

  private void assertError(String expected) {
    assertTrue(command.errors().contains(expected), command::errors);
  }

  @Test
  void aFileThatIsCorrectedAndSentAgainStoresEachEventOnce() throws IOException {
    Path file = Files.writeString(folder.resolve("e"), String.join("\n", EVENTS) + "\n{\"n\":");
    expect(ExitCodes.USAGE, "signals", "send", "t", file.toString());
    assertError("line 2501 cannot be read");
    assertError("(0 events before it are stored)");

    Files.write(file, EVENTS);
    expect(ExitCodes.OK, "signals", "send", "t", file.toString());
    assertEquals("2500 events are stored", command.text().strip());
    assertEquals(EVENTS, dispatcher.signals.events);
  }

  @Test
  void aFailedSendReportsHowManyEventsAreStored() throws IOException {
    dispatcher.signals.maxEvents = 2_000;
    Path file = Files.write(folder.resolve("e"), EVENTS);
    expect(ExitCodes.FAILED, "signals", "send", "t", file.toString());
    assertError("the first 2000 events are stored, and the next 500 may or may not be stored");
  }

  @Test
  void forgetWaitsForTheValuesOfAUserAndNamesAggregatesWithOtherKeys() throws IOException {
    String aggregate =
        "---\n{apiVersion: byssus/v1, kind: Aggregate, metadata: {name: %s},"
            + " spec: {topic: t, over: [1h], by: event.%s}}\n";
    String yaml = aggregate.formatted("own", "user") + aggregate.formatted("listed", "listing");
    Path file = Files.writeString(folder.resolve("a"), yaml);
    expect(ExitCodes.OK, "apply", "-f", file.toString(), "--wait", "1m");

    dispatcher.signals.count = 1;
    expect(ExitCodes.UNAVAILABLE, "signals", "forget", "ada", "--wait", "10ms");
    assertError("can still be read from own.");
    dispatcher.signals.hasLaterItem = true;
    expect(ExitCodes.OK, "signals", "forget", "ada");
    dispatcher.signals.hasLaterItem = false;
    dispatcher.signals.count = 0;
    expect(ExitCodes.OK, "signals", "forget", "ada");
    assertError("not waiting for Aggregate listed");
  }

  @Test
  void aTruncatedListOfMembersIsMarked() {
    dispatcher.signals.members = 100;
    expect(ExitCodes.OK, "signals", "members", "fans", "--json");
    assertEquals("", command.errors());

    dispatcher.signals.members = 101;
    expect(ExitCodes.OK, "signals", "members", "fans");
    assertError("there are more than 100 members; --limit 0 lists all");
    expect(ExitCodes.OK, "signals", "members", "fans", "--limit", "0");
    assertEquals(1 + 101, command.text().lines().count());
    assertEquals("", command.errors());
  }

  @Test
  void aSessionIsPrintedWithItsStart() {
    expect(ExitCodes.OK, "signals", "session", "visits", "ada");
    assertEquals("{\"start\":\"1970-01-01T00:00:00Z\",\"count\":1}", command.text().strip());
  }

  @Test
  void currentMembersAreNotListedForAnEarlierTime() {
    expect(ExitCodes.USAGE, "signals", "members", "fans", "--at", "30d");
    assertError("--at needs a USER");
  }

  @Test
  void aTestPrintsTheWarningsOfApply() throws IOException {
    Path definition =
        Files.writeString(
            folder.resolve("s.yaml"),
            "{apiVersion: byssus/v1, kind: Session, metadata: {name: s},"
                + " spec: {topic: t, windows: {size: 1d}, timeZone: Europe/Oslo}}");
    String events = Files.writeString(folder.resolve("e"), "").toString();
    assertEquals(
        ExitCodes.OK,
        command.execute(
            List.of("signals", "test", "-f", definition.toString(), "--events", events)));
    assertError("warning: Session s: 'windows' are aligned to UTC");
  }

  @Test
  void aMisspeltTopicOfSampleEventsIsNamed() throws IOException {
    Path definition =
        Files.writeString(
            folder.resolve("s.yaml"),
            "{apiVersion: byssus/v1, kind: Signal, metadata: {name: s}, spec: {topic: views}}");
    String events = "veiws=" + Files.write(folder.resolve("e"), EVENTS);
    assertEquals(
        ExitCodes.USAGE,
        command.execute(
            List.of("signals", "test", "-f", definition.toString(), "--events", events)));
    assertError("no definition reads the topic veiws; they read [views]");
  }
}
