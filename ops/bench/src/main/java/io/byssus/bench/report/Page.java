package io.byssus.bench.report;

/** Builds an HTML page that refers to no other file. */
final class Page {
  private static final String HEAD =
      """
      <!DOCTYPE html>
      <html lang="en">
      <head>
      <meta charset="utf-8">
      <title>Byssus: measurements</title>
      <style>
      body { font: 14px/1.5 sans-serif; margin: 2em auto; max-width: 70em; padding: 0 1em }
      table { border-collapse: collapse; font-variant-numeric: tabular-nums }
      th, td { border-bottom: 1px solid #ccc; padding: .3em .7em; text-align: left }
      td.n, th.n { text-align: right }
      .no { color: #b00020 }
      svg { font: 12px sans-serif; margin: 1em 0 }
      </style>
      </head>
      <body>
      <h1>Byssus: measurements</h1>
      """;

  private final StringBuilder html = new StringBuilder(HEAD);

  Page heading(String text) {
    return add("<h2>" + escaped(text) + "</h2>\n");
  }

  Page paragraph(String text) {
    return add("<p>" + escaped(text) + "</p>\n");
  }

  /** Appends HTML or SVG without escaping it. */
  Page add(String markup) {
    html.append(markup);
    return this;
  }

  String end() {
    return html + "</body>\n</html>\n";
  }

  static String escaped(String text) {
    return text.replace("&", "&amp;")
        .replace("<", "&lt;")
        .replace(">", "&gt;")
        .replace("\"", "&quot;");
  }
}
