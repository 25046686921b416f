package io.byssus.engine.feed;

import io.byssus.keys.TableName;
import io.byssus.tables.ControlRecords;
import io.byssus.tables.TableRecord;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * Carries one partition into the mirror, at least once, by the steps that {@link PartitionBatch}
 * reads out of it. One that was replaced does not know it, and writes on.
 */
final class ModelSink extends ModelProcess {
  final int table;
  final int generation;
  private final TablePartition from;
  private final ModelTopic.Partition source;
  private int position;

  private record Polled(List<ConsumerRecord<byte[], byte[]>> records, int next) {}

  ModelSink(CaptureModel model, int table, int partition) {
    super(model, "sink " + table + "/" + partition);
    this.table = table;
    this.from =
        new TablePartition(
            new TableName("d", "" + table), partition, ModelTopic.PARTITIONS, false, false);
    this.source = model.topics.get(table).partitions.get(partition);
    this.generation = source.generation;
    this.position = source.committed;
  }

  int partition() {
    return from.partition();
  }

  private int end() {
    return model.keeps(CaptureRule.READ_COMMITTED) ? source.stable() : source.records.size();
  }

  @Override
  protected boolean hasWork() {
    return position < end();
  }

  @Override
  protected void round() {
    Polled polled = step(this::poll);
    boolean sweepsFirst = model.keeps(CaptureRule.SWEEP_BEFORE_COMMIT);
    List<PartitionBatch.Step> steps = PartitionBatch.of(polled.records).steps();
    for (PartitionBatch.Step step : steps) {
      if (step instanceof PartitionBatch.Write write) {
        for (RowChange row : step(() -> model.shuffled(write.changes().latest()))) {
          step(() -> model.mirror(name, table, key(row), row.version(), revision(row)));
        }
      } else if (step instanceof PartitionBatch.Remove remove && sweepsFirst) {
        sweep(remove.sweep(), polled);
      }
    }
    if (step(() -> commit(polled.next)) && !sweepsFirst) {
      for (PartitionBatch.Step step : steps) {
        if (step instanceof PartitionBatch.Remove remove) {
          sweep(remove.sweep(), polled);
        }
      }
    }
  }

  private Polled poll() {
    List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
    int limit = 1 + model.random.nextInt(3);
    int next = position;
    source.begun = true;
    for (; next < end() && records.size() < limit; next++) {
      ModelTopic.Entry record = source.records.get(next);
      if (record != null
          && (record.transaction().state == ModelTopic.State.COMMITTED
              || !model.keeps(CaptureRule.READ_COMMITTED))) {
        records.add(source.at(next));
      }
    }
    int to = next;
    model.trace(() -> name + " takes " + position + " to " + (to - 1));
    return new Polled(records, next);
  }

  private void sweep(Sweep sweep, Polled polled) {
    if (!model.keeps(CaptureRule.SWEEP)) {
      return;
    }
    boolean truncated =
        polled.records.stream()
            .anyMatch(r -> r.offset() == sweep.until() && ControlRecords.isKey(r.key()));
    long until =
        step(
            () ->
                truncated || model.keeps(CaptureRule.BEGIN_IN_END)
                    ? sweep.until()
                    : (long) model.noted.get(table).get(partition()));
    List<Integer> old = step(() -> old(until));
    for (int key : old) {
      step(() -> model.mirror(name, table, key, until, 0));
    }
  }

  private List<Integer> old(long until) {
    ModelMirror mirror = model.mirrors.get(table);
    List<Integer> old = new ArrayList<>();
    for (int key = 1; key <= ModelDatabase.KEYS; key++) {
      ModelMirror.Cell row =
          model.keeps(CaptureRule.SWEEP_LINEARIZABLE) ? mirror.get(key) : mirror.getStale(key);
      boolean own =
          !model.keeps(CaptureRule.SWEEP_OWN_PARTITION)
              || from.holds(String.valueOf(key).getBytes(StandardCharsets.UTF_8));
      if (own && row.revision() != 0 && row.version() <= until) {
        old.add(key);
      }
    }
    model.trace(() -> name + " sweeps what is not above " + until + ": " + old);
    return old;
  }

  private boolean commit(int next) {
    if (source.generation != generation) {
      model.trace(() -> name + " is no longer the owner, and ends");
      ended = true;
      return false;
    }
    position = next;
    source.committed = next;
    return true;
  }

  private static int key(RowChange row) {
    return Integer.parseInt(row.key().partitionKey());
  }

  private static int revision(RowChange row) {
    return row.state() instanceof TableRecord.Written written
        ? Integer.parseInt(written.row().toStringUtf8().replaceAll("\\D", ""))
        : 0;
  }
}
