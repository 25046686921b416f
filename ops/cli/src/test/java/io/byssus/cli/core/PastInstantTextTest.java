package io.byssus.cli.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Instant;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.TypeConversionException;

final class PastInstantTextTest {
  @Test
  void aDurationMeansSoLongAgo() {
    var text = new PastInstantText();
    Instant before = Instant.now();
    Instant now = text.convert("10m").plusSeconds(600);
    assertFalse(now.isBefore(before) || now.isAfter(Instant.now()));
    assertEquals(Instant.EPOCH, text.convert("1970-01-01T01:00:00+01:00"));
    assertThrows(TypeConversionException.class, () -> text.convert("10y"));
  }
}
