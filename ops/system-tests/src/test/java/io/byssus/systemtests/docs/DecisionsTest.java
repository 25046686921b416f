package io.byssus.systemtests.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.byssus.systemtests.SourceTree;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Checks the index of the decisions, and the numbers by which the code cites them. */
final class DecisionsTest {
  /** A citation can continue on the next line of a comment. */
  private static final Pattern CITATION = Pattern.compile("\\b[Dd]ecisions?[\\s*/]+(0\\d{3})\\b");

  private static SourceTree tree;
  private static Path folder;
  private static List<String> decisions;

  @BeforeAll
  static void listDecisions() throws Exception {
    tree = SourceTree.find();
    folder = tree.root().resolve("ops/decisions");
    try (Stream<Path> files = Files.list(folder)) {
      decisions =
          files
              .map(file -> file.getFileName().toString())
              .filter(name -> name.endsWith(".md") && !name.equals("README.md"))
              .sorted()
              .toList();
    }
    assertFalse(decisions.isEmpty());
  }

  @Test
  void theIndexListsEveryDecision() throws Exception {
    List<String> links = MarkdownFile.read(folder.resolve("README.md")).links();
    assertEquals(
        List.of(),
        decisions.stream().filter(name -> !links.contains(name)).toList(),
        "add these to ops/decisions/README.md");
  }

  @Test
  void everyDecisionThatTheCodeCitesExists() {
    List<String> missing = new ArrayList<>();
    tree.modules().stream()
        .flatMap(module -> module.sources().stream())
        .forEach(
            source ->
                CITATION
                    .matcher(source.text())
                    .results()
                    .map(citation -> citation.group(1))
                    .filter(number -> decisions.stream().noneMatch(name -> name.startsWith(number)))
                    .forEach(number -> missing.add(source.path() + " -> " + number)));
    assertEquals(List.of(), missing);
  }
}
