package io.byssus.cli.imports;

import java.nio.charset.Charset;
import java.util.List;
import java.util.Optional;

/**
 * What the user says about an input.
 *
 * @param format empty: Parquet or JSON lines if the first bytes indicate it, else CSV
 * @param encoding empty: as the input shows, else UTF-8
 * @param delimiter between the columns of CSV; empty: the one that makes a header
 * @param columns the names of the columns of CSV without a header; empty: there is one
 */
public record InputOptions(
    Optional<ImportFormat> format,
    Optional<Charset> encoding,
    Optional<Character> delimiter,
    List<String> columns) {
  /** Copies the list. */
  public InputOptions {
    columns = List.copyOf(columns);
  }
}
