package io.byssus.systemtests.console;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.byssus.client.ByssusClient;
import io.byssus.mariadb.EmbeddedMariaDb;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Causes conditions on reads from the source shop, and checks the pages that show them. */
final class ReadConditions {
  private static final String TOTALS =
      """
      apiVersion: byssus/v1
      kind: Aggregate
      metadata: {name: paid}
      spec:
        from: shop
        table: shop.orders
        by: row.id
        values: [{name: total, compute: sum, of: row.amount}]
        partitions: 1
      ---
      apiVersion: byssus/v1
      kind: View
      metadata: {name: shares}
      spec:
        from: shop
        table: shop.orders
        joins: [{name: paid, one: Aggregate/paid, by: id}]
        document: {share: "row.paid == null ? 0 : 100 / int(row.paid.total)"}
        indexes: [{name: shares, by: share}]
        partitions: 1
      """;

  private final Browser browser;
  private final ByssusClient client;
  private final EmbeddedMariaDb database;
  private final String pipelines;

  ReadConditions(Browser browser, ByssusClient client, EmbeddedMariaDb database, String pipelines) {
    this.browser = browser;
    this.client = client;
    this.database = database;
    this.pipelines = pipelines;
  }

  /** Applies an aggregate and a view that joins it, and pauses and resumes the aggregate. */
  void assertPauseAndErrorValuesShown() {
    database.execute("ALTER TABLE shop.orders ADD amount INT NOT NULL DEFAULT 10");
    client.definitions().apply(TOTALS);
    browser.open(pipelines);
    browser.awaitText(".node", "shares", "Serving");
    awaitRead("shares?key=1", ".record", "at most", "\"share\": 10");

    client.definitions().pause("Aggregate", "paid");
    browser.open(pipelines + "/Aggregate/paid");
    browser.awaitText("[aria-label=Parts] tr", "replayer-1", "DEFINITION_PAUSED");
    database.execute("UPDATE shop.orders SET amount = id - 2");
    awaitRead("shares?key=1", ".record", "Paused", "paid", "\"share\": 10");
    browser.screenshot("data-paused");
    awaitRead("shares?key=404", ".record", "Paused", "No record has this key");
    awaitRead("shares?scan=404", ".card", "Paused", "No records match");
    browser.open(pipelines.replace("pipelines", "data/shares?tab=find&index=shares&by=404"));
    browser.awaitText(".card", "Paused", "No documents match");
    browser.open(pipelines.replace("pipelines", "users/1"));
    browser.awaitText(".card", "Paused", "\"total\": 10");
    // Results that are less than 15 s old count as current.
    browser.await(
        () -> {
          String age = browser.texts(".condition p").toString();
          assertTrue(age.matches(".*at most ((1[6-9]|[2-6]\\d)(\\.\\d)? s|\\d+ min).*"), age);
        });

    client.definitions().resume("Aggregate", "paid");
    browser.open(pipelines.replace("pipelines", "data/shares?key=1"));
    List<String> unmarked = new ArrayList<>();
    browser.await(
        () -> {
          browser.click(".record", "Refresh");
          unmarked.addAll(browser.texts(".record:not(:has(.condition .notice)) .value pre"));
          assertFalse(unmarked.isEmpty());
        });
    assertTrue(unmarked.getFirst().contains("\"share\": -100"), unmarked::toString);

    awaitRead("shares?key=2", ".record .notice.bad", "could not be computed", "share");
    awaitRead("shares?scan=2", "[aria-label=Records] .badge", "Error");
    browser.screenshot("data-error-value");
    database.execute("UPDATE shop.orders SET amount = 10");
  }

  /** Renames the column that the aggregate of {@link #assertPauseAndErrorValuesShown} reads. */
  void assertRenamedColumnShown() {
    awaitRead("shares?key=1", ".record", "\"share\": 10");
    database.execute("ALTER TABLE shop.orders RENAME COLUMN amount TO gross");
    browser.open(pipelines.replace("pipelines", "cluster"));
    browser.awaitText("[aria-label=Pipelines] tr", "paid", "Aggregate", "Held", "amount");
    browser.screenshot("overview-held");
    browser.open(pipelines + "?view=table&show=problems");
    browser.awaitText("[aria-label=Definitions] tr", "paid", "Aggregate", "Held");
    browser.awaitNoText("[aria-label=Definitions] td:first-child", "notes");
    awaitRead("paid", ".condition", "Column missing", "amount");
    browser.awaitText(".page-header", "Aggregate paid", "Held");
    awaitRead("shares?key=1", ".record", "Column missing", "\"share\": 10");
    browser.open(pipelines.replace("pipelines", "users/1"));
    browser.awaitText(".card", "Column missing", "\"total\": 10");

    database.execute("ALTER TABLE shop.orders RENAME COLUMN gross TO amount");
    browser.awaitCount(".condition .notice", 0);
  }

  /** Refreshes a Data page until it has a text. */
  void awaitRead(String path, String selector, String... parts) {
    browser.open(pipelines.replace("pipelines", "data/" + path));
    browser.await(
        () -> {
          List<String> texts = browser.texts(selector);
          if (texts.stream().noneMatch(text -> Stream.of(parts).allMatch(text::contains))) {
            browser.click("Refresh");
            fail("no " + selector + " contains " + List.of(parts) + ": " + texts);
          }
        });
  }
}
