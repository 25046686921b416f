package io.byssus.systemtests.docs;

import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Every name in the reference of the {@link ReleasedManual} is still in the reference, unless the
 * changelog quotes it. {@link ReferenceTest} keeps the reference equal to the code.
 */
@Tag("slow")
final class ReleasedReferenceTest {
  private static final Path DOCS = Path.of("..", "docs");
  private static final Pattern HEADING = Pattern.compile("#+ `?([^`]+)`?");

  /** The first name of a list item or a table row, and each link to a shared option. */
  private static final Pattern NAME =
      Pattern.compile("(?:^[-|] |(?<=Shared:.{0,999})\\[)`([^` ]+)");

  private static final Pattern QUOTED = Pattern.compile("`([^`]+)`");

  private static final Pattern DEFAULT = Pattern.compile("\\| (`[^`]+`) \\|[^|]*(default `[^`]*`)");

  private record Entry(String section, String name) {}

  @ParameterizedTest
  @ValueSource(
      strings = {"commands", "configuration", "definitions", "errors", "metrics", "rpcs", "status"})
  void nothingIsRemovedSilently(String name, @TempDir Path folder) throws Exception {
    String page = "reference/" + name + ".md";
    Set<Entry> released = entries(ReleasedManual.extract(folder).resolve("ops/docs/" + page));
    assertTrue(released.size() > 10, "the page was not understood");

    released.removeAll(entries(DOCS.resolve(page)));

    Set<String> announced =
        QUOTED
            .matcher(Files.readString(DOCS.resolve("changelog.md")))
            .results()
            .map(quote -> quote.group(1))
            .collect(toSet());
    released.removeIf(gone -> announced.contains(gone.name) || announced.contains(gone.section));
    assertEquals(List.of(), List.copyOf(released), "restore these, or add an upgrade step");
  }

  /** Stored definitions omit their defaults, so a new default would change them while they run. */
  @Test
  void noDefaultOfADefinitionHasChanged(@TempDir Path folder) throws Exception {
    String page = "reference/definitions.md";
    Set<Entry> released = defaults(ReleasedManual.extract(folder).resolve("ops/docs/" + page));
    assertTrue(released.size() > 10, "the page was not understood");

    released.removeAll(defaults(DOCS.resolve(page)));
    assertEquals(Set.of(), released);
  }

  private static Set<Entry> defaults(Path page) throws IOException {
    Set<Entry> defaults = new LinkedHashSet<>();
    for (String section : Files.readString(page).split("\n## ", -1)) {
      String kind = section.lines().findFirst().orElseThrow();
      DEFAULT
          .matcher(section)
          .results()
          .forEach(row -> defaults.add(new Entry(kind, row.group(1) + " " + row.group(2))));
    }
    return defaults;
  }

  private static Set<Entry> entries(Path page) throws IOException {
    Set<Entry> entries = new LinkedHashSet<>();
    String section = "";
    for (String line : Files.readAllLines(page)) {
      Matcher heading = HEADING.matcher(line);
      if (heading.matches()) {
        section = heading.group(1);
        entries.add(new Entry(section, section));
      }
      for (Matcher name = NAME.matcher(line); name.find(); ) {
        entries.add(new Entry(section, name.group(1)));
      }
    }
    return entries;
  }
}
