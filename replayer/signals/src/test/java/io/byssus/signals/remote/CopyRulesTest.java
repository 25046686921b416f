package io.byssus.signals.remote;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.clustermap.health.SkippedChanges;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.runtime.config.ConfigException;
import io.byssus.signals.remote.CopyWarnings.Cause;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.IllegalSaslStateException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.errors.UnsupportedSaslMechanismException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CopyRulesTest {
  private static Map<TopicPartition, Long> offsets(long first, long second) {
    return Map.of(new TopicPartition("t", 0), first, new TopicPartition("t", 1), second);
  }

  @Test
  void theTimeOfACopyThatKeepsLaggingAdvancesOnlyWithAllPartitions() {
    var time = new CopyTime(0);
    time.mark(100, offsets(10, 10));
    time.mark(200, offsets(20, 20));
    time.advance(offsets(20, 9));
    assertEquals(List.of(0L, 11L), List.of(time.asOfMs(), time.lag(offsets(20, 9))));
    assertTrue(time.isBehind());

    time.mark(300, offsets(30, 30));
    time.advance(offsets(20, 10));
    assertEquals(100, time.asOfMs());

    time.mark(400, offsets(30, 30));
    time.advance(offsets(30, 30));
    assertEquals(400, time.asOfMs());
    assertFalse(time.isBehind());
  }

  @Test
  void manyWarningsOfOneCauseHideNoOtherAndEndAfterAWeek() {
    var warnings = new CopyWarnings(Map.of());
    warnings.add(Cause.EXPIRED, new SkippedChanges(0, 1_000, "expired"));
    for (int i = 1; i <= 100; i++) {
      warnings.add(Cause.TOO_LARGE, new SkippedChanges(i * 1_000L, i * 1_000L, "event " + i));
    }
    Map<String, Object> stored = new HashMap<>();
    warnings.addTo(stored);
    var restored = new CopyWarnings(stored);

    String large =
        new SkippedChanges(1_000, 100_000, "event 100 (the last of 100 such cases)").warning();
    assertEquals(
        List.of(new SkippedChanges(0, 1_000, "expired").warning(), large), restored.shown(100_000));
    assertEquals(List.of(large), restored.shown(Duration.ofDays(7).toMillis() + 1_000));
  }

  @Test
  void aRejectedLoginNamesTheSettingThatCausedIt() {
    for (var error :
        List.of(
            new SaslAuthenticationException("no"),
            new UnsupportedSaslMechanismException("no"),
            new IllegalSaslStateException("no"))) {
      assertEquals(
          "Kafka rejected the login: no; check 'sasl' and the password file",
          KafkaSourceTask.reason(error));
    }
    assertEquals(
        "Kafka rejected the login: no; check 'tls' and 'clientKeyFile'",
        KafkaSourceTask.reason(new SslAuthenticationException("no")));
  }

  @Test
  void aMalformedAddressIsNotAlsoReportedAsMissing() {
    String yaml =
        "{apiVersion: byssus/v1, kind: KafkaSource, metadata: {name: web}, spec: {addresses:"
            + " ['SSL://a:1'], topics: [t]}}";
    String message = assertThrows(ConfigException.class, () -> Definitions.read(yaml)).getMessage();
    assertTrue(message.contains("is not an address"), message);
    assertFalse(message.contains("1 to 10"), message);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          addresses: [], topics: [t] | 1 to 10 addresses
          addresses: ['a:1'], topics: [t, t] | 1 to 100 different topics
          addresses: ['a:1'], topics: ['${file:key}'] | a topic name of at most 120 characters
          addresses: ['a:1'], topics: [t], clusterId: '${file:key}' | the id of a Kafka cluster
          addresses: ['a:1'], topics: [t], clientKeyFile: key | needs TLS
          addresses: ['a:1'], topics: [t], sasl: {mechanism: plain, user: '${file:key}', passwordFile: p} | without {
          addresses: ['a:1'], topics: [t], sasl: {mechanism: plain, user: u, passwordFile: ../p} | without a directory
          """)
  void badSettingsAndReferencesToOtherSecretsAreRefused(String spec, String problem) {
    String yaml =
        "{apiVersion: byssus/v1, kind: KafkaSource, metadata: {name: web}, spec: {" + spec + "}}";
    String message = assertThrows(ConfigException.class, () -> Definitions.read(yaml)).getMessage();
    assertTrue(message.contains(problem), message);
  }
}
