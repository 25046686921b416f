package io.byssus.systemtests.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.systemtests.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The reference pages equal what the code generates. {@code -Dbyssus.docs.write} rewrites them. */
final class ReferenceTest {
  private static final List<String> PAGES =
      List.of("commands", "configuration", "definitions", "rpcs", "errors", "status", "metrics");
  private static final int MAX_REPEATED_WORDS = 15;
  private static final Pattern HEADING = Pattern.compile("#+ (.*)");
  private static final Pattern SAME_AS = Pattern.compile("The same as \\[`(.*)`]");

  @ParameterizedTest
  @FieldSource("PAGES")
  void thePageIsUpToDate(String name) throws Exception {
    SourceTree tree = SourceTree.find();
    String generated = generate(name, tree).toString();
    Path file = tree.root().resolve("ops/docs/reference/" + name + ".md");
    if (Boolean.getBoolean("byssus.docs.write")) {
      Files.createDirectories(file.getParent());
      Files.writeString(file, generated);
    }
    assertIterableEquals(
        generated.lines().toList(),
        Files.readAllLines(file),
        name + ".md is stale; run this test with -Dbyssus.docs.write=true");
  }

  @Test
  void noLongLineIsRepeated() throws Exception {
    SourceTree tree = SourceTree.find();
    Set<String> seen = new HashSet<>();
    Set<String> repeated = new TreeSet<>();
    for (String name : PAGES) {
      for (String line : generate(name, tree).toString().lines().map(String::strip).toList()) {
        if (Page.words(line) > MAX_REPEATED_WORDS && !seen.add(line)) {
          repeated.add(name + ".md: " + line);
        }
      }
    }
    assertEquals(Set.of(), repeated, "state each of these lines once, and link to it");
  }

  @Test
  void everyCommandAndArgumentIsFoundFromItsHeading() {
    Map<String, String> sections = new HashMap<>();
    String anchor = "";
    for (String line : CommandReference.generate().toString().lines().toList()) {
      Matcher heading = HEADING.matcher(line);
      if (heading.matches()) {
        anchor = MarkdownFile.anchor(heading.group(1));
        assertFalse(sections.containsKey(anchor), "two headings have the anchor " + anchor);
      }
      sections.merge(anchor, line + "\n", String::concat);
    }
    CommandReference.children(CommandReference.byssus())
        .forEach(command -> assertFound(command, "byssus", sections));
  }

  private static void assertFound(
      CommandLine command, String parent, Map<String, String> sections) {
    String spelling = parent + " " + command.getCommandName();
    assertTrue(sections.containsKey(MarkdownFile.anchor(spelling)), spelling + " has no heading");
    Matcher sameAs = SAME_AS.matcher(sections.get(MarkdownFile.anchor(spelling)));
    String name = sameAs.find() ? sameAs.group(1) : spelling;
    String section = sections.get(MarkdownFile.anchor(name));
    for (String alias : command.getCommandSpec().aliases()) {
      assertTrue(section.contains(Page.code(alias)), name + " lacks the alias " + alias);
    }
    String common = sections.get(MarkdownFile.anchor(CommandReference.COMMON_OPTIONS));
    List<String> entries = new ArrayList<>((section + common).lines().toList());
    sections.forEach(
        (anchor, linked) -> {
          if (section.contains("](#" + anchor + ")")) {
            entries.add(linked);
          }
        });
    for (ArgSpec argument : command.getCommandSpec().args()) {
      if (CommandReference.isListed(argument)) {
        String label =
            argument instanceof OptionSpec option
                ? String.join(", ", option.names())
                : argument.paramLabel();
        String meaning = CommandReference.text(argument.description());
        assertTrue(
            entries.stream()
                    .anyMatch(entry -> entry.contains("`" + label) && entry.contains(meaning))
                || (CommandReference.isSelfExplanatory(label, meaning) && section.contains(label)),
            name + " does not explain " + label);
      }
    }
    CommandReference.children(command).forEach(child -> assertFound(child, name, sections));
  }

  private static Page generate(String name, SourceTree tree) throws IOException {
    return switch (name) {
      case "commands" -> CommandReference.generate();
      case "configuration" -> SettingsPages.configuration();
      case "definitions" -> SettingsPages.definitions();
      case "rpcs" -> ProtocolPages.rpcs(tree.root());
      case "errors" -> ProtocolPages.errors(tree.root());
      case "status" -> ProtocolPages.status(tree.root());
      case "metrics" -> MetricReference.generate(tree);
      default -> throw new IllegalArgumentException(name);
    };
  }
}
