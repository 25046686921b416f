package io.byssus.signals.spec;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.definitions.yaml.Definitions;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A rebuild must not serve without events that still have a part in results. */
final class LifetimeTest {
  private static final long FOREVER = -1;

  @SuppressWarnings("InlineFormatString")
  private static List<Long> days(String kind, String settings) {
    String yaml = "{apiVersion: byssus/v1, kind: %s, metadata: {name: a}, spec: {topic: t, %s}}";
    EventSpec spec = (EventSpec) Definitions.read(yaml.formatted(kind, settings)).get(0).spec();
    return spec.sources().stream()
        .map(source -> spec.lifetime(source).map(Duration::toDays).orElse(FOREVER))
        .toList();
  }

  @Test
  void anEventCountsLongerThanKeepFor() {
    assertEquals(List.of(15L), days("Segment", "enter: 'true', lasts: 14d, keepFor: 1d"));
    assertEquals(List.of(8L), days("Session", "windows: {size: 7d}, keepFor: 1d"));
    assertEquals(List.of(FOREVER), days("Session", "gap: 1h"));
    assertEquals(List.of(1L, 31L), days("Signal", "join: {topic: u, within: 30d}, keepFor: 1d"));
    assertEquals(
        List.of(1L, FOREVER), days("Signal", "join: {topic: u, latest: true}, keepFor: 1d"));
  }
}
