package io.byssus.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Checks the tags that assign tests to tiers, so that no test drops out of CI unnoticed. */
final class TestTiersTest {
  private static final int MAX_FAULT_FILES = 40;
  private static final Set<String> TAGS = Set.of("integration", "slow", "faults", "random");
  private static final Pattern TAG = Pattern.compile("(?m)^ *@Tag\\(\"(\\w+)\"\\)");

  private static SourceTree tree;

  @BeforeAll
  static void readTree() throws Exception {
    tree = SourceTree.find();
  }

  @Test
  void fewFilesAreLeftOutOfContinuousIntegration() {
    List<String> faults = files(source -> tags(source).contains("faults"));
    assertTrue(
        !faults.isEmpty() && faults.size() <= MAX_FAULT_FILES,
        () -> "The tag 'faults' is for kill runs and soak tests; use 'slow' for others: " + faults);
  }

  @Test
  void everyTagIsKnown() {
    assertEquals(List.of(), files(source -> !TAGS.containsAll(tags(source))));
  }

  @Test
  void everyRandomisedTestRunsAllItsSeedsWithTheFaultTests() {
    assertEquals(
        List.of(),
        files(
            source ->
                source.path().matches(".*(Test|IT)\\.java")
                    && !source.path().startsWith("ops/testkit/")
                    && source.text().contains("RandomRuns" + ".of(")
                    && tags(source).stream().noneMatch(Set.of("random", "faults")::contains)),
        "files that need the tag 'random'");
  }

  @Test
  void everyModuleWithSlowTestsHasTheExtensionsOfThatTier() {
    assertEquals(
        List.of(),
        tree.modules().stream()
            .filter(module -> module.sources().stream().anyMatch(s -> tags(s).contains("slow")))
            .filter(module -> !module.dependencies().contains("byssus-testkit"))
            .map(SourceTree.Module::path)
            .toList(),
        "modules that need a dependency on byssus-testkit");
  }

  private static List<String> files(Predicate<JavaSource> condition) {
    return tree.sources().stream().filter(condition).map(JavaSource::path).toList();
  }

  private static List<String> tags(JavaSource source) {
    return TAG.matcher(source.text()).results().map(match -> match.group(1)).toList();
  }
}
