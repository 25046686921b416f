package io.byssus.changes.dynamodb;

import io.byssus.changes.database.ChangeStream;
import io.byssus.changes.database.TextLists;
import io.byssus.changes.database.UnmatchedEntries;
import io.byssus.keys.TableName;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.TablePattern;
import io.byssus.tables.TablePatterns;
import io.byssus.tables.dynamodb.DynamoDbClients;
import io.byssus.tables.dynamodb.DynamoDbOrigin;
import io.byssus.tables.origin.AwsSettings;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/** Writes and reads the connector settings of a DynamoDB source. */
public final class DynamoDbSettings {
  private static final String REGION = "dynamodb.region";
  private static final String ENDPOINT = "dynamodb.endpoint";
  private static final String STREAMS_ENDPOINT = "dynamodb.streams.endpoint";
  private static final String KEY_ID = "dynamodb.key.id";
  private static final String KEY_SECRET = "dynamodb.key.password";
  private static final String POLL_INTERVAL = "dynamodb.poll.interval.ms";
  private static final String TABLES = "dynamodb.tables";
  private static final String LEFT_OUT = "dynamodb.left.out";
  private static final String EXCLUDED = "dynamodb.exclude";
  private static final String MASKED = "dynamodb.masked";

  private final Map<String, String> config;

  DynamoDbSettings(Map<String, String> config) {
    this.config = config;
  }

  /**
   * Returns the settings of a source.
   *
   * @param secrets returns the text that stands for a secret file
   */
  public static Map<String, String> of(
      DynamoDbOrigin origin, ChangeSourceSpec spec, UnaryOperator<String> secrets) {
    Map<String, String> config = new HashMap<>();
    config.put(ChangeStream.ORIGIN, DynamoDbOrigin.DATABASE);
    config.put(REGION, origin.region());
    origin.endpoint().ifPresent(url -> config.put(ENDPOINT, url));
    origin.streamsEndpoint().ifPresent(url -> config.put(STREAMS_ENDPOINT, url));
    origin.keyFiles().ifPresent(files -> config.put(KEY_ID, secrets.apply(files.id())));
    origin.keyFiles().ifPresent(files -> config.put(KEY_SECRET, secrets.apply(files.secret())));
    config.put(POLL_INTERVAL, String.valueOf(origin.pollInterval().toMillis()));
    config.put(TABLES, TextLists.encode(spec.tables()));
    if (!spec.excluded().isEmpty()) {
      config.put(EXCLUDED, TextLists.encode(spec.excluded()));
    }
    config.put(LEFT_OUT, TextLists.encode(spec.leftOut()));
    config.put(MASKED, TextLists.encode(spec.masked()));
    return config;
  }

  private List<String> list(String setting) {
    return TextLists.decode(config.getOrDefault(setting, ""));
  }

  static TableName table(String name) {
    return new TableName(DynamoDbOrigin.DATABASE, name);
  }

  /** See {@link DynamoDbClients#DynamoDbClients}. */
  DynamoDbClients connect(boolean retries) {
    var origin =
        new DynamoDbOrigin(
            config.get(REGION),
            Optional.ofNullable(config.get(ENDPOINT)),
            Optional.ofNullable(config.get(STREAMS_ENDPOINT)),
            Optional.of(new AwsSettings.KeyFiles(KEY_ID, KEY_SECRET))
                .filter(settings -> config.containsKey(KEY_ID)),
            pollInterval());
    return new DynamoDbClients(origin, config::get, retries);
  }

  Duration pollInterval() {
    return Duration.ofMillis(Long.parseLong(config.get(POLL_INTERVAL)));
  }

  ChangeTopics topics() {
    return new ChangeTopics(config.get("topic.prefix") + ".");
  }

  List<String> tables() {
    return list(TABLES);
  }

  List<String> leftOut() {
    return list(LEFT_OUT);
  }

  List<String> masked() {
    return list(MASKED);
  }

  UnmatchedEntries unmatchedEntries() {
    return new UnmatchedEntries(leftOut(), masked(), config);
  }

  /** The valid table names that {@code tables} contains without a wildcard. */
  List<String> namedTables() {
    return tables().stream()
        .filter(name -> name.matches(DynamoDbOrigin.DATABASE + "\\.[\\w-]{3,255}"))
        .map(name -> TableName.parse(name).table())
        .filter(name -> !isExcluded(name))
        .toList();
  }

  private boolean isExcluded(String name) {
    return new TablePatterns(list(EXCLUDED)).matchIgnoringCase(table(name).toString());
  }

  /** The selected table names. Those without a wildcard need not exist. */
  Set<String> selected(DynamoDbClients clients) {
    Set<String> names = new TreeSet<>(namedTables());
    if (tables().stream().anyMatch(TablePattern::isPattern)) {
      var patterns = new TablePatterns(tables());
      clients.tables().listTablesPaginator().tableNames().stream()
          .filter(name -> patterns.match(table(name)) && !isExcluded(name))
          .forEach(names::add);
    }
    return names;
  }
}
