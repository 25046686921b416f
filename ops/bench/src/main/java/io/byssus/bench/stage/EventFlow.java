package io.byssus.bench.stage;

import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.runtime.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import java.util.function.LongFunction;
import java.util.stream.LongStream;

/** A topic of events, and the namespaces into which Byssus or Flink writes their results. */
public final class EventFlow {
  private static final int AWAITED_ROWS = 200;
  private static final int COMPARED_ROWS = 10_000;
  private static final int KEYS_PER_READ = 1_000;
  private static final Duration COMPARE_INTERVAL = Duration.ofMillis(500);

  /**
   * A producer writes about 1,000 consecutive events to one partition, so a sample must span many
   * more. A prime, so that the sample has different users.
   */
  private static final int STRIDE = 97;

  private final ReplayerCluster cluster;
  private final String computation;
  private final String name;
  private final EventTopic events;
  private final List<Table> tables;
  private final List<ProcessHandle> processes;
  private final Runnable check;

  /**
   * A namespace of results.
   *
   * @param suffix follows the flow's name in the namespace's name
   * @param key the row that the event with a number changes
   * @param complete a text that each row contains once it includes a number of events
   */
  record Table(String suffix, LongFunction<Key> key, LongFunction<String> complete) {
    /** A namespace with a row for each event. */
    Table(String suffix, LongFunction<Key> key) {
      this(suffix, key, count -> "");
    }
  }

  /** The flow of a definition. {@code computation} names the equivalent Flink job. */
  EventFlow(
      ReplayerCluster cluster,
      String computation,
      String name,
      EventTopic events,
      List<Table> tables) {
    this(cluster, computation, name, events, tables, cluster.handles(), () -> {});
  }

  private EventFlow(
      ReplayerCluster cluster,
      String computation,
      String name,
      EventTopic events,
      List<Table> tables,
      List<ProcessHandle> processes,
      Runnable check) {
    this.cluster = cluster;
    this.computation = computation;
    this.name = name;
    this.events = events;
    this.tables = tables;
    this.processes = processes;
    this.check = check;
  }

  /** A flow with a new topic for the same events. {@code check} throws if its engine has failed. */
  EventFlow copy(String newName, List<ProcessHandle> workers, Runnable check) {
    EventTopic topic = cluster.add(events.copy(cluster.kafka(), newName));
    return new EventFlow(cluster, computation, newName, topic, tables, workers, check);
  }

  String computation() {
    return computation;
  }

  String name() {
    return name;
  }

  List<Table> tables() {
    return tables;
  }

  /** The topic of the events. */
  public EventTopic events() {
    return events;
  }

  /** The processes that work on an event. */
  public List<ProcessHandle> processes() {
    return processes;
  }

  /** Writes events, and waits until their results are readable. */
  public void process(int count) throws Exception {
    events.write(count);
    awaitReadable(events.count());
  }

  /** Waits until the results of a sample of the last of {@code count} events are readable. */
  public void awaitReadable(long count) throws InterruptedException, TimeoutException {
    for (Table table : tables) {
      List<Key> missing = new ArrayList<>(sample(table, count, AWAITED_ROWS));
      String complete = table.complete().apply(count);
      ReplayerCluster.await(
          () -> {
            check.run();
            Map<Key, String> rows = read(table, missing);
            missing.removeIf(key -> rows.containsKey(key) && rows.get(key).contains(complete));
            return missing.isEmpty();
          },
          "the results of the benchmark's events in namespace '" + name + table.suffix() + "'");
    }
  }

  /**
   * Compares up to 10,000 rows of each namespace with those of a flow that has the same events.
   *
   * @return the number of rows
   * @throws IllegalStateException if a row is missing or still differs after the timeout
   */
  public int requireSameResults(EventFlow other, Duration timeout) throws InterruptedException {
    int compared = 0;
    for (Table table : tables) {
      List<Key> differing = new ArrayList<>(sample(table, events.count(), COMPARED_ROWS));
      compared += differing.size();
      boolean equal =
          Await.until(
              timeout,
              COMPARE_INTERVAL,
              () -> {
                Map<Key, String> own = read(table, differing);
                Map<Key, String> others = other.read(table, differing);
                differing.removeIf(
                    key -> own.containsKey(key) && own.get(key).equals(others.get(key)));
                return differing.isEmpty();
              });
      if (!equal) {
        List<Key> first = differing.subList(0, 1);
        throw new IllegalStateException(
            "%d results differ: '%s' has %s, but '%s' has %s"
                .formatted(
                    differing.size(),
                    name + table.suffix(),
                    read(table, first),
                    other.name + table.suffix(),
                    other.read(table, first)));
      }
    }
    return compared;
  }

  private static List<Key> sample(Table table, long count, int rows) {
    return LongStream.range(0, Math.min(count, rows))
        .mapToObj(i -> table.key().apply(Math.floorMod(-1 - i * STRIDE, count)))
        .distinct()
        .toList();
  }

  private Map<Key, String> read(Table table, List<Key> keys) {
    Namespace namespace = cluster.client().namespace(name + table.suffix());
    Map<Key, String> rows = new HashMap<>();
    for (int from = 0; from < keys.size(); from += KEYS_PER_READ) {
      List<Key> part = keys.subList(from, Math.min(keys.size(), from + KEYS_PER_READ));
      namespace
          .multiGet(part, ReplayerCluster.EVENTUAL)
          .records()
          .forEach((key, record) -> rows.put(key, record.valueUtf8()));
    }
    return rows;
  }
}
