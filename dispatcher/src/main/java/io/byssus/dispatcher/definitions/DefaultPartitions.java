package io.byssus.dispatcher.definitions;

import io.byssus.definitions.DefinitionKind;
import io.byssus.definitions.Partitions;
import io.byssus.definitions.yaml.CheckedDefinition;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.runtime.config.YamlGroup;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the partitions of the definitions in one request that do not set them: one if Kafka has
 * one broker, and otherwise {@link Partitions#DEFAULT}. A definition that already has one of these
 * two numbers keeps it, so that a change in the number of brokers rebuilds nothing.
 *
 * <p>The choice is written into the stored text. Every reader of any release therefore sees it, and
 * rebuilds and backups keep it.
 */
final class DefaultPartitions {
  private static final Logger LOG = LoggerFactory.getLogger(DefaultPartitions.class);
  private static final Duration KAFKA_TIMEOUT = Duration.ofSeconds(3);

  private final BooleanSupplier oneBroker;
  private Optional<Integer> forNewDefinitions = Optional.empty();

  /** Calls {@code oneBroker} at most once, and only if a definition needs a choice. */
  DefaultPartitions(BooleanSupplier oneBroker) {
    this.oneBroker = oneBroker;
  }

  /** Whether Kafka has exactly one broker, counting those that are down; false if it is down. */
  static boolean hasOneBroker(KafkaClients kafka, String clusterName) {
    try (Topics topics = kafka.topics(clusterName, KAFKA_TIMEOUT)) {
      return topics.brokers().size() == 1;
    } catch (KafkaException e) {
      LOG.warn(
          "New definitions get {} partitions by default: {}", Partitions.DEFAULT, e.getMessage());
      return false;
    }
  }

  /**
   * Returns a definition as it is to be stored.
   *
   * @param generations the definition's stored generations, the current one first
   */
  CheckedDefinition resolve(CheckedDefinition definition, List<Generation> generations) {
    DefinitionKind<Object> kind = DefinitionAccess.kindOf(definition.name());
    if (kind.partitions(definition.spec()).isEmpty()) {
      return definition;
    }
    YamlGroup spec = YamlGroup.find(definition.yaml(), "spec").orElseThrow();
    if (!spec.settings(Set.of(Partitions.KEY)).isEmpty()) {
      return definition;
    }
    int chosen =
        generations.stream()
            .filter(generation -> generation.getState() != GenerationState.REMOVING)
            .flatMap(generation -> StoredDefinitions.spec(definition.name(), generation).stream())
            .flatMapToInt(stored -> kind.partitions(stored).stream())
            .filter(partitions -> partitions == 1 || partitions == Partitions.DEFAULT)
            .findFirst()
            .orElseGet(this::forNewDefinitions);
    if (chosen == Partitions.DEFAULT) {
      return definition;
    }
    String yaml = spec.plus(Partitions.KEY, chosen);
    return new CheckedDefinition(
        definition.name(),
        definition.line(),
        yaml,
        Definitions.readStored(yaml, kind),
        definition.references());
  }

  private int forNewDefinitions() {
    if (forNewDefinitions.isEmpty()) {
      forNewDefinitions = Optional.of(oneBroker.getAsBoolean() ? 1 : Partitions.DEFAULT);
    }
    return forNewDefinitions.get();
  }
}
