package io.byssus.systemtests.commits;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.byssus.client.After;
import io.byssus.client.ByssusClient;
import io.byssus.client.IndexQuery;
import io.byssus.client.InvalidRequestException;
import io.byssus.client.Key;
import io.byssus.client.RefusedException;
import io.byssus.client.SignalsClient;
import io.byssus.client.StoredRecord;
import io.byssus.client.signals.KeyValues;
import io.byssus.model.ErrorCode;
import io.byssus.systemtests.TestCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.awaitility.Awaitility;

/**
 * Rounds of commit, wait and read on a chain: entries, their totals by wallet, the segment of
 * overdrawn wallets, and a view of both. Each read is compared with the database.
 */
final class ChainRounds implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final After NOW = After.now().withTimeout(TIMEOUT);

  /** The number of kinds of read in {@link #check}. */
  private static final int READS = 10;

  private static final String DEFINITIONS =
      """
      {apiVersion: byssus/v1, kind: Aggregate, metadata: {name: NAME-totals}, spec: {partitions: 2,
        from: BANK, table: bank.NAME_entries, by: row.wallet, MODE
        values: [{name: total, compute: sum, of: row.amount}]}}
      ---
      {apiVersion: byssus/v1, kind: Segment, metadata: {name: NAME-overdrawn}, spec: {partitions: 2,
        from: Aggregate/NAME-totals, MODE while: row.total < 0}}
      ---
      {apiVersion: byssus/v1, kind: View, metadata: {name: NAME-wallets}, spec: {partitions: 1,
        from: Aggregate/NAME-totals,
        joins: [{name: member, one: Segment/NAME-overdrawn, by: _partition_key}],
        document: {total: row.total, overdrawn: size(row.member) > 0},
        indexes: [{name: totals, by: total}]}}
      ---
      {apiVersion: byssus/v1, kind: Sink, metadata: {name: NAME-echoes}, spec: {
        from: View/NAME-wallets, webhook: {url: "URL", secretFile: NAME, store: true}}}
      ---
      {apiVersion: byssus/v1, kind: Signal, metadata: {name: NAME-entries}, spec: {partitions: 1,
        from: BANK, table: bank.NAME_entries, changes: [insert], user: event.wallet, value: event.id}}
      ---
      {apiVersion: byssus/v1, kind: Session, metadata: {name: NAME-visits}, spec: {partitions: 1,
        signal: NAME-entries, gap: 1h}}
      """;

  private final TestCluster cluster;
  private final ByssusClient client;
  private final Bank bank;
  private final String name;
  private final HttpServer echo;
  private int entries;

  /** Creates the table and the definitions, and returns when these are served. */
  ChainRounds(TestCluster cluster, ByssusClient client, Bank bank, String atomicity)
      throws IOException, SQLException {
    this.cluster = cluster;
    this.client = client;
    this.bank = bank;
    this.name = atomicity;
    Files.writeString(cluster.directory().resolve("secrets/" + name), "whsec_" + "A".repeat(32));
    echo = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    echo.createContext(
        "/",
        exchange -> {
          byte[] request = exchange.getRequestBody().readAllBytes();
          exchange.sendResponseHeaders(200, request.length);
          exchange.getResponseBody().write(request);
          exchange.close();
        });
    echo.start();
    bank.execute(
        "CREATE TABLE bank.%s_entries (id INT PRIMARY KEY, wallet INT, amount INT)"
            .formatted(name));
    client
        .definitions()
        .apply(
            DEFINITIONS
                .replace("NAME", name)
                .replace("BANK", bank.name)
                .replace("MODE", "atomicity: " + atomicity + ",")
                .replace("URL", "http://127.0.0.1:%d/".formatted(echo.getAddress().getPort())));
    Awaitility.await()
        .atMost(Duration.ofMinutes(4))
        .pollInterval(Duration.ofMillis(500))
        .until(
            () ->
                client.definitions().get("Sink", name + "-echoes").serving().isPresent()
                    && client.definitions().get("Session", name + "-visits").serving().isPresent());
  }

  /**
   * In each round, wallet 0 enters or leaves the segment, and one kind of read follows. Each kind
   * is the first read after an entry and after an exit.
   */
  void run(RandomGenerator random) throws Exception {
    for (int round = 0; round < 2 * READS; round++) {
      long wanted = (round % 2 == 0 ? -1 : 1) * (round + 1L);
      insert(0, wanted - total());
      check(
          round / 2,
          random.nextBoolean()
              ? NOW
              : After.position(bank.name, bank.position(0)).withTimeout(TIMEOUT));
    }
  }

  private void insert(int wallet, long amount) throws SQLException {
    bank.execute(
        "INSERT INTO bank.%s_entries VALUES (%d, %d, %d)"
            .formatted(name, ++entries, wallet, amount));
  }

  private long total() throws SQLException {
    return bank.number("SELECT SUM(amount) FROM bank.%s_entries WHERE wallet = 0".formatted(name));
  }

  private void check(int kind, After after) throws Exception {
    long total = total();
    boolean overdrawn = total < 0;
    String values = "{\"count\":%d,\"total\":%d}".formatted(entries, total);
    String document = "{\"total\":%d,\"overdrawn\":%s}".formatted(total, overdrawn);
    SignalsClient signals = client.signals().after(after);
    String segment = name + "-overdrawn";
    switch (kind) {
      case 0 -> assertEquals(values, signals.values(name + "-totals", "0").values());
      case 1 -> assertEquals(overdrawn, signals.isMember(segment, "0"));
      case 2 -> assertEquals(overdrawn ? 1 : 0, signals.members(segment, "").members().size());
      case 3 -> assertEquals(overdrawn, signals.isMember(segment, "0", Instant.now()));
      case 4 -> assertEquals(Optional.of(document), read("wallets", after));
      case 5 ->
          assertContains(
              document,
              client
                  .views()
                  .find(name + "-wallets", IndexQuery.of("totals", "" + total), after)
                  .documents());
      case 6 -> assertContains(document, read("echoes", after));
      case 7 -> assertEquals(entries, signals.latest(name + "-entries", "0", 1_000).size());
      case 8 -> assertContains("\"count\":" + entries, signals.session(name + "-visits", "0"));
      default ->
          assertContains(values, get("/v1/aggregates?keys=0&after=now&names=" + name + "-totals"));
    }
  }

  private Optional<String> read(String suffix, After after) {
    String namespace = name + "-" + suffix;
    return client
        .readAfter(
            namespace, after, options -> client.namespace(namespace).get(Key.of("0"), options))
        .map(StoredRecord::valueUtf8);
  }

  private String get(String path) throws IOException {
    var connection =
        URI.create(cluster.processes().httpUrl("dispatcher-1") + path).toURL().openConnection();
    connection.setRequestProperty("Connect-Timeout-Ms", "" + TIMEOUT.toMillis());
    try (var body = connection.getInputStream()) {
      return new String(body.readAllBytes(), UTF_8);
    }
  }

  private static void assertContains(String text, Object found) {
    assertTrue(found.toString().contains(text), "expected " + text + " in " + found);
  }

  /** The aggregate sweeps its rows after it has committed the truncation's offset. */
  void checkTruncation() throws SQLException {
    bank.execute(
        "INSERT INTO bank.%s_entries SELECT 1000 + 200 * a.id + b.id, a.id, -100 FROM bank.customers a, bank.customers b WHERE b.id < 5"
            .formatted(name));
    String segment = name + "-overdrawn";
    SignalsClient signals = client.signals().after(NOW);
    assertEquals(
        bank.number("SELECT COUNT(*) FROM bank.customers"),
        signals.members(segment, "").members().size());
    bank.execute("TRUNCATE bank.%s_entries".formatted(name));
    assertEquals(List.of(), signals.members(segment, "").members());
    assertEquals(Optional.empty(), read("wallets", NOW));
    entries = 0;
  }

  /** A paused definition holds only the waits that need it to process a commit. */
  void checkPause() throws Exception {
    String segment = name + "-overdrawn";
    client.definitions().pause("Segment", segment);
    Awaitility.await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(200))
        .until(
            () ->
                client
                    .definitions()
                    .get("Segment", segment)
                    .serving()
                    .orElseThrow()
                    .parts()
                    .stream()
                    .allMatch(part -> part.state().equals("PAUSED")));
    assertEquals(Optional.empty(), read("wallets", NOW));
    insert(0, -7);
    List<KeyValues> twice =
        client
            .signals()
            .after(NOW)
            .values(List.of(name + "-totals", name + "-totals"), List.of("0"));
    assertEquals(2, twice.stream().filter(one -> one.values().contains("-7")).count());
    var held = assertThrows(RefusedException.class, () -> read("wallets", NOW));
    assertEquals(ErrorCode.RESULT_HELD, held.code());
    assertContains("PAUSED: Segment " + segment + " is paused", held.getMessage());
    client.definitions().resume("Segment", segment);
    check(4, NOW);

    After other = After.position("absent", "now").withTimeout(TIMEOUT);
    assertContains(
        "or name " + bank.name,
        assertThrows(InvalidRequestException.class, () -> read("wallets", other)).getMessage());
  }

  @Override
  public void close() {
    echo.stop(0);
  }
}
