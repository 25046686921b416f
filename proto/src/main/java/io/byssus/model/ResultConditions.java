package io.byssus.model;

import io.byssus.proto.kv.v1.ResultCondition;
import io.byssus.proto.kv.v1.ResultCondition.Code;

/** The rules for the conditions of derived results, which all processes and the SDK share. */
public final class ResultConditions {
  /** The condition of a result that is current and complete. */
  public static final ResultCondition NONE = ResultCondition.getDefaultInstance();

  /** The key of an error's metadata that names the code of a condition. */
  public static final String METADATA = "condition";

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

  /** The age of a result also shows a delay, but only its condition shows missing input. */
  private static int severity(Code code) {
    return switch (code) {
      case CODE_UNSPECIFIED -> 0;
      case BEHIND, UNRECOGNIZED -> 1;
      case REREADING -> 2;
      case INCOMPLETE -> 3;
      case INPUT_LOST -> 4;
      case COLUMN_MISSING -> 5;
      case TABLE_NOT_CAPTURED, TABLE_MISSING, TABLE_WITHHELD -> 6;
      case PAUSED -> 7;
      case FROZEN -> 8;
      case HIDDEN_VALUES -> 9;
    };
  }
}
