package io.byssus.cli.imports;

/** In which form records are imported. */
public enum ImportFormat {
  /** A JSON object on each line. */
  JSONL,

  /** Separated values: commas, semicolons, tabs or another character. */
  CSV,

  /** A Parquet file, or a directory of them. */
  PARQUET
}
