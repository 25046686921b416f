package io.byssus.tables.cuts;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.keys.TableName;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.Cut;
import io.byssus.tables.TableInput;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/** Three aggregates of one table, and a view of all three, under a load that never ends. */
final class ModelSiblings {
  static final ChangeTopics SOURCE = ChangeTopics.of("test", "shop", 1);
  static final TableName TABLE = new TableName("d", "t");
  static final TopicPartition ROWS = new TopicPartition(SOURCE.topic(TABLE), 0);
  static final CutInput CAPTURED =
      new CutInput(
          TableInput.parse("shop"), SOURCE, Map.of(TABLE, ModelTable.USE), true, Set.of(SOURCE));

  final ModelKafka kafka = new ModelKafka();
  final List<Reader> siblings = new ArrayList<>();
  final Reader diamond;
  long nanos;

  /** A queue, with its positions in the topics. */
  final class Reader {
    final CutQueue queue;
    private final ChangeTopics own;
    private final Map<TopicPartition, Long> positions = new HashMap<>();

    Reader(String name, List<CutInput> inputs) {
      queue = new CutQueue(inputs, () -> nanos);
      own = TableInput.topics("test", TableInput.parse(name), 1);
    }

    void poll() {
      // Marks first: cuts that precede an input's first mark are dropped.
      queue.topics().stream()
          .sorted(Comparator.reverseOrder())
          .forEach(
              topic -> queue.add(kafka.poll(new TopicPartition(topic, 0), positions, 1 << 20)));
    }

    /** Runs an epoch if there is a target, and returns how many rows the current one has. */
    long epoch(boolean round) {
      poll();
      if (queue.next(round).isPresent()) {
        queue.take();
        kafka.commit(queue.current().mark(Map.of()).toRecord(own));
      }
      return queue.hasTarget() ? queue.current().roots().get(ROWS.topic()).offsets().get(0) : 0;
    }
  }

  ModelSiblings() {
    List<CutInput> results = new ArrayList<>();
    for (String name : List.of("Aggregate/a", "Aggregate/b", "View/c")) {
      var sibling = new Reader(name, List.of(CAPTURED));
      TableInput table = TableInput.derived(TableInput.parse(name));
      siblings.add(sibling);
      results.add(
          new CutInput(
              table.from(),
              sibling.own,
              Map.of(table.table(), ModelTable.USE),
              true,
              Set.of(SOURCE)));
    }
    diamond = new Reader("View/diamond", results);
  }

  /** Writes a cut that follows some rows. */
  void cut(long rows) {
    var cut = new Cut(Map.of(ROWS.topic(), List.of(rows)));
    kafka.commit(new ProducerRecord<>(SOURCE.cuts(), 0, null, cut.toJson()));
  }

  /** Several cuts arrive during each epoch of a sibling. The diamond must keep advancing. */
  void run(long seed, boolean round) {
    var random = new Random(seed);
    int[] busyUntil = new int[siblings.size()];
    for (int rows = 1; rows <= 400; rows++) {
      if (random.nextInt(100) == 0) {
        // An aborted transaction changes the parity of all later offsets.
        kafka.addMarker(new TopicPartition(SOURCE.cuts(), 0));
      }
      cut(rows);
      for (int i = 0; i < busyUntil.length; i++) {
        if (rows >= busyUntil[i]) {
          siblings.get(i).epoch(round);
          busyUntil[i] = rows + random.nextInt(2, 9);
        }
      }
      assertTrue(rows - diamond.epoch(round) <= 64, "a diamond starves");
    }
  }
}
