package io.byssus.changes.database;

import io.byssus.client.ByssusClient;
import io.byssus.definitions.family.GenerationRun;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.origin.Origin;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Connects one type of {@link Origin} to the {@link Database} that captures it. Thread-safe. */
public interface SourceDriver {
  /** The type of the origins that it captures. */
  Class<? extends Origin> originType();

  /** The value of {@link ChangeStream#ORIGIN} in its settings. Kafka Connect stores it. */
  String id();

  /**
   * The connector settings that are specific to the spec's origin.
   *
   * @param identity names the generation among those of all clusters that share the Kafka cluster
   * @param secrets returns the text that stands for a secret file
   * @param clients the settings of Kafka clients
   */
  Map<String, String> settings(
      ChangeSourceSpec spec,
      String identity,
      UnaryOperator<String> secrets,
      Map<String, String> clients);

  /** The database of a connector. */
  Database database(Map<String, String> config);

  /** The database for a caller that runs no connector, and that closes the client. */
  default Database database(Map<String, String> config, ByssusClient client) {
    return database(config);
  }

  /** Starts to monitor the objects that a generation has in the database, if it has any. */
  default Optional<GenerationRun> monitor(RunnableGeneration generation, ReplayerContext context) {
    return Optional.empty();
  }

  /**
   * Removes those objects, or throws if that must be tried again.
   *
   * @param topics the names of all Kafka topics
   * @param configs returns the generation's connector settings for its current or previous spec
   */
  default void remove(
      RunnableGeneration generation,
      ReplayerContext context,
      Set<String> topics,
      Function<Object, Map<String, String>> configs) {}
}
