package io.byssus.systemtests.commits;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.After;
import io.byssus.client.ByssusClient;
import io.byssus.client.Key;
import io.byssus.clustermap.Threads;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A PostgreSQL row with a TOASTed value changes without a pause, and does not hold a view. */
final class BusyLargeRow {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Pattern BALANCED = Pattern.compile("\\{\"n\":(\\d+),\"sum\":0}");
  private static final String VIEWS =
      """
      {apiVersion: byssus/v1, kind: View, metadata: {name: busy}, spec: {partitions: 1,
        from: postgresql, table: bank.posts, joins: [{many: bank.votes, by: post}],
        document: {n: row.n, sum: "row.n + sum(row.votes.map(v, v.n))"}}}
      ---
      {apiVersion: byssus/v1, kind: View, metadata: {name: bodies}, spec: {partitions: 1,
        from: postgresql, table: bank.posts, document: {body: row.body}}}
      """;

  private BusyLargeRow() {}

  static void check(ByssusClient client, Bank bank) throws Exception {
    bank.commit(
        "CREATE TABLE bank.posts (id INT PRIMARY KEY, n INT, title TEXT, body TEXT)",
        "CREATE TABLE bank.votes (id INT PRIMARY KEY, post INT, n INT)",
        "INSERT INTO bank.posts SELECT 0, 0, '', string_agg(md5(i::text), '') FROM"
            + " generate_series(1, 300) i",
        "INSERT INTO bank.votes VALUES (1, 0, 0)");
    // Updates the statistics of the TOASTed values at once.
    bank.execute("VACUUM bank.posts");
    client.definitions().apply(VIEWS);
    Applications.awaitServed(client, List.of("busy", "bodies"));
    assertTrue(client.views().freshness("busy").get(0).transactional());
    assertFalse(client.views().freshness("bodies").get(0).transactional());

    var done = new AtomicBoolean();
    var writer =
        new FutureTask<Void>(
            () -> {
              while (!done.get()) {
                bank.execute("UPDATE bank.posts SET n = n + 1; UPDATE bank.votes SET n = n - 1");
              }
              return null;
            });
    Threads.start("votes", writer);
    try {
      int previous = 0;
      for (int updates = 0; updates < 20; ) {
        int n = readAfterNow(client);
        updates += n > previous ? 1 : 0;
        previous = n;
        assertFalse(writer.isDone(), "the writer has failed");
      }
    } finally {
      done.set(true);
      writer.get();
    }
    assertEquals(bank.number("SELECT n FROM bank.posts"), readAfterNow(client));
  }

  private static int readAfterNow(ByssusClient client) {
    String document =
        client
            .views()
            .get("busy", Key.of("0"), After.now().withTimeout(TIMEOUT))
            .orElseThrow()
            .valueUtf8();
    Matcher balanced = BALANCED.matcher(document);
    assertTrue(balanced.matches(), document);
    return Integer.parseInt(balanced.group(1));
  }
}
