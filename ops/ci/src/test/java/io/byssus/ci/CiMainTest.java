package io.byssus.ci;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.testkit.Program;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Plans and reports runs of a small git repository. */
final class CiMainTest {
  private static final String REPORTS = "ops/tests/target/failsafe-reports/";

  @TempDir Path root;

  private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
  private final PrintStream out = new PrintStream(printed, true, UTF_8);

  private CiMain main() {
    return new CiMain(root, Clock.fixed(Instant.EPOCH, ZoneOffset.UTC), out);
  }

  @BeforeEach
  void writeTables() throws IOException {
    write(".ci/areas.txt", "# a comment\nviews views/\nsignals signals/ events/\n");
    write(
        ".ci/tests.txt",
        """
        4 60 RotatingTest store
        7 20 ViewTest views
        7 ~20 SignalTest signals
        8 20 UpgradeTest#fromOne store
        8 20 UpgradeTest#fromTwo store
        """);
  }

  private void commitFourSteps() throws Exception {
    Program.GIT.require();
    git("00:00", "init", "--quiet");
    commit("00:10", "first", "Start");
    commit("07:59", "events/old", "Precede the change\n\nTest: SignalTest");
    commit("08:00", "views/a", "Begin the change\n\nTest: UpgradeTest#fromTwo, Misspelt");
    commit("11:59", "views/a b", "Continue the change");
    commit("21:00", "views/c", "End the change");
  }

  @Test
  void theChangeIsTheLastTwoPeriodsThatHaveCommits() throws Exception {
    commitFourSteps();
    Change change = Change.read(root, Optional.empty());
    assertEquals(4, change.step());
    assertEquals(Map.of("views/a", 1, "views/a b", 1, "views/c", 1), change.lines());
    assertEquals(Map.of("views/c", 1), Change.read(root, Optional.of("HEAD~")).lines());

    main().plan(root.resolve("plan.txt"), List.of());
    assertEquals(
        List.of(
            "RotatingTest 1970-01-01T01:10:00Z",
            "UpgradeTest#fromTwo 1970-01-01T01:10:00Z",
            "ViewTest 1970-01-01T00:38:00Z"),
        Files.readAllLines(root.resolve("plan.txt")));
    assertPrinted("Omitted, and not affected: SignalTest, UpgradeTest#fromOne");
    assertPrinted("Ignoring the trailer 'Test: Misspelt'");
  }

  @Test
  void aShallowCloneAndAnOmittedTrailerAreReported() throws Exception {
    commitFourSteps();
    git("22:00", "tag", "boundary", "HEAD~3");
    Files.copy(root.resolve(".git/refs/tags/boundary"), root.resolve(".git/shallow"));
    write(".ci/tests.txt", "8 2000 UpgradeTest#fromTwo store\n");
    main().plan(root.resolve("plan.txt"), List.of());
    assertPrinted("Omitted, although a commit trailer names them: UpgradeTest#fromTwo");
    assertPrinted("a shallow clone does not rotate");
  }

  @Test
  void wrongOptionsAndRowsAreNamed() throws IOException {
    assertRefused("such as 1/3, got 4/3", "--all", "4/3");
    assertRefused("without a value: --base", "--base");
    write(".ci/tests.txt", "\n1 10 SomeTest veiws\n");
    assertRefused("tests.txt:2: area 'veiws' is not in areas.txt");
  }

  @Test
  void aSelectedTestMustRunOrBeCut() throws Exception {
    Path plan = write("plan.txt", "ViewTest x\nSignalTest x\nUpgradeTest#fromTwo x\n");
    write(
        "journal.txt",
        """
        cut SignalTest
        ran ViewTest 0 10000
        ran UpgradeTest 4000 20000
        ran UpgradeTest#fromTwo 8000 20000
        """);
    report("ViewTest", "one", "");
    report("UpgradeTest", "fromOne", "");
    assertFalse(main().report(plan));
    assertPrinted("Selected, but without a report: UpgradeTest#fromTwo");

    report("UpgradeTest", "fromTwo(Path)[1]", "<skipped/>");
    assertTrue(main().report(plan));
    assertPrinted("Skipped by the test itself: UpgradeTest#fromTwo");
    assertPrinted("Cut for lack of time: SignalTest");
    // Each is charged half of the time in which both classes ran.
    assertPrinted("7    20  ViewTest");
    assertPrinted("11    20  UpgradeTest#fromTwo");
  }

  @Test
  void aFailureIsPrintedWithItsSeedAndItsLastOutput() throws Exception {
    report("SignalTest", "one", "");
    report("ViewTest", "one", "<failure/>");
    write(REPORTS + "a.ViewTest.txt", "a document is wrong\n");
    write(
        REPORTS + "a.ViewTest-output.txt", "replay with -Dseed=7\n" + "log\n".repeat(500) + "end");
    TestReports.read(root).printFailures(out);
    assertPrinted("a document is wrong");
    assertPrinted("-Dseed=7");
    assertPrinted("  end");
    assertFalse(printed.toString(UTF_8).contains("SignalTest"));
    assertTrue(printed.toString(UTF_8).lines().count() < 100);
  }

  private void assertRefused(String message, String... options) {
    var refused =
        assertThrows(
            IllegalArgumentException.class,
            () -> main().plan(root.resolve("plan.txt"), List.of(options)));
    assertTrue(refused.getMessage().contains(message), refused::getMessage);
  }

  private void assertPrinted(String text) {
    assertTrue(printed.toString(UTF_8).contains(text), () -> printed.toString(UTF_8));
  }

  private void report(String className, String method, String content) throws IOException {
    write(
        REPORTS + "TEST-a." + className + ".xml",
        "<testsuite><testcase name='%s' classname='a.%s'>%s</testcase></testsuite>"
            .formatted(method, className, content));
  }

  private Path write(String path, String text) throws IOException {
    Files.createDirectories(root.resolve(path).getParent());
    return Files.writeString(root.resolve(path), text);
  }

  private void commit(String time, String path, String message) throws Exception {
    write(path, "one line\n");
    git(time, "add", ".");
    git(time, "commit", "--quiet", "--message", message);
  }

  private void git(String time, String... arguments) throws Exception {
    List<String> command =
        new ArrayList<>(List.of("git", "-c", "user.name=test", "-c", "user.email=test@localhost"));
    command.addAll(List.of(arguments));
    var builder = new ProcessBuilder(command).directory(root.toFile()).redirectErrorStream(true);
    builder.environment().put("GIT_COMMITTER_DATE", "2027-01-01T" + time + ":00Z");
    builder.environment().put("GIT_CONFIG_GLOBAL", root.resolve("absent").toString());
    Process git = builder.start();
    String output = new String(git.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, git.waitFor(), output);
  }
}
