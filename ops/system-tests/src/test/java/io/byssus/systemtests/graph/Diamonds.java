package io.byssus.systemtests.graph;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.ByssusClient;
import io.byssus.client.Key;
import io.byssus.client.StoredRecord;
import io.byssus.client.definitions.GenerationDescription;
import io.byssus.client.definitions.Guarantee;
import io.byssus.client.definitions.PartDescription;
import io.byssus.mariadb.EmbeddedMariaDb;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import io.byssus.systemtests.Retryable;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;

/**
 * Views that join tables of the source {@code shop} with results that derive from those tables. No
 * definition sets its atomicity, and every document of {@code copies} must be balanced.
 */
final class Diamonds {
  /** More than a page of references, so that a change of the rate is a fan-out. */
  private static final int POTS = 1_200;

  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final int COMMITS = 40;
  private static final List<String> NAMES =
      List.of(
          "View priced", "Aggregate prices", "Aggregate amounts", "View balances", "View copies");
  private static final List<Key> KEYS =
      IntStream.range(0, POTS / 50).mapToObj(i -> Key.of("" + (1 + i * 50))).toList();
  private static final String DEFINITIONS =
      """
      {apiVersion: byssus/v1, kind: View, metadata: {name: priced}, spec: {from: shop,
        table: shop.pots, partitions: 2, joins: [{name: rate, one: shop.rates, by: rate_id}],
        document: {price: row.amount + row.rate.n, rate_id: row.rate_id}}}
      ---
      {apiVersion: byssus/v1, kind: Aggregate, metadata: {name: prices}, spec: {from: View/priced,
        by: row.rate_id, partitions: 2, values: [{name: n, compute: sum, of: row.price}]}}
      ---
      {apiVersion: byssus/v1, kind: Aggregate, metadata: {name: amounts}, spec: {from: shop,
        table: shop.pots, by: row.id, partitions: 2, values: [{name: n, compute: sum, of: row.amount}]}}
      ---
      {apiVersion: byssus/v1, kind: View, metadata: {name: balances}, spec: {from: shop,
        table: shop.pots, partitions: 2,
        joins: [{name: priced, one: View/priced, by: id}, {name: rate, one: shop.rates, by: rate_id},
          {name: note, one: shop.notes, by: id}, {name: own, one: Aggregate/amounts, by: id},
          {name: all, one: Aggregate/prices, by: rate_id}],
        document: {rate: row.rate.n, note: row.note.n,
          balanced: "row.priced.price == row.amount + row.rate.n && row.own.n == row.amount
            && row.all.n == %d * row.rate.n"}}}
      ---
      {apiVersion: byssus/v1, kind: View, metadata: {name: copies}, spec: {from: View/balances,
        document: {balanced: row.balanced, note: row.note, rate: row.rate}}}
      """;

  private static final String NOTES =
      """
      {apiVersion: byssus/v1, kind: View, metadata: {name: noted}, spec: {from: shop,
        table: shop.notes, partitions: 1, atomicity: %s, document: {n: row.n}}}
      ---
      {apiVersion: byssus/v1, kind: Aggregate, metadata: {name: note-counts}, spec: {
        from: View/noted, by: row.n, partitions: 1}}
      """;

  private final ByssusClient client;
  private final EmbeddedMariaDb database;
  private final KafkaClients kafka;
  private int rate;

  Diamonds(ByssusClient client, EmbeddedMariaDb database, KafkaClients kafka) {
    this.client = client;
    this.database = database;
    this.kafka = kafka;
  }

  /** The source's definition must exist, and definitions must sleep after a short time. */
  void run() throws SQLException {
    database.execute(
        "CREATE TABLE shop.rates (id INT PRIMARY KEY, n INT) SELECT 1 AS id, 0 AS n",
        "CREATE TABLE shop.notes (id INT PRIMARY KEY, n INT) SELECT 2 AS id, 0 AS n",
        "CREATE TABLE shop.pots (id INT PRIMARY KEY, rate_id INT, amount INT)"
            + " SELECT seq AS id, 1 AS rate_id, 0 AS amount FROM shop.seq_1_to_"
            + POTS);
    client.definitions().apply(DEFINITIONS.formatted(POTS));
    await(() -> assertEquals(Set.of(document("null")), documents()));
    for (String name : NAMES) {
      await(() -> assertEquals("transaction", "" + serving(name).guarantee().orElse(null), name));
    }
    noDocumentMixesCommits();
    aSleepingInputDoesNotHoldItsReaderAfterCaptureRestarts();
    anAggregateRegainsWholeCommitsWithItsInput();
  }

  private void anAggregateRegainsWholeCommitsWithItsInput() {
    for (String atomicity : List.of("transaction", "row", "transaction")) {
      client.definitions().apply(NOTES.formatted(atomicity));
      await(
          () ->
              assertEquals(
                  Optional.of(atomicity),
                  serving("Aggregate note-counts").guarantee().map(Guarantee::atomicity)));
    }
  }

  /** Commits without a pause, and reads until the documents have the last commit. */
  private void noDocumentMixesCommits() throws SQLException {
    Set<String> seen = ConcurrentHashMap.newKeySet();
    try (Connection connection = database.connect();
        Statement statement = connection.createStatement()) {
      connection.setAutoCommit(false);
      while (rate < COMMITS) {
        statement.execute("UPDATE shop.pots SET amount = amount + 7 WHERE id IN (1, 51)");
        statement.execute("UPDATE shop.rates SET n = " + ++rate);
        statement.execute("UPDATE shop.pots SET amount = amount - 7 WHERE id IN (101, 151)");
        connection.commit();
        seen.addAll(documents());
      }
    }
    await(
        () -> {
          Set<String> now = documents();
          seen.addAll(now);
          assertEquals(Set.of(document("null")), now);
        });
    seen.forEach(one -> assertTrue(one.startsWith("{\"balanced\":true,"), one));
  }

  private void aSleepingInputDoesNotHoldItsReaderAfterCaptureRestarts() {
    await(() -> NAMES.forEach(name -> assertEquals(Set.of("ASLEEP"), states(name), name)));
    client.definitions().pause("ChangeSource", "shop");
    await(() -> assertEquals(Set.of("PAUSED"), states("ChangeSource shop")));
    client.definitions().resume("ChangeSource", "shop");
    Map<TopicPartition, Long> marks = markEnds("priced");
    database.execute("INSERT INTO shop.notes VALUES (1, 5)");
    await(() -> assertEquals(Set.of(document("null"), document("5")), documents()));
    assertEquals(
        marks, markEnds("priced"), "an idle view has written a mark, or was asked for one");
  }

  private Map<TopicPartition, Long> markEnds(String view) {
    try (Topics topics = kafka.topics("test")) {
      String topic = "test.views.%s.%d.cuts".formatted(view, serving("View " + view).number());
      return topics.ends(List.of(new TopicPartition(topic, 0)));
    }
  }

  private String document(String note) {
    return "{\"balanced\":true,\"note\":%s,\"rate\":%d}".formatted(note, rate);
  }

  private Set<String> documents() {
    return client.namespace("copies").multiGet(KEYS).records().values().stream()
        .map(StoredRecord::valueUtf8)
        .collect(Collectors.toSet());
  }

  private static String kind(String definition) {
    return definition.substring(0, definition.indexOf(' '));
  }

  private static String name(String definition) {
    return definition.substring(definition.indexOf(' ') + 1);
  }

  private GenerationDescription serving(String definition) {
    var serving = client.definitions().get(kind(definition), name(definition)).serving();
    assertTrue(serving.isPresent(), definition);
    return serving.get();
  }

  private Set<String> states(String definition) {
    return serving(definition).parts().stream()
        .map(PartDescription::state)
        .collect(Collectors.toSet());
  }

  private static void await(ThrowingRunnable assertion) {
    Awaitility.await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(250))
        .ignoreExceptionsMatching(Retryable::isTransientOrAbsent)
        .untilAsserted(assertion);
  }
}
