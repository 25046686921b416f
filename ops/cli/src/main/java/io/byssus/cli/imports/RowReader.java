package io.byssus.cli.imports;

import java.io.IOException;
import java.util.Optional;
import java.util.OptionalInt;

/** Reads the rows of an input, one after the other. */
interface RowReader {
  /** The names of the fields: those of the header, or of the first row where there is none. */
  Columns columns();

  /**
   * The next row; empty at the end. Rows without content are passed over.
   *
   * @throws BadRowException where a row cannot be read; the next call goes on after it
   * @throws io.byssus.model.ByssusException where the rest cannot be read either
   */
  Optional<Row> next() throws IOException, BadRowException;

  /** Identifies the row with this {@link Row#line} in a message. */
  default String place(long line) {
    return "line " + line;
  }

  /** The percentage of the rows that were read, if their number is known. */
  default OptionalInt percentRead() {
    return OptionalInt.empty();
  }

  /** The row at which the last {@link #next} failed, as the input has it. */
  String badRow();

  /** What must stand before rows so that they can be imported alone; may be empty. */
  String header();

  /** How the input was understood, for people. */
  String description();
}
