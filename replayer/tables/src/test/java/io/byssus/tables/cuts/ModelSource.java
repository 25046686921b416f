package io.byssus.tables.cuts;

import io.byssus.keys.TableName;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.Cut;
import io.byssus.tables.StaleColumns;
import io.byssus.tables.TableInput;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * A database and its capture, which writes cuts of the requested tables only. It can restart, and
 * can withhold the changes of its second table for a while. Without commits, it is a topic of
 * events.
 */
final class ModelSource {
  final List<ModelTable> tables = new ArrayList<>();

  /** By commit, table and key. */
  final List<long[][]> history = new ArrayList<>();

  private final ModelGraph graph;
  private final int origin;
  private final boolean hasCommits;
  private final Deque<Change> log = new ArrayDeque<>();
  private final List<Change> withheld = new ArrayList<>();
  private final Map<TopicPartition, Long> probes = new HashMap<>();

  /** The offsets of the requested topics' partitions. */
  private final Map<TopicPartition, Long> tracked = new HashMap<>();

  private boolean inTransaction;
  private boolean withholding;
  private Cut last;

  private record Change(int table, int key, long value, boolean commits) {}

  ModelSource(ModelGraph graph, int origin, int tableCount, boolean hasCommits) {
    this.graph = graph;
    this.origin = origin;
    this.hasCommits = hasCommits;
    history.add(new long[tableCount][ModelTable.KEYS]);
    for (int number = 0; number < tableCount; number++) {
      tables.add(new Captured(number));
    }
  }

  private final class Captured extends ModelTable {
    private final int number;

    Captured(int number) {
      super(TableInput.parse("source" + origin), new TableName("d", "t" + number));
      this.number = number;
    }

    @Override
    long[] expected(int of, int commit) {
      return of == origin ? history.get(commit)[number] : new long[KEYS];
    }

    @Override
    Set<ChangeTopics> sources() {
      return hasCommits ? Set.of(topics) : Set.of();
    }
  }

  /** Commits changes of random rows in some of a range of tables. */
  void commit(int firstTable, int endTable) {
    Random random = graph.random;
    long[][] state =
        Arrays.stream(history.get(history.size() - 1)).map(long[]::clone).toArray(long[][]::new);
    for (int left = 1 + random.nextInt(3); left > 0; left--) {
      int table = random.nextInt(firstTable, endTable);
      int key = random.nextInt(ModelTable.KEYS);
      // An update that changes no value changes only the roots of marks.
      long value = random.nextInt(3) == 0 ? state[table][key] : random.nextInt(1_000);
      var change = new Change(table, key, value, left == 1);
      state[table][change.key] = change.value;
      log.add(change);
    }
    history.add(state);
  }

  /** A restart, or the expiry of all requests. Unread requests are lost. */
  void forgetRequests() {
    tracked.clear();
    probes.put(probes(), graph.kafka.end(probes()));
  }

  void withhold(boolean on) {
    withholding = on;
  }

  private TopicPartition probes() {
    return new TopicPartition(tables.get(0).topics.probes(), 0);
  }

  void step() {
    graph.kafka.poll(probes(), probes, 100).forEach(one -> Cut.requested(one).forEach(this::track));
    if (!withholding && !withheld.isEmpty()) {
      write(withheld.remove(0));
    } else if (!log.isEmpty()) {
      Change change = log.remove();
      inTransaction = !change.commits;
      if (change.table == 1 && (withholding || !withheld.isEmpty())) {
        withheld.add(change);
      } else {
        write(change);
      }
    }
    if (!inTransaction && !tracked.isEmpty() && (log.isEmpty() || graph.random.nextInt(5) > 0)) {
      writeCut();
    }
  }

  private void track(String topic) {
    last = null;
    for (int p = 0; p < 2; p++) {
      tracked.computeIfAbsent(
          new TopicPartition(topic, p),
          graph.has(CutRule.RECORD_ENDS) ? graph.kafka::recordEnd : graph.kafka::end);
    }
  }

  private void write(Change change) {
    long[] row = new long[ModelTable.ORIGINS];
    row[origin] = change.value;
    ModelTable table = tables.get(change.table);
    graph.kafka.commit(table.record(change.key, row));
    tracked.computeIfPresent(
        table.partitions.get(change.key % 2), (one, old) -> graph.kafka.recordEnd(one));
  }

  private void writeCut() {
    Map<String, List<Long>> offsets = new HashMap<>();
    for (ModelTable table : tables) {
      if (tracked.containsKey(table.partitions.get(0))) {
        offsets.put(table.topic(), table.partitions.stream().map(tracked::get).toList());
      }
    }
    var changed = new StaleColumns(false, Set.of(), ModelTable.USE.named());
    var cut =
        new Cut(offsets, withheld.isEmpty() ? Map.of() : Map.of(tables.get(1).topic(), changed));
    if (!cut.equals(last)) {
      graph.kafka.commit(new ProducerRecord<>(tables.get(0).topics.cuts(), 0, null, cut.toJson()));
      last = cut;
    }
  }
}
