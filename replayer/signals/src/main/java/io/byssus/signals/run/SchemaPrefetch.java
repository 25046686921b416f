package io.byssus.signals.run;

import io.byssus.engine.streams.RecordGate;
import io.byssus.events.RegistryDecoder;
import io.byssus.events.RegistryUnavailableException;
import io.byssus.signals.topology.SignalPlan;
import java.time.Clock;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches the schemas of events before the topology gets them. While a registry is unavailable,
 * partitions wait at their first event with a new schema. Thread-safe.
 */
final class SchemaPrefetch {
  private static final Logger log = LoggerFactory.getLogger(SchemaPrefetch.class);
  private static final Clock CLOCK = Clock.systemUTC();
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** A failure that is not repeated for this long concerned a partition that has moved away. */
  private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(15);

  private final SignalPlan plan;
  private final Map<RegistryDecoder, Failure> failures = new ConcurrentHashMap<>();

  private record Failure(String reason, long atNanos) {
    boolean isWithin(long nanos) {
      return System.nanoTime() - atNanos < nanos;
    }
  }

  SchemaPrefetch(SignalPlan plan) {
    this.plan = plan;
  }

  RecordGate gate() {
    Map<String, Predicate<ConsumerRecord<byte[], byte[]>>> ready = new HashMap<>();
    for (int i = 0; i < plan.events().size(); i++) {
      String topic = plan.events().get(i);
      plan.spec()
          .sources()
          .get(i)
          .registry()
          .ifPresent(
              registry -> {
                RegistryDecoder decoder = plan.plugins().registry(registry);
                ready.merge(
                    topic,
                    record ->
                        fetch(decoder, record.value(), record.timestamp())
                            && (!registry.keys()
                                || fetch(decoder, record.key(), record.timestamp())),
                    Predicate::and);
              });
    }
    return new RecordGate(ready);
  }

  private boolean fetch(RegistryDecoder decoder, byte[] bytes, long timestampMs) {
    if (decoder.isCached(bytes)) {
      return true;
    }
    Failure last = failures.get(decoder);
    if (last != null && last.isWithin(RETRY_NANOS)) {
      return false;
    }
    String reason = "the Schema Registry does not have the schema yet";
    try {
      if (decoder.prefetch(bytes, CLOCK.millis() - timestampMs)) {
        failures.remove(decoder);
        return true;
      }
    } catch (RegistryUnavailableException e) {
      reason = e.getMessage();
    }
    if (last == null) {
      log.warn("Event processing is paused until a schema can be fetched: {}", reason);
    }
    failures.put(decoder, new Failure(reason, System.nanoTime()));
    return false;
  }

  /** Why events are waiting; empty if none are. */
  String problem() {
    return failures.values().stream()
        .filter(failure -> failure.isWithin(REPORT_NANOS))
        .map(
            failure ->
                "event processing is paused until a schema can be fetched: " + failure.reason())
        .findFirst()
        .orElse("");
  }
}
