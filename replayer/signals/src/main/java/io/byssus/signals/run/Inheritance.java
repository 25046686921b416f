package io.byssus.signals.run;

import io.byssus.expressions.JsonValues;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import io.byssus.runtime.kafka.WriteOnceRecord;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * Whether a generation starts with the results of the one that it replaces, because their events
 * were lost in a recovery. See decision 0065.
 *
 * <p>The decision is the first record of the topic {@link SignalNames#inheritance}, so replayers
 * that decide concurrently agree. A generation without that topic inherits nothing.
 *
 * @param from the generation whose results are copied; 0 if there is none
 * @param notice what the decision means for the results; empty if no events were lost
 * @param decidedMs when it was made
 */
record Inheritance(int from, String notice, long decidedMs) {
  static final Inheritance NONE = new Inheritance(0, "", 0);

  private static final Duration WARNING_LIFETIME = Duration.ofDays(7);

  boolean inherits() {
    return from != 0;
  }

  /** The notice, during the first week. */
  Optional<String> warning(long nowMs) {
    return Optional.of(notice)
        .filter(text -> !text.isEmpty() && nowMs - decidedMs < WARNING_LIFETIME.toMillis());
  }

  /** The stored decision of a generation; {@link #NONE} if it has none. */
  static Inheritance of(SignalNames names, Topics topics, KafkaClients kafka) {
    return topics.describe(names.inheritance()).isEmpty() ? NONE : read(names, topics, kafka);
  }

  /** Like {@link #of}, for a topic that is known to exist. */
  static Inheritance read(SignalNames names, Topics topics, KafkaClients kafka) {
    return WriteOnceRecord.of(kafka, topics, names.inheritance())
        .read()
        .map(Inheritance::parse)
        .orElse(NONE);
  }

  private static Inheritance parse(byte[] value) {
    Map<String, Object> fields = JsonValues.readObject(value);
    return new Inheritance(
        ((Number) fields.get("from")).intValue(),
        (String) fields.get("notice"),
        ((Number) fields.get("decided_ms")).longValue());
  }

  /** Appends this decision, and returns the first one, which may be another replayer's. */
  Inheritance propose(SignalNames names, Topics topics, KafkaClients kafka) {
    Map<String, Object> fields =
        Map.of("from", (long) from, "notice", notice, "decided_ms", decidedMs);
    return parse(
        WriteOnceRecord.of(kafka, topics, names.inheritance()).propose(JsonValues.write(fields)));
  }
}
