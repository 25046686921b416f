package io.byssus.connect;

import io.byssus.client.ByssusClient;
import io.byssus.client.ByssusClientBuilder;
import io.byssus.keys.KeyExpression;
import io.byssus.model.CallerNames;
import io.byssus.model.NamespaceNames;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.types.Password;

/** The connector's settings, beside those that Kafka Connect has for every sink. */
final class ByssusSinkConfig {
  static final String ENDPOINTS = "byssus.endpoints";
  static final String TLS = "byssus.tls";
  static final String TOKEN = "byssus.token";
  static final String CALLER_NAME = "byssus.caller.name";
  static final String NAMESPACE = "byssus.namespace";
  static final String PARTITION_KEY = "byssus.partition.key";
  static final String SORT_KEY = "byssus.sort.key";
  static final String NEW_PARTITIONS = "byssus.new.partitions.ms";

  static final ConfigDef SETTINGS =
      new ConfigDef()
          .define(
              ENDPOINTS,
              ConfigDef.Type.LIST,
              ConfigDef.NO_DEFAULT_VALUE,
              ByssusSinkConfig::checkEndpoints,
              ConfigDef.Importance.HIGH,
              "A comma-separated list of the cluster's dispatchers, each as host:port.")
          .define(
              TLS,
              ConfigDef.Type.STRING,
              null,
              ConfigDef.Importance.HIGH,
              "A directory on each worker with the cluster's ca.crt, and optionally tls.crt and"
                  + " tls.key; or 'system' for the JVM's trusted authorities. The default is"
                  + " plaintext.")
          .define(
              TOKEN,
              ConfigDef.Type.PASSWORD,
              null,
              ConfigDef.Importance.HIGH,
              "The token with which tasks log in. Requires "
                  + TLS
                  + ". Use a config provider to keep it out of Kafka Connect's topics and REST"
                  + " responses.")
          .define(
              CALLER_NAME,
              ConfigDef.Type.STRING,
              null,
              ByssusSinkConfig::checkCallerName,
              ConfigDef.Importance.LOW,
              "The name under which quotas count the tasks, if they have no token or certificate.")
          .define(
              NAMESPACE,
              ConfigDef.Type.STRING,
              "{topic}",
              ConfigDef.Importance.HIGH,
              "The target namespace, in which {topic} is replaced by the topic's name. It"
                  + " is created if it does not exist. Each topic needs its own namespace.")
          .define(
              PARTITION_KEY,
              ConfigDef.Type.STRING,
              null,
              ByssusSinkConfig::checkExpression,
              ConfigDef.Importance.MEDIUM,
              "A CEL expression that computes the Byssus partition key from the Kafka record's key,"
                  + " such as key.country. If the Kafka key has no fields, key.text holds the whole"
                  + " key. The default is the first field of the Kafka key.")
          .define(
              SORT_KEY,
              ConfigDef.Type.STRING,
              null,
              ByssusSinkConfig::checkExpression,
              ConfigDef.Importance.MEDIUM,
              "A CEL expression that computes the Byssus sort key, such as key.name + '/' + key.id."
                  + " Requires "
                  + PARTITION_KEY
                  + ". If only the partition key expression is set, the sort key is empty.")
          .define(
              NEW_PARTITIONS,
              ConfigDef.Type.LONG,
              300_000L,
              ConfigDef.Range.atLeast(0),
              ConfigDef.Importance.LOW,
              "How long the sink accepts additional partitions after it first reads a topic. A"
                  + " partition that appears later fails the task, because keys may have moved.");

  private static final Pattern ENDPOINT = Pattern.compile("\\S+:[0-9]{1,5}");

  private final AbstractConfig config;

  /**
   * Reads settings.
   *
   * @throws ConfigException where one is missing or wrong; names it
   */
  ByssusSinkConfig(Map<String, String> properties) {
    config = new AbstractConfig(SETTINGS, properties, false);
    if (expression(SORT_KEY).isPresent() && expression(PARTITION_KEY).isEmpty()) {
      throw new ConfigException(SORT_KEY + " requires " + PARTITION_KEY);
    }
    if (token().isPresent() && tls().isEmpty()) {
      throw new ConfigException(TOKEN + " requires " + TLS + ": a token is never sent without TLS");
    }
  }

  /**
   * Opens a client with the configured endpoints and credentials.
   *
   * @throws ConfigException if the TLS directory cannot be used
   */
  ByssusClient connect() {
    ByssusClientBuilder builder =
        ByssusClient.builder().endpoints(config.getList(ENDPOINTS)).userAgent("kafka-connect");
    Optional.ofNullable(config.getString(CALLER_NAME)).ifPresent(builder::callerName);
    token().ifPresent(token -> builder.token(() -> token));
    try {
      return tls()
          .map(tls -> tls.equals("system") ? builder.tls() : builder.tls(Path.of(tls)))
          .orElse(builder)
          .build();
    } catch (IllegalArgumentException e) {
      throw new ConfigException("cannot connect to Byssus: " + e.getMessage());
    }
  }

  private static void checkCallerName(String setting, Object value) {
    Optional<String> problem = Optional.ofNullable((String) value).flatMap(CallerNames::problem);
    if (problem.isPresent()) {
      throw new ConfigException(setting, value, problem.get());
    }
  }

  private Optional<String> tls() {
    return Optional.ofNullable(config.getString(TLS)).filter(text -> !text.isEmpty());
  }

  private Optional<String> token() {
    return Optional.ofNullable(config.getPassword(TOKEN))
        .map(Password::value)
        .filter(text -> !text.isEmpty());
  }

  String namespacePattern() {
    return config.getString(NAMESPACE);
  }

  long newPartitionsMillis() {
    return config.getLong(NEW_PARTITIONS);
  }

  Optional<KeyExpression> partitionKey() {
    return expression(PARTITION_KEY);
  }

  Optional<KeyExpression> sortKey() {
    return expression(SORT_KEY);
  }

  private Optional<KeyExpression> expression(String setting) {
    return Optional.ofNullable(config.getString(setting)).map(KeyExpression::new);
  }

  /**
   * The namespace of a topic.
   *
   * @throws ConfigException where there can be none of its name
   */
  String namespace(String topic) {
    String name =
        config
            .getString(NAMESPACE)
            .replace("{topic}", topic.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9-]", "-"));
    NamespaceNames.problem(name)
        .ifPresent(
            why -> {
              throw new ConfigException(
                  NAMESPACE, name, "the namespace name for topic " + topic + " " + why);
            });
    return name;
  }

  /**
   * Refuses topics that would share a namespace: a record's version is its offset, and offsets of
   * different topics cannot be compared.
   */
  void checkTopics(Map<String, String> properties) {
    Map<String, String> topics = new HashMap<>();
    for (String topic : properties.getOrDefault("topics", "").split(",", -1)) {
      if (!topic.isBlank()) {
        claim(topic.strip(), topics);
      }
    }
  }

  /**
   * Notes the namespace of a topic, and returns it.
   *
   * @param topics of each namespace; not two of one
   */
  String claim(String topic, Map<String, String> topics) {
    String name = namespace(topic);
    String other = topics.putIfAbsent(name, topic);
    if (other != null && !other.equals(topic)) {
      throw new ConfigException(
          NAMESPACE,
          config.getString(NAMESPACE),
          other
              + " and "
              + topic
              + " would both be written to namespace "
              + name
              + "; each topic needs its own namespace, so include {topic} in this setting or run"
              + " one connector per topic");
    }
    return name;
  }

  private static void checkEndpoints(String setting, Object value) {
    List<?> endpoints = (List<?>) value;
    if (endpoints.isEmpty()
        || !endpoints.stream().allMatch(each -> ENDPOINT.matcher(each.toString()).matches())) {
      throw new ConfigException(setting, value, "must be one or more host:port addresses");
    }
  }

  private static void checkExpression(String setting, Object value) {
    if (value != null) {
      try {
        new KeyExpression(value.toString());
      } catch (IllegalArgumentException e) {
        throw new ConfigException(setting, value, e.getMessage());
      }
    }
  }
}
