package io.byssus.bench.stage;

import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.cluster.JvmShape;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * A cluster with a replayer that computes a signal from a topic of events, and others on demand.
 */
public final class SignalCluster implements AutoCloseable {
  private static final int REPLAYER_HEAP = 512;
  private static final String DEFINITION =
      """
      apiVersion: byssus/v1
      kind: Signal
      metadata: {name: pages}
      spec: {partitions: 4, topic: requests, id: event.id, where: event.status == 200, value: event.url}
      """;
  private static final String WEBHOOK =
      """
      {apiVersion: byssus/v1, kind: Signal, metadata: {name: notified}, spec: {partitions: 4, topic: notices,
        id: event.id, value: event.id}}
      ---
      {apiVersion: byssus/v1, kind: Sink, metadata: {name: hook}, spec: {from: Signal/notified,
        webhook: {url: '%s', secretFile: hook, concurrency: %s, body: {number: row.value}}}}
      """;

  private final ReplayerCluster cluster;
  private final EventTopic events;
  private final Namespace pages;
  private final Map<String, StatefulDefinition> stateful = new HashMap<>();
  private final EventFlow flow;
  private Flink flink;

  private SignalCluster(ReplayerCluster cluster) throws Exception {
    this.cluster = cluster;
    this.events = cluster.add(new EventTopic(cluster.kafka()));
    this.pages = cluster.client().namespace("pages");
    this.flow =
        new EventFlow(
            cluster,
            "SIGNAL",
            "pages",
            events,
            List.of(new EventFlow.Table("", SignalCluster::key)));
    cluster.serve("Signal", "pages", 1, DEFINITION);
  }

  /** Starts all; returns when the signal is served. */
  static SignalCluster start(Stage stage) throws Exception {
    return ReplayerCluster.start(stage, replayerJvm(), SignalCluster::new);
  }

  /** The JVM of the replayer, and of what it is compared with. */
  public static JvmShape replayerJvm() {
    return JvmShape.longLived(REPLAYER_HEAP);
  }

  /**
   * The definition for a number of keys, with the events that earlier cases have written.
   *
   * @param latest whether it sets {@code publish: latest}
   */
  public StatefulDefinition stateful(
      StatefulDefinition.Computation computation, int keys, boolean latest) throws Exception {
    String name =
        computation.name().toLowerCase(Locale.ROOT) + "-" + keys + (latest ? "-latest" : "");
    if (!stateful.containsKey(name)) {
      stateful.put(name, new StatefulDefinition(cluster, name, computation, keys, latest));
    }
    return stateful.get(name);
  }

  /** Applies a chain of three definitions. Call it at most once. */
  public DefinitionChain newChain() throws Exception {
    return new DefinitionChain(cluster);
  }

  /** Starts a receiver that is closed with the cluster. */
  public TimedReceiver newReceiver(Duration latency, int concurrency) throws IOException {
    return cluster.add(new TimedReceiver(latency, concurrency));
  }

  /** Applies a sink that sends a request for each event of the returned topic. At most once. */
  public EventTopic newWebhook(TimedReceiver receiver, int concurrency) throws Exception {
    EventTopic notices = cluster.add(new EventTopic(cluster.kafka(), "notices", EventTopic::event));
    cluster.secret("hook", receiver.secret());
    cluster.serve("Sink", "hook", 0, WEBHOOK.formatted(receiver.url(), concurrency));
    return notices;
  }

  /** What the signal is computed from. */
  public EventTopic events() {
    return events;
  }

  /** The signal's events and results. */
  public EventFlow flow() {
    return flow;
  }

  /** Starts Flink beside the cluster, unless it runs. */
  public Flink flink(Stage stage) throws Exception {
    if (flink == null) {
      flink = cluster.add(new Flink(cluster, stage.newFolder("flink")));
    }
    return flink;
  }

  /** Whether the signal of an event can be read. */
  public boolean isReadable(long number) {
    return pages.get(key(number), ReplayerCluster.EVENTUAL).isPresent();
  }

  private static Key key(long number) {
    return Key.of(EventTopic.user(number), EventTopic.TIME + "/" + number);
  }

  @Override
  public void close() throws Exception {
    cluster.close();
  }
}
