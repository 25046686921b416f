package io.byssus.systemtests.views;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.byssus.client.ByssusClient;
import io.byssus.cluster.NodeRole;
import io.byssus.mariadb.EmbeddedMariaDb;
import io.byssus.systemtests.CommandResult;
import io.byssus.systemtests.TestCluster;
import io.byssus.systemtests.docs.MarkdownFile;
import io.byssus.systemtests.docs.MarkdownFile.CodeBlock;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each command of the guide "From SQL to a view" returns the rows of the query beside it. */
@Tag("slow")
final class SqlGuideTest {
  private static final Pattern WORD = Pattern.compile("'([^']*)'|[^\\s\\\\]+");
  private static final JsonMapper JSON = new JsonMapper();
  private static final String SOURCE =
      """
      {apiVersion: byssus/v1, kind: ChangeSource, metadata: {name: blog}, spec: {tables: [blog.*],
        mariadb: {address: "127.0.0.1:%d", user: %s, passwordFile: blog}}}
      """;

  private final List<CodeBlock> blocks = MarkdownFile.ofManual("sql-to-view.md").blocks();

  SqlGuideTest() throws Exception {}

  @Test
  void everyExampleEqualsSqlBeforeAndAfterChanges() throws Exception {
    TestCluster.with(
        "sql-guide",
        2,
        config -> config.withNodes(1, 1, 1).withEmbedded(NodeRole.values()).withReplayers(1),
        this::run);
  }

  private void run(TestCluster cluster) throws Exception {
    Files.writeString(
        cluster.directory().resolve("secrets").resolve("blog"), EmbeddedMariaDb.CAPTURE_PASSWORD);
    String endpoint = cluster.processes().addresses(NodeRole.DISPATCHER).get(0);
    List<String> statements = texts("sql", ";\n");
    List<String> queries = statements.stream().filter(sql -> sql.startsWith("SELECT")).toList();
    List<String> commands = texts("sh", "(?<!\\\\)\n");
    assertEquals(List.of(9, 9), List.of(queries.size(), commands.size()));
    try (var database = EmbeddedMariaDb.start(cluster.directory().resolve("mariadb"));
        ByssusClient client = cluster.client().build()) {
      database.execute("CREATE DATABASE blog CHARACTER SET utf8mb4");
      execute(
          database,
          statements.stream().filter(sql -> sql.startsWith("CREATE")).toArray(String[]::new));
      execute(
          database,
          "INSERT INTO users SELECT seq, CONCAT('User', seq, '@example.org'), CONCAT('n', seq),"
              + " NULLIF(seq % 4, 3) = 1 FROM seq_1_to_9",
          "INSERT INTO posts SELECT seq, seq % 11, IF(seq % 3, 'public', 'draft'), ELT(1 + seq % 4,"
              + " 'green tea', 'Tea', 'steam'), NULLIF(seq % 7, 0), '2026-02-25' + INTERVAL"
              + " NULLIF(seq % 29, 0) * 43200250 * 1000 MICROSECOND FROM seq_1_to_600",
          "INSERT INTO tags SELECT p.id, ELT(seq, 'java', 'kafka', 'spam', 'sql') FROM posts p,"
              + " seq_1_to_4 WHERE CRC32(CONCAT(p.id, seq)) % 3 = 0",
          "INSERT INTO follows VALUES (7, 3), (7, 5), (7, 8), (1, 2)");
      client.definitions().apply(SOURCE.formatted(database.port(), EmbeddedMariaDb.CAPTURE_USER));
      String views = String.join("\n---\n", texts("yaml", "\n---\n"));
      CommandResult.run(
              List.of("apply", "-f", "-", "--wait", "--timeout", "2m", "--endpoint", endpoint),
              views)
          .expect(0);
      for (int round = 0; round < 2; round++) {
        for (int i = 0; i < queries.size(); i++) {
          compare(
              database,
              queries.get(i),
              commands.get(i) + " --after now --timeout 2m --endpoint " + endpoint);
        }
        execute(
            database,
            "UPDATE users SET banned = NOT banned",
            "UPDATE posts SET score = id % 9, created = created + INTERVAL 1 DAY WHERE id % 2",
            "DELETE FROM tags WHERE post_id % 5 = 0",
            "DELETE FROM posts WHERE id % 13 = 0");
      }
    }
  }

  private List<String> texts(String language, String separator) {
    return blocks.stream()
        .filter(block -> block.language().equals(language))
        .flatMap(block -> Stream.of(block.text().split(separator)))
        .toList();
  }

  private static void execute(EmbeddedMariaDb database, String... statements) {
    database.execute(
        Stream.concat(Stream.of("USE blog"), Stream.of(statements)).toArray(String[]::new));
  }

  private static void compare(EmbeddedMariaDb database, String sql, String command)
      throws Exception {
    List<Map<String, String>> expected = new ArrayList<>();
    try (Connection connection = database.connect();
        Statement statement = connection.createStatement()) {
      connection.setCatalog("blog");
      ResultSet rows = statement.executeQuery(sql);
      while (rows.next()) {
        Map<String, String> row = new LinkedHashMap<>();
        for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++) {
          row.put(rows.getMetaData().getColumnLabel(i), rows.getString(i));
        }
        expected.add(row);
      }
    }
    assertFalse(expected.isEmpty(), sql);
    List<String> words =
        WORD.matcher(command)
            .results()
            .skip(1)
            .map(word -> word.group(word.group(1) == null ? 0 : 1))
            .toList();
    List<Map<String, String>> found = new ArrayList<>();
    for (String line : CommandResult.run(words, "").expect(0).out().lines().toList()) {
      JsonNode document = JSON.readTree(line.substring(line.indexOf('{')));
      Map<String, String> row = new LinkedHashMap<>();
      expected
          .get(0)
          .keySet()
          .forEach(column -> row.put(column, document.get(column).asText(null)));
      found.add(row);
    }
    assertEquals(expected, found, command);
  }
}
