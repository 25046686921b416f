package io.byssus.changes.source;

import io.byssus.changes.binlog.BinlogDriver;
import io.byssus.changes.binlog.BinlogSettings;
import io.byssus.changes.database.ChangeStream;
import io.byssus.changes.database.Database;
import io.byssus.changes.database.DatabaseCheck;
import io.byssus.changes.database.SnapshotRate;
import io.byssus.changes.database.SourceDriver;
import io.byssus.changes.database.UnmatchedEntries;
import io.byssus.changes.dynamodb.DynamoDbDriver;
import io.byssus.changes.namespace.NamespaceDriver;
import io.byssus.changes.postgres.PostgresDriver;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.ChangeTopics;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.errors.ConnectException;

/**
 * The configuration of {@link ChangeSourceConnector}: the settings that all sources share, and
 * those of its origin.
 */
public final class ChangeSourceConfig {
  static final String VERSION = "1";
  static final String TOPICS = "byssus.topics";
  static final String PARTITIONS = "byssus.partitions";
  static final String SNAPSHOT_RATE = "byssus.snapshot.rows.per.second";

  /** See {@link RunnableGeneration.Connection}. Both are absent before the first change. */
  static final String CONNECTION_REVISION = "byssus.connection.revision";

  static final String ADDRESS_REVISION = "byssus.address.revision";

  /** Only tests set this, so that small tables have several chunks. */
  static final String CHUNK_ROWS = "byssus.snapshot.chunk.rows";

  static final String KAFKA = "byssus.kafka.";

  private static final String BOOTSTRAP = "bootstrap.servers";

  static final ConfigDef DEFINITION =
      new ConfigDef()
          .define(
              TOPICS, ConfigDef.Type.STRING, ConfigDef.Importance.HIGH, "the prefix of topic names")
          .define(
              PARTITIONS,
              ConfigDef.Type.INT,
              ConfigDef.Importance.HIGH,
              "the number of partitions of each table's topic");

  private static final int PRODUCER_BUFFER_BYTES = 8 * 1024 * 1024;

  private static final List<SourceDriver> DRIVERS =
      List.of(
          new BinlogDriver(), new DynamoDbDriver(), new NamespaceDriver(), new PostgresDriver());

  private ChangeSourceConfig() {}

  /**
   * The configuration of a generation's connector.
   *
   * @param cluster the cluster's name
   * @param source the definition's name
   */
  public static Map<String, String> of(
      String cluster, String source, int generation, ChangeSourceSpec spec, KafkaClients kafka) {
    // Replayers resolve the references.
    return of(
        ChangeTopics.of(cluster, source, generation), spec, kafka, file -> "${file:" + file + "}");
  }

  /** The configuration with the given text for each secret file. */
  static Map<String, String> of(
      ChangeTopics topics,
      ChangeSourceSpec spec,
      KafkaClients kafka,
      UnaryOperator<String> secrets) {
    String prefix = topics.prefix();
    String identity = prefix.substring(0, prefix.length() - 1);
    Map<String, String> clients = clients(kafka);
    Map<String, String> config = common();
    config.put(TOPICS, prefix);
    config.put(PARTITIONS, String.valueOf(spec.partitions()));
    config.put("topic.prefix", identity);
    if (spec.snapshotRowsPerSecond() > 0) {
      config.put(SNAPSHOT_RATE, String.valueOf(spec.snapshotRowsPerSecond()));
    }
    if (!spec.optionalColumns().isEmpty()) {
      config.put(UnmatchedEntries.OPTIONAL, UnmatchedEntries.encode(spec.optionalColumns()));
    }
    clients.forEach((name, text) -> config.put(KAFKA + name, text));
    config.putAll(driver(spec).settings(spec, identity, secrets, clients));
    return config;
  }

  /**
   * Adds a generation's tag, from which the names of its objects in the database are derived. An
   * empty tag changes nothing, so that the objects of earlier releases stay in use.
   */
  static Map<String, String> tagged(Map<String, String> untagged, String tag) {
    Map<String, String> config = new HashMap<>(untagged);
    if (!tag.isEmpty()) {
      config.put(ChangeStream.CLUSTER_TAG, tag);
      BinlogSettings.tagServerId(config, tag);
    }
    return config;
  }

  /** Adds the revisions of connection settings that were changed in place. */
  static Map<String, String> revised(
      Map<String, String> original, RunnableGeneration.Connection connection) {
    Map<String, String> config = new HashMap<>(original);
    if (connection.revision() > 0) {
      config.put(CONNECTION_REVISION, String.valueOf(connection.revision()));
      config.put(ADDRESS_REVISION, String.valueOf(connection.addressRevision()));
    }
    return config;
  }

  static SourceDriver driver(ChangeSourceSpec spec) {
    return DRIVERS.stream()
        .filter(driver -> driver.originType().isInstance(spec.origin()))
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalStateException(
                    "no driver captures " + spec.origin().describe().getType()));
  }

  /** The database that a connector's configuration names. */
  static Database database(Map<String, String> config) {
    String origin = config.getOrDefault(ChangeStream.ORIGIN, "");
    return DRIVERS.stream()
        .filter(driver -> driver.id().equals(origin))
        .findFirst()
        .orElseThrow(
            () ->
                new ConnectException(
                    "this replayer cannot capture " + origin + "; upgrade all replayers"))
        .database(config);
  }

  /** The database of a source without a generation, which can only be checked. */
  static Database database(String source, ChangeSourceSpec spec, UnaryOperator<String> secrets) {
    // No generation has the number 0, so a check finds no publication to update. It does not use
    // Kafka.
    return database(of(ChangeTopics.of("byssus", source, 0), spec, new KafkaClients(""), secrets));
  }

  /** The settings of the Kafka clients in a connector's configuration. */
  static Map<String, Object> kafka(Map<String, String> config) {
    Map<String, Object> kafka = new HashMap<>();
    config.forEach(
        (name, value) -> {
          if (name.startsWith(KAFKA)) {
            kafka.put(name.substring(KAFKA.length()), value);
          }
        });
    return kafka;
  }

  /** The limit that a connector's configuration sets for snapshots. */
  static SnapshotRate rate(Map<String, String> config) {
    return new SnapshotRate(
        Integer.parseInt(config.getOrDefault(SNAPSHOT_RATE, "0")),
        Integer.parseInt(config.getOrDefault(CHUNK_ROWS, "" + SnapshotRate.MAX_CHUNK_ROWS)),
        System::nanoTime);
  }

  private static Map<String, String> common() {
    Map<String, String> config = new HashMap<>();
    config.put("connector.class", ChangeSourceConnector.class.getName());
    config.put("tasks.max", "1");
    config.put("exactly.once.support", "required");
    config.put("key.converter", "org.apache.kafka.connect.converters.ByteArrayConverter");
    config.put("value.converter", "org.apache.kafka.connect.converters.ByteArrayConverter");
    config.put("producer.override.compression.type", "lz4");
    config.put("producer.override.max.request.size", String.valueOf(TableTopics.MOST_RECORD_BYTES));
    config.put("producer.override.buffer.memory", String.valueOf(PRODUCER_BUFFER_BYTES));
    return config;
  }

  /** Replayers supply their own values: passwords may be among them, and Kafka may move. */
  private static Map<String, String> clients(KafkaClients kafka) {
    Map<String, String> clients = new HashMap<>();
    kafka
        .with(Map.of())
        .forEach(
            (name, value) ->
                clients.put(
                    name,
                    kafka.properties().containsKey(name) || name.equals(BOOTSTRAP)
                        ? "${kafka:" + name + "}"
                        : value.toString()));
    return clients;
  }

  /** Checks a source's server and tables as capture does at its start, without changing them. */
  public static DatabaseCheck check(
      String source, ChangeSourceSpec spec, UnaryOperator<String> secrets) {
    return database(source, spec, secrets).check();
  }
}
