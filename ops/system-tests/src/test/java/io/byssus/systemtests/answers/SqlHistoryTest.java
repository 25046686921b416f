package io.byssus.systemtests.answers;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.byssus.proto.kv.v1.ResultCondition;
import io.byssus.proto.kv.v1.ResultCondition.Code;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** {@link WrongAnswerTest}'s oracle detects each kind of wrong value. */
final class SqlHistoryTest {
  private static final int KEY = 2;
  private static final String ERROR = "{\"byssus_error\":{\"code\":\"EVALUATION_FAILED\"}}";

  private final SqlHistory history = new SqlHistory(Reader.TRANSACTION_AGGREGATE);

  @Test
  void aValueOfAnyCommitIsRightUntilALaterOneWasShown() {
    commit("10", "20", "30");
    assertTrue(isRight(total("10")));
    assertTrue(isRight(total("\"20.00\"")));
    assertFalse(isRight(total("10")));
  }

  @Test
  void aConfirmedCommitEndsTheEarlierOnes() {
    commit("10", "20");
    assertTrue(history.differenceFromPresent(read(total("10"))).isPresent());
    history.confirmPresent();
    assertFalse(isRight(total("10")));
  }

  @Test
  void aMarkExcusesNeitherAnInventedValueNorADeletion() {
    commit("10");
    assertTrue(isRight(total("10"), Code.COLUMN_MISSING));
    assertFalse(isRight(total("0"), Code.COLUMN_MISSING));
    assertFalse(isRight(Values.ABSENT, Code.TABLE_MISSING));
    assertFalse(isRight(Values.ABSENT, Code.INCOMPLETE));
  }

  @Test
  void aValueThatSqlCannotComputeMustBeAnErrorOrAMarkedAbsence() {
    commit("\"?\"");
    assertTrue(isRight(total(ERROR)));
    assertTrue(isRight(Values.parse(ERROR)));
    assertTrue(isRight(Values.ABSENT, Code.INCOMPLETE));
    assertFalse(isRight(Values.ABSENT));
    assertFalse(isRight(total("null")));
    assertFalse(isRight(total("0"), Code.INCOMPLETE));
  }

  @Test
  void aValueThatSqlCanComputeMustNotBeAnError() {
    commit("10");
    assertFalse(isRight(total(ERROR), Code.INCOMPLETE));
    assertFalse(isRight(Values.parse(ERROR), Code.INCOMPLETE));
  }

  private void commit(String... totals) {
    Stream.of(totals).forEach(each -> history.add(Map.of(KEY, total(each))));
  }

  private boolean isRight(JsonNode value, Code... marks) {
    return history.check(read(value, marks)).isEmpty();
  }

  private static Read read(JsonNode value, Code... marks) {
    List<ResultCondition> conditions =
        Stream.of(marks).map(code -> ResultCondition.newBuilder().setCode(code).build()).toList();
    return new Read(Map.of(KEY, value), conditions, "");
  }

  private static JsonNode total(String json) {
    return Values.parse("{\"total\":" + json + "}");
  }
}
