package io.byssus.client;

import io.byssus.model.ResultConditions;
import java.util.Arrays;
import java.util.Optional;

/**
 * Why the results of a definition are not current or not complete.
 *
 * @param code the kind of cause
 * @param reason the cause and the next step, for people
 */
public record ResultCondition(Code code, String reason) {
  /** The kinds of cause. */
  public enum Code {
    /** Capture or a definition is catching up, or cannot reach its input. */
    BEHIND,
    /** Capture is reading a used table again. */
    REREADING,
    /** The definition or one of its inputs is paused. */
    PAUSED,
    /** A log recovery or a restore has frozen the definition or one of its inputs. */
    FROZEN,
    /** A used table cannot be captured, for example because it has no key. */
    TABLE_NOT_CAPTURED,
    /** A used table was dropped or renamed. */
    TABLE_MISSING,
    /** Capture withholds a used table, because its new rows may contain hidden values. */
    TABLE_WITHHELD,
    /** A used column was dropped or renamed. */
    COLUMN_MISSING,
    /** A used table may contain hidden values. Reads are refused. */
    HIDDEN_VALUES,
    /** A value in the response could not be computed, and is an error. */
    INCOMPLETE,
    /** Input was lost, or belongs to an unknown key, so any result can lack its effect. */
    INPUT_LOST,
    /** Whole rows can lack a new column until capture has read their table again. */
    NEW_COLUMN,
    /** A code of a later release. */
    UNKNOWN;

    static Code named(String name) {
      return Arrays.stream(values())
          .filter(code -> code.name().equals(name))
          .findFirst()
          .orElse(UNKNOWN);
    }
  }

  static Optional<ResultCondition> of(io.byssus.proto.kv.v1.ResultCondition received) {
    return Optional.of(received)
        .filter(ResultConditions::isSet)
        .map(one -> new ResultCondition(Code.named(one.getCode().name()), one.getReason()));
  }

  @Override
  public String toString() {
    return code + ": " + reason;
  }
}
