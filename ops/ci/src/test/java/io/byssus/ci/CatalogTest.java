package io.byssus.ci;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.summingInt;
import static java.util.stream.Collectors.toMap;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Checks the committed tables against the source tree, so that no slow test drops out of CI. */
final class CatalogTest {
  private static final Path ROOT = Path.of("../..");
  private static final Pattern SLOW = Pattern.compile("(?m)^ *@Tag\\(\"slow\"\\)");
  private static final Pattern SLOW_CLASS = Pattern.compile("(?m)^@Tag\\(\"slow\"\\)");
  private static final Pattern SUPERCLASS =
      Pattern.compile("(?m)^[a-z ]*class \\w+ extends (\\w+)");
  private static final Pattern TEST_METHOD =
      Pattern.compile("(?ms)^  @\\w*Test(?:Factory)?\\b.*?^  [\\w<>. ]+ (\\w+)\\(");

  private static Catalog catalog;
  private static final List<Source> sources = new ArrayList<>();

  private record Source(String name, String text) {}

  @BeforeAll
  static void read() throws IOException {
    catalog = Catalog.read(ROOT.resolve(".ci"));
    var modules = Pattern.compile("<module>(.*)</module>");
    for (var module :
        modules.matcher(Files.readString(ROOT.resolve("pom.xml"))).results().toList()) {
      Path tests = ROOT.resolve(module.group(1)).resolve("src/test/java");
      try (Stream<Path> files = Files.exists(tests) ? Files.walk(tests) : Stream.empty()) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          String name = file.getFileName().toString().replace(".java", "");
          sources.add(new Source(name, Files.readString(file)));
        }
      }
    }
  }

  @Test
  void everySlowTestHasExactlyOneRow() {
    List<String> rows = new ArrayList<>(catalog.tests().stream().map(SlowTest::name).toList());
    Set<String> missing = new TreeSet<>();
    for (Source source : sources) {
      if (source.name().matches(".*(Test|Tests|IT)") && isSlow(source)) {
        boolean split = rows.stream().anyMatch(row -> row.startsWith(source.name() + "#"));
        for (String name : split ? slowMethods(source) : List.of(source.name())) {
          if (!rows.remove(name)) {
            missing.add(name);
          }
        }
      }
    }
    assertEquals(
        Set.of(), missing, "slow tests that need a row in .ci/tests.txt, and a unique name");
    assertEquals(List.of(), rows, "rows of .ci/tests.txt that name no slow test");
  }

  @Test
  void everyGroupFitsItsBudget() {
    Map<Integer, Integer> seconds =
        catalog.tests().stream()
            .collect(groupingBy(SlowTest::group, summingInt(SlowTest::seconds)));
    long limit = TestPlanner.GROUP_BUDGET.toSeconds();
    assertTrue(
        seconds.values().stream().allMatch(sum -> sum <= limit),
        () -> "A group of .ci/tests.txt may cost " + limit + " seconds; they cost " + seconds);
  }

  @Test
  void everyTestRunsWithinOneRotationEvenIfEverythingChangesOrTheStepAdvancesByTwo() {
    Map<String, Integer> everything =
        catalog.tests().stream()
            .collect(toMap(test -> "/" + test.className() + ".java", test -> 1, Integer::sum));
    for (int stride : List.of(1, 2)) {
      Set<SlowTest> waiting = new HashSet<>(catalog.tests());
      for (int step = 0; step < TestPlanner.GROUPS * stride; step += stride) {
        new TestPlanner(catalog, new Change(step, "base", everything, List.of()))
            .withinBudget()
            .forEach(each -> waiting.remove(each.test()));
      }
      assertEquals(Set.of(), waiting);
    }
  }

  @Test
  void everyAreaHasTestsAndNamesExistingPaths() {
    catalog
        .areas()
        .forEach(
            (prefix, area) -> {
              assertTrue(Files.exists(ROOT.resolve(prefix)), prefix + " of .ci/areas.txt is gone");
              assertTrue(
                  catalog.tests().stream().anyMatch(test -> test.areas().contains(area)),
                  "no test has the area " + area);
            });
  }

  private static boolean isSlow(Source source) {
    var superclass = SUPERCLASS.matcher(source.text());
    String parent = superclass.find() ? superclass.group(1) : "";
    return SLOW.matcher(source.text()).find()
        || sources.stream().anyMatch(other -> other.name().equals(parent) && isSlow(other));
  }

  private static List<String> slowMethods(Source source) {
    boolean wholeClass = SLOW_CLASS.matcher(source.text()).find();
    List<String> names = new ArrayList<>();
    // The formatter puts an empty line before each method, and none between its annotations.
    for (String block : source.text().split("\n\n", -1)) {
      var method = TEST_METHOD.matcher(block);
      if (method.find()
          && (wholeClass || SLOW.matcher(block).find())
          && !block.contains("@Tag(\"faults\")")) {
        names.add(source.name() + "#" + method.group(1));
      }
    }
    return names;
  }
}
