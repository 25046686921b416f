package io.byssus.systemtests.answers;

import com.fasterxml.jackson.databind.JsonNode;
import io.byssus.proto.kv.v1.ResultCondition;
import io.byssus.proto.kv.v1.ResultCondition.Code;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * One response.
 *
 * @param values the {@link Values} of the keys that were read; none if the read failed
 * @param failure the error, or empty
 */
record Read(Map<Integer, JsonNode> values, List<ResultCondition> conditions, String failure) {
  private static final Set<Code> HOLDS =
      Set.of(
          Code.TABLE_NOT_CAPTURED,
          Code.TABLE_MISSING,
          Code.TABLE_WITHHELD,
          Code.COLUMN_MISSING,
          Code.HIDDEN_VALUES);

  static Read unmarked(Map<Integer, JsonNode> values) {
    return new Read(values, List.of(), "");
  }

  boolean failed() {
    return !failure.isEmpty();
  }

  /** A response has only its most severe condition, so a hold can hide {@code INCOMPLETE}. */
  boolean isMarked() {
    return !conditions.isEmpty();
  }

  /** Whether the response states that its values can be outdated. */
  boolean isStale() {
    return conditions.stream().anyMatch(it -> it.getCode() != Code.INCOMPLETE);
  }

  /** Whether the response names a cause that needs a correction of the database. */
  boolean isHeld() {
    return conditions.stream().anyMatch(it -> HOLDS.contains(it.getCode()));
  }

  String describeMarks() {
    if (failed()) {
      return "fails with " + failure;
    }
    return conditions.isEmpty()
        ? "has no mark"
        : "has the mark "
            + conditions.getFirst().getCode()
            + ": "
            + conditions.getFirst().getReason();
  }
}
