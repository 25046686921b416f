package io.byssus.systemtests.answers;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.byssus.client.ByssusClientException;
import io.byssus.client.DefinitionsClient;
import io.byssus.client.definitions.AppliedDefinition;
import io.byssus.client.definitions.DefinitionDescription;
import io.byssus.model.ErrorCode;
import io.byssus.ports.FreePorts;
import io.byssus.runtime.Await;
import io.byssus.systemtests.counting.Database;
import io.byssus.systemtests.counting.Engine;
import io.byssus.systemtests.counting.Receiver;
import io.grpc.Channel;
import java.io.IOException;
import java.io.InputStream;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import redis.clients.jedis.Jedis;

/**
 * A {@link Shop}, its definitions and their external consumers. Many runs use one pipeline in turn,
 * because building it takes longer than a run.
 */
final class Pipeline implements AutoCloseable {
  /** The password of every login, and the name of its file. */
  static final String PASSWORD = "capture";

  private static final Duration TIMEOUT = Duration.ofMinutes(5);
  private static final Duration POLL = Duration.ofSeconds(1);

  final Shop shop;
  final Results results;

  private final Site site;
  private final String name;
  private final Jedis redis;
  private final Map<Reader, Mailbox> mailboxes = new EnumMap<>(Reader.class);
  private final List<Receiver> receivers = new ArrayList<>();
  private List<DefinitionDescription> definitions = List.of();

  /** What all pipelines share. */
  record Site(
      DefinitionsClient client, Channel channel, int redisPort, Map<Engine, Database> databases) {}

  Pipeline(Site site, Engine engine, String name) throws SQLException {
    this.site = site;
    this.name = name;
    shop = new Shop(site.databases().get(engine).connect(), name, engine == Engine.POSTGRESQL);
    results = new Results(site.channel(), name);
    redis = new Jedis("127.0.0.1", site.redisPort(), (int) TIMEOUT.toMillis());
  }

  /** Applies the definitions, and waits until they serve. */
  void build(Plan.Setup setup) throws IOException, SQLException, InterruptedException {
    Database database = site.databases().get(setup.engine());
    createLogin(database, setup);
    String yaml;
    try (InputStream file = Pipeline.class.getResourceAsStream("/answers/definitions.yaml")) {
      yaml = new String(file.readAllBytes(), UTF_8);
    }
    for (Reader reader : Reader.values()) {
      if (reader.access == Reader.Access.WEBHOOK) {
        mailboxes.put(reader, new Mailbox(reader, shop.history(reader).present()));
        receivers.add(new Receiver(FreePorts.nextUntilExit(), mailboxes.get(reader)));
        yaml = yaml.replace("$" + reader, receivers.getLast().url());
      }
    }
    String connection =
        "%s: {%s address: \"127.0.0.1:%d\", user: $name, passwordFile: %s%s}"
            .formatted(
                setup.engine().setting(),
                database.settings(),
                database.port(),
                PASSWORD,
                setup.ownPublication() ? ", publication: $name" : "");
    yaml = yaml.replace("$connection", connection).replace("$redis", "" + site.redisPort());
    definitions =
        site.client().apply(yaml.replace("$name", name)).stream()
            .map(AppliedDefinition::definition)
            .toList();
    for (DefinitionDescription definition : definitions) {
      if (!Await.until(TIMEOUT, POLL, () -> describe(definition).serving().isPresent())) {
        throw new AssertionError(definition.name() + " does not serve: " + problems());
      }
    }
  }

  private void createLogin(Database database, Plan.Setup setup) throws SQLException {
    if (setup.ownPublication()) {
      database.administer("CREATE ROLE " + name + " LOGIN REPLICATION");
      shop.execute("GRANT USAGE ON SCHEMA %1$s TO %1$s".formatted(name));
      shop.execute("GRANT SELECT ON ALL TABLES IN SCHEMA %1$s TO %1$s".formatted(name));
      shop.execute(
          "CREATE PUBLICATION %s FOR TABLE %s WITH (publish_via_partition_root = true, publish_generated_columns = stored)"
              .formatted(name, String.join(", ", shop.names.values())));
      return;
    }
    database.createLogin(name, PASSWORD, Optional.empty());
    if (!shop.postgres) {
      // A global privilege could not be revoked for one table.
      shop.execute("REVOKE SELECT ON *.* FROM " + name);
      List<String> objects = new ArrayList<>(shop.names.values());
      objects.addAll(List.of(name + ".*", "performance_schema.*"));
      for (String object : objects) {
        shop.execute("GRANT SELECT ON " + object + " TO " + name);
      }
    }
  }

  /**
   * Returns what a reader has shown since the last call, in order. The last element has every key.
   */
  List<Read> read(Reader reader) {
    return switch (reader.access) {
      case WEBHOOK -> mailboxes.get(reader).take();
      case REDIS -> List.of(cached(reader));
      default -> List.of(results.read(reader));
    };
  }

  private Read cached(Reader reader) {
    Map<Integer, JsonNode> rows = new TreeMap<>();
    for (int id : reader.ids()) {
      String row = redis.hget(reader.name(name) + ":" + id, "row");
      rows.put(id, row == null ? Values.ABSENT : Values.parse(row));
    }
    return Read.unmarked(rows);
  }

  /** The errors and warnings that {@code describe} shows. */
  List<String> problems() {
    return definitions.stream()
        .flatMap(
            definition ->
                describe(definition).generations().stream()
                    .flatMap(generation -> generation.parts().stream())
                    .filter(part -> !part.error().isEmpty() || !part.warnings().isEmpty())
                    .map(
                        it ->
                            "%s %s: %s %s"
                                .formatted(
                                    definition.name(), it.part(), it.error(), it.warnings())))
        .toList();
  }

  private DefinitionDescription describe(DefinitionDescription definition) {
    return site.client().get(definition.kind(), definition.name());
  }

  /** Deletes the definitions, so that they do not slow down later runs. */
  void delete() {
    for (DefinitionDescription definition : definitions.reversed()) {
      await("the deletion of " + definition.name())
          .atMost(TIMEOUT)
          .ignoreExceptionsMatching(
              e ->
                  e instanceof ByssusClientException it && it.code() == ErrorCode.DEFINITION_IN_USE)
          .untilAsserted(() -> site.client().delete(definition.kind(), definition.name()));
    }
  }

  @Override
  public void close() throws SQLException {
    receivers.forEach(Receiver::close);
    redis.close();
    shop.close();
  }
}
