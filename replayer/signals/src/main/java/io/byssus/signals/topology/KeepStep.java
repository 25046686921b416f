package io.byssus.signals.topology;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.streams.processor.api.Record;

/** Sends what is to be kept of an event to the step that keeps the events of its user. */
final class KeepStep extends ReadStep {
  /** The topic of what goes on within the topology. */
  static final String ONWARD = "";

  private final UserComputation.Input input;

  KeepStep(UserComputation.Input input, SignalPlan plan, EventCounts counts) {
    super(input.source(), plan, counts);
    this.input = input;
  }

  @Override
  Optional<Record<byte[], Outgoing>> next(ReadEvent event, Record<byte[], byte[]> record)
      throws BadEventException {
    return input
        .keeper()
        .keep(event)
        .map(
            kept ->
                new Record<>(
                    kept.by().getBytes(StandardCharsets.UTF_8),
                    new Outgoing(ONWARD, kept.by(), kept.event().toBytes()),
                    record.timestamp(),
                    new RecordHeaders()));
  }
}
