package io.byssus.model;

import io.byssus.proto.kv.v1.ReadContext;
import io.byssus.proto.kv.v1.ResultCondition;
import io.byssus.proto.kv.v1.ResultCondition.Code;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The rules for the conditions of derived results, which all processes and the SDK share. */
public final class ResultConditions {
  /** The condition of a result that is current and complete. */
  public static final ResultCondition NONE = ResultCondition.getDefaultInstance();

  /** The key of an error's metadata that names the code of a condition. */
  public static final String METADATA = "condition";

  /** The condition of a response that contains an {@link ErrorValue}. */
  public static final ResultCondition INCOMPLETE =
      of(
          Code.INCOMPLETE,
          "a value in the response could not be computed; its 'byssus_error' has the cause");

  /** The condition of whole rows during the snapshot for a new column. */
  public static final ResultCondition NEW_COLUMN =
      of(Code.NEW_COLUMN, "rows can lack a new column until capture has read their table again");

  /** The condition of a result that is old, or whose age is unknown, without a known cause. */
  public static final ResultCondition UNEXPLAINED =
      of(Code.BEHIND, "no recent freshness of the result is known; check 'byssus status'");

  /** A result that keeps up is younger than this, even at the end of a long chain. */
  public static final long MAX_USUAL_AGE_MILLIS = 30_000;

  /** A burst of changes or the restart of a task delays a result for less than this. */
  private static final long MAX_BRIEF_DELAY_MILLIS = 10_000;

  private ResultConditions() {}

  /** Creates a condition. */
  public static ResultCondition of(Code code, String reason) {
    return ResultCondition.newBuilder().setCode(code).setReason(reason).build();
  }

  /** Whether a condition has a code. */
  public static boolean isSet(ResultCondition condition) {
    return condition.getCode() != Code.CODE_UNSPECIFIED;
  }

  /** Whether a result stays held until a person corrects a database or a definition. */
  public static boolean needsOperator(Code code) {
    return severity(code) >= severity(Code.COLUMN_MISSING);
  }

  /** The more severe of two conditions; the first if they are equally severe. */
  public static ResultCondition worse(ResultCondition first, ResultCondition second) {
    return severity(second.getCode()) > severity(first.getCode()) ? second : first;
  }

  /**
   * The condition of a result with an age. A brief delay is no condition, and a long one is {@code
   * BEHIND} even if its cause is unknown.
   */
  public static ResultCondition atAge(ResultCondition cause, long ageMs) {
    boolean delay = cause.getCode() == Code.BEHIND || cause.getCode() == Code.REREADING;
    if (delay && ageMs <= MAX_BRIEF_DELAY_MILLIS) {
      return NONE;
    }
    return ageMs > MAX_USUAL_AGE_MILLIS ? worse(cause, UNEXPLAINED) : cause;
  }

  /** The condition of those parts of a response that contain no error value. */
  public static ResultCondition withoutErrorValues(ReadContext read) {
    return read.getResultCondition().getCode() == Code.INCOMPLETE
        ? atAge(NONE, read.getResultAgeMs())
        : read.getResultCondition();
  }

  /** The same code with a reason that names no definition, table or column. */
  public static ResultCondition anonymous(ResultCondition condition) {
    String cause =
        switch (condition.getCode()) {
          case CODE_UNSPECIFIED, INCOMPLETE, NEW_COLUMN -> "";
          case BEHIND, UNRECOGNIZED -> "the definition or one of its inputs is behind";
          case REREADING -> "capture is reading a used table again";
          case PAUSED -> "the definition or one of its inputs is paused";
          case FROZEN -> "the definition or one of its inputs is frozen";
          case TABLE_NOT_CAPTURED -> "a used table cannot be captured";
          case TABLE_MISSING -> "a used table was dropped or renamed";
          case TABLE_WITHHELD -> "a used table is withheld";
          case COLUMN_MISSING -> "a used column was dropped or renamed";
          case HIDDEN_VALUES -> "a used table may contain hidden values";
          case INPUT_LOST -> "the result can lack some of its input";
        };
    return cause.isEmpty()
        ? condition
        : of(
            condition.getCode(),
            cause + "; 'byssus describe' has the details, and needs the permission 'describe'");
  }

  /** The code and the reason on one line. */
  public static String describe(ResultCondition condition) {
    return condition.getCode() + ": " + condition.getReason();
  }

  /**
   * The error of a call that a hold ends.
   *
   * @param effect what the hold means for the call, such as "orders cannot be read"
   */
  public static ByssusException heldError(String effect, ResultCondition hold) {
    return error(ErrorCode.RESULT_HELD, effect, hold);
  }

  /** The error of a read of a result that may contain hidden values. */
  public static ByssusException refusedError(ResultCondition hold) {
    return heldError("the result cannot be read", hold);
  }

  /**
   * The error of a read that is older than its caller allows; otherwise empty.
   *
   * @param maxAgeMs 0 for no limit
   */
  public static Optional<ByssusException> ageError(ReadContext read, long maxAgeMs) {
    if (maxAgeMs == 0
        || (read.hasResultAgeMs() && Long.compareUnsigned(read.getResultAgeMs(), maxAgeMs) <= 0)) {
      return Optional.empty();
    }
    String limit = ", but the read allows at most " + Long.toUnsignedString(maxAgeMs) + " ms";
    ResultCondition condition = read.getResultCondition();
    String problem =
        read.hasResultAgeMs()
            ? "the result is " + read.getResultAgeMs() + " ms old" + limit
            : "the result's age is unknown"
                + limit
                + (isSet(condition)
                    ? ""
                    : "; only the results of a definition have an age, from some seconds after its"
                        + " first build");
    return Optional.of(error(ErrorCode.RESULT_TOO_OLD, problem, condition));
  }

  private static ByssusException error(ErrorCode code, String problem, ResultCondition cause) {
    return isSet(cause)
        ? new ByssusException(
            code,
            problem + ": " + describe(cause),
            List.of(),
            Map.of(METADATA, cause.getCode().name()),
            null)
        : new ByssusException(code, problem);
  }

  /** The age of a result also shows a delay, but only its condition shows missing input. */
  private static int severity(Code code) {
    return switch (code) {
      case CODE_UNSPECIFIED -> 0;
      case BEHIND, UNRECOGNIZED -> 1;
      case REREADING -> 2;
      case INCOMPLETE -> 3;
      case NEW_COLUMN -> 4;
      case INPUT_LOST -> 5;
      case COLUMN_MISSING -> 6;
      case TABLE_NOT_CAPTURED, TABLE_MISSING, TABLE_WITHHELD -> 7;
      case PAUSED -> 8;
      case FROZEN -> 9;
      case HIDDEN_VALUES -> 10;
    };
  }
}
