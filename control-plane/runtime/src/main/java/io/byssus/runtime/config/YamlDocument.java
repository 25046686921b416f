package io.byssus.runtime.config;

import io.byssus.model.Utf8Text;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * One document of a YAML text.
 *
 * @param line where it begins in the text, counted from 1
 * @param text the document, with {@code \n} as line break and without a line of markers
 */
public record YamlDocument(int line, String text) {
  private static final Pattern LINE_BREAK = Pattern.compile("\r\n|\r|\n");

  /** What ends a document wherever it stands, within quoted text too. */
  private static final Pattern MARKER = Pattern.compile("(?:---|\\.\\.\\.)(?=[ \t]|$)");

  /**
   * The documents of a text, without those that hold nothing or only comments. Each can then be
   * read by itself: what is wrong with one hides nothing of the others.
   */
  public static List<YamlDocument> split(String text) {
    var documents = new ArrayList<YamlDocument>();
    var current = new StringBuilder();
    int begin = 1;
    int number = 0;
    for (String line : LINE_BREAK.split(text, -1)) {
      number++;
      // Files that were joined have it in the middle, too.
      String unmarked = Utf8Text.withoutMark(line);
      if (MARKER.matcher(unmarked).lookingAt()) {
        add(documents, begin, current);
        current.setLength(0);
        begin = number;
        // Blanks instead of the marker, so that columns stay right.
        unmarked = "   " + unmarked.substring(3);
      }
      current.append(unmarked).append('\n');
    }
    add(documents, begin, current);
    return List.copyOf(documents);
  }

  private static void add(List<YamlDocument> documents, int begin, CharSequence text) {
    String content = text.toString();
    if (content.lines().map(String::strip).allMatch(YamlDocument::withoutContent)) {
      return;
    }
    int line = begin;
    int from = 0;
    for (int end = content.indexOf('\n'); content.substring(from, end).isBlank(); line++) {
      from = end + 1;
      end = content.indexOf('\n', from);
    }
    documents.add(new YamlDocument(line, content.substring(from).stripTrailing() + '\n'));
  }

  /** Blank, a comment or a directive such as %YAML. */
  private static boolean withoutContent(String line) {
    return line.isEmpty() || line.charAt(0) == '#' || line.charAt(0) == '%';
  }
}
