package io.byssus.signals.topology;

import com.google.protobuf.Timestamp;
import io.byssus.client.signals.EventFunction;
import io.byssus.expressions.CelExpression;
import io.byssus.expressions.JsonValues;
import io.byssus.model.Limits;
import io.byssus.signals.events.EventPlugins;
import io.byssus.signals.events.ProtobufEvents;
import io.byssus.signals.spec.EventSource;
import io.byssus.signals.spec.SignalKey;
import io.byssus.tables.ControlRecords;
import io.byssus.tables.TableRecord;
import io.byssus.tables.TableRecordReader;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads events as a definition understands them. */
final class EventReader {
  /** Some write numbers as texts. */
  private static final Pattern NUMBER = Pattern.compile("-?\\d{1,18}");

  /** As milliseconds these are days of 1970, as seconds the years 2001 to 2065. */
  private static final long FIRST_SECONDS = 1_000_000_000L;

  private static final long LAST_SECONDS = 3_000_000_000L;

  private final boolean results;
  private final Optional<ProtobufEvents> protobuf;
  private final Optional<EventFunction> function;
  private final CelExpression where;
  private final CelExpression user;
  private final CelExpression time;
  private final Optional<CelExpression> id;

  /**
   * Compiles the expressions of the definition.
   *
   * @throws IllegalArgumentException where a class or type that it names is not here
   */
  EventReader(EventSource source, EventPlugins plugins) {
    this.results = source.signal().isPresent();
    this.protobuf = source.protobuf().map(plugins::protobuf);
    this.function = source.function().map(plugins::function);
    this.where = new CelExpression(source.where());
    this.user = new CelExpression(source.user());
    this.time = new CelExpression(source.time());
    this.id =
        source
            .id()
            .or(() -> results ? Optional.of("event.id") : Optional.empty())
            .map(CelExpression::new);
  }

  /**
   * Reads a record.
   *
   * @param place where it stands, as an id for events that have none
   * @param old whether it is from a file, and so JSON
   * @return the events that count; usually one, or none
   */
  List<ReadEvent> read(byte[] key, byte[] value, String place, boolean old)
      throws BadEventException {
    try {
      Optional<Map<String, Object>> event = results ? result(key, value) : event(value, old);
      if (event.isEmpty()) {
        return List.of();
      }
      if (function.isEmpty()) {
        return read(event.get(), place).map(List::of).orElse(List.of());
      }
      List<ReadEvent> read = new ArrayList<>();
      int number = 0;
      for (Map<String, Object> one : apply(function.get(), event.get())) {
        // Exactly as if it had been written so, whatever classes its values have.
        Map<String, Object> written = JsonValues.readObject(JsonValues.write(one));
        read(written, number == 0 ? place : place + "-" + number).ifPresent(read::add);
        number++;
      }
      return read;
    } catch (IllegalArgumentException e) {
      throw new BadEventException(e.getMessage());
    }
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

  private Optional<ReadEvent> read(Map<String, Object> event, String place)
      throws BadEventException {
    Map<String, Object> variables = Map.of(CelExpression.EVENT, event);
    if (!where.holds(variables)) {
      return Optional.empty();
    }
    String whose = text("user", user.evaluate(variables));
    if (whose.isEmpty()) {
      throw new BadEventException("its user is empty");
    }
    long when = time(time.evaluate(variables));
    String which = id.isPresent() ? text("id", id.get().evaluate(variables)) : place;
    int bytes = SignalKey.of(whose, when, which).row().bytes();
    if (bytes > Limits.MAX_KEY_BYTES) {
      throw new BadEventException(
          "user and id have " + bytes + " bytes; the limit is " + Limits.MAX_KEY_BYTES);
    }
    return Optional.of(new ReadEvent(whose, when, which, variables));
  }

  private Optional<Map<String, Object>> event(byte[] value, boolean old) throws BadEventException {
    if (value == null) {
      throw new BadEventException("it has no value");
    }
    return Optional.of(
        protobuf.isPresent() && !old ? protobuf.get().read(value) : JsonValues.readObject(value));
  }

  /** Another signal's result, with its user, time and id. What it does not keep any more counts. */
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

  static String text(String what, Object value) throws BadEventException {
    if (value instanceof String || value instanceof Long || value instanceof Boolean) {
      return value.toString();
    }
    throw new BadEventException("its " + what + " is no text and no whole number, but " + value);
  }

  private static long time(Object found) throws BadEventException {
    Object value =
        found instanceof String text && NUMBER.matcher(text).matches()
            ? (Object) Long.valueOf(text)
            : found;
    long millis;
    if (value instanceof Long number) {
      millis = number;
    } else if (value instanceof Double number && Math.abs(number) < 1e15) {
      millis = Math.round(number);
    } else if (value instanceof Instant instant) {
      millis = instant.toEpochMilli();
    } else if (value instanceof Timestamp timestamp) {
      millis = timestamp.getSeconds() * 1_000 + timestamp.getNanos() / 1_000_000;
    } else if (value instanceof String text) {
      try {
        millis = OffsetDateTime.parse(text).toInstant().toEpochMilli();
      } catch (DateTimeException e) {
        throw new BadEventException("its time is not written as in 2026-11-22T10:00:00Z: " + text);
      }
    } else {
      throw new BadEventException("its time is neither a number nor text, but " + value);
    }
    // Keys hold no others.
    SignalKey.time(millis);
    if (value instanceof Number && millis >= FIRST_SECONDS && millis < LAST_SECONDS) {
      throw new BadEventException(
          "its time "
              + value
              + " is in seconds, as it seems; milliseconds since 1970 are wanted: multiply it by"
              + " 1000 in 'time'");
    }
    return millis;
  }
}
