package io.byssus.signals.spec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.runtime.config.ConfigException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SessionSpecTest {
  @SuppressWarnings("InlineFormatString")
  private static SessionSpec read(String settings) {
    String yaml =
        "{apiVersion: byssus/v1, kind: Session, metadata: {name: a}, spec: {topic: t, %s}}";
    return (SessionSpec) Definitions.read(yaml.formatted(settings)).get(0).spec();
  }

  private static List<String> warnings(String settings) {
    return SessionSpec.KIND.warnings(read(settings), Map.of());
  }

  @Test
  void fixedWindowsStayInUtcAndWarnOfAZone() {
    String zoned = "windows: {size: 1d}, timeZone: Asia/Kolkata";
    assertEquals(new Windows.Window(0, 86_400_000), read(zoned).windows().orElseThrow().current(1));
    assertTrue(warnings(zoned).get(0).endsWith("Asia/Kolkata, replace 'windows' with 'calendar'"));
    assertEquals(List.of(), warnings("windows: {size: 1d}, timeZone: UTC"));
    assertEquals(List.of(), warnings("gap: 1h, timeZone: Asia/Kolkata"));
    assertEquals(
        List.of(), warnings("calendar: {unit: day, timeZone: UTC}, timeZone: Asia/Kolkata"));
  }

  @Test
  void publishNeedsNoRebuildAndWarnsReadersOfChanges() {
    SessionSpec latest = read("gap: 1h, publish: latest");
    assertTrue(SessionSpec.KIND.buildsSame(latest, read("gap: 1h")));
    assertFalse(SessionSpec.KIND.buildsSame(latest, read("gap: 2h, publish: latest")));
    assertTrue(warnings("gap: 1h, publish: latest").get(0).contains("do not receive every change"));
    assertEquals(List.of(), warnings("gap: 1h, publish: all"));

    String yaml =
        "{apiVersion: byssus/v1, kind: Signal, metadata: {name: b}, spec: {from: Session/a%s}}";
    Map<DefinitionName, Object> inputs = Map.of(new DefinitionName("Session", "a"), latest);
    SignalSpec rows = Definitions.readStored(yaml.formatted(""), SignalSpec.KIND);
    SignalSpec changes =
        Definitions.readStored(yaml.formatted(", changes: [update]"), SignalSpec.KIND);
    assertEquals(List.of(), SignalSpec.KIND.warnings(rows, inputs));
    assertTrue(SignalSpec.KIND.warnings(changes, inputs).get(0).contains("every change"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          calendar: {unit: day}                                   | timeZone
          calendar: {timeZone: UTC}                               | unit
          calendar: {unit: day, timeZone: Berlin}                 | Berlin
          calendar: {unit: month, size: 13, timeZone: UTC}        | more than a year
          calendar: {unit: day, step: 2, timeZone: UTC}           | between windows
          calendar: {unit: day, size: 101, step: 1, timeZone: UTC} | 101 windows
          calendar: {unit: day, weekStart: sunday, timeZone: UTC} | unit: week
          calendar: {unit: day, timeZone: UTC}, windows: {size: 1d} | exactly one of
          """)
  void aWrongCalendarIsRefused(String settings, String problem) {
    ConfigException refused = assertThrows(ConfigException.class, () -> read(settings));
    assertEquals(1, refused.problems().size(), refused::getMessage);
    assertTrue(refused.problems().get(0).text().contains(problem), refused::getMessage);
  }
}
