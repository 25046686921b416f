package io.byssus.signals.spec;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.expressions.JsonValues;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class SignalKeyTest {
  @Test
  void timesAreWrittenAsJavaWritesThem() {
    var format =
        DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSS'Z'").withZone(ZoneOffset.UTC);
    long last = Instant.parse("9999-12-31T23:59:59.999Z").toEpochMilli();
    long first = Instant.parse("0000-01-01T00:00:00Z").toEpochMilli();
    for (long ms = last; ms >= first; ms -= 31_415_926_537L) {
      assertEquals(format.format(Instant.ofEpochMilli(ms)), SignalKey.time(ms));
    }
  }

  @Test
  void anyUserCanBeReadFromTheKey() {
    for (String user : List.of("ann", "a\"b", "a\\b", "a\nb", "Zoë", "😀")) {
      assertEquals(
          Map.of("user", user, "at", user),
          JsonValues.readObject(new SignalKey(user, user).toJson()));
    }
  }

  @Test
  void numbersInIdsAreOrderedByValueAndAllElseAsText() {
    for (List<String> ids :
        List.of(
            List.of("", "0", "9", "10", "100", "18446744073709551616"),
            List.of("e", "e9", "e10", "ee"),
            List.of("0-9", "0-10", "1-2", "10-1"),
            List.of("s3logs/9", "s3logs/10"),
            List.of("01H09", "01H0A", "01H19", "01H1A"),
            List.of("a", "a\0", "aa", "b", "é"))) {
      for (int i = 1; i < ids.size(); i++) {
        assertEquals(
            -1, Integer.signum(IdOrder.ORDER.compare(ids.get(i - 1), ids.get(i))), ids.get(i));
      }
    }
  }
}
