package io.byssus.replayer.connectors;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.byssus.clustermap.health.SkippedChanges;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.runtime.ServiceLoop;
import io.byssus.runtime.kafka.Topics;
import io.byssus.runtime.kafka.WriteOnceRecord;
import java.time.Clock;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.admin.TopicDescription;

/**
 * Warns if one of a sink connector's {@code topics} was created again, which its consumers do not
 * report. It does not rewind them, because many connectors name their output by offsets, and would
 * overwrite that of the old topic. Owns one thread.
 */
final class SinkTopicWatcher implements AutoCloseable {
  private static final Clock CLOCK = Clock.systemUTC();
  private static final Duration INTERVAL = Duration.ofSeconds(10);

  private final ReplayerContext context;
  private final List<String> names;
  private final String store;
  private final ServiceLoop loop;
  private final Map<String, String> ids = new HashMap<>();
  private final Map<String, SkippedChanges> recreated = new ConcurrentHashMap<>();

  private SinkTopicWatcher(RunnableGeneration generation, ReplayerContext context) {
    this.context = context;
    this.names = names(generation);
    this.store = store(generation, context);
    this.loop = ServiceLoop.named(store).interval(INTERVAL).build(this::check);
  }

  /** Starts a watcher, if the connector names topics. */
  static Optional<SinkTopicWatcher> start(RunnableGeneration generation, ReplayerContext context) {
    if (names(generation).isEmpty()) {
      return Optional.empty();
    }
    var watcher = new SinkTopicWatcher(generation, context);
    watcher.loop.start();
    return Optional.of(watcher);
  }

  /** Deletes what the watchers of a generation have stored. */
  static void remove(RunnableGeneration generation, ReplayerContext context) {
    if (!names(generation).isEmpty()) {
      try (Topics topics = context.kafka().topics(context.clusterName())) {
        topics.delete(store(generation, context)::equals);
      }
    }
  }

  private static List<String> names(RunnableGeneration generation) {
    String topics = ((ConnectorSpec) generation.spec()).config().getOrDefault("topics", "");
    return Arrays.stream(topics.split(",", -1))
        .map(String::strip)
        .filter(name -> name.matches("[a-zA-Z0-9._-]+"))
        .distinct()
        .toList();
  }

  /** Has the first id of each topic, and the time at which each later id was found. */
  private static String store(RunnableGeneration generation, ReplayerContext context) {
    return "%s.connect.connector.%s.%s"
        .formatted(
            context.clusterName(),
            generation.definition().name(),
            Integer.toUnsignedString(generation.number()));
  }

  private void check() {
    try (Topics topics = context.kafka().topics(context.clusterName(), INTERVAL)) {
      for (TopicDescription topic : topics.describe(names)) {
        String id = topic.topicId().toString();
        if (!id.equals(ids.get(topic.name())) && !id.equals(first(topics, topic.name(), id))) {
          long foundMs =
              Long.parseLong(
                  first(topics, topic.name() + " " + id, String.valueOf(CLOCK.millis())));
          String reason =
              ("topic %s was deleted and created again, and the connector may have continued at its"
                      + " old offsets. To read all of its topics from their start, delete the"
                      + " definition and apply it again")
                  .formatted(topic.name());
          recreated.put(topic.name(), new SkippedChanges(0, foundMs, reason));
        }
        ids.put(topic.name(), id);
      }
    }
  }

  private String first(Topics topics, String key, String value) {
    var record = WriteOnceRecord.of(context.kafka(), topics, store, key);
    return new String(record.find().orElseGet(() -> record.propose(value.getBytes(UTF_8))), UTF_8);
  }

  /** Does not block. */
  List<String> warnings() {
    return recreated.values().stream()
        .filter(skipped -> skipped.isShown(CLOCK.millis()))
        .map(SkippedChanges::warning)
        .toList();
  }

  @Override
  public void close() {
    loop.close();
  }
}
