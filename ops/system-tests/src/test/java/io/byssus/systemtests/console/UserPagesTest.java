package io.byssus.systemtests.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.client.ByssusClient;
import io.byssus.cluster.NodeRole;
import io.byssus.systemtests.TestCluster;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.openqa.selenium.Keys;

/** The Users pages, with a signal, a session, a segment and an aggregate of one topic. */
@Tag("slow")
final class UserPagesTest {
  private static final String HTML = "<img src=x onerror=alert(1)>";
  private static final String USER = "a/b?c#d%20 " + HTML;
  private static final String RESULTS = "[aria-label=Results] tbody tr";
  private static final Instant NOW = Instant.now();
  private static final String DEFINITIONS =
      """
      apiVersion: byssus/v1
      kind: Signal
      metadata: {name: pages}
      spec: {topic: visits, id: event.id, value: event.page, partitions: 1}
      ---
      apiVersion: byssus/v1
      kind: Session
      metadata: {name: stays}
      spec: {topic: visits, id: event.id, gap: 30m, partitions: 1}
      ---
      apiVersion: byssus/v1
      kind: Segment
      metadata: {name: active}
      spec: {topic: visits, id: event.id, enter: 'true', lasts: 14d, partitions: 1}
      ---
      apiVersion: byssus/v1
      kind: Aggregate
      metadata: {name: totals}
      spec:
        topic: visits
        id: event.id
        over: [1d, 7d]
        values: [{name: ids, compute: sum, of: event.id}]
        partitions: 1
      """;
  private static final String WINDOWS =
      """
      apiVersion: byssus/v1
      kind: Session
      metadata: {name: shifts}
      spec: {topic: shifts, id: event.id, windows: {size: 3h, step: 1h}, publish: latest, partitions: 1}
      """;
  private static final String CHAIN =
      """
      apiVersion: byssus/v1
      kind: Signal
      metadata: {name: taps}
      spec: {topic: taps, id: event.id, value: event.page, partitions: 1}
      ---
      apiVersion: byssus/v1
      kind: Signal
      metadata: {name: again}
      spec: {signal: taps, partitions: 1}
      """;

  @RegisterExtension static final Browser BROWSER = new Browser();
  @AutoClose private static TestCluster cluster;
  private static String users;

  @BeforeAll
  static void sendEvents() throws Exception {
    cluster =
        TestCluster.start(
            "user-pages",
            2,
            config ->
                config
                    .withNodes(1, 2, 1)
                    .withEmbedded(NodeRole.values())
                    .withReplayers(1)
                    .withHttp());
    users = cluster.processes().httpUrl("dispatcher-1") + "/#/users";
    BROWSER.open(users);
    BROWSER.awaitText(".empty", "No signal, segment or session", "byssus apply -f FILE");
    try (ByssusClient client = cluster.client().build()) {
      client.definitions().apply(DEFINITIONS);
      String exact = "{\"html\":\"" + HTML + "\",\"order\":9007199254740993}";
      List<String> events =
          List.of(
              event(USER, 1, Duration.ofDays(3), "\"/old\""),
              event(USER, 2, Duration.ofMinutes(25), "\"/tea\""),
              event(USER, 3, Duration.ofMinutes(1), exact));
      client.signals().send("visits", events);
      client
          .signals()
          .send(
              "visits",
              IntStream.rangeClosed(1, 250)
                  // Ten events share each time, so that a page ends among equal times.
                  .mapToObj(
                      i -> event("user-2", i, Duration.ofSeconds(1000 - (i + 5) / 10), "" + i))
                  .toList());
    }
  }

  private static String event(String user, int id, Duration age, String page) {
    return "{\"user\":\"%s\",\"id\":%d,\"time\":%d,\"page\":%s}"
        .formatted(user, id, NOW.minus(age).toEpochMilli(), page);
  }

  @Test
  void aMembersTimelineShowsEveryKindOfResultUnchanged() {
    BROWSER.open(users);
    BROWSER.click(USER);
    BROWSER.awaitText("h1", USER);
    // One membership, two sessions and three signal values.
    BROWSER.awaitCount(RESULTS, 6);
    BROWSER.awaitCount(".lanes .lane", 3);
    BROWSER.awaitText(".badge", "Member of active");
    BROWSER.awaitText(".value pre", HTML, "9007199254740993");
    BROWSER.awaitCount("main img", 0);
    BROWSER.awaitText(".value pre", "\"ids_1d\": 5", "\"ids_7d\": 6");
    BROWSER.screenshot("user-timeline");

    // The membership and the latest session began before this period, and overlap it.
    BROWSER.click("15m");
    BROWSER.awaitCount(RESULTS, 3);
    BROWSER.awaitText(RESULTS, "stays", "\"count\":2");

    BROWSER.click("All");
    BROWSER.awaitCount(RESULTS, 6);
    BROWSER.click(".lane-signal", "pages");
    BROWSER.awaitText(".page-title", "pages", "Signal");
  }

  @Test
  void aDefinitionLinksToItsReadersAndShowsTheChangesOfItsTable() {
    String pipelines = users.replace("users", "pipelines");
    try (ByssusClient client = cluster.client().build()) {
      client.definitions().apply(CHAIN);
      BROWSER.open(pipelines + "/Signal/again");
      BROWSER.awaitText(".endpoints", "Signal/taps", "Signal/again");
      BROWSER.click(".endpoints", "Signal/taps");
      BROWSER.awaitText(".page-title", "taps");
      BROWSER.awaitText(".endpoints", "Read by", "Signal/again");

      client.signals().send("taps", List.of(event("user-4", 0, Duration.ZERO, "0")));
      BROWSER.awaitText(".node", "again", "Serving");
      BROWSER.click("Live changes");
      BROWSER.awaitText("header", "Live", "Signal/taps");
      client.signals().send("taps", List.of(event("user-4", 1, Duration.ZERO, '"' + HTML + '"')));
      BROWSER.awaitText("[aria-label=Changes] tr", "user-4", HTML);
      BROWSER.awaitCount("main img", 0);
    }
  }

  @Test
  void theKeyboardSelectsAResultWhoseAddressCanBeShared() {
    BROWSER.open(users);
    BROWSER.type("User", USER, Keys.ENTER);
    BROWSER.type("Filter by definition", "pages");
    BROWSER.awaitCount(RESULTS, 3);
    // The focus passes six periods and the lane's name.
    BROWSER.press(Keys.TAB.toString().repeat(8), Keys.ARROW_LEFT);
    BROWSER.awaitCount(".lane-selected", 1);
    BROWSER.press(Keys.ARROW_LEFT);
    BROWSER.awaitText(".value pre", "/tea");

    BROWSER.open(BROWSER.address());
    BROWSER.awaitText(".value pre", "/tea");
    assertEquals(3, BROWSER.texts(RESULTS).size());
  }

  @Test
  void aLongHistoryIsReadInPartsAndAnUnknownUserHasNone() {
    BROWSER.open(users + "/user-2?filter=pages");
    BROWSER.awaitText(RESULTS + ":first-child", "{\"value\":250}");
    BROWSER.awaitText("header", "206, newest first");
    BROWSER.click("Earlier");
    BROWSER.awaitText(RESULTS + ":first-child", "{\"value\":44}");
    BROWSER.awaitText("header", "44, newest first");

    // The session and the membership overlap both pages, and are listed once.
    BROWSER.open(users + "/user-2");
    BROWSER.awaitText("header", "206, newest first");
    BROWSER.awaitText(".badge", "Member of active");
    BROWSER.click("Earlier");
    BROWSER.awaitText("header", "46, newest first");

    BROWSER.type("User", "user-3", Keys.ENTER);
    BROWSER.awaitText(".empty", "No results for this user", "byssus signals send");
  }

  @Test
  void everyWindowIsListedAndOnlyAWarningAboutResultsIsAProblem() {
    try (ByssusClient client = cluster.client().build()) {
      client.definitions().apply(WINDOWS);
      client
          .signals()
          .send(
              "shifts",
              List.of(
                  event("user-5", 1, Duration.ofHours(1), "1"),
                  event("user-5", 2, Duration.ZERO, "2")));
      BROWSER.open(users + "/user-5");
      BROWSER.awaitCount(RESULTS, 4);

      BROWSER.open(users.replace("users", "pipelines"));
      BROWSER.awaitText(".node", "shifts", "Serving", "1 warning");
      client.signals().send("shifts", List.of("{\"id\":3}"));
      BROWSER.click("Problems");
      BROWSER.awaitText(".node", "shifts", "Warning");
      BROWSER.open(users.replace("users", "cluster"));
      BROWSER.awaitText("[aria-label=Pipelines] tr", "shifts", "Warning", "could not be read");
    }
  }

  @Test
  void membersAndTimelinesShowTheConditionOfTheirReads() {
    BROWSER.open(users);
    BROWSER.awaitText(".card", USER, "at most");
    try (ByssusClient client = cluster.client().build()) {
      client.definitions().pause("Segment", "active");
      try {
        BROWSER.awaitText(".condition", "Paused", "active");
        BROWSER.click(USER);
        BROWSER.awaitText(".card:has(.timeline) .condition", "Paused", "active", "at most");
        BROWSER.screenshot("user-paused");
        BROWSER.type("User", "user-3", Keys.ENTER);
        BROWSER.awaitText(".card", "Paused", "No results for this user");
      } finally {
        client.definitions().resume("Segment", "active");
      }
    }
    BROWSER.awaitCount(".condition .notice", 0);
  }
}
