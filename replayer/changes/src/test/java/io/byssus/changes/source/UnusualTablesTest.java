package io.byssus.changes.source;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.mariadb.EmbeddedMariaDb;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tables and statements with which other captures have lost rows or stood still. */
@Tag("slow")
class UnusualTablesTest {
  private final EmbeddedMariaDb database = Servers.mariadb();

  @Test
  void tablesWithHiddenColumnsHaveTheirCurrentRows() throws Exception {
    Map<String, Map<String, String>> mirrors =
        follow(
            "hidden_columns",
            List.of(
                "CREATE TABLE hashed(id INT PRIMARY KEY, b TEXT, c INT, UNIQUE (b))",
                "CREATE TABLE versioned(id INT PRIMARY KEY, v INT, b TEXT, UNIQUE (b))"
                    + " WITH SYSTEM VERSIONING",
                "INSERT INTO hashed VALUES (1, 'a', 1)",
                "INSERT INTO versioned VALUES (1, 1, 'a'), (2, 2, 'b'), (3, 3, 'c')"),
            List.of(
                "INSERT INTO hashed VALUES (2, 'b', 2)",
                "UPDATE hashed SET c = 9 WHERE id = 1",
                "UPDATE versioned SET v = 10 WHERE id = 1",
                "DELETE FROM versioned WHERE id = 2",
                "REPLACE INTO versioned VALUES (3, 30, 'c')",
                "DELETE HISTORY FROM versioned"));
    assertEquals(
        Map.of("1", "{\"id\":1,\"b\":\"a\",\"c\":9}", "2", "{\"id\":2,\"b\":\"b\",\"c\":2}"),
        mirrors.get("hashed"));
    assertEquals(
        Map.of("1", "{\"id\":1,\"v\":10,\"b\":\"a\"}", "3", "{\"id\":3,\"v\":30,\"b\":\"c\"}"),
        mirrors.get("versioned"));
  }

  @Test
  void tablesThatOthersTakeThePlaceOfAreFollowed() throws Exception {
    Map<String, Map<String, String>> mirrors =
        follow(
            "replaced",
            List.of(
                "CREATE TABLE t(id INT PRIMARY KEY, a INT, b INT)",
                "INSERT INTO t VALUES (1, 1, 2)",
                "CREATE TABLE r(id INT PRIMARY KEY, a INT)",
                "INSERT INTO r VALUES (1, 1)"),
            List.of(
                // As gh-ost changes a table's columns.
                "create /* gh-ost */ table `replaced`.`_t_gho` like `replaced`.`t`",
                "alter /* gh-ost */ table `replaced`.`_t_gho` drop column a, add column c int",
                "INSERT INTO _t_gho VALUES (1, 2, 3)",
                "rename /* gh-ost */ table `replaced`.`t` to `replaced`.`_t_del`,"
                    + " `replaced`.`_t_gho` to `replaced`.`t`",
                "drop /* gh-ost */ table if exists `replaced`.`_t_del`",
                "INSERT INTO t VALUES (2, 20, 30)",
                "CREATE OR REPLACE TABLE r(z VARCHAR(9), id INT PRIMARY KEY)",
                "INSERT INTO r VALUES ('z', 5)"));
    assertEquals(
        Map.of("1", "{\"id\":1,\"b\":2,\"c\":3}", "2", "{\"id\":2,\"b\":20,\"c\":30}"),
        mirrors.get("t"));
    assertEquals(Map.of("5", "{\"z\":\"z\",\"id\":5}"), mirrors.get("r"));
    assertEquals(Map.of(), mirrors.getOrDefault("_t_gho", Map.of()));
    assertEquals(Map.of(), mirrors.getOrDefault("_t_del", Map.of()));
  }

  @Test
  void aTableWhoseTopicNameIsTooLongDoesNotStopOthers() throws Exception {
    String create = "CREATE TABLE `%s`(id INT PRIMARY KEY) SELECT 1 AS id";
    Map<String, Map<String, String>> mirrors =
        follow(
            "long_names",
            List.of(create.formatted("t"), create.formatted("$".repeat(50))),
            List.of(create.formatted("$".repeat(49)), "INSERT INTO t VALUES (2)"));
    assertEquals(Set.of("t", "marker"), mirrors.keySet());
    assertEquals(2, mirrors.get("t").size());
  }

  @Test
  void aDroppedDatabaseLeavesNoRows() throws Exception {
    Map<String, Map<String, String>> mirrors =
        follow(
            "dropped",
            List.of("CREATE TABLE t(id INT PRIMARY KEY)", "INSERT INTO t VALUES (1)"),
            List.of(
                "DROP DATABASE dropped",
                "CREATE DATABASE dropped",
                "CREATE TABLE dropped.last(id INT PRIMARY KEY)"));
    assertEquals(Map.of(), mirrors.get("t"));
  }

  /** The mirrors of a database's tables, by their names, after statements that are captured. */
  private Map<String, Map<String, String>> follow(
      String name, List<String> before, List<String> after) throws Exception {
    execute(name, before, "CREATE DATABASE " + name);
    try (var capture = Capture.of(name, Capture.spec(database.port(), name + ".*"))) {
      capture.until(r -> r.isEnd() && r.partition() == 2);
      execute(name, after, "USE " + name);
      database.execute(
          "CREATE TABLE " + name + ".marker(id INT PRIMARY KEY)",
          "INSERT INTO " + name + ".marker VALUES (1)");
      // Snapshots are taken one after the other.
      List<Capture.Written> all =
          capture.until(r -> r.table().table().equals("marker") && r.isEnd() && r.partition() == 2);
      Map<String, Map<String, String>> mirrors = new HashMap<>();
      all.forEach(r -> mirrors.computeIfAbsent(r.table().table(), t -> Mirror.of(r.table(), all)));
      return mirrors;
    }
  }

  private void execute(String name, List<String> statements, String first) {
    List<String> all = new ArrayList<>(List.of(first, "USE " + name));
    all.addAll(statements);
    database.execute(all.toArray(String[]::new));
  }
}
