package io.byssus.systemtests.views;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.ByssusClient;
import io.byssus.client.IndexPage;
import io.byssus.client.IndexQuery;
import io.byssus.client.InvalidRequestException;
import io.byssus.client.RefusedException;
import io.byssus.cluster.NodeRole;
import io.byssus.mariadb.EmbeddedMariaDb;
import io.byssus.model.ErrorCode;
import io.byssus.systemtests.CommandResult;
import io.byssus.systemtests.TestCluster;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.function.Executable;

/**
 * A view with indexes through its life cycle. The steps are separate, so that its generations are
 * built while the caller waits for others.
 */
final class IndexedView {
  private static final String VIEW =
      """
      {apiVersion: byssus/v1, kind: View, metadata: {name: buyers}, spec: {from: shop,
        table: shop.buyer, partitions: 1, indexes: [
          {name: spenders, by: country, orderBy: {spent: %s}},
          {name: recent, orderBy: {seen: time}}, {name: wrong, orderBy: {country: number}}]}}
      """;
  private static final IndexQuery SPENDERS = IndexQuery.of("spenders", "NL").limit(7);

  private final String endpoint;
  private final ByssusClient client;
  private final EmbeddedMariaDb database;
  private String token;

  /** Creates the table. */
  IndexedView(TestCluster cluster, ByssusClient client, EmbeddedMariaDb database) {
    this.endpoint = cluster.processes().addresses(NodeRole.DISPATCHER).get(0);
    this.client = client;
    this.database = database;
    database.execute(
        "CREATE TABLE shop.buyer (id INT PRIMARY KEY, country CHAR(2), spent DECIMAL(30, 2),"
            + " seen DATETIME(3))",
        "INSERT INTO shop.buyer SELECT seq, IF(seq % 3, 'NL', 'BE'), seq * 37 % 23 * 9.5 - 20,"
            + " '2026-03-29' + INTERVAL (seq * 11 % 17 * 250000) MICROSECOND FROM"
            + " shop.seq_1_to_60");
  }

  void apply(String type) {
    client.definitions().apply(VIEW.formatted(type));
  }

  /** The first generation serves only once its indexes are complete. */
  void checkFirstLoad() throws SQLException {
    await().until(() -> client.definitions().get("View", "buyers").serving().isPresent());
    requireEqual("spent");
    token = client.views().find("buyers", SPENDERS).nextPage().orElseThrow();
    assertThrows(
        InvalidRequestException.class, () -> client.views().find("buyers", SPENDERS.from("many")));

    String query = "spenders NL --above -10.5 --reverse --after now --timeout 2m";
    List<String> expected = select("country = 'NL' AND spent > -10.5 ORDER BY spent DESC, id DESC");
    List<String> first = command(0, query + " --limit 3");
    List<String> lines = new ArrayList<>(first.subList(0, 3));
    lines.addAll(command(0, query + " --limit 0 " + first.get(3).replaceFirst(".* ", "")));
    assertEquals(expected, lines.stream().map(line -> line.replaceFirst(" .*", "")).toList());
    List<String> early =
        command(0, "spenders NL BE --filter doc.id==params.id --param id=0 --scan-limit 5");
    assertTrue(early.get(0).contains("the scan limit was reached"), early::toString);
    String unknown = command(2, "spender NL").toString();
    assertTrue(unknown.contains("[spenders, recent, wrong]"), unknown);
  }

  private List<String> command(int exitCode, String arguments) {
    return CommandResult.run("views find buyers " + arguments + " --endpoint " + endpoint)
        .expect(exitCode)
        .output()
        .lines()
        .toList();
  }

  void change() {
    database.execute(
        "UPDATE shop.buyer SET spent = -spent, country = 'NL' WHERE id % 4 = 0",
        "UPDATE shop.buyer SET spent = NULL, seen = '0000-00-00' WHERE id % 7 = 0",
        "DELETE FROM shop.buyer WHERE id % 10 = 1");
  }

  /** Checks the changes, and begins a rebuild that orders the amounts as text. */
  void rebuild() throws SQLException {
    await().until(() -> ViewsRun.documents(client, "buyers").size() == 54);
    ViewsRun.awaitFresh(client, "buyers");
    requireEqual("spent");
    await()
        .until(
            () ->
                ViewsRun.serving(client, "buyers").parts().stream()
                    .flatMap(part -> part.warnings().stream())
                    .anyMatch(text -> text.startsWith("index wrong omits 54 mistyped documents")));
    apply("text");
  }

  /** Checks the rebuilt and the restored order, and deletes the view. */
  void rollBack() {
    List<String> continued = keys(client.views().find("buyers", SPENDERS.page(token)));
    await().untilAsserted(() -> requireEqual("CAST(spent AS BINARY)"));
    assertEquals(continued, keys(client.views().find("buyers", SPENDERS.page(token))));
    client.definitions().rollback("View", "buyers");
    await().untilAsserted(() -> requireEqual("spent"));
    assertTrue(hasIndexNamespace());
    client.definitions().delete("View", "buyers");
  }

  void awaitRemoved() {
    await().until(() -> !hasIndexNamespace());
    Executable next = () -> client.views().find("buyers", SPENDERS.page(token));
    await()
        .untilAsserted(
            () ->
                assertEquals(
                    ErrorCode.GENERATION_NOT_KEPT,
                    assertThrows(RefusedException.class, next).code()));
  }

  private boolean hasIndexNamespace() {
    return client.admin().listNamespaces().toString().contains("_idx-buyers-");
  }

  private void requireEqual(String spent) throws SQLException {
    assertEquals(
        select("country = 'NL' ORDER BY spent IS NULL, " + spent + ", id"),
        findAll(client, "buyers", SPENDERS));
    assertEquals(
        select("seen <= '2026-03-29 00:00:02.5' ORDER BY seen DESC, id DESC"),
        findAll(
            client,
            "buyers",
            IndexQuery.of("recent").through("2026-03-29T00:00:02.500").reverse().limit(20)));
  }

  private List<String> select(String condition) throws SQLException {
    List<String> ids = new ArrayList<>();
    try (Connection connection = database.connect();
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery("SELECT id FROM shop.buyer WHERE " + condition)) {
      while (rows.next()) {
        ids.add(rows.getString(1));
      }
    }
    return ids;
  }

  /** The partition keys of the documents on all pages of a query. */
  static List<String> findAll(ByssusClient client, String view, IndexQuery query) {
    List<String> ids = new ArrayList<>();
    String next = "";
    do {
      IndexPage page = client.views().find(view, query.linearizable().page(next));
      ids.addAll(keys(page));
      next = page.nextPage().orElse("");
    } while (!next.isEmpty());
    return ids;
  }

  private static List<String> keys(IndexPage page) {
    return page.documents().stream().map(found -> found.key().partitionKeyUtf8()).toList();
  }

  private static ConditionFactory await() {
    return Awaitility.await().atMost(Duration.ofMinutes(3)).pollInterval(Duration.ofMillis(500));
  }
}
