package io.byssus.bench.report;

import io.byssus.cli.text.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** A table for both the console and the page. Only the page has room for a row's details. */
public final class ResultTable {
  private final List<String> titles;
  private final List<Row> rows = new ArrayList<>();

  private record Row(List<String> cells, String details) {}

  /** A title that starts with {@code >} makes its column right-aligned. */
  ResultTable(String... titles) {
    this.titles = List.of(titles);
  }

  /** Adds a row with one cell per column. The details may be empty. */
  void add(List<String> cells, String details) {
    rows.add(new Row(cells, details));
  }

  boolean isEmpty() {
    return rows.isEmpty();
  }

  /** The table for the console. */
  public Table text() {
    Table table =
        new Table(
            titles.stream().map(title -> title.toUpperCase(Locale.ROOT)).toArray(String[]::new));
    rows.forEach(row -> table.row(row.cells().toArray()));
    return table;
  }

  String html() {
    boolean detailed = rows.stream().anyMatch(row -> !row.details().isEmpty());
    Row header = new Row(titles.stream().map(title -> title.replace(">", "")).toList(), "details");
    StringBuilder html = new StringBuilder("<table>\n").append(html("th", header, detailed));
    rows.forEach(row -> html.append(html("td", row, detailed)));
    return html.append("</table>\n").toString();
  }

  private String html(String tag, Row row, boolean detailed) {
    StringBuilder html = new StringBuilder("<tr>");
    for (int i = 0; i < titles.size(); i++) {
      String text = row.cells().get(i);
      String style = titles.get(i).startsWith(">") ? "n" : text.equals("no") ? "no" : "";
      html.append(cell(tag, style, text));
    }
    return html.append(detailed ? cell(tag, "", row.details()) : "").append("</tr>\n").toString();
  }

  private static String cell(String tag, String style, String text) {
    return "<%s class=\"%s\">%s</%1$s>".formatted(tag, style, Page.escaped(text));
  }
}
