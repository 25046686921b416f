package io.byssus.keys;

/**
 * A captured table.
 *
 * @param database its database
 * @param table its name there
 */
public record TableName(String database, String table) {
  /** Reads {@code DATABASE.TABLE}. */
  public static TableName parse(String text) {
    int dot = text.indexOf('.');
    if (dot < 0) {
      throw new IllegalArgumentException("not a table name of the form DATABASE.TABLE: " + text);
    }
    return new TableName(text.substring(0, dot), text.substring(dot + 1));
  }

  @Override
  public String toString() {
    return database + "." + table;
  }
}
