package io.byssus.simulation.graph;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.expressions.JsonValues;
import io.byssus.signals.spec.EventSpec;
import io.byssus.simulation.graph.Definition.Settings;
import io.byssus.simulation.graph.MemoryTopic.Cursor;
import io.byssus.simulation.graph.Sources.Place;
import io.byssus.tables.TableRecord;
import io.byssus.tables.TableRecordReader;
import io.byssus.tables.types.TableType;
import io.byssus.views.spec.ViewSpec;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The life of one random graph. All event times and durations are whole hours, and the steps within
 * an hour take a few minutes, so that the oracle needs no exact time.
 */
final class GraphRun implements AutoCloseable {
  static final String CLUSTER = "graph";
  static final long HOUR = Duration.ofHours(1).toMillis();

  /** Longer than the interval of any timer in a topology. */
  private static final long ROUND_MS = 6_000;

  final Random random;
  final Fault fault;
  final Path folder;

  /** The types of the results by their generations; that of the change source is 0. */
  final Map<Integer, TableType> types = new HashMap<>(Map.of(0, TableType.of(Sources.SCHEMA)));

  private final Map<String, Long> counts;
  private final Map<String, MemoryTopic> topics = new LinkedHashMap<>();

  /** By their numbers, so each follows its inputs. */
  private final Map<Integer, Running> running = new TreeMap<>();

  private final List<Definition> definitions;
  private final Sources sources;
  private List<Generation> serving = List.of();
  private List<Generation> kept = List.of();
  private long nowMs = Instant.parse("2024-01-01T12:00:01Z").toEpochMilli();
  private int generations;
  private int compactions;

  /** A generation's results differ from the oracle's. */
  static final class Difference extends AssertionError {
    private static final long serialVersionUID = 1;

    Difference(String message) {
      super(message);
    }
  }

  private static final class Running {
    Generation generation;
    Object spec;
    Computation computation;
    long reachedMs = Long.MIN_VALUE;

    /** The last {@link #reachedMs} at which no background work was pending. */
    long computedMs = Long.MIN_VALUE;

    boolean rolledBack;
  }

  GraphRun(Random random, Fault fault, Path folder, Map<String, Long> counts) {
    this.random = random;
    this.fault = fault;
    this.folder = folder;
    this.counts = counts;
    definitions = RandomGraph.of(random);
    sources = new Sources(this);
  }

  long nowMs() {
    return nowMs;
  }

  long hourMs() {
    return nowMs / HOUR * HOUR;
  }

  MemoryTopic create(String name, int partitions) {
    topics.put(name, new MemoryTopic(name, partitions));
    return topic(name);
  }

  MemoryTopic topic(String name) {
    return Objects.requireNonNull(topics.get(name), name);
  }

  Object spec(int generation) {
    return running.get(generation).spec;
  }

  void count(String what, long number) {
    counts.merge(what, number, Long::sum);
  }

  /**
   * Runs the graph, and compares its results with the oracle's at the end and about once before.
   */
  void play(Oracle oracle) throws SQLException {
    definitions.forEach(one -> one.edges().forEach(edge -> count("edges " + edge, 1)));
    for (int i = random.nextInt(15); i > 0; i--) {
      sources.change();
    }
    build(null);
    count("graphs with a diamond", serving.stream().anyMatch(Generation::hasDiamond) ? 1 : 0);
    int pace = 1 + random.nextInt(12);
    for (int hours = 8 + random.nextInt(8); hours > 0; hours--) {
      nowMs = hourMs() + HOUR * (random.nextInt(12) == 0 ? 2 + random.nextInt(6) : 1) + 1_000;
      for (int changes = 2 + random.nextInt(10); changes > 0; changes--) {
        sources.change();
        for (int steps = random.nextInt(pace + 1); steps > 0; steps--) {
          step(List.copyOf(running.values()).get(random.nextInt(running.size())));
        }
      }
      switch (random.nextInt(12)) {
        case 0, 1 -> build(definitions.get(random.nextInt(definitions.size())));
        case 2, 3 -> rollBack();
        case 4, 5, 6 -> compact();
        case 7 -> compare(oracle);
        default -> {}
      }
    }
    compare(oracle);
  }

  /** Starts generations of a changed definition and its dependents, or of all if it is null. */
  private void build(Definition changed) {
    List<Generation> next = new ArrayList<>();
    for (Definition definition : definitions) {
      Generation old = changed == null ? null : serving.get(next.size());
      List<Generation> inputs =
          next.stream()
              .filter(one -> definition.inputs().contains(one.definition().output()))
              .toList();
      if (old != null && !definition.equals(changed) && inputs.equals(old.inputs())) {
        next.add(old);
        continue;
      }
      Settings settings =
          old == null || definition.equals(changed) ? Settings.random(random) : old.settings();
      var generation = new Generation(definition, settings, ++generations, inputs, compactions);
      start(
          generation,
          old != null && fault == Fault.OLD_INPUTS
              ? new Generation(definition, settings, generations, old.inputs(), compactions)
              : generation);
      next.add(generation);
      count(old == null ? "definitions" : "rebuilt generations", 1);
      count("generations started after a compaction", compactions > 0 ? 1 : 0);
    }
    kept = serving;
    serving = next;
    for (Running one : List.copyOf(running.values())) {
      if (!serving.contains(one.generation) && !kept.contains(one.generation)) {
        running.remove(one.generation.number());
        one.computation.cursors().forEach(Cursor::close);
        one.computation.close();
      }
    }
  }

  private void start(Generation generation, Generation wired) {
    var one = new Running();
    one.generation = generation;
    one.spec = generation.parse();
    create(generation.topic(), generation.settings().partitions());
    one.computation =
        one.spec instanceof ViewSpec view
            ? new ViewComputation(wired, view, this)
            : new SignalComputation(wired, (EventSpec) one.spec, this);
    running.put(generation.number(), one);
  }

  /** The kept generations serve again, and later changes build on them. */
  private void rollBack() {
    if (!kept.isEmpty()) {
      count("rollbacks", 1);
      List<Generation> replaced = serving;
      serving = kept;
      kept = replaced;
      serving.stream()
          .filter(one -> !kept.contains(one))
          .forEach(one -> running.get(one.number()).rolledBack = true);
    }
  }

  private void compact() {
    compactions++;
    for (MemoryTopic topic : topics.values()) {
      if (!Sources.TOPICS.contains(topic.name)) {
        for (var record : topic.compact(random)) {
          sources.removedBy.put(
              new Place(topic.name, record.partition(), record.offset()), compactions);
          count("compacted records", 1);
        }
      }
    }
  }

  /** Lets a generation read a few records of one partition, or work and move its clock. */
  private void step(Running one) {
    nowMs += 25;
    List<Cursor> behind = behind(one);
    if (behind.isEmpty() || random.nextInt(5) == 0) {
      work(one);
      return;
    }
    Cursor cursor = behind.get(random.nextInt(behind.size()));
    var records = cursor.poll(1 + random.nextInt(6));
    if (fault != Fault.KEPT_GENERATION_SKIPS
        || serving.contains(one.generation)
        || one.reachedMs == Long.MIN_VALUE) {
      one.computation.process(cursor, records);
    }
  }

  private static List<Cursor> behind(Running one) {
    return one.computation.cursors().stream().filter(cursor -> !cursor.isAtEnd()).toList();
  }

  /**
   * As in {@code TopicClock}, the time is T once all records that existed at T have passed. Unlike
   * there, it also waits for the background work of inputs. The scheduler can delay that for hours,
   * and the manual requires that a correction is computed within its reader's {@code keepFor}.
   */
  private void work(Running one) {
    if (behind(one).isEmpty() && one.computation.hasCommitted()) {
      long reachedMs = nowMs;
      for (Generation input : one.generation.inputs()) {
        reachedMs = Math.min(reachedMs, running.get(input.number()).computedMs);
      }
      if (one.reachedMs == Long.MIN_VALUE && reachedMs != Long.MIN_VALUE) {
        topic(one.generation.topic()).endFirstLoad(nowMs);
      }
      one.reachedMs = reachedMs;
    }
    one.computation.work(one.reachedMs);
    if (!one.computation.isBehind()) {
      one.computedMs = one.reachedMs;
    }
  }

  /** Runs the generations in rounds, until two rounds in a row have no record to process. */
  private void settle() {
    long hourMs = hourMs();
    for (int quiet = 0; quiet < 2; ) {
      long before = written();
      nowMs += ROUND_MS;
      for (Running one : running.values()) {
        work(one);
        while (!behind(one).isEmpty() || one.computation.isBehind()) {
          step(one);
          before = -1;
          assertEquals(hourMs, hourMs(), "the graph does not settle");
        }
      }
      quiet = written() == before ? quiet + 1 : 0;
      assertEquals(hourMs, hourMs(), "the graph does not settle");
    }
  }

  private long written() {
    return topics.values().stream().mapToLong(MemoryTopic::written).sum();
  }

  /** Compares the serving generations and the kept ones, which a rollback could serve. */
  private void compare(Oracle oracle) throws SQLException {
    settle();
    oracle.load(sources);
    for (Running one : running.values()) {
      Map<String, Oracle.Result> expected = oracle.results(one.generation, nowMs);
      Map<String, Oracle.Result> found = results(one.generation);
      var keys = new TreeSet<>(expected.keySet());
      keys.addAll(found.keySet());
      for (String key : keys) {
        if (!isSame(expected.get(key), found.get(key))) {
          throw new Difference(
              "generation %d has %s instead of %s for '%s' at %s"
                  .formatted(
                      one.generation.number(),
                      found.get(key),
                      expected.get(key),
                      key,
                      Instant.ofEpochMilli(nowMs)));
        }
      }
      count("compared tables", 1);
      count("compared tables that are not empty", found.isEmpty() ? 0 : 1);
      count("compared tables after their rollback", one.rolledBack ? 1 : 0);
      count("compared rows", found.size());
    }
  }

  private static boolean isSame(Oracle.Result expected, Oracle.Result found) {
    return expected != null
        && found != null
        && expected.expiresMs() == found.expiresMs()
        && (expected.json() == null || parse(expected).equals(parse(found)));
  }

  private static Map<String, Object> parse(Oracle.Result result) {
    return JsonValues.readObject(result.json().getBytes(UTF_8));
  }

  /** The rows that a namespace would serve from a generation's topic. */
  private Map<String, Oracle.Result> results(Generation generation) {
    Map<String, Oracle.Result> rows = new TreeMap<>();
    for (var record : topic(generation.topic()).records()) {
      TableRecord read = TableRecordReader.read(record.key(), record.value());
      if (read instanceof TableRecord.Written row) {
        long expiresMs = row.expires().map(Instant::toEpochMilli).orElse(0L);
        rows.put(
            row.key().partitionKey() + " " + row.key().sortKey(),
            new Oracle.Result(row.row().toStringUtf8(), expiresMs));
      } else if (read instanceof TableRecord.Deleted row) {
        rows.remove(row.key().partitionKey() + " " + row.key().sortKey());
      }
    }
    int all = rows.size();
    rows.values().removeIf(row -> row.expiresMs() != 0 && row.expiresMs() <= nowMs);
    count("expired rows", all - rows.size());
    return rows;
  }

  /** The definitions, and the generations that run. */
  String describe() {
    return running.values().stream()
            .map(one -> one.generation)
            .map(one -> "%d on %s: %s%n".formatted(one.number(), one.inputNumbers(), one.yaml()))
            .collect(Collectors.joining())
        + (serving.isEmpty() ? definitions.stream().map(Definition::spec).toList() : "");
  }

  @Override
  public void close() {
    running.values().forEach(one -> one.computation.close());
  }
}
