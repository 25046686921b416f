package io.byssus.changes.namespace;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.definitions.yaml.Definitions;
import io.byssus.runtime.config.ConfigException;
import io.byssus.tables.ChangeSourceSpec;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NamespaceOriginTest {
  @SuppressWarnings("InlineFormatString")
  private static ChangeSourceSpec read(String spec) {
    String yaml = "{apiVersion: byssus/v1, kind: ChangeSource, metadata: {name: s}, spec: {%s}}";
    return (ChangeSourceSpec) Definitions.read(yaml.formatted(spec)).get(0).spec();
  }

  @Test
  void aNamespaceIsOneTableAndNeedsRead() {
    ChangeSourceSpec spec = read("namespace: carts");
    assertEquals(List.of("namespace.carts"), spec.tables());
    assertEquals(
        "[read namespace/carts]", ChangeSourceSpec.KIND.needs("s", spec).toList().toString());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          namespace: _sink-1-copy | that applications write to
          namespace: 'cart*' | that applications write to
          namespace: '${file:secret}' | that applications write to
          namespace: a, tables: [namespace.a] | always captures namespace.a
          namespace: a, leaveOutColumns: [namespace.a.b] | captured whole
          namespace: a, exclude: [namespace.a] | always captures
          namespace: a, maskColumns: [namespace.a.b] | captured whole
          """)
  void aSpecThatCannotBeHonouredIsRefused(String spec, String expected) {
    String message = assertThrows(ConfigException.class, () -> read(spec)).getMessage();
    assertTrue(message.contains(expected), message);
  }
}
