package io.byssus.views.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.tables.SourceWeights;
import io.byssus.tables.mysql.DatabaseConnection.Engine;
import io.byssus.tables.origin.Collation;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Compares digests of weights with the server's {@code =}, under every supported collation. */
@Tag("slow")
final class ServerWeightsTest {
  @ParameterizedTest
  @EnumSource(Engine.class)
  void digestsAreEqualIfTheServerFindsTheTextsEqual(Engine engine, @TempDir Path directory)
      throws Exception {
    try (var server = new TestServer(engine, directory)) {
      compare(server);
    }
  }

  private static void compare(TestServer server) throws SQLException {
    server.reset("");
    server.execute("CREATE TABLE texts (n INT PRIMARY KEY, text VARCHAR(20) COLLATE utf8mb4_bin)");
    server.execute(
        IntStream.range(0, KeyType.TEXTS.size())
            .mapToObj(n -> "(" + n + ", " + KeyType.literal(KeyType.TEXTS.get(n)) + ")")
            .collect(Collectors.joining(", ", "INSERT INTO texts VALUES ", "")));
    List<String> collations =
        server.collations().stream()
            .filter(name -> new Collation(name, false).isSupported())
            .toList();
    List<String> differences = new ArrayList<>();
    try (var weights = new SourceWeights(server.databases())) {
      for (String collation : collations) {
        differences.addAll(differences(server, weights, collation));
      }
    }
    System.out.println(collations.size() + " collations compared");
    assertTrue(collations.size() > 200);
    assertEquals("", String.join("\n", differences));
  }

  private static List<String> differences(
      TestServer server, SourceWeights weights, String collation) throws SQLException {
    String value = "CONVERT(%s.text USING " + collation.split("_", 2)[0] + ") COLLATE " + collation;
    Set<List<String>> equal =
        new HashSet<>(
            server.query(
                "SELECT a.n, b.n FROM texts a JOIN texts b ON a.n < b.n AND STRCMP(%s, %s) = 0"
                    .formatted(value.formatted("a"), value.formatted("b"))));
    List<String> texts = KeyType.TEXTS;
    Map<String, List<String>> digests = weights.of("db", collation, Set.copyOf(texts));
    List<String> pairs = new ArrayList<>();
    for (int b = 0; b < texts.size(); b++) {
      for (int a = 0; a < b; a++) {
        boolean expected = equal.contains(List.of("" + a, "" + b));
        if (expected != digests.get(texts.get(a)).equals(digests.get(texts.get(b)))) {
          pairs.add(a + (expected ? " = " : " <> ") + b);
        }
      }
    }
    return pairs.isEmpty() ? List.of() : List.of(collation + ": " + pairs);
  }
}
