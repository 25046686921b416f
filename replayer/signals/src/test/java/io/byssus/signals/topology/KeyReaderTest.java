package io.byssus.signals.topology;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.definitions.yaml.Definitions;
import io.byssus.expressions.CelExpression;
import io.byssus.expressions.ValueType;
import io.byssus.signals.spec.EventSource;
import io.byssus.signals.spec.SignalSpec;
import io.byssus.signals.spec.SpecTypes;
import io.byssus.tables.types.TableType;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class KeyReaderTest {
  @SuppressWarnings("InlineFormatString")
  private static final String JOIN =
      """
      {apiVersion: byssus/v1, kind: Signal, metadata: {name: s}, spec: {topic: t, user: %s,
        join: {from: shop, table: shop.t, by: event.key, to: event.key, latest: true}}}
      """;

  @ParameterizedTest
  @CsvSource({
    "event.other, '\"7.50\"', 7.50, 7.5",
    "event.other, 7.5, 7.50, 7.5",
    "event.other, 7, 7.00, 7",
    "event.key, '\"7.50\"', 7.50, 7.50"
  })
  void anEventJoinsADecimalColumn(String user, String json, String column, String key)
      throws BadEventException {
    var table =
        new TableType(ValueType.Row.UNTYPED.with("key", ValueType.decimal(2)), List.of(), true);
    SignalSpec parsed = Definitions.readStored(JOIN.formatted(user), SignalSpec.KIND);
    SignalSpec spec =
        SpecTypes.apply(
            parsed, Optional.of(SpecTypes.derive(parsed, Map.of("shop/shop.t", table))));

    assertEquals(key, read(spec, spec.events().get(0), json));
    assertEquals(key, read(spec, spec.join().orElseThrow().source(), '"' + column + '"'));
  }

  private static String read(SignalSpec spec, EventSource source, String json)
      throws BadEventException {
    Object event = source.type().orElseThrow().read(("{\"key\":" + json + "}").getBytes(UTF_8));
    return new KeyReader("key", "event.key", source, Optional.of(KeyReader.joinKeyType(spec)))
        .read(Map.of(CelExpression.EVENT, event))
        .orElseThrow();
  }
}
