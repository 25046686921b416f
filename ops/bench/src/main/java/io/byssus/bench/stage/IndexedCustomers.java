package io.byssus.bench.stage;

import io.byssus.client.ByssusClient;
import io.byssus.client.IndexQuery;
import io.byssus.client.Key;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/** A view of customers, with an index by country and spending. Reads are thread-safe. */
public final class IndexedCustomers {
  /** The number of documents that each read returns. */
  public static final int PAGE = 20;

  private static final int COUNTRIES = 100;
  private static final int PER_COUNTRY = 500;
  private static final String VIEW =
      """
      {apiVersion: byssus/v1, kind: View, metadata: {name: indexed}, spec: {partitions: 4, from: bench,
        table: bench.indexed, indexes: [{name: spenders, by: country, orderBy: {spent: number}}]}}
      """;

  private final ByssusClient client;

  /** Returns once all customers are indexed. */
  IndexedCustomers(ReplayerCluster cluster, CapturedDatabase database) throws Exception {
    this.client = cluster.client();
    database.execute(
        ("CREATE TABLE bench.indexed (id INT PRIMARY KEY, spent DECIMAL(10, 2)) SELECT seq AS id,"
                + " REPEAT('n', 150) AS note, CONCAT('c', seq MOD %d) AS country, seq DIV %d AS"
                + " spent FROM bench.seq_0_to_%d")
            .formatted(COUNTRIES, COUNTRIES, COUNTRIES * PER_COUNTRY - 1));
    client.definitions().apply(CapturingCluster.source(cluster, database));
    cluster.serve("View", "indexed", 1, VIEW);
    ReplayerCluster.await(
        () -> IntStream.range(0, COUNTRIES).allMatch(c -> find(c, 0, PER_COUNTRY) == PER_COUNTRY),
        "all customers to be indexed");
  }

  /** Reads a page from a random place in the index. */
  public void find() {
    var random = ThreadLocalRandom.current();
    requireFull(find(random.nextInt(COUNTRIES), random.nextInt(PER_COUNTRY - PAGE), PAGE));
  }

  /** Reads a page that is merged from all countries. */
  public void findMerged() {
    List<String> all = IntStream.range(0, COUNTRIES).mapToObj(country -> "c" + country).toList();
    int from = ThreadLocalRandom.current().nextInt(PER_COUNTRY - PAGE);
    requireFull(IndexQuery.anyOf("spenders", all).from("" + from));
  }

  /** Reads a page with a filter that rejects nine of ten entries. */
  public void findFiltered() {
    var random = ThreadLocalRandom.current();
    requireFull(
        IndexQuery.of("spenders", "c" + random.nextInt(COUNTRIES))
            .from("" + random.nextInt(PER_COUNTRY - 10 * PAGE - 100))
            .filter("doc.spent % 10 == params.digit", "{\"digit\":" + random.nextInt(10) + "}"));
  }

  private void requireFull(IndexQuery query) {
    requireFull(client.views().find("indexed", query.limit(PAGE)).documents().size());
  }

  private int find(int country, int from, int limit) {
    IndexQuery query = IndexQuery.of("spenders", "c" + country).from("" + from).limit(limit);
    return client.views().find("indexed", query).documents().size();
  }

  /** Reads the documents of such a page by their keys. */
  public void multiGet() {
    int first = ThreadLocalRandom.current().nextInt(COUNTRIES * (PER_COUNTRY - PAGE));
    List<Key> keys =
        IntStream.range(0, PAGE).mapToObj(i -> Key.of("" + (first + i * COUNTRIES))).toList();
    requireFull(client.views().get("indexed", keys).records().size());
  }

  private static void requireFull(int documents) {
    if (documents != PAGE) {
      throw new IllegalStateException("expected " + PAGE + " documents, got " + documents);
    }
  }
}
