package io.byssus.signals.topology;

import io.byssus.signals.state.Environment;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.apache.kafka.streams.processor.api.Record;

/** Sends what is to be kept of an event to the step that keeps the events of its user. */
final class KeepStep extends ReadStep {
  /** The topic of what goes on within the topology. */
  static final String ONWARD = "";

  private final UserComputation.Input input;

  KeepStep(
      UserComputation.Input input, SignalPlan plan, Environment environment, EventCounts counts) {
    super(input.source(), plan, environment, counts);
    this.input = input;
  }

  @Override
  Optional<Record<byte[], Outgoing>> next(ReadEvent event, Record<byte[], byte[]> record)
      throws BadEventException {
    return input.keeper().keep(event).map(kept -> onward(kept, record));
  }

  @Override
  Record<byte[], Outgoing> end(ReadEvent end, Record<byte[], byte[]> record) {
    return onward(input.end(end), record);
  }

  private Record<byte[], Outgoing> onward(
      UserComputation.Kept kept, Record<byte[], byte[]> record) {
    return new Record<>(
        kept.by().getBytes(StandardCharsets.UTF_8),
        new Outgoing(ONWARD, kept.by(), kept.event().toBytes()),
        record.timestamp(),
        onwardHeaders());
  }
}
