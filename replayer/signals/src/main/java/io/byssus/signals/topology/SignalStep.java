package io.byssus.signals.topology;

import io.byssus.signals.spec.EventSource;
import io.byssus.signals.spec.SignalKey;
import io.byssus.signals.spec.SignalSpec;
import io.byssus.signals.state.Environment;
import java.util.Optional;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.streams.processor.api.Record;

/** Makes a signal of each event that counts, without a look at any other. */
final class SignalStep extends ReadStep {
  private final SignalValue value;
  private final ResultFormat results;
  private final Environment environment;

  SignalStep(
      SignalSpec spec,
      EventSource source,
      SignalPlan plan,
      Environment environment,
      EventCounts counts) {
    super(source, plan, environment, counts);
    this.value = new SignalValue(spec, source);
    this.results = new ResultFormat(plan);
    this.environment = environment;
  }

  @Override
  Optional<Record<byte[], Outgoing>> next(ReadEvent event, Record<byte[], byte[]> record) {
    if (Math.min(event.timeMs(), record.timestamp()) <= environment.forgottenMs(event.user())) {
      return Optional.empty();
    }
    String json = value.json(event);
    SignalKey key = SignalKey.of(event.user(), event.timeMs(), event.id());
    return Optional.of(
        new Record<>(
            key.toJson(),
            results.row(0, key, json, event.timeMs()),
            record.timestamp(),
            new RecordHeaders()));
  }
}
