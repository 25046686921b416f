package io.byssus.dispatcher.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.model.ByssusException;
import io.byssus.proto.log.v1.Condition;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class PreconditionsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          *                                       | present
          "5-ab"                                  | "5-ab"
          5-ab                                    | "5-ab"
          "18446744073709551615-ffffffffffffffff" | "18446744073709551615-ffffffffffffffff"
          , "5-ab" ,, "a,b",W/"6-0","7-0","5-ab", | "5-ab" "7-0"
          5                                       | version 5
          W/"5-ab"                                | version 0
          "5"                                     | version 0
          "05-ab", "5-0ab", "5-AB", "*", ""       | version 0
          "18446744073709551621-ab"               | version 0
          18446744073709551621                    | version 0
          ''                                      | version 0
          """)
  void onlyWholeStrongTagsCanMatch(String header, String expected) {
    Condition condition = Preconditions.parseIfMatch(header);
    assertEquals(
        expected,
        switch (condition.getTestCase()) {
          case PRESENT -> "present";
          case VERSION_EQUALS -> "version " + condition.getVersionEquals();
          default ->
              condition.getTagIn().getTagsList().stream()
                  .map(Preconditions::entityTag)
                  .collect(Collectors.joining(" "));
        });
  }

  @ParameterizedTest
  @ValueSource(strings = {"abc", "\"5-ab", "*, \"5-ab\"", "\"5-ab\" \"6-ab\"", "\"5-ab\", x"})
  void aMalformedHeaderIsRefused(String header) {
    var error = assertThrows(ByssusException.class, () -> Preconditions.parseIfMatch(header));
    assertEquals("If-Match", error.problems().get(0).field());
  }

  @Test
  void aListHasAtMost100Tags() {
    assertEquals(100, Preconditions.parseIfMatch(tags(100)).getTagIn().getTagsCount());
    var error = assertThrows(ByssusException.class, () -> Preconditions.parseIfMatch(tags(101)));
    assertTrue(error.getMessage().contains("at most 100 ETags"), error.getMessage());
  }

  private static String tags(int count) {
    return IntStream.rangeClosed(1, count)
        .mapToObj(version -> "\"" + version + "-a\"")
        .collect(Collectors.joining(", "));
  }
}
