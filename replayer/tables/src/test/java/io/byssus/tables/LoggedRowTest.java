package io.byssus.tables;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LoggedRowTest {
  private static final ColumnUse SMALL = new ColumnUse(Set.of("n"), false);
  private static final String LATER = "{'id':1,'body':'ä\\'','n':2,'f':1.0E10}";
  private static final String TOO_LARGE = "null,'too_large':2000000";
  private static final String SMALL_COLUMNS = "{'id':1,'n':null,'f':0.10}";
  private static final String ALL_COLUMNS = "{'id':1,'body':'','n':true,'f':-0}";

  private static byte[] change(String op, String after, String logged, String... omitted) {
    var row = new LoggedRow(Optional.ofNullable(logged), Set.of(omitted));
    return json(
        "{'op':'%s'%s,'after':%s,'ts_ms':7}".formatted(op, LoggedRow.PREFIX + row.toJson(), after));
  }

  private static byte[] json(String text) {
    return text.replace('\'', '"').getBytes(UTF_8);
  }

  private static void assertOverlay(String op, String after, byte[] value, ColumnUse use) {
    assertEquals(
        "{'op':'%s','after':%s,'ts_ms':7}".formatted(op, after),
        new String(LoggedRow.overlay(value, use), UTF_8).replace('"', '\''));
  }

  @Test
  void loggedValuesReplaceLaterOnesWithAllTheirDigits() {
    assertOverlay(
        "u",
        "{'id':1,'body':'ä\\'','n':null,'f':0.10}",
        change("u", LATER, SMALL_COLUMNS, "body"),
        SMALL);
    assertOverlay("u", ALL_COLUMNS, change("u", LATER, ALL_COLUMNS), ColumnUse.WHOLE_ROWS);
  }

  @Test
  void theLogDecidesWhetherTheRowExists() {
    assertOverlay("u", SMALL_COLUMNS, change("d", "null", SMALL_COLUMNS, "body"), SMALL);
    assertOverlay("d", "null", change("u", LATER, null), ColumnUse.WHOLE_ROWS);
    assertOverlay("d", "null", change("u", TOO_LARGE, null), SMALL);
  }

  @Test
  void aRowStaysTooLargeUnlessTheLogHasAllOfIt() {
    byte[] partial = change("u", TOO_LARGE, SMALL_COLUMNS, "body");
    assertSame(partial, LoggedRow.overlay(partial, SMALL));
    assertOverlay("u", ALL_COLUMNS, change("u", TOO_LARGE, ALL_COLUMNS), SMALL);
  }

  @Test
  void aReaderOfAnOmittedColumnNeverGetsAMixedRow() {
    byte[] value = change("u", LATER, SMALL_COLUMNS, "body");
    assertSame(value, LoggedRow.overlay(value, ColumnUse.WHOLE_ROWS));
    assertSame(value, LoggedRow.overlay(value, new ColumnUse(Set.of("n", "body"), false)));
  }

  @Test
  void otherRecordsAreUnchanged() {
    assertNull(LoggedRow.overlay(null, SMALL));
    for (byte[] value :
        List.of(
            new byte[0],
            ControlRecords.truncated(1),
            json("{'op':'u','before':null,'after':{'id':1,'logged':{'row':null}}}"),
            json("{'op':'u','logged':1,'after':null}"),
            json("{'op':'u','logged':{'row':"))) {
      assertSame(value, LoggedRow.overlay(value, SMALL));
    }
  }
}
