package io.byssus.sinks.delivery;

import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * A table, the generations of its change source, and the tracker outputs of a sink's generations.
 * Each of them lags and may stop, and a tracker may skip states, as a view does. The time of a
 * change is the version of its row. Inputs with exact marks publish each epoch row by row.
 */
final class ModelTable {
  static final int KEYS = 3;
  static final int PARTITIONS = 2;
  static final int ABSENT = -1;

  final Row[] rows = new Row[KEYS];
  final List<Row> changes = new ArrayList<>();
  final List<Generation> generations = new ArrayList<>();
  final List<Source> sources = new ArrayList<>();
  final boolean skipsStates;
  final boolean hasMarks;
  private final Random random;
  private final DeliveryRule off;

  record Row(int key, int version, int value) {}

  /** A generation of the change source. Its first load has the current rows. */
  final class Source {
    int captured = changes.size();
    boolean stopped;
  }

  final class Generation {
    final int number = generations.size();
    final Source source;
    final Row[] atBuild;
    final List<List<Change>> output = new ArrayList<>();
    final List<Long> loadEnds;
    int shape;
    int read;
    boolean stopped;
    final Row[] last = new Row[KEYS];

    /** The states that it has read past without tracking them. */
    final Set<Row> skipped = new HashSet<>();

    /** The values of {@link #read} so far. */
    final List<Integer> marks = new ArrayList<>();

    /** The value of {@link #read} after the current or last epoch. */
    int target;

    /** The rows that the current epoch has yet to publish. */
    private final Queue<Row> unpublished = new ArrayDeque<>();

    private final ByteString[] bodies = new ByteString[KEYS];

    /** By key and the number of its changes: the last version that left the body equal. */
    private final Map<List<Long>, Integer> confirmed = new HashMap<>();

    Generation(int shape, Source source) {
      this.shape = shape;
      this.source = source;
      capture(source);
      read = source.captured;
      target = read;
      marks.add(read);
      Arrays.setAll(last, key -> new Row(key, 0, 0));
      changes.subList(0, read).forEach(row -> last[row.key()] = row);
      atBuild = last.clone();
      IntStream.range(0, PARTITIONS).forEach(partition -> output.add(new ArrayList<>()));
      Arrays.fill(bodies, ByteString.EMPTY);
      boolean quiet = off != DeliveryRule.QUIET_FIRST_LOAD;
      List<Long> empty = ends();
      Arrays.stream(last).forEach(row -> track(row, quiet));
      loadEnds = quiet ? ends() : empty;
    }

    List<Long> ends() {
      return output.stream().map(partition -> (long) partition.size()).toList();
    }

    ByteString body(Row row) {
      return ByteString.copyFromUtf8(row.value() == ABSENT ? "" : shape + ":" + row.value());
    }

    /** The newest version of a row that a change stands for. */
    int version(Change change) {
      long count =
          output.get(key(change.key()) % PARTITIONS).stream()
              .filter(it -> it.key().equals(change.key()) && it.offset() <= change.offset())
              .count();
      return confirmed.get(List.of((long) key(change.key()), count));
    }

    /** Whether the output has no change of a key other than snapshots. */
    boolean hasOnlyLoaded(int key) {
      return output.get(key % PARTITIONS).stream()
          .filter(change -> key(change.key()) == key)
          .allMatch(Change::snapshot);
    }

    /** A snapshot after ALTER TABLE. */
    void alter() {
      shape += 2;
      Arrays.stream(last).forEach(row -> track(row, off != DeliveryRule.QUIET_SNAPSHOT));
    }

    private void track(Row row, boolean snapshot) {
      ByteString body = body(row);
      List<Change> partition = output.get(row.key() % PARTITIONS);
      ByteString key = ByteString.copyFromUtf8("" + row.key());
      if (!body.equals(bodies[row.key()])) {
        Change change =
            body.isEmpty()
                ? Change.deletion(key, partition.size(), row.version())
                : new Change(
                    key, Change.Type.UPDATED, snapshot, body, partition.size(), row.version());
        // Each source's topic has its own offsets.
        long log = changes.indexOf(row) + 1L;
        partition.add(change.at(new Change.Position(log + 100L * sources.indexOf(source), log, 0)));
      }
      bodies[row.key()] = body;
      long count = partition.stream().filter(change -> change.key().equals(key)).count();
      confirmed.put(List.of((long) row.key(), count), row.version());
      last[row.key()] = row;
    }
  }

  ModelTable(Random random, DeliveryRule off, boolean marked) {
    this.random = random;
    this.off = off;
    this.skipsStates = random.nextInt(10) < 7;
    this.hasMarks = skipsStates && marked;
    Arrays.setAll(rows, key -> new Row(key, 0, 0));
    sources.add(new Source());
  }

  static int key(ByteString key) {
    return Integer.parseInt(key.toStringUtf8());
  }

  /** Builds a generation on the newest source. */
  Generation build(int shape) {
    var generation = new Generation(shape, sources.get(sources.size() - 1));
    generations.add(generation);
    return generation;
  }

  /** Rebuilds the source, and so the sink. */
  Generation buildSource(int shape) {
    sources.add(new Source());
    return build(shape);
  }

  Generation any() {
    return generations.get(random.nextInt(generations.size()));
  }

  void change() {
    Row old = rows[Math.max(0, random.nextInt(KEYS + 2) - 2)];
    int value = Math.floorMod(old.value() + 2 + random.nextInt(2), 3) - 1;
    rows[old.key()] = new Row(old.key(), old.version() + 1, value);
    changes.add(rows[old.key()]);
    capture(sources.get(0));
  }

  /** The changes of a key, without the first changes of the table. */
  List<Row> changesOf(int key, int skip) {
    return changes.stream().skip(skip).filter(row -> row.key() == key).toList();
  }

  /** The lag of a source matters only if there is another one. */
  private void capture(Source source) {
    if (!source.stopped && (sources.size() == 1 || random.nextInt(3) == 0)) {
      source.captured = changes.size();
    }
  }

  /** Lets one generation read on. */
  void advance() {
    Generation generation = any();
    capture(generation.source);
    if (generation.stopped) {
      return;
    }
    if (generation.unpublished.isEmpty()) {
      beginEpoch(generation, skipsStates && random.nextBoolean() ? 99 : 1);
    }
    while (!generation.unpublished.isEmpty()) {
      generation.track(generation.unpublished.remove(), false);
      if (hasMarks && !generation.unpublished.isEmpty() && random.nextBoolean()) {
        return;
      }
    }
    generation.read = generation.target;
    generation.marks.add(generation.read);
  }

  private void beginEpoch(Generation generation, int count) {
    int end = Math.min(generation.source.captured, generation.read + count);
    Map<Integer, Row> latest = new TreeMap<>();
    changes.subList(generation.read, end).forEach(row -> latest.put(row.key(), row));
    generation.skipped.addAll(changes.subList(generation.read, end));
    latest.values().forEach(generation.skipped::remove);
    generation.target = end;
    generation.unpublished.addAll(latest.values());
  }
}
