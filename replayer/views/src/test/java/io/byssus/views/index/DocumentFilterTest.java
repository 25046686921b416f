package io.byssus.views.index;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.expressions.ValueType;
import io.byssus.keys.RowKey;
import io.byssus.tables.types.TableType;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DocumentFilterTest {
  private static final TableType DOCUMENTS =
      new TableType(new ValueType.Row(Map.of("at", ValueType.TIMESTAMP)), List.of(), false);
  private static final byte[] DOCUMENT = "{\"at\":\"2026-05-01T10:00:00Z\"}".getBytes(UTF_8);

  /** As text, each of these comparisons would have the other result. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          doc.at > params.start | {"start": "2026-05-01T11:00:00+02:00"} | true
          doc.at > params.range.start | {"range": {"start": "2026-05-01T11:00:00+02:00"}} | true
          doc.at > params.times[0] | {"times": ["2026-05-01T09:00:00-02:00"]} | false
          params.times.exists(t, doc.at == t) | {"times": ["2026-05-01T12:00:00+02:00"]} | true
          doc.at in params.times | {"times": ["2026-05-01T12:00:00+02:00"]} | true
          doc.at in params.times | {"times": [null, "2026-05-01T12:00:00+02:00"]} | true
          params.spans.exists(s, s.end != null && doc.at > s.end) | {"spans": [{"end": null}, {"end": "2026-05-01T11:00:00+02:00"}]} | true
          doc.at in ['2026-05-01 10:00:00'] | {} | true
          """)
  void aTimeParameterComparesAsATimeAtAnyDepth(String filter, String params, boolean holds) {
    assertEquals(
        holds,
        new DocumentFilter(filter, params, DOCUMENTS).holds(RowKey.of(List.of("1")), DOCUMENT));
  }
}
