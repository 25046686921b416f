package io.byssus.ci;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import javax.xml.stream.XMLStreamException;

/**
 * The steps of {@code .ci/run} that are not Maven's. They run in the root of a checkout.
 *
 * <ul>
 *   <li>{@code plan FILE [OPTION...]} prints the selection, and writes it to the file. Each line
 *       has a test and its deadline.
 *   <li>{@code failures} prints the details of failed tests.
 *   <li>{@code report FILE} prints the outcome of a plan, and fails if a selected test neither ran
 *       nor was cut.
 * </ul>
 */
public final class CiMain {
  private final Path root;
  private final Clock clock;
  private final PrintStream out;

  CiMain(Path root, Clock clock, PrintStream out) {
    this.root = root;
    this.clock = clock;
    this.out = out;
  }

  public static void main(String[] arguments) throws Exception {
    var main = new CiMain(Path.of("."), Clock.systemUTC(), System.out);
    try {
      switch (arguments[0]) {
        case "plan" ->
            main.plan(Path.of(arguments[1]), List.of(arguments).subList(2, arguments.length));
        case "failures" -> TestReports.read(main.root).printFailures(System.out);
        case "report" -> System.exit(main.report(Path.of(arguments[1])) ? 0 : 1);
        default -> throw new IllegalArgumentException("unknown step " + arguments[0]);
      }
    } catch (IllegalArgumentException e) {
      System.err.println(".ci/run: " + e.getMessage());
      System.exit(2);
    }
  }

  void plan(Path file, List<String> options) throws IOException, InterruptedException {
    Optional<String> base = Optional.empty();
    Function<TestPlanner, List<Selection>> mode = TestPlanner::withinBudget;
    for (Deque<String> rest = new ArrayDeque<>(options); !rest.isEmpty(); ) {
      String option = rest.remove();
      boolean hasValue = !Objects.requireNonNullElse(rest.peek(), "-").startsWith("-");
      if (option.equals("--base") && hasValue) {
        base = Optional.of(rest.remove());
      } else if (option.equals("--changed")) {
        mode = TestPlanner::changed;
      } else if (option.equals("--all")) {
        mode = parsePart(hasValue ? rest.remove() : "1/1");
      } else {
        throw new IllegalArgumentException(
            "unknown option, or option without a value: " + option + "; see .ci/run --help");
      }
    }
    Catalog catalog = Catalog.read(root.resolve(".ci"));
    Change change = Change.read(root, base);
    var planner = new TestPlanner(catalog, change);
    List<Selection> selected = mode.apply(planner);

    out.printf(
        "Rotation step %d. Changed areas since %s: %s%n",
        change.step(), change.base(), names(planner.changedAreas()));
    if (Change.isShallow(root)) {
      out.println("WARNING: a shallow clone does not rotate; run 'git fetch --unshallow' first.");
    }
    change.trailers().stream()
        .filter(name -> catalog.tests().stream().noneMatch(test -> test.isNamed(name)))
        .forEach(name -> out.println("Ignoring the trailer 'Test: " + name + "': no such test"));
    printSelection(selected, catalog, planner);

    Instant now = clock.instant();
    List<String> lines = new ArrayList<>();
    for (Selection each : selected) {
      lines.add(each.test().name() + " " + each.deadline().map(now::plus).orElse(Instant.MAX));
    }
    Files.write(file, lines);
  }

  private static Function<TestPlanner, List<Selection>> parsePart(String text) {
    String[] numbers = text.split("/", -1);
    if (!text.matches("[1-9]\\d?/[1-9]\\d?")
        || Integer.parseInt(numbers[0]) > Integer.parseInt(numbers[1])) {
      throw new IllegalArgumentException(
          "--all takes PART/PARTS with at most 99 parts, such as 1/3, got " + text);
    }
    return planner -> planner.part(Integer.parseInt(numbers[0]), Integer.parseInt(numbers[1]));
  }

  private void printSelection(List<Selection> selected, Catalog catalog, TestPlanner planner) {
    int seconds = selected.stream().mapToInt(each -> each.test().seconds()).sum();
    out.printf(
        Locale.ROOT,
        "Selected %d of %d slow tests: about %.0f minutes, after %d for mvn verify and the build%n",
        selected.size(),
        catalog.tests().size(),
        seconds / 60.0,
        TestPlanner.OVERHEAD.toMinutes());
    for (Selection each : selected) {
      out.printf("%5d s  %-18s %s%n", each.test().seconds(), each.reason(), each.test().name());
    }
    List<String> omitted = new ArrayList<>(catalog.tests().stream().map(SlowTest::name).toList());
    selected.forEach(each -> omitted.remove(each.test().name()));
    List<String> named = new ArrayList<>();
    List<String> affected = new ArrayList<>();
    for (Selection each : planner.changed()) {
      if (omitted.remove(each.test().name())) {
        (each.reason().equals(TestPlanner.TRAILER) ? named : affected).add(each.test().name());
      }
    }
    out.println("Omitted, although a commit trailer names them: " + names(named));
    out.println("Omitted, although the change affects them: " + names(affected));
    out.println("Omitted, and not affected: " + names(omitted));
  }

  /** Returns whether every test of a plan ran or was cut. */
  boolean report(Path file) throws IOException, XMLStreamException {
    List<String> planned =
        Files.readAllLines(file).stream().map(line -> line.split(" ", -1)[0]).toList();
    Journal journal = Journal.read(file.resolveSibling("journal.txt"));
    TestReports reports = TestReports.read(root);
    List<String> cut = new ArrayList<>();
    List<String> missing = new ArrayList<>();
    out.println("\nSeconds of each slow test, as measured and in .ci/tests.txt:");
    for (SlowTest test : Catalog.read(root.resolve(".ci")).tests()) {
      if (!planned.contains(test.name())) {
        continue;
      }
      if (journal.cut().contains(test.className())) {
        cut.add(test.name());
      } else if (!reports.reported().contains(test.name())) {
        missing.add(test.name());
      } else {
        out.printf(
            Locale.ROOT, "%5.0f %5d  %s%n", journal.seconds(test), test.seconds(), test.name());
      }
    }
    out.println("Cut for lack of time: " + names(cut));
    List<String> skipped = new ArrayList<>(reports.skipped());
    skipped.removeIf(test -> journal.cut().contains(test.split("#", -1)[0]));
    out.println("Skipped by the test itself: " + names(skipped));
    if (!missing.isEmpty()) {
      out.println("Selected, but without a report: " + names(missing));
    }
    return missing.isEmpty();
  }

  private static String names(List<String> names) {
    // Breaks the list into lines of about 120 columns.
    String list = String.join(", ", names).replaceAll("(.{100,}?,) ", "$1\n  ");
    return names.isEmpty() ? "none" : list;
  }
}
