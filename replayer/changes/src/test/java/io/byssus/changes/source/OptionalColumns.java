package io.byssus.changes.source;

import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.origin.Origin;
import java.util.List;
import java.util.stream.Stream;

/** Change sources whose hidden columns need not exist. */
public final class OptionalColumns {
  private OptionalColumns() {}

  /** The same spec, in which no hidden column needs to exist. */
  public static ChangeSourceSpec of(ChangeSourceSpec spec) {
    return new ChangeSourceSpec(
        spec.origin(),
        spec.tables(),
        spec.excluded(),
        spec.leftOut(),
        spec.masked(),
        spec.partitions(),
        spec.snapshotRowsPerSecond(),
        Stream.concat(spec.leftOut().stream(), spec.masked().stream()).toList());
  }

  /** A source that leaves out one pattern of columns. */
  public static ChangeSourceSpec leaveOut(Origin origin, String column, String... tables) {
    return of(new ChangeSourceSpec(origin, List.of(tables), List.of(column), List.of(), 2));
  }
}
