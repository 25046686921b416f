package io.byssus.systemtests;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/**
 * A hand-written Java file.
 *
 * @param path from the repository's root, with slashes
 */
public record JavaSource(String path, String text) {
  private static final Pattern PACKAGE = Pattern.compile("(?m)^package ([\\w.]+);");
  private static final Pattern IMPORT = Pattern.compile("(?m)^import (?:static )?([\\w.]+)");
  private static final Pattern TYPE =
      Pattern.compile("\\b(?:class|interface|enum|record|@interface) ([A-Z]\\w*)");
  // In this order: a quote within a comment, or // within a string, must not mislead.
  private static final Pattern PROSE =
      Pattern.compile(
          "(?s)/\\*.*?\\*/|//[^\\n"
              + "]*|\"\"\".*?\"\"\"|\"(?:[^\"\\\\\\n"
              + "]|\\\\.)*\"|'(?:[^'\\\\\\n"
              + "]|\\\\.)'");

  /** Every rule reads the code of every file, and the pattern takes seconds for all of them. */
  private static final Map<String, String> CODE_BY_TEXT = new ConcurrentHashMap<>();

  boolean isMain() {
    return path.contains("/src/main/");
  }

  int lines() {
    return (int) text.lines().count();
  }

  /** The text without comments and literals. */
  String code() {
    return CODE_BY_TEXT.computeIfAbsent(text, source -> PROSE.matcher(source).replaceAll(""));
  }

  public String packageName() {
    var match = PACKAGE.matcher(text);
    return match.find() ? match.group(1) : "";
  }

  /** The names imported, a {@code *} dropped. */
  List<String> imports() {
    return IMPORT.matcher(code()).results().map(match -> match.group(1)).toList();
  }

  /** The names of all types declared, nested ones included. */
  List<String> types() {
    return TYPE.matcher(code()).results().map(match -> match.group(1)).toList();
  }
}
