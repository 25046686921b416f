package io.byssus.signals.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.definitions.yaml.Definitions;
import io.byssus.signals.spec.EventSource;
import io.byssus.signals.spec.EventSpec;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which events of a changed definition's last source the served results can need. */
final class LostEventsTest {
  @SuppressWarnings("InlineFormatString")
  private static EventSpec signal(String spec) {
    String yaml = "{apiVersion: byssus/v1, kind: Signal, metadata: {name: a}, spec: {%s}}";
    return (EventSpec) Definitions.read(yaml.formatted(spec)).get(0).spec();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          topic: t, keepFor: 1d | topic: t                          | PT24H
          topic: t, keepFor: 9d | topic: t, keepFor: 1d             | PT24H
          topic: t              | topic: t, value: '1'              | all
          topic: t, keepFor: 1d | topic: copy                       | all
          topic: t              | sources: [{topic: t}, {topic: u}] | none
          topic: t              | topic: t, join: {topic: u, latest: true} | all
          topic: t, keepFor: 1d, join: {topic: t, latest: true} | topic: t | all
          """)
  void onlyEventsThatBothGenerationsKeepAreNeeded(String before, String after, String expected) {
    EventSpec served = signal(before);
    EventSpec spec = signal(after);
    EventSource source = spec.sources().get(spec.sources().size() - 1);
    assertEquals(
        expected,
        LostEvents.isAdded(source, spec, served)
            ? "none"
            : LostEvents.sharedLifetime(source, spec, served)
                .map(Duration::toString)
                .orElse("all"));
  }
}
