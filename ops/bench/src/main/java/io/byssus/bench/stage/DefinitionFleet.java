package io.byssus.bench.stage;

import io.byssus.client.Key;
import io.byssus.client.definitions.DefinitionDescription;
import io.byssus.client.definitions.PartDescription;
import io.byssus.cluster.JvmShape;
import io.byssus.cluster.NodeRole;
import io.byssus.runtime.Await;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.TopicSpec;
import io.byssus.runtime.kafka.Topics;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * A cluster with many small definitions. Each has one partition, and a topic or a table of its own.
 * For use by one thread, except for {@link #send}.
 */
public final class DefinitionFleet implements AutoCloseable {
  private static final int MAX_APPLIED = 100;
  private static final Duration TIMEOUT = Duration.ofMinutes(10);
  private static final Duration STATUS_INTERVAL = Duration.ofMillis(500);
  private static final Duration READ_INTERVAL = Duration.ofMillis(10);
  private static final String DEFINITION =
      "{apiVersion: byssus/v1, kind: %s, metadata: {name: %s}, spec: {%s}}\n";

  /** The kind of a small definition. */
  public enum Kind {
    SIGNAL("Signal", "topic: %s, value: event.id"),
    SESSION("Session", "topic: %s, gap: 2h"),
    AGGREGATE(
        "Aggregate", "topic: %s, over: [30d], values: [{name: n, compute: max, of: event.id}]"),
    VIEW("View", "from: bench, table: bench.%s, atomicity: row"),
    /** The source of all views, at most one. It takes no input of its own, and does not sleep. */
    SOURCE("ChangeSource", "");

    private final String yaml;
    private final String spec;

    Kind(String yaml, String spec) {
      this.yaml = yaml;
      this.spec = spec;
    }
  }

  /** A definition, whose topic or table has the same name. */
  public record Member(Kind kind, String name) {}

  private record Probe(Member member, long id, long sentNanos) {}

  private final Stage stage;
  private final ReplayerCluster cluster;
  private final Producer<byte[], byte[]> producer;
  private final Topics topics;
  private final List<Member> members = new ArrayList<>();
  private final AtomicLong ids = new AtomicLong();
  private Connection database;

  private DefinitionFleet(Stage stage, ReplayerCluster cluster) {
    this.stage = stage;
    this.cluster = cluster;
    KafkaClients kafka = new KafkaClients(cluster.kafka());
    this.producer = cluster.add(kafka.producer("bench-events", Map.of("linger.ms", 0)));
    this.topics = cluster.add(kafka.topics(OwnCluster.NAME));
  }

  /** Starts a cluster without definitions, which ends with the stage unless it is closed before. */
  public static DefinitionFleet start(
      Stage stage, int replayers, int heapMebibytes, Duration sleepAfter) throws Exception {
    return ReplayerCluster.start(
        stage,
        config ->
            config
                .withReplayers(replayers)
                .withJvm(NodeRole.REPLAYER, JvmShape.longLived(heapMebibytes))
                .withSetting(NodeRole.REPLAYER, "sleep-after", sleepAfter.toSeconds() + "s"),
        cluster -> stage.own(new DefinitionFleet(stage, cluster)));
  }

  ReplayerCluster cluster() {
    return cluster;
  }

  /** All definitions, in the order in which they were added. */
  public List<Member> members() {
    return List.copyOf(members);
  }

  /** Applies definitions that have one input record each. Does not wait until they serve. */
  public void add(List<Kind> kinds) throws Exception {
    List<String> documents = new ArrayList<>();
    List<Member> added = new ArrayList<>();
    List<TopicSpec> inputs = new ArrayList<>();
    for (Kind kind : kinds) {
      if (kind == Kind.SOURCE) {
        CapturedDatabase started = cluster.add(CapturedDatabase.start(stage.newFolder("mariadb")));
        database = cluster.add(started.connect());
        documents.add(CapturingCluster.source(cluster, started, 1));
        members.add(new Member(kind, CapturedDatabase.NAME));
        continue;
      }
      String name = kind.name().toLowerCase(Locale.ROOT) + members.size();
      if (kind == Kind.VIEW) {
        execute("CREATE TABLE bench." + name + " (id BIGINT PRIMARY KEY)");
      } else {
        inputs.add(new TopicSpec(name, 1, Map.of()));
      }
      documents.add(definition(kind.yaml, name, "partitions: 1, " + kind.spec.formatted(name)));
      members.add(new Member(kind, name));
      added.add(new Member(kind, name));
    }
    topics.create(inputs);
    for (Member member : added) {
      send(member);
    }
    for (int from = 0; from < documents.size(); from += MAX_APPLIED) {
      List<String> batch = documents.subList(from, Math.min(documents.size(), from + MAX_APPLIED));
      cluster.client().definitions().withDeadline(TIMEOUT).apply(String.join("---\n", batch));
    }
  }

  static String definition(String kind, String name, String spec) {
    return DEFINITION.formatted(kind, name, spec);
  }

  /** Sends an event of a new user, or inserts a row, and returns its id. */
  public long send(Member member) throws SQLException {
    long id = ids.incrementAndGet();
    if (member.kind == Kind.VIEW) {
      execute("INSERT INTO bench." + member.name + " VALUES (" + id + ")");
    } else {
      String event =
          "{\"user\":\"%1$s\",\"time\":%2$s,\"id\":%1$s}".formatted(id, Clock.systemUTC().millis());
      producer.send(new ProducerRecord<>(member.name, event.getBytes(StandardCharsets.UTF_8)));
    }
    return id;
  }

  private void execute(String sql) throws SQLException {
    try (Statement statement = database.createStatement()) {
      statement.executeUpdate(sql);
    }
  }

  /**
   * Sends one input to each target, at a fixed interval, and returns the milliseconds until each
   * result was readable, in the order of the targets.
   */
  public List<Double> probe(List<Member> targets, Duration interval) throws Exception {
    List<Probe> sent = new ArrayList<>();
    Double[] millis = new Double[targets.size()];
    long start = System.nanoTime();
    boolean complete =
        Await.until(
            TIMEOUT,
            READ_INTERVAL,
            () -> {
              while (sent.size() < targets.size()
                  && System.nanoTime() - start >= sent.size() * interval.toNanos()) {
                long now = System.nanoTime();
                Member target = targets.get(sent.size());
                sent.add(new Probe(target, send(target), now));
              }
              // A definition's results arrive in order, so only its oldest probe is polled.
              Set<Member> waiting = new HashSet<>();
              for (int i = 0; i < sent.size(); i++) {
                Probe probe = sent.get(i);
                if (millis[i] == null && !waiting.contains(probe.member) && isReadable(probe)) {
                  millis[i] = (System.nanoTime() - probe.sentNanos) / 1e6;
                } else if (millis[i] == null) {
                  waiting.add(probe.member);
                }
              }
              return waiting.isEmpty() && sent.size() == targets.size();
            });
    if (!complete) {
      throw new TimeoutException("timed out waiting for the results of " + Set.copyOf(targets));
    }
    return List.of(millis);
  }

  private boolean isReadable(Probe probe) {
    String name = probe.member.name;
    String key = Long.toString(probe.id);
    var client = cluster.client();
    return switch (probe.member.kind) {
      case VIEW -> client.namespace(name).get(Key.of(key), ReplayerCluster.EVENTUAL).isPresent();
      case AGGREGATE -> client.signals().values(name, key).values().contains("\"count_30d\":1");
      default -> !client.signals().latest(name, key, 1).isEmpty();
    };
  }

  /** Waits until all definitions serve. */
  public void awaitServing() throws Exception {
    await("serving", definition -> definition.serving().isPresent());
  }

  /** Waits until all definitions except the source are asleep. */
  public void awaitAsleep() throws Exception {
    await("asleep", one -> one.kind().equals(Kind.SOURCE.yaml) || isInState(one, "ASLEEP"));
  }

  /** Waits until all definitions run on two of the live replayers, and on no other. */
  public void awaitPlaced() throws Exception {
    await(
        "running on two replayers",
        definition -> {
          Set<String> nodes =
              parts(definition).stream().map(PartDescription::nodeId).collect(Collectors.toSet());
          return nodes.size() == 2
              && nodes.stream().allMatch(node -> cluster.processes().process(node).isAlive())
              && parts(definition).stream().allMatch(PartDescription::running);
        });
  }

  private static boolean isInState(DefinitionDescription definition, String state) {
    List<PartDescription> parts = parts(definition);
    return !parts.isEmpty() && parts.stream().allMatch(part -> part.state().equals(state));
  }

  private static List<PartDescription> parts(DefinitionDescription definition) {
    return definition.serving().stream().flatMap(serving -> serving.parts().stream()).toList();
  }

  private void await(String state, Predicate<DefinitionDescription> reached) throws Exception {
    var definitions = cluster.client().definitions().withDeadline(TIMEOUT);
    for (Member member : members) {
      Supplier<DefinitionDescription> status = () -> definitions.get(member.kind.yaml, member.name);
      if (!Await.until(TIMEOUT, STATUS_INTERVAL, () -> reached.test(status.get()))) {
        throw new TimeoutException(
            "%s is not %s after %s minutes: %s"
                .formatted(member.name, state, TIMEOUT.toMinutes(), status.get().generations()));
      }
    }
  }

  /** Stops all replayers except the first ones. */
  public void keepReplayers(int count) {
    cluster.processes().nodes(NodeRole.REPLAYER).stream()
        .skip(count)
        .forEach(node -> cluster.processes().stop(node, Duration.ofMinutes(1)));
  }

  /** The live processes of some roles. */
  public List<ProcessHandle> processes(NodeRole... roles) {
    return Arrays.stream(roles)
        .flatMap(role -> cluster.processes().nodes(role).stream())
        .map(cluster.processes()::process)
        .filter(process -> process.isAlive())
        .map(process -> ProcessHandle.of(process.pid()).orElseThrow())
        .toList();
  }

  /** The number of partitions of all topics, without Kafka's own. */
  public int partitions() {
    return topics.describe(List.copyOf(topics.names())).stream()
        .filter(topic -> !topic.isInternal())
        .mapToInt(topic -> topic.partitions().size())
        .sum();
  }

  @Override
  public void close() throws Exception {
    cluster.close();
  }
}
