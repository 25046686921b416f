package io.byssus.dispatcher.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.StringValue;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PlainJsonTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "987654321098765.43",
        "-1234567890123456789012345678901234567890.10",
        "1234567890123456789012345678901234567890",
        "0.00000001",
        "\"NaN\""
      })
  void storedNumbersKeepTheirText(String number) {
    String stored = "{\"total\":[" + number + "]}";
    assertEquals(
        "{\"value\":" + stored + "}",
        PlainJson.of(StringValue.of(stored), List.of("value")).toString());
  }
}
