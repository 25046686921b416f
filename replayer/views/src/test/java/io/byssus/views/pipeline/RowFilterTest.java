package io.byssus.views.pipeline;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.byssus.expressions.JsonValues;
import io.byssus.views.pipeline.RowFilter.Verdict;
import io.byssus.views.spec.RowExpression;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RowFilterTest {
  private static final String ROW =
      "{\"none\":null,\"text\":\"abc\",\"n\":3,\"some\":[1,null,2],\"mixed\":[\"abc\",1,null]}";

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '`',
      textBlock =
          """
          0; row.none
          0; !row.none
          0; row.none > 7
          0; 7 < row['none'] + row.n
          0; row.none && row.n == 3
          0; row.none > 7 || row.none < 7 || row.n > 7
          0; row.none ? true : false
          0; (row.n == 3 ? row.none : 1) > 7
          0; row.none.startsWith('a')
          0; int(row.none) > 7
          0; row.n in row.none
          0; row.none.field == 1
          0; row.none.exists(x, x > 7)
          0; row.some.exists(x, x > 7)
          0; [row.text, row.none].join(' ') == 'a'
          1; row.none == null && row.text > 7
          1; row.none == null && int(row.text) > 7
          1; row.none == null && row.text
          1; row.none == null && row.n / 0 > 7
          1; row.none == null ? row.text : true
          1; row.none > 7 || row.text > 7
          1; row.text > 7 || row.none > 7
          0; row.none > 7 || row.absent > 7
          0; row.absent
          1; row.absent > 7 || row.text > 7
          1; row.none > 7 || row.text.exists(x, x > 7)
          1; row.none == null && row.mixed.exists(x, x > 7)
          1; sum([row.none, row.text]) > 7
          """)
  void aFailureIsAnErrorUnlessItsOperandIsNullOrAbsent(int reported, String where) {
    for (boolean numbers : List.of(false, true)) {
      List<String> failures = new ArrayList<>();
      var filter =
          new RowFilter(RowExpression.of(where, numbers, true), failures::add, absent -> {});
      Verdict verdict = filter.test(JsonValues.readObject(ROW.getBytes(UTF_8)));
      assertFalse(verdict.passes());
      assertEquals(reported == 1, verdict.error().isPresent(), where);
      assertEquals(reported, failures.size(), where + ": " + failures);
    }
  }
}
