package io.byssus.sinks.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.yaml.AlertSettings;
import io.byssus.definitions.yaml.CheckedDefinition;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.runtime.config.ConfigException;
import io.byssus.sinks.kind.SinkKind;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class VerificationSpecTest {
  private static CheckedDefinition read(String kind, String rest) {
    return Definitions.read(
            "{apiVersion: byssus/v1, kind: %s, metadata: {name: a}, %s}".formatted(kind, rest))
        .get(0);
  }

  private static void assertRefused(String kind, String rest, String problem) {
    String message = assertThrows(ConfigException.class, () -> read(kind, rest)).getMessage();
    assertTrue(message.contains(problem), message);
  }

  @Test
  void itNamesEitherASinkOrAView() {
    var view = (VerificationSpec) read("Verification", "spec: {view: v}").spec();
    assertEquals(new DefinitionName("View", "v"), view.subject());
    assertRefused("Verification", "spec: {every: 1h}", "exactly one");
    assertRefused("Verification", "spec: {view: v, sink: s}", "exactly one");
    assertRefused("Verification", "spec: {view: v, tables: [a.b]}", "only to a sink");
  }

  @Test
  void onlyARepairNeedsThePermissionToRequestSnapshots() {
    CheckedDefinition sink = read("Sink", "spec: {from: shop}");
    for (boolean repair : List.of(true, false)) {
      var spec =
          (VerificationSpec) read("Verification", "spec: {sink: a, repair: " + repair + "}").spec();
      assertEquals(
          repair ? "[manage ChangeSource/shop]" : "[]",
          VerificationSpec.KIND.indirectNeeds(spec, Map.of(sink.name(), sink.spec())).toString());
    }
  }

  @Test
  void alertsAreNoPartOfASpecAndMustFitTheKind() {
    CheckedDefinition plain = read("Sink", "spec: {from: shop}");
    CheckedDefinition watched =
        read("Sink", "spec: {from: shop}, alerts: {maxSilence: 2m, maxDeadLetters: 0}");
    assertEquals(plain.spec(), Definitions.readStored(watched.yaml(), SinkKind.KIND));
    assertEquals(
        Map.of("maxSilence", 120L, "maxDeadLetters", 0L),
        AlertSettings.of(watched.yaml(), SinkKind.KIND));
    String stale = read("Sink", "spec: {from: shop}, alerts: {maxStaleness: 1m}").yaml();
    assertEquals(Map.of("maxStaleness", 60L), AlertSettings.of(stale, SinkKind.KIND));
    assertRefused("Sink", "spec: {from: shop}, alerts: {maxAge: 1m}", "maxAge");
    assertRefused("Sink", "spec: {from: shop}, alerts: {maxSilence: 1s}", "15s");
    assertRefused("Verification", "spec: {sink: a}, alerts: {maxLag: 1}", "alerts");
  }
}
