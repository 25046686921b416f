package io.byssus.signals.topology;

import io.byssus.client.signals.EventFunction;
import io.byssus.events.RegistryDecoder;
import io.byssus.expressions.CelExpression;
import io.byssus.expressions.JsonNumbers;
import io.byssus.expressions.JsonValues;
import io.byssus.model.Limits;
import io.byssus.signals.events.ProtobufEvents;
import io.byssus.signals.spec.EventSource;
import io.byssus.signals.spec.SignalKey;
import io.byssus.tables.ControlRecords;
import io.byssus.tables.TableRecord;
import io.byssus.tables.TableRecordReader;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.processor.api.RecordMetadata;

/** Reads events as a definition understands them. */
final class EventReader {
  /** The field in which an event from a file can carry the variable {@code kafka}. */
  private static final String KAFKA_IN_FILES = "@kafka";

  /** A user and an id of fewer characters fit a key, however they are encoded. */
  private static final int SHORT_KEY_CHARACTERS = Limits.MAX_KEY_BYTES / 8;

  private final EventSource source;
  private final String idPrefix;
  private final Clock clock;
  private final Optional<ProtobufEvents> protobuf;
  private final Optional<RegistryDecoder> registry;
  private final Optional<EventFunction> function;
  private final Optional<CelExpression> where;
  private final CelExpression user;
  private final CelExpression time;
  private final Optional<CelExpression> id;

  /**
   * Compiles the expressions of a source.
   *
   * @throws IllegalArgumentException if a class or type that it names is not here
   */
  EventReader(EventSource source, SignalPlan plan, Clock clock) {
    List<EventSource> events = plan.spec().events();
    this.source = source;
    // Search 7 and booking 7 are different events, and so are offset 7 of one topic and another.
    this.idPrefix = events.size() > 1 && events.contains(source) ? source.name() + "/" : "";
    this.clock = clock;
    this.protobuf = source.protobuf().map(plan.plugins()::protobuf);
    this.registry = source.registry().map(plan.plugins()::registry);
    this.function = source.function().map(plan.plugins()::function);
    this.where =
        Optional.of(source.where()).filter(text -> !text.equals("true")).map(CelExpression::new);
    this.user = CelExpression.forKey(source.user());
    this.time = CelExpression.forKey(source.time().expression());
    this.id =
        source.id().or(() -> source.signal().map(any -> "event.id")).map(CelExpression::forKey);
  }

  /**
   * Reads a record.
   *
   * @param fromFile whether it is JSON from a file, with its place there as its key
   * @return the events that count; usually one, or none
   * @throws io.byssus.events.RegistryUnavailableException if it must be read again later
   */
  List<ReadEvent> read(
      Record<byte[], byte[]> record, Optional<RecordMetadata> place, boolean fromFile)
      throws BadEventException {
    try {
      Optional<Map<String, Object>> decoded =
          source.signal().isPresent()
              ? result(record.key(), record.value())
              : Optional.of(event(record.value(), fromFile));
      if (decoded.isEmpty()) {
        return List.of();
      }
      Map<String, Object> event = decoded.get();
      Object kafka =
          fromFile
              ? Objects.requireNonNullElse(event.remove(KAFKA_IN_FILES), Map.of())
              : new KafkaFields(record, place, decodeKey(record.key()));
      String defaultId = id.isPresent() ? "" : defaultId(record, place, fromFile);
      if (function.isEmpty()) {
        return read(event, kafka, defaultId);
      }
      List<ReadEvent> read = new ArrayList<>();
      int number = 0;
      for (Map<String, Object> one : apply(function.get(), event)) {
        // Exactly as if it had been written so, whatever classes its values have.
        Map<String, Object> written = JsonValues.readObject(JsonValues.write(one));
        read.addAll(read(written, kafka, number == 0 ? defaultId : defaultId + "-" + number));
        number++;
      }
      return read;
    } catch (IllegalArgumentException e) {
      throw new BadEventException(e.getMessage());
    }
  }

  /** The place of a file's event in its topic differs with each generation. */
  private static String defaultId(
      Record<byte[], byte[]> record, Optional<RecordMetadata> place, boolean fromFile) {
    return fromFile
        ? new String(record.key(), StandardCharsets.UTF_8)
        : place.map(at -> at.partition() + "-" + at.offset()).orElse("");
  }

  private static List<Map<String, Object>> apply(EventFunction function, Map<String, Object> event)
      throws BadEventException {
    try {
      return function.apply(event);
    } catch (Exception | LinkageError | StackOverflowError e) {
      // Whatever others' code does, it must not stop the events behind this one.
      throw new BadEventException(function.getClass().getName() + ": " + e);
    }
  }

  private List<ReadEvent> read(Map<String, Object> event, Object kafka, String defaultId)
      throws BadEventException {
    Map<String, Object> variables =
        Map.of(
            CelExpression.EVENT,
            event,
            CelExpression.KAFKA,
            kafka,
            CelExpression.SOURCE,
            source.name());
    if (where.isPresent() && !where.get().holds(variables)) {
      return List.of();
    }
    String whose = text("user", user.evaluate(variables));
    if (whose.isEmpty()) {
      throw new BadEventException("its user is empty; check the 'user' expression");
    }
    long when = time(time.evaluate(variables));
    String which =
        idPrefix.concat(id.isPresent() ? text("id", id.get().evaluate(variables)) : defaultId);
    if (whose.length() + which.length() > SHORT_KEY_CHARACTERS) {
      int bytes = SignalKey.of(whose, when, which).row().bytes();
      if (bytes > Limits.MAX_KEY_BYTES) {
        throw new BadEventException(
            "its user and id together have "
                + bytes
                + " bytes; the limit is "
                + Limits.MAX_KEY_BYTES);
      }
    }
    return List.of(new ReadEvent(whose, when, which, variables));
  }

  @SuppressWarnings("unchecked") // The decoder's maps have text as keys.
  private Map<String, Object> event(byte[] value, boolean fromFile) throws BadEventException {
    if (value == null) {
      throw new BadEventException("it has no value (the Kafka record's value is null)");
    }
    if (fromFile) {
      return JsonValues.readObject(value);
    }
    if (registry.isPresent()) {
      if (registry.get().decode(value, JsonValues::readObject) instanceof Map<?, ?> fields) {
        return (Map<String, Object>) fields;
      }
      throw new BadEventException("its schema is not a record with named fields");
    }
    if (RegistryDecoder.isFramed(value) && value[1] == 0) {
      throw new BadEventException(
          "it appears to start with a Schema Registry schema id; set schemaRegistry in the"
              + " definition");
    }
    return protobuf.isPresent() ? protobuf.get().read(value) : JsonValues.readObject(value);
  }

  /** Not on first use: within an expression, an unavailable registry would fail the event. */
  private Optional<Object> decodeKey(byte[] key) {
    return key != null
            && registry.isPresent()
            && source.registry().orElseThrow().keys()
            && RegistryDecoder.isFramed(key)
        ? Optional.of(registry.get().decode(key, JsonValues::read))
        : Optional.empty();
  }

  /** Another signal's result, with its user, time and id; {@link TrackStep} handles deletions. */
  private static Optional<Map<String, Object>> result(byte[] key, byte[] value) {
    if (ControlRecords.isKey(key)
        || !(TableRecordReader.read(key, value) instanceof TableRecord.Written written)) {
      return Optional.empty();
    }
    Map<String, Object> event = JsonValues.readObject(written.row().toByteArray());
    Map<String, Object> columns = JsonValues.readObject(key);
    String at = String.valueOf(columns.get("at"));
    event.put("user", columns.get("user"));
    event.put("time", SignalKey.timeMs(at));
    event.put("id", SignalKey.id(at));
    return Optional.of(event);
  }

  /** A user, id or join key as text; 7 and 7.0 are both "7". */
  static String text(String what, Object value) throws BadEventException {
    if (value instanceof String text) {
      return text;
    }
    // A larger double may have been rounded, which would merge different users.
    boolean exact =
        value instanceof Number && !(value instanceof Double number && Math.abs(number) >= 0x1p53);
    Object whole = exact ? JsonNumbers.canonical(value) : value;
    if (whole instanceof Long || whole instanceof BigInteger || whole instanceof Boolean) {
      return whole.toString();
    }
    throw new BadEventException("its " + what + " must be a string or an integer, got " + value);
  }

  private long time(Object value) throws BadEventException {
    long millis = source.time().format().toMillis(value);
    if (millis - clock.millis() > source.time().maxAhead().toMillis()) {
      throw new BadEventException(
          "time "
              + Instant.ofEpochMilli(millis)
              + " is further in the future than maxAhead (by default a day) allows; check the"
              + " producer's clock and timeUnit");
    }
    return millis;
  }
}
