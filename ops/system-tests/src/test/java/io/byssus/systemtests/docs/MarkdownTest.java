package io.byssus.systemtests.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.definitions.yaml.Definitions;
import io.byssus.runtime.config.ConfigException;
import io.byssus.systemtests.SourceTree;
import io.byssus.systemtests.docs.MarkdownFile.CodeBlock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the Markdown files of the repository, as far as that needs no cluster. */
final class MarkdownTest {
  /** The links in {@code assembly} lead into the distribution, where DistributionIT checks them. */
  private static final Set<String> SKIPPED = Set.of("target", "node_modules", "assembly");

  private static final Pattern PAGE_IN_CODE =
      Pattern.compile("\\b((?:docs|decisions)/[\\w/-]+\\.md)");

  private static SourceTree tree;
  private static List<MarkdownFile> files;

  @BeforeAll
  static void readAll() throws Exception {
    tree = SourceTree.find();
    files = readFolder(tree.root());
  }

  @Test
  void everyLinkLeadsToAFileAndAHeading() throws IOException {
    assertTrue(files.stream().mapToInt(file -> file.links().size()).sum() > 100);
    assertEquals(List.of(), brokenLinks(files));
  }

  @Test
  void aMissingFileOrHeadingIsFound(@TempDir Path folder) throws IOException {
    Files.writeString(folder.resolve("b.md"), "# One `two`: three\n```sh\n# comment\n```\n");
    Files.writeString(
        folder.resolve("a.md"), "[x](b.md#one-two-three) [x](b.md#comment) [x](c.md) [x](#no)");
    assertEquals(
        List.of("b.md#comment", "c.md", "#no"),
        brokenLinks(readFolder(folder)).stream().map(link -> link.split(" -> ", -1)[1]).toList());
  }

  @ParameterizedTest
  @ValueSource(strings = {"ops/docs", "ops/decisions"})
  void everyPageIsInItsIndex(String folder) throws IOException {
    Path manual = tree.root().resolve(folder);
    Path index = manual.resolve("README.md");
    Set<Path> listed =
        MarkdownFile.read(index).links().stream().map(manual::resolve).collect(Collectors.toSet());
    assertEquals(
        List.of(),
        readFolder(manual).stream()
            .map(MarkdownFile::path)
            .filter(page -> !page.equals(index) && !listed.contains(page))
            .toList(),
        "add these pages to " + index);
  }

  @Test
  void everyPageThatTheCodeNamesExists() {
    List<String> missing = new ArrayList<>();
    tree.modules().stream()
        .flatMap(module -> module.sources().stream())
        .forEach(
            source ->
                PAGE_IN_CODE
                    .matcher(source.text())
                    .results()
                    .map(page -> page.group(1))
                    .filter(page -> !Files.exists(tree.root().resolve("ops").resolve(page)))
                    .forEach(page -> missing.add(source.path() + " -> " + page)));
    assertEquals(List.of(), missing);
  }

  @Test
  void everyDefinitionIsValid() {
    List<CodeBlock> definitions =
        files.stream()
            .flatMap(file -> file.blocks().stream())
            .filter(CodeBlock::isDefinition)
            .toList();
    assertTrue(definitions.size() > 10);
    List<String> problems = new ArrayList<>();
    for (CodeBlock block : definitions) {
      try {
        Definitions.read(block.text());
      } catch (ConfigException e) {
        problems.add(block.place() + ": " + e.getMessage());
      }
    }
    assertEquals(List.of(), problems);
  }

  @Test
  void everyExampleOfTheManualIsRunOrGivesTheReasonWhyNot() {
    Set<Path> run =
        ExamplesTest.PAGES.stream()
            .map(page -> tree.root().resolve(page))
            .collect(Collectors.toSet());
    List<String> unchecked = new ArrayList<>();
    for (MarkdownFile file : files) {
      boolean isRun = run.contains(file.path());
      if (isRun || file.path().startsWith(tree.root().resolve("ops/docs"))) {
        file.blocks().stream()
            .filter(block -> !block.language().equals("text") && !block.isExempt())
            .filter(block -> !isRun || !ExampleRunner.canRun(block))
            .forEach(block -> unchecked.add(block.place()));
      }
    }
    assertEquals(List.of(), unchecked);
  }

  private static List<String> brokenLinks(List<MarkdownFile> sources) throws IOException {
    List<String> broken = new ArrayList<>();
    for (MarkdownFile file : sources) {
      for (String link : file.links()) {
        if (!link.startsWith("https://") && !resolves(file, link)) {
          broken.add(file.path() + " -> " + link);
        }
      }
    }
    return broken;
  }

  private static boolean resolves(MarkdownFile from, String link) throws IOException {
    String[] parts = link.split("#", 2);
    Path target = parts[0].isEmpty() ? from.path() : from.path().resolveSibling(parts[0]);
    if (parts.length == 1) {
      return Files.exists(target);
    }
    return Files.isRegularFile(target) && MarkdownFile.read(target).anchors().contains(parts[1]);
  }

  private static List<MarkdownFile> readFolder(Path folder) throws IOException {
    List<MarkdownFile> found = new ArrayList<>();
    try (Stream<Path> entries = Files.list(folder)) {
      for (Path entry : entries.sorted().toList()) {
        String name = entry.getFileName().toString();
        if (name.endsWith(".md")) {
          found.add(MarkdownFile.read(entry));
        } else if (Files.isDirectory(entry) && !name.startsWith(".") && !SKIPPED.contains(name)) {
          found.addAll(readFolder(entry));
        }
      }
    }
    return found;
  }
}
