package io.byssus.systemtests.views;

import io.byssus.mariadb.EmbeddedMariaDb;
import java.util.List;
import java.util.stream.IntStream;

/** Joins whose columns have other collations than those under which the joins compare them. */
final class CollatedJoins {
  private CollatedJoins() {}

  /** Creates the tables, and returns the definition of their change source. */
  static String createSource(EmbeddedMariaDb maria) throws Exception {
    maria.execute(
        "CREATE DATABASE texts CHARACTER SET utf8mb4",
        "USE texts",
        """
        CREATE TABLE words (id INT PRIMARY KEY, ci VARCHAR(9) COLLATE utf8mb4_general_ci,
          bin VARCHAR(9) COLLATE utf8mb4_bin)\
        """,
        "INSERT INTO words (id, ci) VALUES (1, 'ZOE'), (2, 'müller'), (3, 'Ł😀'), (4, 'pad ')",
        "UPDATE words SET bin = ci",
        """
        CREATE TABLE uses (code VARCHAR(9) COLLATE latin1_bin PRIMARY KEY, id INT,
          swedish VARCHAR(9) COLLATE latin1_swedish_ci, mb3 VARCHAR(9) COLLATE utf8mb3_general_ci,
          nopad VARCHAR(9) COLLATE latin1_nopad_bin, ci VARCHAR(9) COLLATE utf8mb4_general_ci)\
        """,
        "INSERT INTO uses (id, code) VALUES (1, 'ZOE'), (2, 'zoë'), (3, 'muller'), (4, '??'),"
            + " (5, 'pad')",
        "UPDATE uses SET swedish = code, mb3 = code, nopad = code, ci = code",
        "INSERT INTO uses (id, code, ci) SELECT seq, seq, 'zoe' FROM seq_10_to_150");
    String source =
        """
        {apiVersion: byssus/v1, kind: ChangeSource, metadata: {name: texts}, spec: {tables: [texts.*],
          mariadb: {address: "127.0.0.1:%d", user: %s, passwordFile: maria}}}
        """;
    return source.formatted(maria.port(), EmbeddedMariaDb.CAPTURE_USER);
  }

  static List<String> views() {
    // One view for each join, because the joins of a view share the rows that were read.
    List<String> joins =
        List.of(
            "one: texts.uses, by: bin",
            "many: texts.uses, by: code, references: ci",
            "many: texts.uses, by: swedish, references: ci",
            "many: texts.uses, by: mb3, references: ci",
            "many: texts.uses, by: nopad, references: bin",
            "many: texts.uses, by: ci, references: bin, orderBy: id, descending: true, limit: 1");
    String view =
        """
        --- {apiVersion: byssus/v1, kind: View, metadata: {name: words-%d}, spec: {from: texts,
          table: texts.words, joins: [{name: uses, %s}]}}
        """;
    return IntStream.range(0, joins.size()).mapToObj(i -> view.formatted(i, joins.get(i))).toList();
  }
}
