package io.byssus.ci;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

/**
 * The XML reports of Surefire and Failsafe.
 *
 * @param reported the names of the reported tests, each as {@code Class} and {@code Class#method}
 * @param skipped the skipped tests, as {@code Class#method}
 * @param failed the reports that contain a failure, even if the test passed in its rerun
 */
record TestReports(Set<String> reported, Set<String> skipped, Set<Path> failed) {
  private static final Set<String> FAILURES =
      Set.of("failure", "error", "flakyFailure", "flakyError");
  private static final int MAX_PRINTED_REPORTS = 10;
  private static final int MAX_PRINTED_LINES = 80;
  private static final int MAX_PRINTED_COLUMNS = 1000;

  /** Reads the reports of all modules of a checkout. */
  static TestReports read(Path root) throws IOException, XMLStreamException {
    var reports = new TestReports(new HashSet<>(), new TreeSet<>(), new TreeSet<>());
    var pattern = root.getFileSystem().getPathMatcher("glob:**/target/*-reports/TEST-*.xml");
    // A module is at most two levels below the root.
    try (Stream<Path> files = Files.find(root, 5, (file, attributes) -> pattern.matches(file))) {
      for (Path file : files.toList()) {
        reports.add(file);
      }
    }
    return reports;
  }

  private void add(Path file) throws IOException, XMLStreamException {
    try (InputStream in = Files.newInputStream(file)) {
      XMLStreamReader xml = XMLInputFactory.newFactory().createXMLStreamReader(in);
      String test = "";
      while (xml.hasNext()) {
        String element = xml.next() == XMLStreamReader.START_ELEMENT ? xml.getLocalName() : "";
        if (element.equals("testcase")) {
          String className = xml.getAttributeValue(null, "classname").replaceAll(".*\\.|\\$.*", "");
          String method = xml.getAttributeValue(null, "name").replaceFirst("(?s)\\W.*", "");
          test = className + "#" + method;
          reported.addAll(List.of(className, test));
        } else if (element.equals("skipped")) {
          skipped.add(test);
        } else if (FAILURES.contains(element)) {
          failed.add(file);
        }
      }
    }
  }

  /** Prints the stack traces, seeds and last output of failed classes; CI keeps no files. */
  void printFailures(PrintStream out) throws IOException {
    for (Path report : failed.stream().limit(MAX_PRINTED_REPORTS).toList()) {
      String name = report.getFileName().toString().replaceAll("^TEST-|\\.xml$", "");
      List<String> lines = new ArrayList<>();
      lines(report.resolveSibling(name + ".txt")).stream()
          .limit(MAX_PRINTED_LINES)
          .forEach(lines::add);
      List<String> output = lines(report.resolveSibling(name + "-output.txt"));
      int tail = Math.max(0, output.size() - MAX_PRINTED_LINES);
      output.subList(0, tail).stream().filter(line -> line.contains("-Dseed=")).forEach(lines::add);
      lines.addAll(output.subList(tail, output.size()));
      out.println("\nA test failed in " + report + ":");
      lines.forEach(line -> out.printf("  %." + MAX_PRINTED_COLUMNS + "s%n", line));
    }
  }

  private static List<String> lines(Path file) throws IOException {
    // Unlike readAllLines, this accepts output that is not valid UTF-8.
    return Files.exists(file)
        ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8).lines().toList()
        : List.of();
  }
}
