package io.byssus.systemtests.docs;

import java.util.List;
import java.util.regex.Pattern;

/** Builds a generated Markdown page. */
final class Page {
  private static final Pattern WORD = Pattern.compile("\\S*\\w\\S*");

  private final StringBuilder text = new StringBuilder();

  Page(String title, String introduction) {
    text.append("<!-- Generated from the code by ReferenceTest. Do not edit. -->\n# ");
    text.append(title).append('\n');
    paragraph(introduction);
  }

  void heading(int level, String title) {
    paragraph("#".repeat(level) + " " + title);
  }

  void paragraph(String markdown) {
    if (!markdown.isBlank()) {
      text.append('\n').append(markdown.strip()).append('\n');
    }
  }

  void block(String verbatim) {
    if (!verbatim.isBlank()) {
      paragraph("```text\n" + verbatim.strip() + "\n```");
    }
  }

  void list(List<String> items) {
    paragraph(String.join("\n", items.stream().map(item -> "- " + item).toList()));
  }

  void table(List<String> columns, List<List<String>> rows) {
    if (!rows.isEmpty()) {
      text.append('\n');
      row(columns);
      text.append("|---".repeat(columns.size())).append("|\n");
      rows.forEach(this::row);
    }
  }

  private void row(List<String> cells) {
    cells.forEach(cell -> text.append("| ").append(cell.replace("|", "\\|")).append(' '));
    text.append("|\n");
  }

  static String code(String value) {
    return "`" + value + "`";
  }

  /** An item of a list: a name, a note in parentheses unless it is empty, and the meaning. */
  static String item(String name, String note, String meaning) {
    return code(name) + (note.isEmpty() ? "" : " (" + note + ")") + ": " + meaning;
  }

  /** Links to a heading of the same page. */
  static String link(String label, String heading) {
    return "[" + label + "](#" + MarkdownFile.anchor(heading) + ")";
  }

  /** Counts words, but not punctuation such as the borders of a table. */
  static long words(String markdown) {
    return WORD.matcher(markdown).results().count();
  }

  /** Makes one line of plain text that Markdown renders as it is. */
  static String plain(String value) {
    return value.strip().replaceAll("\\s+", " ").replace("*", "\\*").replace("<", "&lt;");
  }

  @Override
  public String toString() {
    return text.toString();
  }
}
