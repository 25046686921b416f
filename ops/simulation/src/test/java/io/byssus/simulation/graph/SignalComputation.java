package io.byssus.simulation.graph;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.fail;

import io.byssus.signals.events.EventPlugins;
import io.byssus.signals.spec.EventSpec;
import io.byssus.signals.spec.SpecTypes;
import io.byssus.signals.state.PartitionState;
import io.byssus.signals.topology.Retraction;
import io.byssus.signals.topology.SignalPlan;
import io.byssus.signals.topology.SignalSeat;
import io.byssus.simulation.graph.MemoryTopic.Cursor;
import io.byssus.tables.types.StoredTypes;
import io.byssus.tables.types.TableType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** A generation of a signal, segment or session. */
final class SignalComputation implements Computation {
  private static final String DEAD_LETTERS = "dead-letters";

  private final SignalSeat seat = new SignalSeat();
  private final MemoryTopic output;
  private final List<Cursor> cursors;
  private final StreamsTask task;

  SignalComputation(Generation generation, EventSpec spec, GraphRun run) {
    output = run.topic(generation.topic());
    var numbers = generation.inputNumbers();
    List<String> topics =
        spec.sources().stream()
            .map(
                source ->
                    source
                        .input()
                        .map(input -> input.topic(GraphRun.CLUSTER, numbers.get(input.from())))
                        .orElse(source.topic()))
            .toList();
    cursors =
        topics.stream().distinct().flatMap(one -> run.topic(one).subscribe().stream()).toList();
    boolean segment = generation.definition().output().kind() == Input.Kind.SEGMENT;
    var plan =
        new SignalPlan(
            spec,
            topics,
            Map.of(),
            segment ? List.of("intervals", output.name, "moves") : List.of(output.name),
            DEAD_LETTERS,
            new EventPlugins(Optional.empty()),
            run.fault == Fault.NO_RETRACTION ? Retraction.NONE : Retraction.of(spec, any -> false));
    int budget = run.random.nextBoolean() ? 1 + run.random.nextInt(5) : PartitionState.STEP_BUDGET;
    Map<String, TableType> inputs = new HashMap<>();
    spec.inputTables()
        .forEach(
            input -> inputs.put(StoredTypes.name(input), run.types.get(numbers.get(input.from()))));
    StoredTypes types = SpecTypes.derive(spec, inputs);
    run.types.put(generation.number(), types.results().withKeyFields());
    task = new StreamsTask(seat.topology(plan.with(Optional.of(types)), budget), run);
  }

  @Override
  public List<Cursor> cursors() {
    return cursors;
  }

  @Override
  public void process(Cursor cursor, List<ConsumerRecord<byte[], byte[]>> records) {
    work(seat.time(0));
    records.forEach(record -> task.pipe(cursor, record));
    flush();
  }

  @Override
  public void work(long reachedMs) {
    seat.reach(reachedMs);
    task.advance();
    flush();
  }

  private void flush() {
    task.flush(output, 0);
    task.output(DEAD_LETTERS)
        .forEach(letter -> fail(new String(letter.headers().lastHeader("why").value(), UTF_8)));
  }

  /** Offsets are committed even while background work is pending. */
  @Override
  public boolean hasCommitted() {
    return true;
  }

  @Override
  public boolean isBehind() {
    return seat.isBehind();
  }

  @Override
  public void close() {
    task.close();
  }
}
