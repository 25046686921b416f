package io.byssus.signals.topology;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.byssus.definitions.yaml.Definitions;
import io.byssus.expressions.JsonValues;
import io.byssus.signals.events.EventPlugins;
import io.byssus.signals.spec.EventSpec;
import io.byssus.signals.spec.SignalSpec;
import io.byssus.signals.topology.TopologyTrial.Change;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.Set;

/** The topologies of definitions that read each other, and the results in flight between them. */
final class ChainRun implements AutoCloseable {
  static final List<String> TABLES = List.of("results", "members", "moves");

  private final Map<String, Stage> stages = new LinkedHashMap<>();

  /** Kafka preserves only the order of one user's results of one signal. */
  private final Map<Lane, Queue<Change>> inFlight = new LinkedHashMap<>();

  private record Stage(TopologyTrial trial, List<String> sources, List<Change> sent) {}

  private record Lane(String reader, String input, Object user) {}

  ChainRun(String yaml, Path state, int stepBudget) {
    this(yaml, state, stepBudget, false);
  }

  ChainRun(String yaml, Path state, int stepBudget, boolean gated) {
    Set<String> evicting = new HashSet<>();
    for (var definition : Definitions.read(yaml)) {
      String name = definition.name().name();
      EventSpec spec = (EventSpec) definition.spec();
      if (spec instanceof SignalSpec signal && signal.count() > 0) {
        evicting.add(name);
      }
      List<String> sources = spec.sources().stream().map(source -> topic(source.name())).toList();
      var plan =
          new SignalPlan(
              spec,
              sources,
              Map.of(),
              TABLES,
              "dead",
              new EventPlugins(Optional.empty()),
              Retraction.of(spec, evicting::contains),
              gated);
      var trial = new TopologyTrial(plan, state.resolve(name), stepBudget);
      stages.put(name, new Stage(trial, sources, new ArrayList<>()));
    }
  }

  /** The topic of the source with a name. */
  static String topic(String source) {
    return source.replace('/', '.');
  }

  void drawPublishing(Random random) {
    stages.values().forEach(stage -> RandomPublishing.draw(stage.trial(), random));
  }

  TopologyTrial trial(String name) {
    return stages.get(name).trial();
  }

  /** Has an event processed by the definitions that read its topic. */
  void add(String topic, String json) {
    stages.values().stream()
        .filter(stage -> stage.sources().contains(topic))
        .forEach(stage -> stage.trial().add(topic, new byte[0], json.getBytes(UTF_8)));
  }

  void forget(String user, long untilMs) {
    stages.values().forEach(stage -> stage.trial().forget(user, untilMs));
  }

  /** Delivers some of the results in flight, in a random order. */
  void deliver(int count, Random random) {
    stages.keySet().forEach(this::collect);
    for (int i = 0; i < count && !inFlight.isEmpty(); i++) {
      deliverNext(List.copyOf(inFlight.keySet()).get(random.nextInt(inFlight.size())));
    }
  }

  /** Delivers all results, and lets each definition reach a time after its inputs have. */
  void reach(long timeMs) {
    for (String name : stages.keySet()) {
      for (Lane lane : List.copyOf(inFlight.keySet())) {
        while (lane.reader().equals(name) && inFlight.containsKey(lane)) {
          deliverNext(lane);
        }
      }
      trial(name).reach(timeMs);
      collect(name);
    }
  }

  /** All changes so far of a definition's first table, or the new ones of another table. */
  List<Change> changes(String name, int table) {
    return table == 0 ? stages.get(name).sent() : trial(name).changes(table);
  }

  private void collect(String name) {
    for (Change change : trial(name).changes(0)) {
      stages.get(name).sent().add(change);
      Object user = JsonValues.readObject(change.key()).get("user");
      stages.forEach(
          (reader, stage) -> {
            for (String input : List.of(name, topic("Session/" + name))) {
              if (stage.sources().contains(input)) {
                inFlight
                    .computeIfAbsent(new Lane(reader, input, user), lane -> new ArrayDeque<>())
                    .add(change);
              }
            }
          });
    }
  }

  private void deliverNext(Lane lane) {
    Change change = inFlight.get(lane).remove();
    if (inFlight.get(lane).isEmpty()) {
      inFlight.remove(lane);
    }
    trial(lane.reader()).add(lane.input(), change);
  }

  @Override
  public void close() {
    stages.values().forEach(stage -> stage.trial().close());
  }
}
