package io.byssus.changes.source;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.util.concurrent.Futures;
import io.byssus.changes.database.ChangeStream;
import io.byssus.clustermap.health.SkippedChanges;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.keys.TableName;
import io.byssus.mariadb.DatabaseServer;
import io.byssus.mariadb.EmbeddedMariaDb;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.proto.internal.v1.ConnectionCheck;
import io.byssus.runtime.config.HostPort;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.tables.CaptureJson;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.ControlRecords;
import io.byssus.tables.Cut;
import io.byssus.tables.Probe;
import io.byssus.tables.SnapshotRequest;
import io.byssus.tables.mysql.DatabaseConnection;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTaskContext;

/**
 * Runs source tasks one after the other without Kafka Connect: their records go to Kafka, their
 * positions into memory, both after each poll.
 */
public final class Capture implements AutoCloseable {
  /** A record as it was written. */
  public record Written(TableName table, int partition, long offset, String key, String value) {
    /** Whether it ends a snapshot. */
    public boolean isEnd() {
      return key.contains("end-of-snapshot");
    }

    /** Whether its table is held afterwards: from an interruption until a snapshot has ended. */
    public boolean leavesHeld(boolean held) {
      if (isEnd() && value.contains(ControlRecords.SCHEMA_DIGEST)) {
        return false;
      }
      return held || (key.contains("watermark") && value.contains(ControlRecords.INTERRUPTED));
    }
  }

  private static final Duration LIMIT = Duration.ofSeconds(60);

  private final Map<String, String> config;
  private final ChangeTopics topics;

  /** Like Kafka Connect, this distinguishes keys whose fields are in a different order. */
  private final Map<String, Map<String, Object>> positions = new HashMap<>();

  private final KafkaProducer<byte[], byte[]> producer;
  private final List<Written> written = new ArrayList<>();
  private ChangeSourceTask task;
  private int revision;
  private int addressRevision;

  /** Receives each cut. */
  public Consumer<Cut> onCut = cut -> {};

  Consumer<byte[]> onPosition = value -> {};

  /** A capture of these tables from the shared server into topics of its own. */
  public static Capture of(String name, ChangeSourceSpec spec) {
    return of(name, 1, spec);
  }

  /** A capture by a given generation of a source. */
  public static Capture of(String name, int generation, ChangeSourceSpec spec) {
    return new Capture(name, generation, spec);
  }

  /** A capture's spec, from the MariaDB at a port. */
  public static ChangeSourceSpec spec(int port, String... tables) {
    return spec(DatabaseConnection.Engine.MARIADB, port, tables);
  }

  /** A capture's spec, from a server. */
  public static ChangeSourceSpec spec(DatabaseServer server, String... tables) {
    return spec(
        server instanceof EmbeddedMariaDb
            ? DatabaseConnection.Engine.MARIADB
            : DatabaseConnection.Engine.MYSQL,
        server.port(),
        tables);
  }

  private static ChangeSourceSpec spec(
      DatabaseConnection.Engine engine, int port, String... tables) {
    return new ChangeSourceSpec(
        new DatabaseConnection(
            engine,
            new HostPort("127.0.0.1", port),
            EmbeddedMariaDb.CAPTURE_USER,
            "password",
            Optional.empty()),
        List.of(tables),
        List.of(),
        List.of(),
        3);
  }

  /** The reader with which a verification reads the tables of a spec. */
  public static TableRows rows(ChangeSourceSpec spec) {
    var kafka = new KafkaClients(Servers.kafka().bootstrapServers());
    return TableRows.of("test", "rows", spec, file -> EmbeddedMariaDb.CAPTURE_PASSWORD, kafka);
  }

  private Capture(String name, int generation, ChangeSourceSpec spec) {
    String kafka = Servers.kafka().bootstrapServers();
    config =
        new HashMap<>(
            ChangeSourceConfig.of("test", name, generation, spec, new KafkaClients(kafka)));
    // Replayers put these in.
    config.put("database.password", EmbeddedMariaDb.CAPTURE_PASSWORD);
    config.replaceAll((setting, value) -> value.replace("${kafka:bootstrap.servers}", kafka));
    topics = ChangeTopics.of("test", name, generation);
    producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", kafka, "max.request.size", TableTopics.MOST_RECORD_BYTES),
            new ByteArraySerializer(),
            new ByteArraySerializer());
  }

  /**
   * Counts the different schema digests in a table's snapshots, whose records must all have one.
   */
  public static long schemas(List<Written> records, TableName table) {
    Pattern digest = Pattern.compile("\"schema_digest\":\"\\p{XDigit}{16}\"");
    return records.stream()
        .filter(r -> r.table().equals(table) && r.value() != null)
        .filter(r -> r.isEnd() || r.value().startsWith("{\"op\":\"r\""))
        .map(r -> digest.matcher(r.value()).results().findFirst().orElseThrow().group())
        .distinct()
        .count();
  }

  /** The configuration of the next task; may be changed. */
  public Map<String, String> config() {
    return config;
  }

  /** Stops the task, and gives the next one changed connection settings, as a replayer does. */
  public void reconnect(boolean newAddress, Map<String, String> settings) {
    stopTask();
    config.putAll(settings);
    revision++;
    addressRevision = newAddress ? revision : addressRevision;
    var connection = new RunnableGeneration.Connection(revision, addressRevision, Optional.empty());
    config.putAll(ChangeSourceConfig.revised(config, connection));
  }

  /** What the running task reports of its connection settings. */
  public ConnectionCheck connectionCheck() {
    return CaptureStatus.of(config.get(ChangeSourceConfig.TOPICS))
        .map(status -> status.connection(revision))
        .orElse(ConnectionCheck.CONNECTION_CHECK_UNSPECIFIED);
  }

  /** Polls until a record fits; starts a task if none runs. Returns all records so far. */
  public List<Written> until(Predicate<Written> last) throws InterruptedException {
    long deadline = System.nanoTime() + LIMIT.toNanos();
    while (System.nanoTime() < deadline) {
      for (Written record : poll()) {
        if (last.test(record)) {
          return List.copyOf(written);
        }
      }
    }
    throw new AssertionError("the record did not come within " + LIMIT + "; these did: " + written);
  }

  /** Polls until the first snapshot has ended. Returns all records so far. */
  public List<Written> untilReady() throws InterruptedException {
    long deadline = System.nanoTime() + LIMIT.toNanos();
    do {
      assertTrue(System.nanoTime() < deadline, () -> "not ready: " + parts());
      poll();
    } while (!isReady());
    return List.copyOf(written);
  }

  /** Limits the rows in each chunk of the next task's snapshots. */
  public void chunkRows(int rows) {
    config.put(ChangeSourceConfig.CHUNK_ROWS, String.valueOf(rows));
  }

  /** As {@link #until}, with a successor for each task that fails. */
  public List<Written> untilByAny(Predicate<Written> last) throws InterruptedException {
    while (true) {
      try {
        return until(last);
      } catch (ConnectException e) {
        stopTask();
      }
    }
  }

  /** Frees the records that {@link #until} would return. */
  public void forgetRecords() {
    written.clear();
  }

  /** Whether a table's topic exists. */
  public boolean hasTopic(TableName table) throws Exception {
    try (Admin admin =
        Admin.create(Map.of("bootstrap.servers", Servers.kafka().bootstrapServers()))) {
      return admin.listTopics().names().get().contains(topics.topic(table));
    }
  }

  /** Asks for a snapshot. */
  public void request(SnapshotRequest request) throws Exception {
    producer.send(new ProducerRecord<>(topics.requests(), request.toJson())).get();
  }

  void send(Probe probe) throws Exception {
    producer.send(new ProducerRecord<>(topics.probes(), CaptureJson.write(probe))).get();
  }

  /** Requests cuts of some tables, and returns their topics. */
  public List<String> requestCuts(String... tables) throws Exception {
    List<String> names = Stream.of(tables).map(TableName::parse).map(topics::topic).toList();
    producer.send(Cut.request(topics.probes(), Set.copyOf(names))).get();
    return names;
  }

  /** The file of the binlog from which a successor would go on. */
  String file() {
    return (String) positions.get(ChangeStream.partition(config).toString()).get("file");
  }

  /** Whether a successor would start after the last transaction that was read. */
  boolean isBetweenTransactions() {
    return !positions.get(ChangeStream.partition(config).toString()).containsKey("event");
  }

  /** The status of the running task, as {@code byssus describe} shows it. */
  public List<PartStatus> parts() {
    return CaptureStatus.of(config.get(ChangeSourceConfig.TOPICS)).orElseThrow().parts();
  }

  /** The running task's warnings about skipped changes, the latest first. */
  public List<String> gaps() {
    return parts().get(0).getWarningsList().stream().filter(SkippedChanges::isWarning).toList();
  }

  /** Whether the running task reports its generation as ready. */
  public boolean isReady() {
    return CaptureStatus.of(config.get(ChangeSourceConfig.TOPICS))
        .filter(CaptureStatus::isComplete)
        .isPresent();
  }

  /** Stores the offset of the requests under the other key that release 262c6f7 could use. */
  public void reverseKeyOfRequests() {
    var key = ChangeStream.partition(ChangeStream.partition(config), "requests", "snapshots");
    positions.put(key.descendingMap().toString(), positions.remove(key.toString()));
  }

  /** A context with the committed offsets. */
  public SourceTaskContext context() {
    return new CaptureContext(config, positions);
  }

  /** One poll. */
  public List<Written> poll() throws InterruptedException {
    if (task == null) {
      task = new ChangeSourceTask();
      task.initialize(context());
      task.start(config);
    }
    List<SourceRecord> records = task.poll();
    if (records == null) {
      return List.of();
    }
    List<Future<RecordMetadata>> sent = new ArrayList<>();
    for (SourceRecord r : records) {
      sent.add(
          producer.send(
              new ProducerRecord<>(
                  r.topic(), r.kafkaPartition(), (byte[]) r.key(), (byte[]) r.value())));
    }
    List<Written> now = new ArrayList<>();
    for (int i = 0; i < sent.size(); i++) {
      SourceRecord record = records.get(i);
      if (topics.table(record.topic()).isPresent()) {
        now.add(written(record, sent.get(i)));
        task.commitRecord(record, Futures.getUnchecked(sent.get(i)));
      } else if (record.topic().equals(topics.cuts())) {
        onCut.accept(Cut.fromJson((byte[]) record.value()));
      } else if (record.topic().equals(topics.positions())) {
        onPosition.accept((byte[]) record.value());
      }
    }
    for (SourceRecord record : records) {
      Map<String, ?> key = record.sourcePartition();
      assertTrue(key.size() == 1 || key instanceof SortedMap, () -> key + " has no fixed order");
      positions.put(key.toString(), new HashMap<>(record.sourceOffset()));
    }
    producer.flush();
    task.commit();
    written.addAll(now);
    return List.copyOf(now);
  }

  private Written written(SourceRecord record, Future<RecordMetadata> sent)
      throws InterruptedException {
    try {
      return new Written(
          topics.table(record.topic()).orElseThrow(),
          record.kafkaPartition(),
          sent.get().offset(),
          text(record.key()),
          text(record.value()));
    } catch (ExecutionException e) {
      throw new AssertionError(e);
    }
  }

  private static String text(Object bytes) {
    return bytes == null ? null : new String((byte[]) bytes, StandardCharsets.UTF_8);
  }

  /** Stores the offset that release 262c6f7 would store between two transactions. */
  void skipAsEarlierRelease(String file, long position, String gtids) {
    positions.put(
        ChangeStream.partition(config).toString(),
        Map.of("file", file, "pos", position, "gtids", gtids, "ts_sec", 0L));
  }

  /** Adds a field to the stored offset of the stream. */
  void addToOffset(String field, String value) {
    positions.get(ChangeStream.partition(config).toString()).put(field, value);
  }

  /** Ends the task; the next poll starts its successor. */
  public void stopTask() {
    if (task != null) {
      task.stop();
      task = null;
    }
  }

  @Override
  public void close() {
    stopTask();
    producer.close();
  }
}
