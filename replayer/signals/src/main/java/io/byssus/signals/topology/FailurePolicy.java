package io.byssus.signals.topology;

import io.byssus.expressions.CelExpression;
import io.byssus.expressions.CostLimitException;
import io.byssus.expressions.ErrorValueException;
import io.byssus.expressions.MissingFieldException;
import io.byssus.signals.spec.AggregateSpec;
import io.byssus.signals.spec.EventSource;
import io.byssus.signals.spec.EventSpec;
import io.byssus.signals.spec.SegmentSpec;
import io.byssus.signals.spec.SignalKey;
import io.byssus.signals.spec.SignalSpec;
import io.byssus.signals.spec.SpecTypes;
import io.byssus.signals.spec.TableSource;
import io.byssus.signals.spec.TableSource.Mode;
import io.byssus.signals.state.Environment;
import java.util.Map;

/**
 * Decides what a failed expression causes besides a dead letter. A row can be corrected, so the
 * results that depend on it are error values until then. An event is final, and counts in no
 * result. Until {@link Environment#marksFailures}, a failed row or input is left out instead.
 */
record FailurePolicy(EventSpec spec, EventSource source) {
  /** Whether the results that depend on an error value in the source become error values. */
  boolean passesOnErrors() {
    boolean ofEvents = spec instanceof SegmentSpec && !spec.followsRows();
    return source.input().isPresent() && source.mode() != Mode.CHANGES && !ofEvents;
  }

  /** Whether a failure makes error values of the results that depend on the row. */
  boolean marks(Exception failure) {
    if (!passesOnErrors() || (failure instanceof MissingFieldException && !hasFixedColumns())) {
      return false;
    }
    boolean isRow = source.table().isPresent() || SpecTypes.isMutable(source);
    return failure instanceof ErrorValueException
        || source.mode() == Mode.VERSIONS
        || (isRow && !(spec instanceof SignalSpec));
  }

  /**
   * Whether a row without a usable user or time counts under {@link SignalKey#UNASSIGNED}. Its
   * correction must remove it from there, but these identify the event of a captured row.
   */
  boolean collectsUnassigned() {
    return spec.followsRows()
        || (spec instanceof AggregateSpec aggregate
            && source.readsResults()
            && aggregate.collectsUnassigned(source));
  }

  /** Whether a condition or key that has failed is NULL, as it would be in SQL. */
  static boolean isNull(
      EventSource source,
      CelExpression expression,
      IllegalArgumentException failure,
      Map<String, Object> variables) {
    if (source.table().isEmpty()) {
      return false;
    } else if (source.mode() == Mode.VERSIONS && !source.table().get().hasFixedColumns()) {
      return expression.isNull(failure, variables);
    }
    return !(failure instanceof CostLimitException || failure instanceof MissingFieldException)
        && expression.failsOnlyOnNull(variables);
  }

  private boolean hasFixedColumns() {
    return source.table().filter(TableSource::hasFixedColumns).isPresent();
  }
}
