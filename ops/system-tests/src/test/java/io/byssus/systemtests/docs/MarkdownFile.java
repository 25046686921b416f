package io.byssus.systemtests.docs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The parts of a Markdown file that tests check.
 *
 * @param anchors the anchors of its headings, as GitHub derives them
 * @param links the targets of its inline links
 */
public record MarkdownFile(
    Path path, List<CodeBlock> blocks, Set<String> anchors, List<String> links) {
  private static final Pattern FENCE =
      Pattern.compile("( *)```(\\w*)(?: title=\"([\\w.-]+)\")?\\s*");
  private static final Pattern MARKER = Pattern.compile(" *<!-- (.*) -->");
  private static final Pattern HEADING = Pattern.compile("#+ (.*)");
  private static final Pattern LINK = Pattern.compile("]\\(([^)\\s]+)\\)");

  /**
   * A fenced code block. ops/docs/internals/testing.md describes languages, titles and markers.
   *
   * @param place the file and line, for messages
   * @param title the name of the file that the reader saves it as
   * @param marker the HTML comment on the line before it, or the empty string
   */
  public record CodeBlock(
      String place, String language, Optional<String> title, String marker, String text) {
    boolean isExempt() {
      return marker.matches("not run: .+");
    }

    boolean isRetried() {
      return marker.equals("retry");
    }

    boolean isDefinition() {
      return language.equals("yaml") && text.contains("apiVersion:");
    }
  }

  /** Reads a page of the manual, such as {@code signals.md}. */
  public static MarkdownFile ofManual(String name) throws IOException {
    return read(Path.of("..", "docs", name));
  }

  static MarkdownFile read(Path path) throws IOException {
    List<String> lines = Files.readAllLines(path);
    var file = new MarkdownFile(path, new ArrayList<>(), new HashSet<>(), new ArrayList<>());
    int next = 0;
    while (next < lines.size()) {
      if (lines.get(next).strip().startsWith("```")) {
        next = file.readBlock(lines, next);
      } else {
        file.readText(lines.get(next++));
      }
    }
    return file;
  }

  /** Returns the first block that declares a definition of this name. */
  public String definition(String name) {
    return blocks.stream()
        .filter(block -> block.isDefinition() && block.text.contains("{name: " + name + "}\n"))
        .findFirst()
        .orElseThrow(() -> new AssertionError(path + " has no definition named " + name))
        .text;
  }

  /** Returns the index of the line after the block. */
  private int readBlock(List<String> lines, int start) {
    String place = path.getFileName() + ":" + (start + 1);
    Matcher fence = FENCE.matcher(lines.get(start));
    int length = lines.subList(start + 1, lines.size()).indexOf(indent(lines.get(start)) + "```");
    if (!fence.matches() || length < 0) {
      throw new AssertionError(place + ": the code fence is malformed or not closed");
    }
    StringBuilder text = new StringBuilder();
    for (String line : lines.subList(start + 1, start + 1 + length)) {
      text.append(line.substring(Math.min(line.length(), fence.group(1).length()))).append('\n');
    }
    Matcher marker = MARKER.matcher(start == 0 ? "" : lines.get(start - 1));
    blocks.add(
        new CodeBlock(
            place,
            fence.group(2),
            Optional.ofNullable(fence.group(3)),
            marker.matches() ? marker.group(1) : "",
            text.toString()));
    return start + length + 2;
  }

  private static String indent(String line) {
    return line.substring(0, line.indexOf('`'));
  }

  static String anchor(String heading) {
    return heading.toLowerCase(Locale.ROOT).replaceAll("[^\\p{L}\\p{N}_ -]", "").replace(' ', '-');
  }

  private void readText(String line) {
    Matcher heading = HEADING.matcher(line);
    if (heading.matches()) {
      String anchor = anchor(heading.group(1));
      int repeat = 0;
      while (!anchors.add(repeat == 0 ? anchor : anchor + "-" + repeat)) {
        repeat++;
      }
    }
    LINK.matcher(line.replaceAll("`[^`]*`", ""))
        .results()
        .forEach(link -> links.add(link.group(1)));
  }
}
