package io.byssus.runtime.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.byssus.runtime.config.ConfigException;
import io.byssus.runtime.config.ConfigProblem;
import io.byssus.runtime.config.ConfigReader;
import io.byssus.runtime.kafka.KafkaClients;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NodeConfigTest {
  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({"6s, 6000", "13001ms, 13001", "30s, 30000"})
  void aFailureTimeoutWithinTheRangeIsRead(String text, long millis) throws IOException {
    assertEquals(millis, read(text).failureTimeout().toMillis());
  }

  @ParameterizedTest
  @ValueSource(strings = {"5999ms", "31s", "0s", "-6s", "10", "soon"})
  void anyOtherFailureTimeoutIsRefusedWithTheRange(String text) {
    assertEquals(
        List.of(
            "line 3: kafka.failure-timeout: \"%s\" is not a duration such as 250ms, 5s or 10m, from 6s to 30s"
                .formatted(text)),
        assertThrows(ConfigException.class, () -> read(text)).problems().stream()
            .map(ConfigProblem::toString)
            .toList());
  }

  private KafkaClients read(String timeout) throws IOException {
    String yaml = "kafka:\n  bootstrap: kafka:9092\n  failure-timeout: " + timeout;
    Path file = Files.writeString(folder.resolve("node.yaml"), yaml);
    return ConfigReader.read(file, NodeConfig::readKafka);
  }
}
