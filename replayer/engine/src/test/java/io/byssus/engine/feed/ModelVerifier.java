package io.byssus.engine.feed;

import io.byssus.engine.verify.UnchangedRows;
import io.byssus.keys.RowKey;
import io.byssus.tables.TableRecord;
import io.byssus.tables.TableRecordReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** Compares a table with its mirror while both change. Nothing is wrong, so nothing may differ. */
final class ModelVerifier extends ModelProcess {
  private static final int ROUNDS = 3;

  private final ModelVerification verification;
  private final int table;
  private final List<ModelTopic.Partition> partitions;
  private int rounds;

  ModelVerifier(CaptureModel model, ModelVerification verification, int table) {
    super(model, "verifier " + table);
    this.verification = verification;
    this.table = table;
    this.partitions = model.topics.get(table).partitions;
  }

  @Override
  protected boolean hasWork() {
    return rounds < ROUNDS;
  }

  @Override
  protected void round() {
    List<Integer> begin = step(this::open);
    Map<Integer, Integer> rows =
        step(() -> Map.copyOf(model.database.rows(table, 0, ModelDatabase.KEYS)));
    List<Integer> marks = begin;
    if (verification.keeps(VerificationRule.AWAIT_SOURCE)) {
      int asked = step(() -> verification.ask(table));
      await(() -> marks(asked, begin).size() == partitions.size());
      marks = step(() -> marks(asked, begin));
    }
    List<Integer> passed = marks;
    if (verification.keeps(VerificationRule.AWAIT_SINK)) {
      await(() -> ModelTopic.numbers().allMatch(p -> partitions.get(p).committed >= passed.get(p)));
    }
    List<Integer> mirrored = step(this::mirrored);
    boolean untilRead = verification.keeps(VerificationRule.UNTIL_READ);
    Set<RowKey> unchanged = step(() -> unchanged(begin, untilRead ? ends() : passed));
    step(() -> judge(unchanged, rows, mirrored));
  }

  private List<Integer> open() {
    List<Integer> begin = ends();
    ModelTopic.numbers().forEach(p -> verification.open(table, p, begin.get(p)));
    return begin;
  }

  private List<Integer> ends() {
    return partitions.stream().map(ModelTopic.Partition::stable).toList();
  }

  /** The offsets behind a watermark; of fewer partitions where it is not everywhere yet. */
  private List<Integer> marks(int asked, List<Integer> begin) {
    List<Integer> marks = new ArrayList<>();
    for (int p = 0; p < partitions.size(); p++) {
      ModelTopic.Partition partition = partitions.get(p);
      IntStream.range(begin.get(p), partition.stable())
          .filter(i -> partition.isCommitted(i))
          .filter(i -> partition.records.get(i).event().isWatermark())
          .filter(i -> partition.records.get(i).event().position() == asked)
          .findFirst()
          .ifPresent(i -> marks.add(i + 1));
    }
    return marks;
  }

  private List<Integer> mirrored() {
    return IntStream.rangeClosed(0, ModelDatabase.KEYS)
        .mapToObj(key -> model.mirrors.get(table).get(key).revision())
        .toList();
  }

  private Set<RowKey> unchanged(List<Integer> begin, List<Integer> end) {
    Set<RowKey> all =
        IntStream.rangeClosed(1, ModelDatabase.KEYS)
            .mapToObj(ModelVerifier::key)
            .collect(Collectors.toSet());
    UnchangedRows unchanged = new UnchangedRows(all);
    for (int p = 0; p < partitions.size(); p++) {
      for (int i = begin.get(p); i < end.get(p); i++) {
        if (partitions.get(p).isCommitted(i)) {
          see(partitions.get(p).at(i), unchanged);
        }
      }
    }
    return verification.keeps(VerificationRule.UNCHANGED_ONLY) ? unchanged.left() : all;
  }

  private void see(ConsumerRecord<byte[], byte[]> record, UnchangedRows unchanged) {
    TableRecord read = TableRecordReader.read(record.key(), record.value());
    if (!(read instanceof TableRecord.EndOfSnapshot)
        || verification.keeps(VerificationRule.NOT_ACROSS_SNAPSHOTS)) {
      unchanged.see(read);
    }
  }

  private boolean judge(Set<RowKey> unchanged, Map<Integer, Integer> rows, List<Integer> mirrored) {
    for (int key = 1; key <= ModelDatabase.KEYS; key++) {
      int row = rows.getOrDefault(key, 0);
      if (unchanged.contains(key(key)) && row != mirrored.get(key)) {
        throw new CaptureModel.Wrong(
            "a false alarm: row %d of table %d is r%d, and was r%d in the mirror"
                .formatted(key, table, row, mirrored.get(key)));
      }
    }
    verification.close(table);
    rounds++;
    model.trace(() -> name + " finds all equal of " + unchanged);
    return true;
  }

  private static RowKey key(int row) {
    return RowKey.of(List.of(String.valueOf(row)));
  }
}
