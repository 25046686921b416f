package io.byssus.cli.export;

import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;

/** In which form records are exported. All are UTF-8 text. */
public enum ExportFormat {
  /** One JSON object a line; see {@link JsonLinesSink}. */
  JSONL,

  /** Separated values, with a line of names first; see {@link CsvSink}. */
  CSV,

  /** The same, for Excel and LibreOffice. */
  SPREADSHEET;

  /** A sink that writes this form to a stream. */
  public RecordSink on(OutputStream out) throws IOException {
    return on(out, ',');
  }

  /**
   * A sink that writes this form to a stream.
   *
   * @param delimiter between the columns of CSV
   */
  public RecordSink on(OutputStream out, char delimiter) throws IOException {
    Writer text = new BufferedWriter(new OutputStreamWriter(out, StandardCharsets.UTF_8), 1 << 16);
    return switch (this) {
      case JSONL -> new JsonLinesSink(text);
      case CSV -> CsvSink.plain(text, delimiter);
      case SPREADSHEET -> CsvSink.spreadsheet(text, delimiter);
    };
  }
}
