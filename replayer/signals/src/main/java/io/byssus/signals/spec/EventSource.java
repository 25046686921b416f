package io.byssus.signals.spec;

import io.byssus.definitions.ClassName;
import io.byssus.definitions.CopiedTopic;
import io.byssus.definitions.DefinitionName;
import io.byssus.expressions.JsonValues;
import io.byssus.runtime.config.Section;
import io.byssus.tables.TableInput;
import io.byssus.tables.types.TableType;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Where events come from, and whose they are. All expressions are CEL over {@code event}, {@code
 * kafka} and {@code source}.
 *
 * @param topic a Kafka topic; empty if there is a signal or a table
 * @param signal a signal whose results are the events
 * @param table a table whose rows or changes are the events
 * @param protobuf the type of the topic's messages
 * @param registry has the schemas of the topic's messages; without it and a type they are JSON
 * @param history files with events that the topic no longer has
 * @param s3 the server of the {@code s3://} addresses in {@code history}
 * @param partial whether results may be built without the events that the topic no longer has
 * @param function a class that reads events before the expressions do
 * @param user whose an event is
 * @param time when it happened
 * @param id what distinguishes events of one user and time; empty: the event's place in its topic
 * @param where which events count
 * @param type of the events, as {@link SpecTypes} sets it; empty in a generation without types
 */
public record EventSource(
    String topic,
    Optional<String> signal,
    Optional<TableSource> table,
    Optional<ProtobufType> protobuf,
    Optional<RegistrySpec> registry,
    List<String> history,
    Optional<S3Spec> s3,
    boolean partial,
    Optional<String> function,
    String user,
    EventTime time,
    Optional<String> id,
    String where,
    Optional<TableType> type) {
  private static final Pattern TOPIC =
      Pattern.compile("([a-z][a-z0-9-]{0,39}/)?[a-zA-Z0-9._-]{1,249}");
  private static final int MAX_FILES = 100;
  private static final int MAX_SOURCES = 50;
  private static final String ABOUT_USER = "the user that an event belongs to";

  private static final EventSource DEFAULTS =
      new EventSource(
          "",
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          List.of(),
          Optional.empty(),
          false,
          Optional.empty(),
          "event.user",
          EventTime.DEFAULT,
          Optional.empty(),
          "true",
          Optional.of(TableType.UNKNOWN));

  public EventSource {
    history = List.copyOf(history);
  }

  /**
   * Reads the one source of a spec, or its list of sources with the spec's settings as defaults.
   */
  static List<EventSource> readAll(Section spec) {
    return readAll(spec, TableSource.Use.EVENTS);
  }

  /** As {@link #readAll(Section)}, for a particular use of the sources. */
  static List<EventSource> readAll(Section spec, TableSource.Use use) {
    EventSource top = readSettings(spec, "user", ABOUT_USER, use, DEFAULTS, spec);
    List<EventSource> sources =
        spec.sections(
                "sources",
                one -> readSettings(one, "user", ABOUT_USER, use, top, spec).checked(one))
            .about(
                "several topics, signals or tables to read; settings at the same level as 'sources'"
                    + " are the defaults for each entry")
            .orElse(List.of());
    if (sources.isEmpty()) {
      checkSourceNames(spec, "topic", List.of(top));
      return List.of(top.checked(spec));
    }
    if (!top.name().isEmpty() || !top.history().isEmpty()) {
      spec.problem(
          "sources",
          "set 'topic', 'signal', 'from' and 'history' in each entry of 'sources', not next to"
              + " 'sources'");
    }
    if (top.s3().isPresent()) {
      spec.problem("s3", "set it next to 'history' in an entry of 'sources'");
    }
    if (sources.size() > MAX_SOURCES) {
      spec.problem("sources", "has " + sources.size() + " entries; the limit is " + MAX_SOURCES);
    }
    Set<String> names = new HashSet<>();
    sources.stream()
        .map(EventSource::name)
        .filter(name -> !name.isEmpty() && !names.add(name))
        .forEach(name -> spec.problem("sources", "names " + name + " twice"));
    checkSourceNames(spec, "sources", sources);
    return List.copyOf(sources);
  }

  private static void checkSourceNames(Section spec, String key, List<EventSource> sources) {
    sources.stream()
        .flatMap(one -> Stream.of(one.user, one.time.expression(), one.id.orElse(""), one.where))
        .distinct()
        .forEach(text -> Expressions.checkSourceNames(spec, key, text, sources));
  }

  /**
   * Reads one source.
   *
   * @param userSetting the setting that says whose an event is
   */
  static EventSource read(Section spec, String userSetting, String about, TableSource.Use use) {
    return readSettings(spec, userSetting, about, use, DEFAULTS, spec).checked(spec);
  }

  /** The settings that {@code top} sets are in {@code defaults}. */
  private static EventSource readSettings(
      Section spec,
      String userSetting,
      String about,
      TableSource.Use use,
      EventSource defaults,
      Section top) {
    Optional<String> topic =
        spec.matching("topic", TOPIC, "the name of a topic")
            .about(
                "the Kafka topic to read events from, or SOURCE/TOPIC for a topic that a"
                    + " KafkaSource copies. Events are parsed as JSON unless 'protobuf' or"
                    + " 'schemaRegistry' is set")
            .optional();
    Optional<String> signal = spec.reference("signal", SignalSpec.NAME).optional();
    Optional<TableSource> table = TableSource.read(spec, use);
    boolean byKey =
        table.filter(one -> one.input().isDerived()).isPresent() && !top.hasKey(userSetting);
    EventTime time =
        table
            .flatMap(TableSource::defaultTime)
            .filter(any -> !top.hasKey("time"))
            .map(defaults.time()::withExpression)
            .orElse(defaults.time());
    List<String> variables =
        use.condition().isPresent() ? TableSource.ROW_VARIABLES : Expressions.EVENT;
    Optional<ProtobufType> protobuf = spec.optionalSection("protobuf", ProtobufType::read);
    Optional<RegistrySpec> registry = spec.optionalSection("schemaRegistry", RegistrySpec::read);
    List<String> history = S3Spec.readHistory(spec);
    Optional<S3Spec> s3 = spec.optionalSection("s3", S3Spec::read);
    boolean inheritsFormat =
        signal.isEmpty() && table.isEmpty() && protobuf.isEmpty() && registry.isEmpty();
    return new EventSource(
        topic.orElse(""),
        signal,
        table,
        inheritsFormat ? defaults.protobuf() : protobuf,
        inheritsFormat ? defaults.registry() : registry,
        history,
        s3,
        spec.flag("partial")
            .about(
                "whether a changed definition may replace the current results even though Kafka has"
                    + " deleted some of the events from which they were computed")
            .orElse(defaults.partial()),
        ClassName.read(spec, "decodes events before the expressions are evaluated")
            .optional()
            .or(defaults::function),
        Expressions.read(
            spec,
            userSetting,
            about,
            byKey ? TableSource.PARTITION_KEY : defaults.user(),
            variables),
        EventTime.read(spec, time),
        Expressions.optional(
                spec, "id", "the event id, which distinguishes events with the same user and time")
            .or(defaults::id),
        Expressions.read(
            spec,
            "where",
            "a filter that selects the events to process",
            defaults.where(),
            variables),
        defaults.type());
  }

  private EventSource checked(Section spec) {
    if (topic.isEmpty() && signal.isEmpty() && !spec.hasKey("from")) {
      spec.problem(
          "topic",
          "missing: set 'topic' to the topic of the events, 'signal' to a Signal"
              + " whose results are the events, or 'from' to read a table");
    } else if (!topic.isEmpty() && signal.isPresent()) {
      spec.problem("signal", "only one of 'topic' and 'signal' may be set");
    } else if (table.isPresent() && (!topic.isEmpty() || signal.isPresent())) {
      spec.problem("from", "only one of 'topic', 'signal' and 'from' may be set");
    }
    if (input().isPresent()
        && (protobuf.isPresent() || registry.isPresent() || !history.isEmpty())) {
      spec.problem(
          protobuf.isPresent() ? "protobuf" : registry.isPresent() ? "schemaRegistry" : "history",
          "is only allowed with 'topic'; "
              + (signal.isPresent()
                  ? "a signal's results are always JSON and complete"
                  : "a table's rows are always JSON, and are read from its topic"));
    }
    if (protobuf.isPresent() && registry.isPresent()) {
      spec.problem(
          "protobuf",
          "cannot be combined with 'schemaRegistry', which supplies the type of each event; remove"
              + " 'protobuf'");
    }
    if (history.size() > MAX_FILES) {
      spec.problem(
          "history",
          "names " + history.size() + " files; the limit is 100, so match several files with *");
    }
    S3Spec.check(this, spec);
    return this;
  }

  EventSource withType(Optional<TableType> other) {
    return new EventSource(
        topic, signal, table, protobuf, registry, history, s3, partial, function, user, time, id,
        where, other);
  }

  /** Whether fractions are read without rounding. A plug-in's interface promises doubles. */
  public boolean isExact() {
    return type.isPresent() && function.isEmpty();
  }

  /** Reads an event's JSON. */
  public Map<String, Object> parse(byte[] json) {
    return isExact() ? JsonValues.readExact(json) : JsonValues.readObject(json);
  }

  /** Whether an event can belong to another user than the result from which it was read. */
  public boolean movesUsers() {
    boolean keepsUser =
        table
            .map(one -> one.isKeyedByUser() && user.equals(TableSource.PARTITION_KEY))
            .orElse(user.equals("event.user"));
    return !keepsUser || function.isPresent();
  }

  /** The name of the topic, signal or table, which expressions see as {@code source}. */
  public String name() {
    return table.map(one -> one.input().toString()).or(() -> signal).orElse(topic);
  }

  /** The topic of another Kafka cluster that is read, if any. */
  public Optional<CopiedTopic> copied() {
    return CopiedTopic.parse(topic);
  }

  /** The table whose topic is read; empty for a topic of events. */
  public Optional<TableInput> input() {
    return table
        .map(TableSource::input)
        .or(
            () ->
                signal.map(name -> TableInput.derived(new DefinitionName(SignalSpec.NAME, name))));
  }

  /** The name of the Signal that is read, through 'signal' or 'from'. */
  public Optional<String> signalName() {
    return input()
        .map(TableInput::from)
        .filter(from -> from.kind().equals(SignalSpec.NAME))
        .map(DefinitionName::name);
  }

  /** How records become events; {@code ROWS} also for a topic and a signal. */
  public TableSource.Mode mode() {
    return table.map(TableSource::mode).orElse(TableSource.Mode.ROWS);
  }

  /** Whether each event is the result of a definition, which can correct or delete it. */
  public boolean readsResults() {
    return mode() == TableSource.Mode.ROWS && input().filter(TableInput::isDerived).isPresent();
  }
}
