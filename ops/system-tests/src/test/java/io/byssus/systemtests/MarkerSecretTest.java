package io.byssus.systemtests;

import static io.byssus.systemtests.LeastPrivilege.apply;
import static io.byssus.systemtests.LeastPrivilege.await;
import static io.byssus.systemtests.LeastPrivilege.definition;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.ByssusClient;
import io.byssus.client.DefinitionsClient;
import io.byssus.client.InvalidRequestException;
import io.byssus.cluster.LocalCluster;
import io.byssus.cluster.LocalClusterConfig;
import io.byssus.cluster.NodeRole;
import io.byssus.runtime.kafka.KafkaClients;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Without security too, a secret appears in no log, error, topic or description. */
@Tag("slow")
final class MarkerSecretTest {
  private static final String MARKER = "marker-4711";

  /** Neither a number nor a topic's name, so that it causes errors in Kafka Connect. */
  private static final String SECRET = MARKER + " of a test!";

  @TempDir private Path folder;

  @Test
  void errorsOfConnectorsDoNotRevealTheirSecrets() throws Exception {
    PrintStream original = System.err;
    var log = new ByteArrayOutputStream();
    System.setErr(new PrintStream(log, true, UTF_8));
    try (LocalCluster cluster =
            LocalCluster.start(
                new LocalClusterConfig(folder, OptionalInt.of(1), OptionalInt.of(1), 0));
        ByssusClient client = ByssusClient.connect(cluster.endpoint())) {
      Files.writeString(folder.resolve("secrets/key"), SECRET + "\n");
      String source = "class: '" + GreetingConnectors.Source.class.getName() + "', config: ";
      apply("Connector", "rejected", source + "{topic: a, tasks.max: '${file:key}'}")
          .accept(client);
      apply("Connector", "failing", source + "{topic: '${file:key}'}").accept(client);
      await(() -> assertMasked(client.definitions().get("Connector", "failing").toString()));
      await(
          () -> {
            // Kafka Connect itself omits the value from this error.
            String shown = client.definitions().get("Connector", "rejected").toString();
            assertTrue(shown.contains("Invalid value for configuration 'tasks.max'"), shown);
            assertFalse(shown.contains(MARKER), shown);
          });
      // Other classes write to the same log.
      await(
          () ->
              assertTrue(
                  log.toString(UTF_8)
                      .lines()
                      .anyMatch(line -> line.contains("failing") && line.contains("***"))));
      assertMasked(allTopics(new KafkaClients(cluster.addresses(NodeRole.KAFKA).get(0))));
      refusesReferencesAndMasksRepositories(client);
    } finally {
      System.setErr(original);
      log.writeTo(original);
    }
    assertMasked(log.toString(UTF_8));
  }

  private static void refusesReferencesAndMasksRepositories(ByssusClient client) {
    DefinitionsClient definitions = client.definitions();
    String source =
        "mariadb: {address: 'db.invalid:3306', user: '${kafka:sasl.jaas.config}', passwordFile:"
            + " key}, tables: [a.b]";
    var refused =
        assertThrows(
            InvalidRequestException.class,
            () -> definitions.validate(definition("ChangeSource", "db", source)));
    assertTrue(refused.getMessage().contains("user: must not contain '${'"), refused::toString);

    // No worker runs, so nothing connects to the repository.
    String queue = "repository: 'https://ci:" + MARKER + "@git.invalid/app', checks: [{name: ci}]";
    assertMasked(definitions.apply(definition("MergeQueue", "app", queue)).toString());
    assertMasked(definitions.list("MergeQueue").toString());
    String shown = definitions.get("MergeQueue", "app").current().orElseThrow().yaml();
    assertMasked(shown);
    assertThrows(InvalidRequestException.class, () -> definitions.validate(shown));
  }

  private static void assertMasked(String text) {
    assertTrue(text.contains("***"), text);
    assertFalse(text.contains(MARKER), text);
  }

  private static String allTopics(KafkaClients kafka) {
    StringBuilder text = new StringBuilder();
    try (var topics = kafka.topics("local");
        var consumer = kafka.consumer("all", Map.of("isolation.level", "read_uncommitted"))) {
      var ends =
          topics.ends(
              topics.names().stream().flatMap(name -> topics.partitions(name).stream()).toList());
      consumer.assign(ends.keySet());
      while (ends.keySet().stream().anyMatch(each -> consumer.position(each) < ends.get(each))) {
        for (var record : consumer.poll(Duration.ofSeconds(1))) {
          Stream.of(record.key(), record.value())
              .filter(bytes -> bytes != null)
              .forEach(bytes -> text.append(new String(bytes, UTF_8)));
        }
      }
    }
    return text.toString();
  }
}
