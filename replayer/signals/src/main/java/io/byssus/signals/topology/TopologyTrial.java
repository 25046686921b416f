package io.byssus.signals.topology;

import io.byssus.tables.TableRecord;
import io.byssus.tables.TableRecordReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.TestInputTopic;
import org.apache.kafka.streams.TestOutputTopic;
import org.apache.kafka.streams.TopologyTestDriver;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.test.TestRecord;

/** Runs the topology of a plan in this thread, without Kafka. */
public final class TopologyTrial implements AutoCloseable {
  private static final Duration TICK = Duration.ofSeconds(1);

  private final SignalPlan plan;
  private final TopologyTestDriver driver;
  private final Map<String, TestInputTopic<byte[], byte[]>> events = new HashMap<>();
  private final List<TestOutputTopic<byte[], byte[]>> tables;
  private final TestOutputTopic<byte[], byte[]> deadLetters;
  private long nowMs = Long.MIN_VALUE;
  private long wallMs;

  /**
   * One change of the results.
   *
   * @param record what became of a row
   * @param key of its record in the topic
   * @param value of its record in the topic; null: it is deleted
   */
  @SuppressWarnings("ArrayRecordComponent") // Kafka's own form; it is only passed on.
  public record Change(TableRecord record, byte[] key, byte[] value) {}

  /**
   * Starts it.
   *
   * @param state an empty folder
   */
  public TopologyTrial(SignalPlan plan, Path state) {
    this(plan, state, SignalTopology.MOST_ROW_BYTES);
  }

  TopologyTrial(SignalPlan plan, Path state, int mostRowBytes) {
    this.plan = plan;
    var settings = new Properties();
    settings.put(StreamsConfig.STATE_DIR_CONFIG, state.toString());
    driver =
        new TopologyTestDriver(
            SignalTopology.of(plan, partition -> nowMs, new EventCounts(), mostRowBytes),
            settings,
            Instant.EPOCH);
    var out = new ByteArraySerializer();
    var in = new ByteArrayDeserializer();
    Stream.concat(plan.events().stream(), plan.histories().values().stream())
        .forEach(
            topic ->
                events.computeIfAbsent(topic, name -> driver.createInputTopic(name, out, out)));
    tables = plan.tables().stream().map(table -> driver.createOutputTopic(table, in, in)).toList();
    deadLetters = driver.createOutputTopic(plan.deadLetters(), in, in);
  }

  /** Processes an event. */
  public void add(String topic, byte[] key, byte[] value) {
    events.get(topic).pipeInput(key, value);
  }

  /** Processes an event as it stands in a topic, with its headers and timestamp. */
  void add(String topic, TestRecord<byte[], byte[]> event) {
    events.get(topic).pipeInput(event);
  }

  /** Says that everything is processed that there was at a time, which does what is due then. */
  public void reach(long timeMs) {
    nowMs = timeMs;
    do {
      long next = Math.max(wallMs + TICK.toMillis(), timeMs);
      driver.advanceWallClockTime(Duration.ofMillis(next - wallMs));
      wallMs = next;
    } while (isDue());
  }

  /** Lets time pass while nothing is processed, as in an outage. */
  void rest(Duration time) {
    driver.advanceWallClockTime(time);
    wallMs += time.toMillis();
  }

  private boolean isDue() {
    KeyValueStore<byte[], byte[]> timers = driver.getKeyValueStore(UserStep.TIMERS);
    if (timers == null) {
      return false;
    }
    try (KeyValueIterator<byte[], byte[]> all = timers.all()) {
      return all.hasNext() && ByteBuffer.wrap(all.peekNextKey()).getLong() <= nowMs;
    }
  }

  /** What has changed in one of the plan's tables since the last call. */
  public List<Change> changes(int table) {
    List<Change> changes = new ArrayList<>();
    TestOutputTopic<byte[], byte[]> topic = tables.get(table);
    while (!topic.isEmpty()) {
      TestRecord<byte[], byte[]> record = topic.readRecord();
      changes.add(
          new Change(
              TableRecordReader.read(record.key(), record.value()), record.key(), record.value()));
    }
    return changes;
  }

  /** Why events could not be read, since the last call. */
  public List<String> problems() {
    return deadLetters().stream().map(letter -> place(letter) + header(letter, "why")).toList();
  }

  /** The key of an event from a file is its place there. */
  private String place(TestRecord<byte[], byte[]> letter) {
    return letter.headers().lastHeader("topic") != null
            && plan.histories().containsValue(header(letter, "topic"))
        ? "line " + new String(letter.key(), StandardCharsets.UTF_8) + ": "
        : "";
  }

  private static String header(TestRecord<byte[], byte[]> letter, String name) {
    return new String(letter.headers().lastHeader(name).value(), StandardCharsets.UTF_8);
  }

  /** The events that could not be read, since the last call. */
  List<TestRecord<byte[], byte[]>> deadLetters() {
    return deadLetters.readRecordsToList();
  }

  @Override
  public void close() {
    driver.close();
  }
}
