package io.byssus.tables.mysql;

import com.google.protobuf.ByteString;
import io.byssus.tables.origin.Collation;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Stream;

/**
 * Requests the collation weights of texts from a source's database. Only the server has all
 * expansions, contractions and ignorable characters of its collations. The queries read no table.
 */
final class ServerWeights {
  private static final int MAX_TEXTS_PER_QUERY = 250;
  private static final int MAX_CHARS_PER_QUERY = 50_000;

  /**
   * Longer texts are compared exactly. No index key is this long, and their weights could exceed
   * the server's packet size.
   */
  private static final int MAX_CHARS = 10_000;

  /** MariaDB pads each level separately. MySQL skips these comments. */
  private static final List<String> LEVELS =
      List.of(" /*M! LEVEL 1 */", " /*M! LEVEL 2 */", " /*M! LEVEL 3 */");

  private final Connection connection;
  private final Map<String, Collation> collations = new HashMap<>();
  private final Map<String, List<Level>> levels = new HashMap<>();

  /**
   * One level of a collation's weights.
   *
   * @param clause selects it in {@code WEIGHT_STRING}
   * @param padding the weight of a space; empty if trailing spaces are significant
   */
  private record Level(Collation collation, String clause, ByteString padding) {
    String weight(String text) {
      return "WEIGHT_STRING(" + literal(collation, text) + clause + ")";
    }
  }

  ServerWeights(Connection connection) {
    this.connection = connection;
  }

  /** Reads whether a collation ignores trailing spaces. */
  Collation collation(String name) throws SQLException {
    if (!collations.containsKey(name)) {
      var named = new Collation(name, false);
      String query = "SELECT " + literal(named, "a") + " = " + literal(named, "a ");
      try (Statement statement = connection.createStatement();
          ResultSet equal = statement.executeQuery(query)) {
        collations.put(name, new Collation(name, equal.next() && equal.getBoolean(1)));
      }
    }
    return collations.get(name);
  }

  /** Returns the weights of each text, level by level. They are equal if {@code =} is true. */
  Map<String, List<String>> of(String collation, Set<String> texts) throws SQLException {
    Map<String, List<String>> weights = new HashMap<>();
    for (Iterator<String> left = texts.iterator(); left.hasNext(); ) {
      List<String> chunk = new ArrayList<>();
      int chars = 0;
      while (left.hasNext() && chunk.size() < MAX_TEXTS_PER_QUERY && chars < MAX_CHARS_PER_QUERY) {
        String text = left.next();
        if (text.length() > MAX_CHARS) {
          weights.put(text, List.of("exact", text));
        } else {
          chunk.add(text);
          chars += text.length();
        }
      }
      weigh(levels(collation), chunk, weights);
    }
    return weights;
  }

  private void weigh(List<Level> levels, List<String> texts, Map<String, List<String>> result)
      throws SQLException {
    List<String> expressions = new ArrayList<>();
    for (String text : texts) {
      levels.forEach(level -> expressions.add(level.weight(text)));
    }
    Iterator<ByteString> weights = select(expressions).iterator();
    for (String text : texts) {
      List<String> parts = new ArrayList<>();
      levels.forEach(level -> parts.add(withoutPadding(weights.next(), level.padding)));
      result.put(text, parts);
    }
  }

  private List<Level> levels(String name) throws SQLException {
    if (!levels.containsKey(name)) {
      Collation collation = collation(name);
      List<ByteString> spaces =
          select(
              Stream.concat(LEVELS.stream(), Stream.of(""))
                  .map(clause -> new Level(collation, clause, ByteString.EMPTY).weight(" "))
                  .toList());
      boolean single = spaces.get(0).equals(spaces.get(LEVELS.size()));
      List<Level> found = new ArrayList<>();
      for (int i = 0; i < (single ? 1 : LEVELS.size()); i++) {
        ByteString padding = collation.pads() ? spaces.get(i) : ByteString.EMPTY;
        found.add(new Level(collation, LEVELS.get(i), padding));
      }
      levels.put(name, found);
    }
    return levels.get(name);
  }

  private List<ByteString> select(List<String> expressions) throws SQLException {
    List<ByteString> values = new ArrayList<>();
    if (expressions.isEmpty()) {
      return values;
    }
    var query = new StringJoiner(" w, ", "SELECT ", " w");
    expressions.forEach(query::add);
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(query.toString())) {
      row.next();
      for (int i = 1; i <= expressions.size(); i++) {
        byte[] value = row.getBytes(i);
        if (value == null) {
          throw new SQLException("WEIGHT_STRING returned NULL; raise max_allowed_packet");
        }
        values.add(ByteString.copyFrom(value));
      }
    }
    return values;
  }

  private static String withoutPadding(ByteString weights, ByteString padding) {
    ByteString left = weights;
    while (!padding.isEmpty() && left.endsWith(padding)) {
      left = left.substring(0, left.size() - padding.size());
    }
    return HexFormat.of().formatHex(left.toByteArray());
  }

  /** A text in SQL. Hexadecimal, so that neither the text nor the SQL mode affects the query. */
  private static String literal(Collation collation, String text) {
    // The name of the collation "binary" is a reserved word.
    return "CONVERT(_utf8mb4 X'%s' USING %s) COLLATE `%s`"
        .formatted(
            HexFormat.of().formatHex(text.getBytes(StandardCharsets.UTF_8)),
            collation.charset(),
            collation.name());
  }
}
