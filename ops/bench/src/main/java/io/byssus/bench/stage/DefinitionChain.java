package io.byssus.bench.stage;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.collect.Lists;
import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.client.StoredRecord;
import io.byssus.signals.spec.SignalKey;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;

/**
 * A signal, a segment that reads it, and a view that joins the segment to the signal's results.
 * Each event is the first of its user, so it changes the results of all three definitions.
 */
public final class DefinitionChain {
  private static final String TOPIC = "searches";
  private static final String VIEW = "planned";
  private static final int MAX_KEYS = 500;
  private static final Duration MEMBERSHIP = Duration.ofDays(14);
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String DEFINITIONS =
      """
      {apiVersion: byssus/v1, kind: Signal, metadata: {name: searched}, spec: {partitions: 4, topic: searches,
        id: event.id, value: "{'nights': event.nights}"}}
      ---
      {apiVersion: byssus/v1, kind: Segment, metadata: {name: planners}, spec: {partitions: 4, signal: searched,
        enter: event.nights > 0, lasts: 14d}}
      ---
      {apiVersion: byssus/v1, kind: View, metadata: {name: planned}, spec: {partitions: 4, from: Signal/searched,
        joins: [{name: planner, one: Segment/planners, by: _partition_key}]}}
      """;

  private final EventTopic events;
  private final Namespace documents;
  private final long beginMs = Clock.systemUTC().millis();

  /** Returns once a first event has passed through the chain. */
  DefinitionChain(ReplayerCluster cluster) throws Exception {
    this.events = cluster.add(new EventTopic(cluster.kafka(), TOPIC, this::event));
    this.documents = cluster.client().namespace(VIEW);
    cluster.serve("View", VIEW, 1, DEFINITIONS);
    events.write(1);
    awaitComplete(0);
  }

  /** The topic that the signal reads. */
  public EventTopic events() {
    return events;
  }

  /**
   * Returns those of the events whose documents show the membership.
   *
   * @throws IllegalStateException if a document is wrong
   */
  public List<Long> complete(Collection<Long> numbers) {
    List<Long> complete = new ArrayList<>();
    for (List<Long> part : Lists.partition(List.copyOf(numbers), MAX_KEYS)) {
      List<Key> keys = part.stream().map(this::key).toList();
      Map<Key, StoredRecord> found = documents.multiGet(keys, ReplayerCluster.EVENTUAL).records();
      for (long number : part) {
        StoredRecord record = found.get(key(number));
        if (record != null && isComplete(record.valueUtf8(), nights(number), timeMs(number))) {
          complete.add(number);
        }
      }
    }
    return complete;
  }

  /** Waits until the documents of all events from number {@code first} on are complete. */
  public void awaitComplete(long first) throws Exception {
    Set<Long> missing = new TreeSet<>(LongStream.range(first, events.count()).boxed().toList());
    ReplayerCluster.await(
        () -> {
          complete(missing).forEach(missing::remove);
          return missing.isEmpty();
        },
        "all of the benchmark's events to reach view '" + VIEW + "'");
  }

  /** The signal's result can reach the view before the membership, so that state is not wrong. */
  static boolean isComplete(String document, long nights, long timeMs) {
    JsonNode row = parse(document);
    JsonNode planner = row.path("planner");
    Instant time = Instant.ofEpochMilli(timeMs);
    if (row.path("nights").asLong() == nights) {
      if (planner.isNull()) {
        return false;
      }
      if (isTime(planner.path("since"), time)
          && isTime(planner.path("until"), time.plus(MEMBERSHIP))) {
        return true;
      }
    }
    throw new IllegalStateException(
        "expected the document of a search for %d nights at %s, got %s"
            .formatted(nights, time, document));
  }

  private static boolean isTime(JsonNode field, Instant expected) {
    return field.isTextual() && Instant.parse(field.asText()).equals(expected);
  }

  private static JsonNode parse(String document) {
    try {
      return JSON.readTree(document);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private String event(long number) {
    return "{\"user\":\"%s\",\"time\":%s,\"id\":%s,\"nights\":%s}"
        .formatted(user(number), timeMs(number), number, nights(number));
  }

  private Key key(long number) {
    return Key.of(user(number), SignalKey.at(timeMs(number), "" + number));
  }

  private static String user(long number) {
    return "guest-" + number;
  }

  private static long nights(long number) {
    return 1 + number % 28;
  }

  /** In the past, so that each membership has begun, and different for each event. */
  private long timeMs(long number) {
    return beginMs - Duration.ofDays(1).toMillis() + number;
  }
}
