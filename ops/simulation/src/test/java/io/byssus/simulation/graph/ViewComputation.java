package io.byssus.simulation.graph;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.engine.feed.SinkTarget;
import io.byssus.engine.feed.TablePartition;
import io.byssus.engine.tracking.ExpiringCopy;
import io.byssus.engine.tracking.TrackerPlan;
import io.byssus.engine.tracking.TrackerStep;
import io.byssus.keys.TableName;
import io.byssus.simulation.graph.MemoryTopic.Cursor;
import io.byssus.sinks.SinkSeat;
import io.byssus.tables.TableInput;
import io.byssus.views.run.ViewSeat;
import io.byssus.views.spec.ViewNames;
import io.byssus.views.spec.ViewSource;
import io.byssus.views.spec.ViewSpec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.streams.state.Stores;

/** A generation of a view, with its copies of expiring inputs. */
final class ViewComputation implements Computation {
  private final GraphRun run;
  private final MemoryTopic output;
  private final ViewSeat seat;
  private final List<Cursor> cursors = new ArrayList<>();
  private final List<Copier> copiers = new ArrayList<>();
  private final Map<Cursor, Indexer> indexers = new HashMap<>();

  /** The indexed partitions whose first snapshot has not ended. */
  private final Set<Cursor> loading = new HashSet<>();

  private record Copier(List<Cursor> from, StreamsTask task, MemoryTopic copy) {}

  private record Indexer(TableName table, SinkTarget target) {}

  ViewComputation(Generation generation, ViewSpec spec, GraphRun run) {
    this.run = run;
    output = run.topic(generation.topic());
    var names = new ViewNames(GraphRun.CLUSTER, generation.name().name(), generation.number());
    List<ViewSource> sources =
        ViewSource.of(
            names,
            spec,
            generation.inputNumbers(),
            (input, number) ->
                run.fault != Fault.NO_EXPIRING_COPY && ViewSource.resultsExpire(run.spec(number)));
    seat =
        new ViewSeat(
            names,
            generation.yaml(),
            spec,
            sources,
            Sources.SCHEMA,
            Optional.of(input -> run.types.get(generation.inputNumbers().get(input))));
    run.types.put(generation.number(), seat.type().orElseThrow().withKeyFields());
    for (ViewSource source : sources) {
      if (source.expires()) {
        copy(source);
      }
      SinkTarget target = seat.target(source);
      for (TableName table :
          source.tables().stream().sorted(Comparator.comparing(String::valueOf)).toList()) {
        for (Cursor cursor : run.topic(source.indexedTopics().topic(table)).subscribe()) {
          cursors.add(cursor);
          loading.add(cursor);
          indexers.put(cursor, new Indexer(table, target));
        }
      }
    }
  }

  private void copy(ViewSource source) {
    run.count("expiring copies", 1);
    TableInput table = TableInput.derived(source.input());
    MemoryTopic input = run.topic(source.topics().topic(table.table()));
    TrackerPlan plan =
        ExpiringCopy.plan(ViewSource.copier(source.view(), source.input()), table, input.name);
    var topology = TrackerStep.topology(plan, Stores.inMemoryKeyValueStore(TrackerStep.STORE));
    var copier =
        new Copier(
            input.subscribe(),
            new StreamsTask(topology, run),
            run.create(plan.output(), input.partitions()));
    copiers.add(copier);
    cursors.addAll(copier.from());
  }

  @Override
  public List<Cursor> cursors() {
    return cursors;
  }

  @Override
  public void process(Cursor cursor, List<ConsumerRecord<byte[], byte[]>> records) {
    for (Copier copier : copiers) {
      if (copier.from().contains(cursor)) {
        copier.task().advance();
        records.forEach(record -> copier.task().pipe(cursor, record));
        copier.task().flush(copier.copy(), cursor.partition);
        return;
      }
    }
    Indexer indexer = indexers.get(cursor);
    var from =
        new TablePartition(
            indexer.table(),
            cursor.partition,
            cursor.topic().partitions(),
            false,
            !loading.contains(cursor));
    if (SinkSeat.carry(records, from, indexer.target())
        && loading.remove(cursor)
        && loading.isEmpty()) {
      seat.backfill();
    }
  }

  @Override
  public void work(long reachedMs) {
    for (Copier copier : copiers) {
      copier.task().advance();
      copier.task().flush(copier.copy(), 0);
    }
    seat.work(
        run.random,
        (key, value) -> output.append(output.partitionOf(key), key, value, run.nowMs()));
    assertEquals("", seat.problem());
  }

  @Override
  public boolean hasCommitted() {
    return loading.isEmpty() && seat.isIdle();
  }

  @Override
  public boolean isBehind() {
    return !seat.isIdle();
  }

  @Override
  public void close() {
    copiers.forEach(copier -> copier.task().close());
  }
}
