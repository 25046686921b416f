package io.byssus.bench.ceilings;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.connect.connector.policy.AllConnectorClientConfigOverridePolicy;
import org.apache.kafka.connect.json.JsonConverter;
import org.apache.kafka.connect.runtime.Herder;
import org.apache.kafka.connect.runtime.Worker;
import org.apache.kafka.connect.runtime.distributed.DistributedConfig;
import org.apache.kafka.connect.runtime.distributed.DistributedHerder;
import org.apache.kafka.connect.runtime.isolation.Plugins;
import org.apache.kafka.connect.runtime.rest.entities.ConnectorInfo;
import org.apache.kafka.connect.storage.KafkaConfigBackingStore;
import org.apache.kafka.connect.storage.KafkaOffsetBackingStore;
import org.apache.kafka.connect.storage.KafkaStatusBackingStore;
import org.apache.kafka.connect.util.FutureCallback;
import org.apache.kafka.connect.util.SharedTopicAdmin;

/**
 * What a user of Kafka would do to follow a database, as a process of its own: a worker of Kafka
 * Connect with Debezium's connector, exactly once. Says {@code ready PREFIX} on standard output
 * when the connector was taken; a table's topic is {@code PREFIX.DATABASE.TABLE}, with the schema
 * in place of the database for PostgreSQL. Ends with its standard input.
 *
 * <p>Queues, pauses and compression are those of a replayer.
 */
public final class BareConnectMain {
  private static final String NAME = "bare-connect";
  private static final int LIMIT_SECONDS = 60;

  private BareConnectMain() {}

  /**
   * The arguments of this process.
   *
   * @param bootstrap where Kafka is: host:port
   * @param database where MariaDB is, on loopback: its port
   */
  public static List<String> arguments(
      String bootstrap, int database, String user, String password) {
    return List.of(bootstrap, Integer.toString(database), user, password);
  }

  /**
   * The arguments for a PostgreSQL server whose user, password and database have one name.
   * Debezium's PostgreSQL connector must be on the class path.
   */
  public static List<String> postgresArguments(String bootstrap, int port, String name) {
    return List.of(bootstrap, Integer.toString(port), name, name, "postgresql");
  }

  private static boolean isPostgres(String[] args) {
    return args.length > 4;
  }

  public static void main(String[] args) throws Exception {
    StandardInput.onEnd(() -> Runtime.getRuntime().halt(0));
    DistributedHerder herder = start(worker(args[0]));
    while (!herder.isReady()) {
      TimeUnit.MILLISECONDS.sleep(10);
    }
    FutureCallback<Herder.Created<ConnectorInfo>> taken = new FutureCallback<>();
    herder.putConnectorConfig(NAME, connector(args), true, taken);
    taken.get(LIMIT_SECONDS, TimeUnit.SECONDS);
    System.out.println("ready " + NAME);
  }

  private static DistributedHerder start(Map<String, String> settings) {
    Plugins plugins = new Plugins(settings);
    plugins.compareAndSwapWithDelegatingLoader();
    DistributedConfig config = new DistributedConfig(settings);
    Map<String, Object> admin = new HashMap<>(config.originals());
    admin.put("client.id", NAME + "-admin");
    SharedTopicAdmin topics = new SharedTopicAdmin(admin);
    KafkaOffsetBackingStore offsets =
        new KafkaOffsetBackingStore(
            topics,
            () -> NAME,
            plugins.newInternalConverter(
                true, JsonConverter.class.getName(), Map.of("schemas.enable", "false")));
    offsets.configure(config);
    AllConnectorClientConfigOverridePolicy policy = new AllConnectorClientConfigOverridePolicy();
    policy.configure(config.originals());
    Worker worker = new Worker(NAME, Time.SYSTEM, plugins, config, offsets, policy);
    KafkaStatusBackingStore statuses =
        new KafkaStatusBackingStore(Time.SYSTEM, worker.getInternalValueConverter(), topics, NAME);
    statuses.configure(config);
    KafkaConfigBackingStore configurations =
        new KafkaConfigBackingStore(
            worker.getInternalValueConverter(), config, worker.configTransformer(), topics, NAME);
    // One worker has no other to call.
    DistributedHerder herder =
        new DistributedHerder(
            config,
            Time.SYSTEM,
            worker,
            config.kafkaClusterId(),
            statuses,
            configurations,
            "http://" + NAME,
            null,
            policy,
            List.of(),
            topics);
    herder.start();
    return herder;
  }

  private static Map<String, String> worker(String bootstrap) {
    Map<String, String> all = new HashMap<>();
    all.put("bootstrap.servers", bootstrap);
    all.put("group.id", NAME);
    for (String topic : List.of("config", "offset", "status")) {
      all.put(topic + ".storage.topic", NAME + "." + topic);
      all.put(topic + ".storage.replication.factor", "-1");
    }
    all.put("exactly.once.source.support", "enabled");
    for (String part : List.of("key", "value")) {
      all.put(part + ".converter", JsonConverter.class.getName());
      all.put(part + ".converter.schemas.enable", "false");
    }
    all.put("plugin.discovery", "service_load");
    return all;
  }

  private static Map<String, String> connector(String[] args) {
    Map<String, String> all = new HashMap<>();
    all.put("name", NAME);
    all.put("tasks.max", "1");
    all.put("exactly.once.support", "required");
    all.put("database.hostname", "127.0.0.1");
    all.put("database.port", args[1]);
    all.put("database.user", args[2]);
    all.put("database.password", args[3]);
    all.put("topic.prefix", NAME);
    if (isPostgres(args)) {
      all.put("connector.class", "io.debezium.connector.postgresql.PostgresConnector");
      all.put("database.dbname", args[2]);
      all.put("database.sslmode", "disable");
      all.put("plugin.name", "pgoutput");
    } else {
      all.put("connector.class", "io.debezium.connector.mariadb.MariaDbConnector");
      all.put("database.server.id", "7001");
      all.put("database.ssl.mode", "disable");
      all.put("schema.history.internal.kafka.bootstrap.servers", args[0]);
      all.put("schema.history.internal.kafka.topic", NAME + ".schema-history");
    }
    all.put("topic.creation.default.replication.factor", "-1");
    all.put("topic.creation.default.partitions", "4");
    all.put("producer.override.compression.type", "lz4");
    all.put("poll.interval.ms", "20");
    all.put("max.batch.size", "8192");
    all.put("max.queue.size", "32768");
    return all;
  }
}
