package io.byssus.signals.topology;

import io.byssus.definitions.yaml.Definitions;
import io.byssus.keys.RowKey;
import io.byssus.signals.events.EventPlugins;
import io.byssus.signals.spec.EventSpec;
import io.byssus.signals.state.PartitionState;
import io.byssus.tables.TableRecord;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.state.KeyValueBytesStoreSupplier;
import org.apache.kafka.streams.test.TestRecord;

/** A definition's topology, and the tables that its results come to. */
final class TopologyRun implements AutoCloseable {
  private static final String EVENTS = "events";
  private static final List<String> TABLES = List.of("results", "members", "moves");

  private final TopologyTrial trial;
  private final List<Map<String, String>> tables = new ArrayList<>();

  /**
   * Starts it.
   *
   * @param spec the definition's spec, in YAML, without its source's topic
   * @param state a folder of its own
   */
  TopologyRun(String kind, String spec, Path state) {
    this(kind, spec, state, new EventPlugins(Optional.empty()));
  }

  TopologyRun(String kind, String spec, Path state, EventPlugins plugins) {
    this(kind, spec, state, plugins, TrialStores::of);
  }

  TopologyRun(
      String kind,
      String spec,
      Path state,
      EventPlugins plugins,
      Function<String, KeyValueBytesStoreSupplier> stores) {
    String yaml =
        "apiVersion: byssus/v1\nkind: "
            + kind
            + "\nmetadata: {name: test}\nspec:\n  topic: events\n"
            + spec.indent(2);
    EventSpec read = (EventSpec) Definitions.read(yaml).get(0).spec();
    trial =
        new TopologyTrial(
            // Kinds of events that are joined come from one topic here.
            new SignalPlan(
                read,
                Collections.nCopies(read.sources().size(), EVENTS),
                Map.of(),
                TABLES,
                "dead",
                plugins),
            state,
            PartitionState.STEP_BUDGET,
            stores);
    TABLES.forEach(table -> tables.add(new TreeMap<>()));
  }

  void add(String json) {
    trial.add(EVENTS, new byte[0], json.getBytes(StandardCharsets.UTF_8));
  }

  void add(TestRecord<byte[], byte[]> event) {
    trial.add(EVENTS, event);
  }

  void reach(long timeMs) {
    trial.reach(timeMs);
  }

  void rest(Duration time) {
    trial.rest(time);
  }

  TopologyTrial trial() {
    return trial;
  }

  /** All entries of both stores. */
  List<KeyValue<byte[], byte[]>> state() {
    List<KeyValue<byte[], byte[]>> all = new ArrayList<>();
    for (String store : List.of(UserStep.USERS, UserStep.TIMERS)) {
      try (var entries = trial.store(store).all()) {
        entries.forEachRemaining(all::add);
      }
    }
    return all;
  }

  /** The first table: by user and sort key. */
  Map<String, String> rows() {
    return rows(0);
  }

  Map<String, String> rows(int table) {
    for (TopologyTrial.Change change : trial.changes(table)) {
      if (change.record() instanceof TableRecord.Written written) {
        tables.get(table).put(text(written.key()), written.row().toStringUtf8());
      } else {
        tables.get(table).remove(text(((TableRecord.Deleted) change.record()).key()));
      }
    }
    return new TreeMap<>(tables.get(table));
  }

  private static String text(RowKey key) {
    return key.partitionKey() + " " + key.sortKey();
  }

  List<String> problems() {
    return trial.problems();
  }

  List<TestRecord<byte[], byte[]>> deadLetters() {
    return trial.deadLetters();
  }

  @Override
  public void close() {
    trial.close();
  }
}
