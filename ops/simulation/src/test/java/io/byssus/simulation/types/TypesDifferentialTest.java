package io.byssus.simulation.types;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.runtime.config.ConfigException;
import io.byssus.simulation.types.Database.Engine;
import io.byssus.simulation.types.Oracle.Difference;
import io.byssus.testkit.RandomRuns;
import io.byssus.testkit.Seed;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Random chains of definitions over columns of all types have the results of the database. */
@Tag("slow")
@Tag("random")
@ParameterizedClass
@EnumSource(Engine.class)
final class TypesDifferentialTest {
  private static final int MAX_SEEDS_FOR_A_FAULT = 1_000;

  /**
   * What generations without types get wrong, with a seed that detects it. Only PostgreSQL has
   * infinities, and columns whose decimals have different scales.
   */
  private static final Map<Engine, Map<String, Integer>> FAULTS =
      Map.of(
          Engine.POSTGRESQL,
              Map.of(
                  "view of a total",
                  399,
                  "min of text",
                  71,
                  "orderBy text",
                  84,
                  "order by key",
                  15,
                  "last by key",
                  18,
                  "distinct of number",
                  2_089,
                  "max of float",
                  415,
                  "groups by number",
                  11,
                  "index by number",
                  65),
          Engine.MYSQL,
              Map.of(
                  "view of a total",
                  117,
                  "min of text",
                  5,
                  "orderBy text",
                  1,
                  "order by key",
                  11,
                  "last by key",
                  2));

  @TempDir private static Path folder;
  private static Database database;

  @Parameter private Engine engine;

  @BeforeParameterizedClassInvocation
  static void start(Engine engine) throws IOException, SQLException {
    database = new Database(engine, folder.resolve(engine.name()));
  }

  @AfterParameterizedClassInvocation
  static void stop() throws SQLException {
    database.close();
  }

  @Test
  void resultsEqualThoseOfTheDatabase() {
    Map<String, Integer> counts = new TreeMap<>();
    RandomRuns.of("types against " + engine, 30, 500)
        .run(seed -> assertEquals(List.of(), play(seed, true, counts)));
    System.out.println("  compared: " + counts);
  }

  /** The search continues from the known seed if the generator changes. */
  @Test
  void theFaultsOfGenerationsWithoutTypesAreDetected() throws IOException, SQLException {
    for (var fault : FAULTS.get(engine).entrySet()) {
      Optional<Difference> found = Optional.empty();
      int seed = fault.getValue() - 1;
      while (found.isEmpty()) {
        assertTrue(
            ++seed < fault.getValue() + MAX_SEEDS_FOR_A_FAULT,
            fault.getKey() + " was not detected");
        found =
            play(new Seed(seed), false, new TreeMap<>()).stream()
                .filter(difference -> difference.use().equals(fault.getKey()))
                .findFirst();
      }
      System.out.println(engine + ", seed " + seed + ": " + found.get());
    }
  }

  /** Returns the differences of the first definition that has any. */
  private static List<Difference> play(Seed seed, boolean typed, Map<String, Integer> counts)
      throws IOException, SQLException {
    var random = new Random(seed.random().nextLong());
    var table = new RandomTable(database, random);
    List<Relation> chain = RandomChain.of(table.relation(), database, random);
    var run = new ChainRun(table, database.catalog(), typed, random, folder.resolve("state"));
    String context = "\n" + table;
    for (int i = 1; i < chain.size(); i++) {
      Relation definition = chain.get(i);
      String query = Oracle.query(database, chain.subList(0, i + 1));
      context += "\n" + definition.yaml();
      List<Difference> differences = new ArrayList<>();
      try {
        List<List<String>> expected = database.query(query);
        differences.addAll(Oracle.compare(definition, expected, run.run(definition)));
        counts.merge(definition.kind() + " rows", expected.size(), Integer::sum);
        counts.merge("values", expected.size() * definition.outputs().size(), Integer::sum);
        counts.merge("definitions", 1, Integer::sum);
      } catch (ConfigException e) {
        run.problems.add(e.getMessage());
      } catch (SQLException | RuntimeException e) {
        throw new AssertionError(e + context + "\n" + query, e);
      }
      run.problems.forEach(problem -> differences.add(new Difference("failure", problem)));
      if (!differences.isEmpty()) {
        differences.add(new Difference("inputs", context + "\n" + query));
        return differences;
      }
    }
    return List.of();
  }
}
