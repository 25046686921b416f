package io.byssus.signals.spec;

import io.byssus.definitions.ClassName;
import io.byssus.definitions.DefinitionName;
import io.byssus.runtime.config.Section;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Where events come from, and whose they are. All expressions are CEL over {@code event}.
 *
 * @param topic a topic of Kafka; empty where there is a signal
 * @param signal a signal whose results are the events
 * @param protobuf the type of the topic's messages; empty: they are JSON
 * @param history files with events that the topic has no more
 * @param partial whether results may be built without the events that the topic has no more
 * @param function a class that reads events before the expressions do
 * @param user whose an event is
 * @param time when it happened
 * @param id what distinguishes events of one user and time; empty: the event's place in its topic
 * @param where which events count
 */
public record EventSource(
    String topic,
    Optional<String> signal,
    Optional<ProtobufType> protobuf,
    List<String> history,
    boolean partial,
    Optional<String> function,
    String user,
    String time,
    Optional<String> id,
    String where) {
  private static final Pattern TOPIC = Pattern.compile("[a-zA-Z0-9._-]{1,249}");
  private static final int MOST_FILES = 100;

  public EventSource {
    history = List.copyOf(history);
  }

  static EventSource read(Section spec) {
    return read(spec, "user", "whose an event is");
  }

  /**
   * @param userSetting the setting that says whose an event is
   */
  static EventSource read(Section spec, String userSetting, String about) {
    Optional<String> topic =
        spec.matching("topic", TOPIC, "the name of a topic")
            .about(
                "the topic of Kafka that holds the events, as JSON objects unless protobuf is set")
            .optional();
    Optional<String> signal = spec.reference("signal", SignalSpec.NAME).optional();
    var source =
        new EventSource(
            topic.orElse(""),
            signal,
            spec.optionalSection("protobuf", ProtobufType::read),
            spec.allMatching("history", ProtobufType.FILE, ProtobufType.FILE_SHAPE)
                .about(
                    "files of JSON lines or Parquet with events that the topic has no more, in the"
                        + " folder history of replayers; * stands for any letters")
                .orElse(List.of()),
            spec.flag("partial")
                .about(
                    "whether a changed definition may be built without the events that the topic"
                        + " has no more")
                .orElse(false),
            ClassName.read(spec, "reads events before the expressions do").optional(),
            Expressions.read(spec, userSetting, about, "event.user"),
            Expressions.read(
                spec, "time", "when it happened: milliseconds since 1970, or text", "event.time"),
            Expressions.optional(spec, "id", "tells events of one user and time apart"),
            Expressions.read(spec, "where", "which events count", "true"));
    if (topic.isPresent() == signal.isPresent()) {
      spec.problem(
          topic.isPresent() ? "signal" : "topic",
          topic.isPresent()
              ? "only one of topic and signal can be there"
              : "missing: where the events are; or signal, whose results are the events");
    }
    if (signal.isPresent() && (source.protobuf().isPresent() || !source.history().isEmpty())) {
      spec.problem(
          source.protobuf().isPresent() ? "protobuf" : "history",
          "goes with topic alone; a signal's results are JSON, and all there");
    }
    if (source.history().size() > MOST_FILES) {
      spec.problem(
          "history", "names " + source.history().size() + " files; the limit is 100: use *");
    }
    return source;
  }

  /** The definition whose results are the events. */
  public Optional<DefinitionName> input() {
    return signal.map(name -> new DefinitionName(SignalSpec.NAME, name));
  }
}
