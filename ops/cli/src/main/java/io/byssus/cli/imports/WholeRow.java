package io.byssus.cli.imports;

import java.util.Collection;
import java.util.Map;

/**
 * A row of {@link WholeRows}.
 *
 * @param place identifies it in a message
 * @param cells of the requested columns that it has, by the requested names
 * @param json all fields as one object
 * @param stored the values of a Parquet row; otherwise empty
 */
public record WholeRow(
    String place,
    ImportFormat format,
    Map<String, Cell> cells,
    Collection<String> fields,
    String json,
    Map<String, Object> stored) {
  /** How a file has a value. */
  public enum Form {
    /** A CSV cell, or a string. */
    TEXT,
    /** A number, a boolean, or another JSON value that is not a string. */
    LITERAL,
    /** A single-precision floating-point number. */
    FLOAT32,
    /** Bytes, whose text is Base64. */
    BINARY
  }

  /**
   * The content of a column.
   *
   * @param column its name as the file spells it
   * @param text empty for null
   */
  public record Cell(String column, String text, Form form) {}

  /** The content of a requested column, which is empty if the row lacks it. */
  public Cell cell(String requested) {
    Cell cell = cells.get(requested);
    return cell == null ? new Cell(requested, "", Form.TEXT) : cell;
  }
}
