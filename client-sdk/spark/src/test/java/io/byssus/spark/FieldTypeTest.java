package io.byssus.spark;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;
import org.junit.jupiter.api.Test;

final class FieldTypeTest {
  @Test
  void numbersThatADoubleKeepsAreDoubles() throws IOException {
    assertType("bigint", "9007199254740993 null -1");
    assertType("double", "0.10 7 -0.0 0.30000000000000004 4.9E-324 1.0E23 1e300 2.0E-3");
    assertType("double", "2.82879384806159008E17 2.82879384806159E17 1.9999999999999998E23");
  }

  @Test
  void otherNumbersAreDecimalsOrStrings() throws IOException {
    assertType("decimal(38,2)", "987654321098765.43 0.1 7");
    assertType("decimal(38,0)", "2.82879384806159009E17");
    assertType("decimal(38,1)", "9007199254740993 0.5");
    assertType("decimal(38,2)", "9".repeat(36) + ".43");
    assertType("string", "9".repeat(37) + ".43");
    assertType("string", "9".repeat(40));
    assertType("string", "987654321098765.43 1e-30");
    assertType("string", "1e999");
    assertType("string", "1e99999999999");
  }

  @Test
  void valuesOfDifferentKindsAreStrings() throws IOException {
    assertType("void", "null");
    assertType("boolean", "true null");
    assertType("string", "true 1");
    assertType("string", "0.5 \"NaN\"");
  }

  private static void assertType(String expected, String values) throws IOException {
    FieldType type = FieldType.NULL;
    try (JsonParser parser = new JsonFactory().createParser(values)) {
      while (parser.nextToken() != null) {
        type = type.wider(FieldType.of(parser));
      }
    }
    assertEquals(expected, type.sql(), values);
    assertEquals(expected, FieldType.parse(expected).sql());
  }
}
