package io.byssus.engine.feed;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Copies the tables into their topics: a snapshot first, then the binlog.
 *
 * <p>The first snapshot reads an image of all tables, and begins anew if it is interrupted. Tables
 * that are added later are read in chunks while the binlog is followed; that goes on where it was.
 */
final class ModelSource extends ModelProcess {
  /**
   * Where the source stands.
   *
   * @param position the binlog has been copied up to here; -1: there is no complete snapshot
   * @param chunks the tables that are being read in chunks
   * @param since the tables that are captured: their changes are copied without a gap from there on
   */
  record Offset(int position, Map<Integer, Chunks> chunks, Map<Integer, Integer> since) {
    Offset at(int newPosition) {
      return new Offset(newPosition, chunks, since);
    }

    Offset with(int table, Chunks state) {
      Map<Integer, Chunks> next = new TreeMap<>(chunks);
      if (state == null) {
        next.remove(table);
      } else {
        next.put(table, state);
      }
      return new Offset(position, next, since);
    }
  }

  /**
   * How far a table has been read in chunks.
   *
   * @param last the last key that was read
   * @param begin the ends of the topic's partitions when it began
   */
  record Chunks(int last, List<Integer> begin) {}

  /** A record for a partition of a table's topic. */
  record Write(int table, int partition, ModelTopic.Event event) {}

  private static final int CHUNK = 2;

  final int epoch;
  private Offset at;

  /** For the variant that notes the begin of a task's first snapshot before it fences another. */
  private List<List<Integer>> endsWhenMade;

  ModelSource(CaptureModel model, int epoch) {
    super(model, "source " + epoch);
    this.epoch = epoch;
    this.endsWhenMade = model.ends();
  }

  @Override
  protected boolean hasWork() {
    return at == null
        || at.position < model.database.end()
        || !at.chunks.isEmpty()
        || dueWatermark(at) >= 0;
  }

  @Override
  protected void round() {
    Offset from = step(this::start);
    if (step(() -> from.position < model.database.purged)) {
      snapshot(from);
      return;
    }
    if (model.verification.isPresent()) {
      int marked = step(() -> dueWatermark(from));
      if (marked >= 0) {
        watermark(from, marked);
        return;
      }
    }
    int table = step(() -> nextTable(from));
    if (table < 0) {
      follow(from, from.position + 1);
    } else {
      chunk(from, table, from.chunks.get(table));
    }
  }

  /** A table whose topic is to get a watermark, and for which no snapshot is due; -1: none. */
  private int dueWatermark(Offset from) {
    return model.verification.stream()
        .flatMapToInt(v -> from.since.keySet().stream().mapToInt(t -> t).filter(v::isDue))
        .filter(table -> from.position >= 0 && !from.chunks.containsKey(table))
        .findFirst()
        .orElse(-1);
  }

  /** Copies what was committed by now, and writes a watermark behind it. */
  private void watermark(Offset from, int table) {
    int asked = step(() -> model.verification.orElseThrow().asked(table));
    int high = step(model.database::end);
    Offset now = from;
    while (now.position < high) {
      if (!follow(now, now.position + 1)) {
        return;
      }
      now = now.at(now.position + 1);
    }
    write(
        ModelTopic.numbers()
            .mapToObj(p -> new Write(table, p, ModelTopic.Event.watermark(asked)))
            .toList(),
        now);
  }

  /** The table from which to read a chunk next; -1: none, the binlog goes first. */
  private int nextTable(Offset from) {
    if (from.position < model.database.end() && model.random.nextBoolean()) {
      return -1;
    }
    return from.chunks.keySet().stream().findFirst().orElse(-1);
  }

  /** Fences earlier tasks, then reads how far they came. */
  private Offset start() {
    if (at == null) {
      model.fence(this);
      at = model.position;
      Map<Integer, Integer> since = new TreeMap<>();
      Map<Integer, Chunks> chunks = new TreeMap<>(at.chunks);
      for (int table : model.captured) {
        // A table that is new here is followed from now on, and read in chunks.
        if (!at.since.containsKey(table) && at.position >= 0) {
          chunks.put(table, beginChunks(table));
        }
        since.put(table, at.since.getOrDefault(table, at.position));
      }
      chunks.keySet().retainAll(model.captured);
      at = new Offset(at.position, chunks, since);
      model.trace(() -> name + " starts at " + at);
    }
    return at;
  }

  private Chunks beginChunks(int table) {
    model.noted.set(table, model.ends().get(table));
    return new Chunks(0, model.noted.get(table));
  }

  /** An image of all tables, written table by table. */
  private void snapshot(Offset from) {
    List<List<Integer>> begin = step(this::begin);
    record Image(int position, List<SortedMap<Integer, Integer>> tables) {}
    Image image =
        step(
            () -> {
              List<SortedMap<Integer, Integer>> tables = new ArrayList<>();
              for (int table = 0; table < ModelDatabase.TABLES; table++) {
                tables.add(model.database.rows(table, 0, ModelDatabase.KEYS));
              }
              model.trace(() -> name + " takes a snapshot: " + tables);
              return new Image(model.database.end(), tables);
            });
    Offset unfinished = new Offset(-1, Map.of(), from.since);
    List<Write> ends = new ArrayList<>();
    for (int table : from.since.keySet()) {
      for (Map.Entry<Integer, Integer> row : image.tables.get(table).entrySet()) {
        if (!write(List.of(row(table, row.getKey(), row.getValue(), 0)), unfinished)) {
          return;
        }
        if (!model.keeps(CaptureRule.BEGIN_BEFORE_READ)) {
          begin = step(model::ends);
        }
      }
      ends.addAll(ends(table, begin.get(table), image.tables.get(table)));
    }
    Map<Integer, Integer> since = new TreeMap<>();
    from.since.keySet().forEach(table -> since.put(table, image.position));
    Offset finished = new Offset(image.position, Map.of(), since);
    Offset owing = finished;
    for (int table : since.keySet()) {
      // As a table that was read in chunks up to its last key: its end comes next, from any task.
      owing = owing.with(table, new Chunks(ModelDatabase.KEYS, begin.get(table)));
    }
    if (model.keeps(CaptureRule.END_OWED)) {
      write(List.of(), owing);
    } else if (write(List.of(), finished)) {
      write(ends, finished);
    }
  }

  /** Notes where the snapshot begins. */
  private List<List<Integer>> begin() {
    List<List<Integer>> begin =
        model.keeps(CaptureRule.BEGIN_NOT_EARLIER) || endsWhenMade == null
            ? model.ends()
            : endsWhenMade;
    endsWhenMade = null;
    model.noted = model.ends();
    return begin;
  }

  /** Writes the end of a table's snapshot into every partition, with where it began. */
  private List<Write> ends(int table, List<Integer> begin, Map<Integer, Integer> rows) {
    return ModelTopic.numbers()
        .filter(
            p ->
                model.keeps(CaptureRule.SWEEP_ALL_PARTITIONS)
                    || rows.keySet().stream().anyMatch(row -> ModelTopic.partition(row) == p))
        .mapToObj(p -> new Write(table, p, ModelTopic.Event.end(begin.get(p))))
        .toList();
  }

  private Write row(int table, int key, int revision, int position) {
    return new Write(
        table, ModelTopic.partition(key), ModelTopic.Event.row(key, revision, position));
  }

  /**
   * Reads some rows of a table, copies the binlog up to then, and writes those rows that it did not
   * change meanwhile.
   */
  private void chunk(Offset from, int table, Chunks state) {
    int low = step(model.database::end);
    SortedMap<Integer, Integer> rows =
        new TreeMap<>(step(() -> model.database.rows(table, state.last, CHUNK)));
    int high = step(model.database::end);
    boolean last = rows.size() < CHUNK;
    int lastKey = last ? 0 : rows.lastKey();
    Offset now = from;
    while (model.keeps(CaptureRule.WINDOW) && now.position < high) {
      int position = now.position + 1;
      if (!follow(now, position)) {
        return;
      }
      if (position > low) {
        for (ModelDatabase.Change c : model.database.changes(position)) {
          rows.keySet().removeIf(key -> c.table() == table && (c.key() == key || c.key() == 0));
        }
      }
      now = now.at(position);
    }
    List<Write> writes = new ArrayList<>();
    rows.forEach((key, revision) -> writes.add(row(table, key, revision, 0)));
    if (last) {
      writes.addAll(ends(table, state.begin, rows));
    }
    write(writes, now.with(table, last ? null : new Chunks(lastKey, state.begin)));
  }

  /** Copies a transaction of the binlog; false: this task ends, or the binlog is gone. */
  private boolean follow(Offset from, int position) {
    if (!step(() -> position > model.database.purged && position <= model.database.end())) {
      return false;
    }
    List<Write> writes = new ArrayList<>();
    for (ModelDatabase.Change c : model.database.changes(position)) {
      if (from.since.containsKey(c.table()) && c.key() == 0) {
        ModelTopic.numbers()
            .forEach(p -> writes.add(new Write(c.table(), p, ModelTopic.Event.truncated())));
      } else if (from.since.containsKey(c.table())) {
        writes.add(row(c.table(), c.key(), c.revision(), position));
      }
    }
    return write(writes, from.at(position));
  }

  /**
   * Writes records and the new position in one transaction. False: another task has taken over, and
   * this one ends.
   */
  private boolean write(List<Write> writes, Offset next) {
    ModelTopic.Transaction transaction = step(() -> model.append(this, writes));
    if (!step(() -> model.commit(this, transaction, writes, next))) {
      return false;
    }
    if (!model.keeps(CaptureRule.ONE_TRANSACTION)) {
      step(() -> model.position = next);
    }
    return step(
        () -> {
          at = next;
          return true;
        });
  }
}
