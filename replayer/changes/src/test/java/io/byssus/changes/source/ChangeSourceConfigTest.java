package io.byssus.changes.source;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.replayer.connect.KafkaSettings;
import io.byssus.replayer.connect.SecretFiles;
import io.byssus.runtime.config.HostPort;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.mysql.DatabaseConnection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigTransformer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What Kafka Connect makes of a stored definition that contains references. */
final class ChangeSourceConfigTest {
  private static final String LOGIN = "kafka-login-4711";

  @TempDir private Path secrets;

  private Map<String, String> resolved(String user, String name) throws IOException {
    Files.writeString(secrets.resolve("name"), "ada");
    var kafka = new KafkaClients("kafka.invalid:1", Map.of("sasl.jaas.config", LOGIN));
    var database =
        new DatabaseConnection(
            DatabaseConnection.Engine.MARIADB,
            new HostPort("db.invalid", 1),
            user,
            "name",
            Optional.empty());
    var spec =
        new ChangeSourceSpec(
            database, List.of(name + ".a"), List.of("a.b." + name), List.of("a.b." + name), 1);
    try (var files = new SecretFiles();
        var logins = new KafkaSettings()) {
      files.configure(Map.of("folder", secrets));
      logins.configure(kafka.with(Map.of()));
      return new ConfigTransformer(Map.of("file", files, "kafka", logins))
          .transform(ChangeSourceConfig.of("test", "db", 1, spec, kafka))
          .data();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "${kafka:sasl.jaas.config}",
        "a$${kafka::sasl.jaas.config}",
        "${file:name}${kafka:sasl.jaas.config}"
      })
  void onlyKafkaClientsReceiveTheReplayersLogin(String text) throws IOException {
    resolved(text, text)
        .forEach(
            (key, value) ->
                assertEquals(key.endsWith(".sasl.jaas.config"), value.contains(LOGIN), key));
  }

  @Test
  void clustersOfTheSameNameHaveDifferentServerIds() throws IOException {
    Map<String, String> untagged = resolved("ada", "a");
    assertEquals(untagged, ChangeSourceConfig.tagged(untagged, ""));
    assertEquals(
        3,
        Stream.of("", "0123456789ab", "ba9876543210")
            .map(tag -> ChangeSourceConfig.tagged(untagged, tag).get("database.server.id"))
            .distinct()
            .count());
  }

  @Test
  void otherUsersKeepTheirMeaning() throws IOException {
    assertEquals("ada", resolved("${file:name}", "a").get("database.user"));
    assertEquals("a$b${c", resolved("a$b${c", "a").get("database.user"));
  }
}
