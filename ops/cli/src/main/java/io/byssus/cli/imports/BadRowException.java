package io.byssus.cli.imports;

/** A row that is no record: names its line, what is wrong with it, and how to mend it. */
public final class BadRowException extends Exception {
  private static final long serialVersionUID = 1L;

  private final long line;
  private final String problem;

  BadRowException(long line, String problem) {
    this("line " + line, line, problem);
  }

  private BadRowException(String place, long line, String problem) {
    super(place + ": " + problem);
    this.line = line;
    this.problem = problem;
  }

  /** The same problem in a later line. */
  BadRowException movedBy(long lines) {
    return new BadRowException(line + lines, problem);
  }

  /** The same problem, with the row identified as its format identifies rows. */
  BadRowException placedIn(RowReader rows) {
    return new BadRowException(rows.place(line), line, problem);
  }
}
