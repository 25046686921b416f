package io.byssus.bench.stage;

import io.byssus.bench.stage.EventFlow.Table;
import io.byssus.client.Key;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.TopicReader;
import io.byssus.runtime.kafka.Topics;
import io.byssus.signals.spec.SignalKey;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;

/** Sessions, an aggregate or a join on a {@link SignalCluster}, for one key or for many. */
public final class StatefulDefinition {
  private static final int EVENTS_PER_MILLI = 50;
  private static final int MAX_SENT = 1_000;
  private static final int SMALL_GROUP = 10;
  private static final String TOTALS =
      """
      {apiVersion: byssus/v1, kind: Aggregate, metadata: {name: %1$s-totals},
        spec: {partitions: 4, from: Signal/%1$s, by: row.listing, values: [{name: mean, compute: avg, of: row.bytes},
          {name: newest, compute: max, of: row.id}, {name: pages, compute: top, of: row.url, most: 3}]}}
      """;

  /** What is computed. */
  public enum Computation {
    /** One session per user, with a sum, a distinct count and the last values. */
    SESSION(
        "Session",
        """
        gap: 30m, values: [{name: bytes, compute: sum, of: event.bytes},
          {name: pages, compute: distinct, of: event.url},
          {name: recent, compute: last, of: event.url, most: 3}]
        """),
    /** The values of {@link #SESSION}, over three trailing windows. */
    WINDOWS(
        "Aggregate",
        """
        over: [1h, 1d, 30d], values: [{name: bytes, compute: sum, of: event.bytes},
          {name: pages, compute: distinct, of: event.url},
          {name: recent, compute: last, of: event.url, most: 3}]
        """),
    /** A table with a row for each event, in one group or in groups of ten. */
    GROUPS("Signal", "value: event"),
    /** Each event with the latest value of its listing. */
    JOIN(
        "Signal",
        """
        value: 'joined[0].city',
          join: {topic: LISTINGS, by: event.listing, to: event.listing, latest: true}
        """);

    private final String kind;
    private final String settings;

    Computation(String kind, String settings) {
      this.kind = kind;
      this.settings = settings;
    }
  }

  private final ReplayerCluster cluster;
  private final String name;
  private final Computation computation;
  private final int keys;
  private final EventTopic events;
  private final EventFlow flow;
  private final long beginMs = Clock.systemUTC().millis();

  /**
   * Returns when the definition is served.
   *
   * @param keys among how many users (sessions) or listings (join) the events are divided
   */
  StatefulDefinition(
      ReplayerCluster cluster, String name, Computation computation, int keys, boolean latest)
      throws Exception {
    this.cluster = cluster;
    this.name = name;
    this.computation = computation;
    this.keys = keys;
    this.events = cluster.add(new EventTopic(cluster.kafka(), name, this::event));
    this.flow = new EventFlow(cluster, computation.name(), name, events, tables());
    String joined = listings(name);
    EventTopic.create(cluster.kafka(), joined);
    cluster.serve(
        computation.kind,
        name,
        1,
        "{apiVersion: byssus/v1, kind: %s, metadata: {name: %s}, spec: {partitions: 4, topic: %s, id: event.id, %s%s}}"
            .formatted(
                computation.kind,
                name,
                name,
                latest ? "publish: latest, " : "",
                computation.settings.replace("LISTINGS", joined)));
    if (computation == Computation.GROUPS) {
      cluster.serve("Aggregate", name + "-totals", 1, TOTALS.formatted(name));
    }
    for (int from = 0; computation == Computation.JOIN && from < keys; from += MAX_SENT) {
      List<String> listings =
          IntStream.range(from, Math.min(keys, from + MAX_SENT))
              .mapToObj("{\"listing\":%d,\"city\":\"Lisbon\",\"time\":0,\"id\":1}"::formatted)
              .toList();
      cluster.client().signals().send(joined, listings);
    }
  }

  private String event(long number) {
    return "{\"user\":\""
        + user(number)
        + "\",\"time\":"
        + timeMs(number)
        + ",\"id\":"
        + number
        + ",\"listing\":"
        + listing(number)
        + ",\"url\":\"/history/apollo/apollo-"
        + number % 997
        + ".html\",\"bytes\":6245}";
  }

  private long listing(long number) {
    return computation == Computation.GROUPS && keys > 1 ? number / SMALL_GROUP : number % keys;
  }

  private String user(long number) {
    return EventTopic.user(computation == Computation.SESSION ? number % keys : number);
  }

  private long timeMs(long number) {
    return beginMs + number / EVENTS_PER_MILLI;
  }

  /** Its events and results. */
  public EventFlow flow() {
    return flow;
  }

  static String listings(String definition) {
    return definition + "-listings";
  }

  /** Events are written in multiples of the number of keys, so all keys have the same count. */
  private List<Table> tables() {
    LongFunction<Key> event = n -> Key.of(user(n), SignalKey.at(timeMs(n), "" + n));
    return switch (computation) {
      case JOIN -> List.of(new Table("", event));
      case SESSION ->
          List.of(
              new Table(
                  "",
                  n -> Key.of(user(n), SignalKey.time(timeMs(n % keys))),
                  count -> "\"count\":" + count / keys + ","));
      case WINDOWS ->
          List.of(
              new Table("", n -> Key.of(user(n)), count -> "\"count_30d\":" + count / keys + ","),
              new Table("-items", event));
      case GROUPS ->
          List.of(
              new Table(
                  "-totals",
                  n -> Key.of("" + listing(n)),
                  count -> "\"count\":" + (keys == 1 ? count : SMALL_GROUP) + ","));
    };
  }

  /** The reads of a definition with {@link Computation#WINDOWS}. */
  public AggregateReads reads() {
    return new AggregateReads(cluster, name);
  }

  /** Writes events; returns the bytes of keys and values that each adds to the changelogs. */
  public double changelogBytesPerEvent(int count) throws Exception {
    KafkaClients kafka = new KafkaClients(cluster.kafka());
    try (Topics topics = kafka.topics("bench");
        var reader = new TopicReader(kafka, "bench-changelog")) {
      List<TopicPartition> changelogs =
          topics.names().stream()
              .filter(
                  topic -> topic.contains(".signals." + name + ".") && topic.endsWith("-changelog"))
              .flatMap(topic -> topics.partitions(topic).stream())
              .toList();
      Map<TopicPartition, Long> before = topics.ends(changelogs);
      flow.process(count);
      LongAdder bytes = new LongAdder();
      reader.read(
          before,
          topics.ends(changelogs),
          record -> {
            bytes.add(record.serializedKeySize());
            bytes.add(Math.max(0, record.serializedValueSize()));
          });
      return bytes.doubleValue() / count;
    }
  }
}
