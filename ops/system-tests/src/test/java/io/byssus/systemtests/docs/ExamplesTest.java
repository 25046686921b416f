package io.byssus.systemtests.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.byssus.databases.RedisProcess;
import io.byssus.systemtests.CliProcess;
import io.byssus.systemtests.SourceTree;
import io.byssus.systemtests.docs.MarkdownFile.CodeBlock;
import io.byssus.testkit.Program;
import io.byssus.testkit.TestJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows the manual as a reader would: runs each example in order against one {@code byssus
 * local}, a MariaDB and a Redis. {@code -Dbyssus.examples=REGEX} selects pages.
 */
@Tag("slow")
final class ExamplesTest {
  /** A page may use what the pages before it have created. */
  static final List<String> PAGES =
      withDetails(
          "README.md",
          "ops/docs/getting-started.md",
          "ops/docs/records.md",
          "ops/docs/replace.md",
          "ops/docs/large-loads.md",
          "ops/docs/java.md",
          "ops/docs/http.md",
          "ops/docs/sinks.md",
          "ops/docs/capture.md",
          "ops/docs/sources/namespace.md",
          "ops/docs/views.md",
          "ops/docs/commits.md",
          "ops/docs/definitions.md",
          "ops/docs/signals.md",
          "ops/docs/events.md",
          "ops/docs/aggregates.md",
          "ops/docs/clients/README.md",
          "ops/docs/clients/python.md",
          "ops/docs/clients/plain-http.md",
          "ops/docs/clients/stubs.md",
          "ops/docs/operations/deploy.md",
          "ops/docs/operations/monitor.md",
          "ops/docs/operations/disks.md",
          "ops/docs/operations/teams.md",
          "ops/docs/operations/backup.md",
          "ops/docs/operations/recover.md",
          "ops/docs/operations/upgrade.md",
          "ops/docs/merge-queue.md");

  /** No later page reads the definitions that exist after this one. Idle, they use half a core. */
  private static final String CLEAN_UP_AFTER = "ops/docs/details/aggregates.md";

  @TempDir private Path folder;
  private final Deque<AutoCloseable> started = new ArrayDeque<>();
  private boolean failed;

  /** Lists each guide, followed by its details page if it has one. */
  private static List<String> withDetails(String... guides) {
    Path root = Path.of("../..");
    List<String> pages = new ArrayList<>();
    for (String guide : guides) {
      pages.add(guide);
      String details = "ops/docs/details/" + Path.of(guide).getFileName();
      if (Files.exists(root.resolve(details))) {
        pages.add(details);
      }
    }
    return pages;
  }

  @TestFactory
  List<DynamicTest> everyExampleWorksAsShown() throws Exception {
    return examples(SourceTree.find().root());
  }

  @TestFactory
  List<DynamicTest> theExamplesOfTheLastReleaseStillWork() throws Exception {
    return examples(ReleasedManual.extract(folder.resolve("released")));
  }

  private List<DynamicTest> examples(Path root) throws Exception {
    Pattern selected = Pattern.compile(System.getProperty("byssus.examples", ""));
    ExampleRunner runner = start();
    List<DynamicTest> tests = new ArrayList<>();
    for (String page : PAGES.stream().filter(selected.asPredicate()).toList()) {
      if (!Files.exists(root.resolve(page))) {
        continue;
      }
      MarkdownFile.read(root.resolve(page)).blocks().stream()
          .filter(block -> !block.isExempt() && ExampleRunner.canRun(block))
          .forEach(block -> tests.add(dynamicTest(block.place(), () -> run(runner, block))));
      if (page.equals("README.md")) {
        tests.add(dynamicTest("after " + page, runner::undoReadme));
      }
      if (page.equals(CLEAN_UP_AFTER)) {
        tests.add(dynamicTest("after " + page, runner::deleteDefinitions));
      }
    }
    return tests;
  }

  /**
   * Later examples depend on earlier ones, and would each wait for their timeout after a failure.
   */
  private void run(ExampleRunner runner, CodeBlock block) throws IOException {
    Assumptions.assumeFalse(failed, "an earlier example has failed");
    failed = true;
    runner.run(block);
    failed = false;
  }

  private ExampleRunner start() throws Exception {
    Program.GIT.require();
    Path tmp = Files.createDirectories(folder.resolve("tmp"));
    Path directory = Files.createDirectories(folder.resolve("clone"));
    Path scratch = Files.createDirectories(folder.resolve("scratch"));
    RedisProcess redis =
        closeLater(RedisProcess.start(Program.REDIS.require(), anyPort -> List.of()));
    CliProcess local =
        closeLater(
            CliProcess.local(
                scratch, "local", TestJvm.classPath(), tmp.resolve("byssus"), "--sample"));
    local.awaitOutput(") Kafka at ");
    String endpoint = local.output().replaceFirst("(?sm).*^ready (\\S+).*", "$1");
    ExampleShell shell = closeLater(new ExampleShell(directory, scratch, endpoint));
    assertEquals(3, shell.run("byssus kv get absent key\ntrue").exitCode(), "a failure is lost");

    Map<String, String> replacements = new LinkedHashMap<>();
    replacements.put("/tmp/", tmp + "/");
    replacements.put("127.0.0.1:7400", endpoint);
    replacements.put(
        "http://127.0.0.1:7405",
        local.output().replaceFirst("(?s).*HTTP API are at (\\S+).*", "$1"));
    replacements.put(
        "127.0.0.1:7406", local.output().replaceFirst("(?s).*capture@([\\d.:]+)/shop.*", "$1"));
    replacements.put("127.0.0.1:6379", "127.0.0.1:" + redis.port());
    // On a busy machine, a commit can take longer than the default timeout to reach a view.
    replacements.put("--after now", "--after now --timeout 2m");
    return new ExampleRunner(directory, shell, tmp.resolve("byssus/sample/sql"), replacements);
  }

  private <T extends AutoCloseable> T closeLater(T resource) {
    started.push(resource);
    return resource;
  }

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable resource : started) {
      resource.close();
    }
  }
}
