package io.byssus.replayer.freshness;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.family.MeasuredFlow;
import io.byssus.proto.internal.v1.FreshnessReport;
import io.byssus.proto.internal.v1.HeldTable;
import io.byssus.runtime.FreshnessReports;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * Runs real {@link Measurement}s over a graph with a diamond, an event topic and a mirror of all
 * tables. Stages stall, reports arrive late, measurements restart and fail, a column becomes stale,
 * and tables and partitions are added. No reported time may be later than a change that the
 * generation's results lack.
 */
final class FreshnessModel {
  /** The rules that can be switched off. */
  enum Rule {
    ROOTS_FIRST,
    NEW_TABLES,
    NEW_PARTITIONS
  }

  private static final DefinitionName SOURCE = new DefinitionName("ChangeSource", "shop");
  private static final int SOURCE_NUMBER = 1;
  private static final String ORDERS = "orders";
  private static final String EVENTS = "events";
  private static final int MAX_TABLES = 4;

  /** A commit or an event. {@code ofNote} marks a change of the column that can become stale. */
  private record Change(long timeMs, TopicPartition partition, boolean ofNote) {}

  private final RandomGenerator random;
  private final Set<Rule> rules;
  private final Map<TopicPartition, List<Change>> topics = new HashMap<>();
  private final List<String> tables = new ArrayList<>(List.of(ORDERS));
  private final List<Change> changes = new ArrayList<>();
  private final List<Change> uncaptured = new ArrayList<>();
  private final List<Change> awaitingSnapshot = new ArrayList<>();
  private final List<Node> nodes = new ArrayList<>();
  private final Map<Integer, FreshnessReport> known = new HashMap<>();
  private long nowMs = 1_000_000;
  private long sourceMs;
  private long heldMs = -1;
  private int eventPartitions = 1;
  private boolean faults = true;
  private int passes;

  FreshnessModel(RandomGenerator random, Set<Rule> rules) {
    this.random = random;
    this.rules = rules;
    topics.put(partition(ORDERS), new ArrayList<>());
    topics.put(partition(EVENTS), new ArrayList<>());
    Node total = new Node("total", List.of(ORDERS), false, List.of());
    Node clicks = new Node("clicks", List.of(EVENTS), false, List.of());
    Node diamond = new Node("diamond", List.of(ORDERS), true, List.of(total));
    new Node("top", List.of(), false, List.of(diamond, clicks));
    new Node("mirror", tables, true, List.of());
  }

  private static TopicPartition partition(String topic) {
    return new TopicPartition(topic, 0);
  }

  /** Runs random steps. */
  void run(int steps) {
    for (int step = 0; step < steps; step++) {
      nowMs += random.nextInt(100);
      switch (random.nextInt(12)) {
        case 0 -> commit();
        case 1 -> capture();
        case 2 -> reportSource();
        case 3 -> change();
        default -> nodes.get(random.nextInt(nodes.size())).step();
      }
    }
  }

  private void commit() {
    if (faults && random.nextInt(3) == 0) {
      var event =
          new Change(nowMs, new TopicPartition(EVENTS, random.nextInt(eventPartitions)), false);
      topics.get(event.partition).add(event);
      changes.add(event);
    } else if (faults) {
      String table = tables.get(random.nextInt(tables.size()));
      var commit =
          new Change(nowMs, partition(table), table.equals(ORDERS) && random.nextBoolean());
      uncaptured.add(commit);
      changes.add(commit);
    }
  }

  private void capture() {
    while (!uncaptured.isEmpty() && random.nextInt(4) > 0) {
      Change next = uncaptured.remove(0);
      (next.ofNote && heldMs >= 0 ? awaitingSnapshot : topics.get(next.partition)).add(next);
    }
  }

  private void reportSource() {
    sourceMs = uncaptured.isEmpty() ? nowMs : uncaptured.get(0).timeMs;
    FreshnessReport.Builder report =
        FreshnessReport.newBuilder()
            .setAsOfMs(sourceMs)
            .setTablesDigest(rules.contains(Rule.NEW_TABLES) ? tables.size() : 0);
    if (heldMs >= 0) {
      report.addHeldTables(
          HeldTable.newBuilder()
              .setDatabase("shop")
              .setTable(ORDERS)
              .setAsOfMs(heldMs)
              .addChangedColumns("note"));
    }
    known.merge(SOURCE_NUMBER, report.build(), FreshnessReports::merge);
  }

  private void change() {
    int choice = random.nextInt(30);
    if (heldMs >= 0 && (choice < 3 || !faults)) {
      topics.get(partition(ORDERS)).addAll(awaitingSnapshot);
      awaitingSnapshot.clear();
      heldMs = -1;
    } else if (faults && choice == 3 && heldMs < 0) {
      heldMs = sourceMs;
    } else if (faults && choice == 4 && tables.size() < MAX_TABLES) {
      topics.put(partition("table-" + tables.size()), new ArrayList<>());
      tables.add("table-" + tables.size());
    } else if (faults && choice == 5 && eventPartitions < 3) {
      topics.put(new TopicPartition(EVENTS, eventPartitions++), new ArrayList<>());
    }
  }

  /** Ends all input and faults. Every time must then advance, without further passes. */
  void settle() {
    faults = false;
    run(5_000);
    int before = passes;
    long idleMs = nowMs;
    run(5_000);
    for (Node node : nodes) {
      assertTrue(known.get(node.number).getAsOfMs() > idleMs, node.name + " does not advance");
    }
    assertTrue(passes == before, "an idle generation has passed its stages");
  }

  /** A generation with one stage, which copies its inputs to its own topic. */
  private final class Node {
    final String name;
    final int number;
    final DefinitionName definition;
    final List<String> roots;
    final boolean usesNote;
    final List<Node> upstream;
    final Map<TopicPartition, Integer> offsets = new HashMap<>();
    final List<Change> results = new ArrayList<>();
    final Set<Change> verified = new HashSet<>();
    Measurement measurement;
    Optional<Set<String>> begun = Optional.empty();
    Optional<Runnable> task = Optional.empty();

    Node(String name, List<String> roots, boolean usesNote, List<Node> upstream) {
      this.name = name;
      this.number = SOURCE_NUMBER + 1 + nodes.size();
      this.definition = new DefinitionName("View", name);
      this.roots = roots;
      this.usesNote = usesNote;
      this.upstream = upstream;
      topics.put(partition(name), results);
      nodes.add(this);
      restart();
    }

    private void restart() {
      Map<DefinitionName, Integer> inputs = new HashMap<>();
      upstream.forEach(input -> inputs.put(input.definition, input.number));
      if (roots.contains(ORDERS)) {
        inputs.put(SOURCE, SOURCE_NUMBER);
      }
      measurement =
          new Measurement(
              definition,
              inputs,
              input -> known.getOrDefault(input, FreshnessReport.getDefaultInstance()),
              topic -> Optional.empty(),
              this::resolve,
              rules.contains(Rule.ROOTS_FIRST));
      begun = Optional.empty();
      task = Optional.empty();
    }

    private Set<TopicPartition> partitions() {
      return topics.keySet().stream()
          .filter(
              one ->
                  roots.contains(one.topic())
                      || upstream.stream().anyMatch(input -> input.name.equals(one.topic())))
          .collect(Collectors.toSet());
    }

    private MeasuredFlow resolve() {
      failSometimes();
      Set<TopicPartition> inputs = partitions();
      return new MeasuredFlow(
          inputs,
          roots.contains(EVENTS),
          this::narrow,
          (input, report) -> Map.of(),
          () -> pass(inputs));
    }

    private FreshnessReport narrow(DefinitionName input, FreshnessReport report) {
      return usesNote && report.getHeldTablesCount() > 0
          ? report.toBuilder().setAsOfMs(report.getHeldTables(0).getAsOfMs()).build()
          : report;
    }

    private MeasuredFlow.Pass pass(Set<TopicPartition> inputs) {
      passes++;
      Map<TopicPartition, Integer> ends = new HashMap<>();
      return () -> {
        failSometimes();
        inputs.forEach(one -> ends.putIfAbsent(one, topics.get(one).size()));
        boolean passed = inputs.stream().allMatch(one -> offset(one) >= ends.get(one));
        return passed ? Optional.empty() : Optional.of("it has records to process");
      };
    }

    private void failSometimes() {
      if (faults && random.nextInt(50) == 0) {
        throw new IllegalStateException("Kafka is unavailable");
      }
    }

    private int offset(TopicPartition partition) {
      return offsets.getOrDefault(partition, 0);
    }

    void step() {
      switch (random.nextInt(6)) {
        case 0 -> process();
        case 1 -> publish();
        case 2, 3 -> {
          begun.ifPresent(this::compare);
          begun = begun.isPresent() ? Optional.empty() : measurement.begin(nowMs);
        }
        default -> {
          task.ifPresent(Runnable::run);
          task = measurement.takeWork(nowMs);
        }
      }
      if (faults && random.nextInt(500) == 0) {
        restart();
      }
    }

    private void process() {
      for (TopicPartition partition : partitions()) {
        List<Change> input = topics.get(partition);
        int to = random.nextBoolean() ? input.size() : offset(partition);
        results.addAll(input.subList(offset(partition), to));
        offsets.put(partition, to);
      }
    }

    private void compare(Set<String> wanted) {
      Map<String, Map<TopicPartition, Long>> ends = new HashMap<>();
      topics.forEach(
          (one, records) -> {
            boolean listed = one.partition() == 0 || rules.contains(Rule.NEW_PARTITIONS);
            if (wanted.contains(one.topic()) && listed && !(faults && random.nextInt(100) == 0)) {
              ends.computeIfAbsent(one.topic(), any -> new HashMap<>())
                  .put(one, (long) records.size());
            }
          });
      measurement.compare(ends, nowMs);
    }

    private boolean needs(Change change) {
      return (roots.contains(change.partition.topic()) && (usesNote || !change.ofNote))
          || upstream.stream().anyMatch(input -> input.needs(change));
    }

    /** Whether a change has reached the results on every path that needs it. */
    private boolean includes(Change change) {
      boolean direct = roots.contains(change.partition.topic()) && (usesNote || !change.ofNote);
      return (!direct || hasRead(change.partition, change))
          && upstream.stream()
              .filter(input -> input.needs(change))
              .allMatch(input -> input.includes(change) && hasRead(partition(input.name), change));
    }

    private boolean hasRead(TopicPartition partition, Change change) {
      return topics.get(partition).subList(0, offset(partition)).contains(change);
    }

    private void publish() {
      FreshnessReport report = measurement.report();
      for (Change change : changes) {
        if (change.timeMs < report.getAsOfMs() && verified.add(change)) {
          assertTrue(includes(change), () -> name + " claims " + report + " but lacks " + change);
        }
      }
      known.merge(number, report, FreshnessReports::merge);
    }
  }
}
