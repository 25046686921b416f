package io.byssus.tables;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;

/**
 * The header in which a captured record lists the columns that its table had earlier, and now
 * lacks. A reader that names one of them skips the record, and so keeps its last right state. The
 * snapshot that follows the column's return replaces the skipped records. See decision 0120.
 */
public final class MissingColumns {
  /** The header's name. */
  public static final String HEADER = "byssus.missing";

  /** No database allows it in a name. */
  private static final String SEPARATOR = "\0";

  private MissingColumns() {}

  /** The header's value. */
  public static String text(Set<String> columns) {
    return String.join(SEPARATOR, new TreeSet<>(columns));
  }

  /** Whether a reader that names some columns must skip a record of a captured table. */
  public static boolean holds(Headers headers, Set<String> named) {
    Header header = named.isEmpty() ? null : headers.lastHeader(HEADER);
    return header != null
        && Arrays.stream(new String(header.value(), UTF_8).split(SEPARATOR, -1))
            .anyMatch(named::contains);
  }
}
