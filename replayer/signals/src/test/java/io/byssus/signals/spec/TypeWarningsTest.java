package io.byssus.signals.spec;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.definitions.yaml.Definitions;
import io.byssus.expressions.ValueType;
import io.byssus.tables.types.TableType;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TypeWarningsTest {
  private static List<String> warnings(String spec, Optional<String> built, String current) {
    AggregateSpec parsed =
        Definitions.readStored(
            "{apiVersion: byssus/v1, kind: Aggregate, metadata: {name: a}, spec: {%s}}"
                .formatted(spec),
            AggregateSpec.KIND);
    return TypeWarnings.of(
            parsed, built.map(type -> SpecTypes.derive(parsed, tables(type))), tables(current))
        .stream()
        .map(warning -> warning.split(" can be wrong|, which", -1)[0])
        .toList();
  }

  private static Map<String, TableType> tables(String column) {
    var row =
        ValueType.Row.UNTYPED.with("id", ValueType.INTEGER).with("x", ValueType.fromJson(column));
    return Map.of("shop/shop.t", new TableType(row, List.of(ValueType.INTEGER), true));
  }

  private static String computing(String function) {
    return "from: shop, table: shop.t, by: row.id, values: [{name: v, compute: %s, of: row.x}]"
        .formatted(function);
  }

  @ParameterizedTest
  @CsvSource({
    "max, text, true",
    "max, float, true",
    "max, integer, false",
    "sum, decimal(2 places), false",
    "sum, float, true",
    "distinct, decimal, true",
    "distinct, text, false"
  })
  void aGenerationWithoutTypesIsWarnedOnlyIfItsRulesMatter(
      String function, String type, boolean warned) {
    assertEquals(
        warned ? List.of("the value v") : List.of(),
        warnings(computing(function), Optional.empty(), type));
    assertEquals(List.of(), warnings(computing(function), Optional.of(type), type));
  }

  @Test
  void aGenerationWithoutTypesRoundsTotalsAndSplitsDecimalKeys() {
    assertEquals(
        List.of("the totals of Aggregate/b"),
        warnings("from: Aggregate/b", Optional.empty(), "text"));
    assertEquals(
        List.of("the group keys"),
        warnings("from: shop, table: shop.t, by: row.x", Optional.empty(), "decimal"));
  }

  @Test
  void aMigrationToAnotherTypeIsReported() {
    assertEquals(
        List.of("shop.t.x is now integer"),
        warnings(computing("max"), Optional.of("text"), "integer"));
    assertEquals(
        List.of("shop.t.x is now timestamp"),
        warnings(computing("max"), Optional.of("text"), "timestamp"));
    assertEquals(
        List.of(),
        warnings(computing("max"), Optional.of("decimal(2 places)"), "decimal(4 places)"));
  }
}
