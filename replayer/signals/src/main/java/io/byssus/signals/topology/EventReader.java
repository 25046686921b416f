package io.byssus.signals.topology;

import com.google.protobuf.NullValue;
import io.byssus.client.signals.EventFunction;
import io.byssus.definitions.family.Plugins;
import io.byssus.events.RegistryDecoder;
import io.byssus.events.TimeFormat;
import io.byssus.expressions.CelExpression;
import io.byssus.expressions.JsonValues;
import io.byssus.expressions.QuotedNumber;
import io.byssus.expressions.ValueType;
import io.byssus.model.Limits;
import io.byssus.model.XxHash64;
import io.byssus.signals.events.ProtobufEvents;
import io.byssus.signals.spec.AggregateSpec;
import io.byssus.signals.spec.EventSource;
import io.byssus.signals.spec.IdOrder;
import io.byssus.signals.spec.KeyedEvents;
import io.byssus.signals.spec.SessionValue;
import io.byssus.signals.spec.SignalKey;
import io.byssus.signals.spec.SourceExpression;
import io.byssus.signals.spec.SpecTypes;
import io.byssus.signals.spec.TableSource;
import io.byssus.signals.state.Environment;
import io.byssus.tables.ControlRecords;
import io.byssus.tables.TableRecord;
import io.byssus.tables.TableRecordReader;
import io.byssus.tables.types.OrderedText;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.processor.api.RecordMetadata;

/** Reads events as a definition understands them. */
final class EventReader {
  /** The field in which an event from a file can carry the variable {@code kafka}. */
  private static final String KAFKA_IN_FILES = "@kafka";

  /** A user and an id of fewer characters fit a key, however they are encoded. */
  private static final int SHORT_KEY_CHARACTERS = Limits.MAX_KEY_BYTES / 8;

  private final EventSource source;
  private final FailurePolicy failures;
  private final RowConverter converter;
  private final String idPrefix;
  private final Clock clock;
  private final Optional<ProtobufEvents> protobuf;
  private final Optional<RegistryDecoder> registry;
  private final Optional<EventFunction> function;
  private final List<Condition> conditions;
  private final KeyReader user;
  private final CelExpression time;
  private final TimeFormat timeFormat;
  private final Optional<KeyReader> id;
  private final ToLongFunction<String> forgottenMs;

  /** Whether the order of the rows' keys affects the results, and their ids appear in none. */
  private final boolean ordersRows;

  /**
   * Compiles the expressions of a source.
   *
   * @throws IllegalArgumentException if a class or type that it names is not here
   */
  EventReader(EventSource source, SignalPlan plan, Environment environment, Clock clock) {
    List<EventSource> events = plan.spec().events();
    this.source = source;
    this.failures = new FailurePolicy(plan.spec(), source);
    this.converter = new RowConverter(plan.spec(), source);
    // Search 7 and booking 7 are different events, and so are offset 7 of one topic and another.
    this.idPrefix = events.size() > 1 && events.contains(source) ? source.name() + "/" : "";
    this.clock = clock;
    this.protobuf = source.protobuf().map(plan.plugins()::protobuf);
    this.registry = source.registry().map(plan.plugins()::registry);
    this.function = source.function().map(plan.plugins()::function);
    this.conditions =
        Stream.concat(
                Stream.of(source.where()), source.table().flatMap(TableSource::condition).stream())
            .filter(text -> !text.equals("true"))
            .map(text -> new Condition(text, source))
            .toList();
    ValueType userType =
        events.contains(source) ? SpecTypes.user(plan.spec()) : KeyReader.joinKeyType(plan.spec());
    this.user =
        new KeyReader(
            plan.spec().hasUsers() ? "user" : "key", source.user(), source, Optional.of(userType));
    this.time = SourceExpression.key(source.time().expression(), source).compiled();
    this.ordersRows =
        plan.spec() instanceof AggregateSpec aggregate
            && aggregate.isOverTable()
            && aggregate.values().stream()
                .anyMatch(value -> value.function() == SessionValue.Aggregate.LAST);
    TimeFormat format = source.time().format();
    // Columns such as DATETIME have no offset.
    this.timeFormat =
        source.table().isPresent() && format.zone().isEmpty()
            ? new TimeFormat(format.unit(), Optional.of(ZoneOffset.UTC))
            : format;
    this.id =
        source
            .id()
            .or(() -> source.signal().map(any -> "event.id"))
            .filter(any -> source.mode() != TableSource.Mode.VERSIONS)
            .map(text -> new KeyReader("id", text, source, Optional.empty()));
    boolean hasUsers =
        plan.spec().hasUsers() && (plan.spec().isKeyedByUser() || events.contains(source));
    this.forgottenMs = hasUsers ? environment::forgottenMs : key -> Long.MIN_VALUE;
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
      if (source.table().isPresent() && !fromFile) {
        return read(TableRow.read(source, record), record, place);
      }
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
      return read(event, kafka, defaultId, OptionalLong.empty());
    } catch (IllegalArgumentException e) {
      throw new BadEventException(e.getMessage());
    }
  }

  /**
   * The ends of the versions that a change of a row replaces.
   *
   * @param begun the events of the row's new state, which continue those with their user and id
   */
  List<ReadEvent> ends(
      Record<byte[], byte[]> record, Optional<RecordMetadata> place, List<ReadEvent> begun) {
    if (source.mode() != TableSource.Mode.VERSIONS) {
      return List.of();
    }
    try {
      return read(TableRow.ended(source, record), record, place).stream()
          .filter(
              old ->
                  begun.stream()
                      .noneMatch(one -> one.user().equals(old.user()) && one.id().equals(old.id())))
          .toList();
    } catch (BadEventException | RuntimeException e) {
      // That state of the row began no version.
      return List.of();
    }
  }

  private List<ReadEvent> read(
      Optional<TableRow> found, Record<byte[], byte[]> record, Optional<RecordMetadata> place)
      throws BadEventException {
    if (found.isEmpty()) {
      return List.of();
    }
    TableRow row = found.get();
    List<ReadEvent> events;
    Optional<String> problem = TableRow.problem(row.fields());
    try {
      String rowId =
          ordersRows && source.type().isPresent()
              ? IdOrder.asText(OrderedText.ofKey(row.key(), source.type().get().key()))
              : row.id();
      events =
          read(row.fields(), new KafkaFields(record, place, Optional.empty()), rowId, row.timeMs());
    } catch (BadEventException | IllegalArgumentException e) {
      String why = problem.orElseGet(() -> BadEventException.why(e));
      if (!failures.collectsUnassigned() || (problem.isEmpty() && !failures.marks(e))) {
        throw new BadEventException(why);
      }
      return List.of(unassigned(row, record, why));
    }
    // The columns of a row that is too large are those of an earlier version.
    boolean mayHaveMoved =
        TableRow.isTooLarge(row.fields())
            && failures.collectsUnassigned()
            && !source.user().equals(TableSource.PARTITION_KEY);
    return Stream.concat(
            events.stream(),
            problem.filter(any -> mayHaveMoved).map(why -> unassigned(row, record, why)).stream())
        // The tombstone of a forgotten row is newer than the cutoff, but must not bring the row
        // back.
        .filter(event -> row.writtenMs() > forgottenMs.applyAsLong(event.user()))
        .toList();
  }

  /** The id is a hash, because the row's key may be too long or name a user. */
  private ReadEvent unassigned(TableRow row, Record<byte[], byte[]> record, String why) {
    long hash = XxHash64.hash(row.id().getBytes(StandardCharsets.UTF_8), 0);
    return new ReadEvent(
        SignalKey.UNASSIGNED,
        row.timeMs().orElse(record.timestamp()),
        idPrefix + Long.toHexString(hash),
        Map.of(),
        Optional.of(why));
  }

  private List<ReadEvent> read(
      Map<String, Object> event, Object kafka, String defaultId, OptionalLong timeMs)
      throws BadEventException {
    Optional<String> problem = source.input().flatMap(any -> TableRow.problem(event));
    if (problem.isPresent() && (function.isPresent() || !failures.passesOnErrors())) {
      throw new BadEventException(problem.get());
    }
    if (function.isEmpty()) {
      converter.convert(event);
      return evaluate(event, kafka, defaultId, timeMs, problem);
    }
    List<ReadEvent> read = new ArrayList<>();
    int number = 0;
    for (Map<String, Object> one : apply(function.get(), event)) {
      // Exactly as if it had been written so, whatever classes its values have.
      byte[] json = JsonValues.write(one);
      Map<String, Object> written =
          source.type().isPresent() ? JsonValues.readExact(json) : JsonValues.readObject(json);
      read.addAll(
          evaluate(
              written, kafka, number == 0 ? defaultId : defaultId + "-" + number, timeMs, problem));
      number++;
    }
    return read;
  }

  /** The place of a file's event in its topic differs with each generation. */
  private static String defaultId(
      Record<byte[], byte[]> record, Optional<RecordMetadata> place, boolean fromFile) {
    return fromFile
        ? new String(record.key(), StandardCharsets.UTF_8)
        : KeyedEvents.defaultId(record.headers(), place);
  }

  private static List<Map<String, Object>> apply(EventFunction function, Map<String, Object> event)
      throws BadEventException {
    try {
      return function.apply(event);
    } catch (Plugins.Suspended e) {
      throw e;
    } catch (Exception | LinkageError | StackOverflowError e) {
      // Whatever others' code does, it must not stop the events behind this one.
      throw new BadEventException(Plugins.className(function) + ": " + e);
    }
  }

  private List<ReadEvent> evaluate(
      Map<String, Object> event,
      Object kafka,
      String defaultId,
      OptionalLong timeMs,
      Optional<String> problem)
      throws BadEventException {
    Map<String, Object> variables =
        Map.of(
            CelExpression.EVENT,
            event,
            TableSource.ROW,
            event,
            CelExpression.KAFKA,
            kafka,
            CelExpression.SOURCE,
            source.name());
    Optional<String> failure = problem;
    try {
      for (Condition condition : conditions) {
        if (failure.isEmpty() && !condition.holds(variables)) {
          return List.of();
        }
      }
    } catch (IllegalArgumentException e) {
      if (!failures.marks(e)) {
        throw e;
      }
      failure = Optional.of(BadEventException.why(e));
    }
    String whose = user.read(variables).orElse(null);
    if (whose == null) {
      return List.of();
    } else if (whose.isEmpty()) {
      throw new BadEventException(
          "its %s is empty; check the '%s' expression"
              .formatted(user.what(), failures.spec().hasUsers() ? "user" : "by"));
    }
    Object at =
        timeMs.isPresent()
            ? Instant.ofEpochMilli(timeMs.getAsLong())
            : KeyReader.evaluate(source, time, variables);
    if (at instanceof NullValue && source.table().isPresent()) {
      return List.of();
    }
    long when = time(at);
    Optional<String> own = id.isPresent() ? id.get().read(variables) : Optional.empty();
    String which = idPrefix.concat(own.orElse(defaultId));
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
    return List.of(new ReadEvent(whose, when, which, variables, failure));
  }

  @SuppressWarnings("unchecked") // The decoder's maps have text as keys.
  private Map<String, Object> event(byte[] value, boolean fromFile) throws BadEventException {
    if (value == null) {
      throw new BadEventException("it has no value (the Kafka record's value is null)");
    }
    if (fromFile) {
      return source.parse(value);
    }
    if (registry.isPresent()) {
      if (registry.get().decode(value, source::parse, source.isExact())
          instanceof Map<?, ?> fields) {
        return (Map<String, Object>) fields;
      }
      throw new BadEventException("its schema is not a record with named fields");
    }
    if (RegistryDecoder.isFramed(value) && value[1] == 0) {
      throw new BadEventException(
          "it appears to start with a Schema Registry schema id; set schemaRegistry in the"
              + " definition");
    }
    return protobuf.isPresent()
        ? protobuf.get().read(value, source.isExact())
        : source.parse(value);
  }

  /** Not on first use: within an expression, an unavailable registry would fail the event. */
  private Optional<Object> decodeKey(byte[] key) {
    boolean exact = source.type().isPresent();
    return key != null
            && registry.isPresent()
            && source.registry().orElseThrow().keys()
            && RegistryDecoder.isFramed(key)
        ? Optional.of(registry.get().decode(key, json -> JsonValues.read(json, exact), exact))
        : Optional.empty();
  }

  /** Another signal's result, with its user, time and id; {@link TrackStep} handles deletions. */
  private Optional<Map<String, Object>> result(byte[] key, byte[] value) {
    if (ControlRecords.isKey(key)
        || !(TableRecordReader.read(key, value) instanceof TableRecord.Written written)) {
      return Optional.empty();
    }
    Map<String, Object> event = source.parse(written.row().toByteArray());
    Map<String, Object> columns = JsonValues.readObject(key);
    String at = String.valueOf(columns.get("at"));
    event.put("user", columns.get("user"));
    event.put("time", SignalKey.timeMs(at));
    event.put("id", SignalKey.id(at));
    return Optional.of(event);
  }

  private long time(Object value) throws BadEventException {
    // Clocks produce floating-point times, which are rounded to the nearest millisecond.
    long millis =
        timeFormat.toMillis(
            value instanceof BigDecimal fraction && fraction.scale() > 0
                ? (Object) fraction.doubleValue()
                : QuotedNumber.asStored(value));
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
