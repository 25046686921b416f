package io.byssus.spark;

import io.byssus.events.RegistryConfig;
import io.byssus.events.TimeFormat;
import io.byssus.spark.namespaces.NamespaceOptions;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/**
 * What {@link HourlyIngest} was asked for.
 *
 * @param source options of {@code byssus-kafka}
 * @param topics which topics are taken: the whole name matches
 * @param table the table of a topic; {@code $1} is the pattern's first group
 * @param checkpoint a folder that belongs to this job alone
 * @param id an expression for the event's id, over the columns of {@code byssus-kafka}
 * @param time an expression for the event's time
 * @param timeUnit the unit of times that are numbers
 * @param timeZone the zone of times without an offset
 * @param registry the Schema Registry of framed values
 * @param grace how long after its end an hour is closed
 * @param seen where ids are remembered for longer than their hour
 */
record IngestConfig(
    Map<String, String> source,
    Pattern topics,
    String table,
    String checkpoint,
    String id,
    String time,
    Optional<String> timeUnit,
    Optional<String> timeZone,
    Optional<RegistryConfig> registry,
    Duration grace,
    Optional<NamespaceOptions> seen,
    Schedule schedule) {
  private static final String KAFKA = "kafka.";
  private static final Pattern GROUP = Pattern.compile("\\$(\\d)");

  /** What goes to the source; all else is an error, as it would be one to leave out. */
  private static final Set<String> SOURCE =
      Set.of(
          "startingOffsets",
          "startingTimestamp",
          "numberOfSplits",
          "maxOffsetsPerTrigger",
          "maxBytesPerTrigger",
          "maxRatePerPartition",
          "failOnDataLoss",
          "reportOffsetsToGroup");

  /** From arguments, each {@code name=value}. */
  static IngestConfig parse(String... arguments) {
    return of(JobOptions.parse(arguments));
  }

  static IngestConfig of(Map<String, String> options) {
    var given = new JobOptions(options);
    Map<String, String> source = new HashMap<>();
    source.put("startingOffsets", "earliest");
    source.put("kafka.isolation.level", "read_committed");
    source.putAll(given.takeAll(name -> name.startsWith(KAFKA) || SOURCE.contains(name)));
    IngestConfig config =
        new IngestConfig(
            source,
            pattern(given.require("topics")),
            given.require("table"),
            given.require("checkpoint"),
            given.take("id").orElse("get_json_object(cast(value as string), '$.id')"),
            given.take("time").orElse("get_json_object(cast(value as string), '$.time')"),
            given.take("timeUnit"),
            given.take("timeZone"),
            registry(given),
            Duration.ofMinutes(given.number("graceMinutes").orElse(10L)),
            seen(given),
            Schedule.of(given));
    given.refuseOthers();
    try {
      TimeFormat.of(config.timeUnit().orElse(null), config.timeZone().orElse(null));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("option timeUnit or timeZone: " + e.getMessage(), e);
    }
    return config;
  }

  private static Optional<RegistryConfig> registry(JobOptions given) {
    Optional<String> url = given.take("schemaRegistry.url");
    Optional<String> user = given.take("schemaRegistry.user");
    Optional<String> password = given.take("schemaRegistry.password");
    if (url.isEmpty() && (user.isPresent() || password.isPresent())) {
      throw new IllegalArgumentException("option schemaRegistry.url is missing");
    }
    return url.map(address -> new RegistryConfig(address, user.orElse(""), password.orElse("")));
  }

  /** Omits the source's options, which can contain Kafka passwords. */
  @Override
  public String toString() {
    return "IngestConfig[topics=" + topics + ", table=" + table + "]";
  }

  private static Pattern pattern(String topics) {
    try {
      return Pattern.compile(topics);
    } catch (PatternSyntaxException e) {
      throw new IllegalArgumentException("option topics: " + e.getMessage(), e);
    }
  }

  private static Optional<NamespaceOptions> seen(JobOptions given) {
    Optional<String> endpoints = given.take("seen.endpoints");
    Optional<String> namespace = given.take("seen.namespace");
    if (endpoints.isPresent() != namespace.isPresent()) {
      throw new IllegalArgumentException(
          "options seen.endpoints and seen.namespace must be set together");
    }
    return endpoints.map(
        some ->
            new NamespaceOptions(
                List.of(some.split(",")),
                namespace.orElseThrow(),
                given.take("seen.tls").orElse(""),
                given.take("seen.tokenFile").orElse(""),
                given.take("seen.callerName").orElse("")));
  }

  /**
   * The table that a topic's events belong to; empty where the topic is not taken. What cannot
   * stand in a table's name becomes {@code _}.
   */
  Optional<String> tableOf(String topic) {
    Matcher matched = topics.matcher(topic);
    if (!matched.matches()) {
      return Optional.empty();
    }
    return Optional.of(
        GROUP
            .matcher(table)
            .replaceAll(
                group -> matched.group(Integer.parseInt(group.group(1))).replaceAll("\\W", "_")));
  }
}
