package io.byssus.changes.source;

import com.google.common.collect.Sets;
import io.byssus.changes.hiding.HiddenColumnGuard;
import io.byssus.keys.TableName;
import io.byssus.proto.kv.v1.ResultCondition.Code;
import io.byssus.tables.Probe;
import io.byssus.tables.StaleColumns;
import java.util.Optional;
import java.util.Set;

/**
 * The tables and columns that capture cannot read until a person corrects the database or a
 * definition. Their topics keep the last rows, and their readers are held. Cuts, probes and the
 * source's freshness all use this one answer. See decision 0120. For the task's thread.
 */
final class TableHolds {
  private final CaptureStatus status;
  private final HiddenColumnGuard guard;
  private final CapturedColumns columns;

  TableHolds(CaptureStatus status, HiddenColumnGuard guard, CapturedColumns columns) {
    this.status = status;
    this.guard = guard;
    this.columns = columns;
  }

  CapturedColumns columns() {
    return columns;
  }

  boolean isUnreadable(TableName table) {
    return cause(table).isPresent();
  }

  /** The missing columns that a reader names. */
  Set<String> missing(Probe.Table reader) {
    return Sets.intersection(columns.missing(reader.name()), reader.use().named());
  }

  /** Why a reader of a table is held; empty if it is not. */
  Optional<Code> cause(Probe.Table reader) {
    return cause(reader.name())
        .or(() -> missing(reader).stream().findAny().map(_ -> Code.COLUMN_MISSING));
  }

  /** Whether a table's snapshot keeps failing. */
  boolean isFailing(TableName table) {
    return status.isFailing(table);
  }

  /** While a snapshot keeps failing, whole rows do not gain its new columns, so those hold them. */
  StaleColumns lasting(TableName table, StaleColumns stale) {
    return isFailing(table) ? stale.then(new StaleColumns(false, Set.of(), stale.added())) : stale;
  }

  /** Why no row of a table can be read; empty if the table is captured. */
  Optional<Code> cause(TableName table) {
    if (status.isWithheld(table)) {
      boolean exposed = columns.isPublished(table, guard.doubtful(table));
      return Optional.of(exposed ? Code.HIDDEN_VALUES : Code.TABLE_WITHHELD);
    } else if (status.isLeftOut(table)) {
      return Optional.of(Code.TABLE_NOT_CAPTURED);
    }
    return status.isGone(table) ? Optional.of(Code.TABLE_MISSING) : Optional.empty();
  }
}
