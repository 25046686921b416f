package io.byssus.signals.topology;

import io.byssus.engine.streams.CommitHook;
import io.byssus.signals.epochs.Draft;
import io.byssus.signals.forget.ForgottenUsers.Request;
import io.byssus.signals.spec.AggregateSpec;
import io.byssus.signals.spec.SessionSpec;
import io.byssus.signals.state.Environment;
import io.byssus.signals.state.KeptEvent;
import io.byssus.signals.state.PartitionState;
import io.byssus.signals.state.PartitionStore;
import io.byssus.tables.TableRecord;
import io.byssus.tables.TableRecordReader;
import io.byssus.tables.flow.DueTimes;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.TestInputTopic;
import org.apache.kafka.streams.TestOutputTopic;
import org.apache.kafka.streams.TopologyTestDriver;
import org.apache.kafka.streams.state.KeyValueBytesStoreSupplier;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.test.TestRecord;

/** Runs the topology of a plan in this thread, without Kafka. */
public final class TopologyTrial implements AutoCloseable {
  private static final Duration TICK = Duration.ofSeconds(1);
  private static final String APPLICATION = "trial";

  private final SignalPlan plan;
  private final TopologyTestDriver driver;
  private final Map<String, TestInputTopic<byte[], byte[]>> events = new HashMap<>();
  private final List<TestOutputTopic<byte[], byte[]>> tables;
  private final TestOutputTopic<byte[], byte[]> deadLetters;
  private final DueTimes dueTimes = new DueTimes();
  private long nowMs = Long.MIN_VALUE;
  private long wallMs;
  private boolean marksFailures = true;
  private BooleanSupplier publishesLatest = () -> false;
  private BooleanSupplier commits = () -> true;

  /** Whether results can be held beyond the record that caused them. */
  private boolean holds;

  private final List<Request> forgotten = new ArrayList<>();

  /** For each stateful step, whether it has pending work. */
  private final List<BooleanSupplier> stateful = new ArrayList<>();

  /**
   * One change of the results.
   *
   * @param record what became of a row
   * @param key of its record in the topic
   * @param value of its record in the topic; null: it is deleted
   * @param headers of its record in the topic
   */
  @SuppressWarnings("ArrayRecordComponent") // Kafka's own form; it is only passed on.
  public record Change(TableRecord record, byte[] key, byte[] value, Headers headers) {}

  /**
   * Starts it.
   *
   * @param state an empty folder
   */
  public TopologyTrial(SignalPlan plan, Path state) {
    this(plan, state, PartitionState.STEP_BUDGET);
  }

  TopologyTrial(SignalPlan plan, Path state, int stepBudget) {
    this(plan, state, stepBudget, TrialStores::of);
  }

  TopologyTrial(
      SignalPlan plan,
      Path state,
      int stepBudget,
      Function<String, KeyValueBytesStoreSupplier> stores) {
    this.plan = plan;
    var settings = new Properties();
    settings.put(StreamsConfig.APPLICATION_ID_CONFIG, APPLICATION);
    settings.put(StreamsConfig.STATE_DIR_CONFIG, state.toString());
    driver =
        new TopologyTestDriver(
            SignalTopology.of(
                plan,
                new TrialEnvironment(),
                new EventCounts(),
                new SignalTopology.Options(
                    stepBudget, stores, stateful::add, () -> commits.getAsBoolean())),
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

  /** Processes a change of another definition's results. */
  public void add(String topic, Change change) {
    add(topic, new TestRecord<>(change.key(), change.value(), change.headers()));
  }

  /** Processes a record of a table's topic that has a timestamp. */
  public void add(String topic, byte[] key, byte[] value, Headers headers, long timestampMs) {
    add(topic, new TestRecord<>(key, value, headers, timestampMs));
  }

  /** Processes an event as it stands in a topic, with its headers and timestamp. */
  void add(String topic, TestRecord<byte[], byte[]> event) {
    events.get(topic).pipeInput(event);
  }

  /** Says that everything is processed that there was at a time, which does what is due then. */
  public void reach(long timeMs) {
    do {
      tick(timeMs);
    } while (isBehind());
  }

  /** Whether work is pending that needs neither an event nor a later time. */
  boolean isBehind() {
    return stateful.stream().anyMatch(BooleanSupplier::getAsBoolean);
  }

  /** Like {@link #reach}, but may leave work pending. */
  void tick(long timeMs) {
    nowMs = timeMs;
    rest(Duration.ofMillis(Math.max(wallMs + TICK.toMillis(), timeMs) - wallMs));
  }

  /** Lets time pass while nothing is processed, as in an outage. */
  void rest(Duration time) {
    driver.advanceWallClockTime(time);
    wallMs += time.toMillis();
  }

  /**
   * Lets a transaction span several records. Reading the results ends it.
   *
   * @param latest the setting {@code publish} at each step; it has no effect on other kinds
   * @param ends whether the transaction ends after a record
   */
  void publish(BooleanSupplier latest, BooleanSupplier ends) {
    if (plan.spec() instanceof SessionSpec || plan.spec() instanceof AggregateSpec) {
      publishesLatest = latest;
      commits = ends;
      holds = true;
    }
  }

  private void commit() {
    if (holds) {
      BooleanSupplier usual = commits;
      commits = () -> true;
      ((CommitHook) driver.getStateStore(UserStep.USERS + BufferedStores.HOOK_SUFFIX)).flushCache();
      driver.advanceWallClockTime(Duration.ZERO);
      commits = usual;
    }
  }

  /** Sets {@link Environment#marksFailures}. */
  void markFailures(boolean marks) {
    marksFailures = marks;
  }

  /** Forgets a user's events up to a time, and notifies the state as a replayer does. */
  void forget(String user, long untilMs) {
    forgotten.add(new Request(user, untilMs, forgotten.size()));
    if (SignalTopology.keepsEvents(plan.spec(), plan.retraction())) {
      announceForgotten(SignalTopology.BY_USER, user);
    }
    if (SignalTopology.mergesResults(plan.spec(), plan.retraction())) {
      announceForgotten(SignalTopology.BY_RESULT, user);
    }
  }

  private void announceForgotten(String topic, String user) {
    var bytes = new ByteArraySerializer();
    driver
        .createInputTopic(APPLICATION + "-" + topic, bytes, bytes)
        .pipeInput(user.getBytes(StandardCharsets.UTF_8), KeptEvent.FORGET.toBytes());
  }

  /** Probes the reader of one of the topology's repartition topics. */
  void probe(String topic, long timeMs) {
    var bytes = new ByteArraySerializer();
    var to = new TopicPartition(APPLICATION + "-" + topic, 0);
    var probe = DueTimes.probe(to, timeMs);
    driver
        .createInputTopic(to.topic(), bytes, bytes)
        .pipeInput(new TestRecord<>(probe.key(), probe.value(), probe.headers()));
  }

  /** Whether that reader has responded to a probe. */
  boolean responded(String topic, long timeMs) {
    return dueTimes().responded(new TopicPartition(APPLICATION + "-" + topic, 0), timeMs);
  }

  /** The due time that this reader has published. */
  long dueMs(String topic) {
    return dueTimes().dueMs(new TopicPartition(APPLICATION + "-" + topic, 0));
  }

  /** The time up to which a wait awaits this reader's timers. */
  long deferredMs(String topic) {
    return dueTimes().deferredMs(new TopicPartition(APPLICATION + "-" + topic, 0));
  }

  /** The due times that the topology has published. */
  DueTimes dueTimes() {
    var bytes = new ByteArrayDeserializer();
    driver
        .createOutputTopic(DueTimes.topic(APPLICATION), bytes, bytes)
        .readKeyValuesToList()
        .forEach(due -> dueTimes.add(due.key, due.value));
    return dueTimes;
  }

  /** One of the topology's stores; null if it has no state. */
  KeyValueStore<byte[], byte[]> store(String name) {
    PartitionStore.clearCache();
    return driver.getKeyValueStore(name);
  }

  /** The records that a gated plan has written since the last call. */
  List<TestRecord<byte[], byte[]>> drafts() {
    commit();
    var bytes = new ByteArrayDeserializer();
    return driver.createOutputTopic(Draft.topic(APPLICATION), bytes, bytes).readRecordsToList();
  }

  /** What has changed in one of the plan's tables since the last call. */
  public List<Change> changes(int table) {
    commit();
    List<Change> changes = new ArrayList<>();
    TestOutputTopic<byte[], byte[]> topic = tables.get(table);
    while (!topic.isEmpty()) {
      TestRecord<byte[], byte[]> record = topic.readRecord();
      changes.add(
          new Change(
              TableRecordReader.read(record.key(), record.value()),
              record.key(),
              record.value(),
              record.headers()));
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

  private final class TrialEnvironment implements Environment {
    @Override
    public long time(int partition) {
      return nowMs;
    }

    @Override
    public boolean publishesLatest() {
      return publishesLatest.getAsBoolean();
    }

    @Override
    public boolean marksFailures() {
      return marksFailures;
    }

    @Override
    public void refreshForgotten() {}

    @Override
    public long forgottenMs(String user) {
      return forgotten.stream()
          .filter(request -> request.user().equals(user))
          .mapToLong(Request::untilMs)
          .max()
          .orElse(Long.MIN_VALUE);
    }

    @Override
    public List<Request> forgottenFrom(long offset) {
      return forgotten.subList((int) offset, forgotten.size());
    }
  }
}
