package io.byssus.changes.database;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;

/**
 * An opaque position in a database's log of changes. Only positions that come from the same {@link
 * ChangeStream} can be compared.
 */
public interface LogPosition extends Comparable<LogPosition> {
  /** Writes the fields that identify the position into the {@code source} object of a change. */
  void write(JsonGenerator json) throws IOException;
}
