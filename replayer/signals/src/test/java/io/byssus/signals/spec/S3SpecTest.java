package io.byssus.signals.spec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.definitions.yaml.Definitions;
import io.byssus.runtime.config.ConfigException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class S3SpecTest {
  private static final String LAKE = "topic: t, id: event.id, history: ['s3://lake/a'], $S3";

  @SuppressWarnings("InlineFormatString")
  private static Object read(String kind, String spec) {
    String yaml = "{apiVersion: byssus/v1, kind: %s, metadata: {name: a}, spec: {%s}}";
    String s3 = "s3: {region: eu-west-1, defaultCredentials: true}";
    return Definitions.read(yaml.formatted(kind, spec.replace("$S3", s3))).get(0).spec();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          history: ['s3://lake/a'], $S3                          | so set 'id'
          id: event.id, history: ['s3://lake/a']                 | so set 's3'
          id: event.id, history: [a], $S3                        | needs an s3:// address
          id: event.id, history: [a, 's3://lake/a'], $S3         | mixes s3:// addresses
          id: event.id, history: ['s3://lake/a/../b'], $S3       | s3://BUCKET/PATH
          id: event.id, history: ['s3://la*/a'], $S3             | s3://BUCKET/PATH
          history: ['s3://lake/a'], s3: {region: eu-west-1}      | or defaultCredentials: true
          """)
  void settingsThatDoNotFitAreNamed(String settings, String problem) {
    var e = assertThrows(ConfigException.class, () -> read("Signal", "topic: t, " + settings));
    assertTrue(e.getMessage().contains(problem), e::getMessage);
  }

  @Test
  void anAggregateAcceptsIt() {
    var aggregate = (AggregateSpec) read("Aggregate", LAKE + ", over: [1d]");
    assertEquals(List.of(), AggregateSpec.KIND.refusals(aggregate));
  }

  @Test
  void aJoinOfATopicWithItselfHasOneHistory() {
    var signal = (SignalSpec) read("Signal", LAKE + ", join: {topic: t, latest: true}");
    assertEquals(1, SignalSpec.KIND.refusals(signal).size());
  }
}
