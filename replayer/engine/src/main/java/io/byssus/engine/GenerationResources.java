package io.byssus.engine;

import io.byssus.client.AlreadyExistsException;
import io.byssus.client.ByssusClient;
import io.byssus.client.NamespaceNotFoundException;
import io.byssus.client.admin.NamespaceSettings;
import io.byssus.definitions.family.LocalState;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.runtime.kafka.TopicSpec;
import io.byssus.runtime.kafka.Topics;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * What a generation owns, as its family declares it from the spec and the plan. Several replayers
 * may create or remove it at once, and may repeat that. See decision 0121.
 *
 * @param owned matches the names of its topics, consumer groups and state folders
 * @param topics all but those of dead letters, changelogs and trackers' copies, which the engine's
 *     stages create
 * @param state the namespaces that are created before the topics
 * @param results the namespaces that a sink creates with their first rows. Creating a deleted one
 *     again would hide the loss of its rows
 */
public record GenerationResources(
    Predicate<String> owned,
    List<TopicSpec> topics,
    List<NamespaceSettings> state,
    Collection<String> results) {
  /**
   * Resources whose names are {@code application}, or continue it with a dot or, as the topics of
   * Kafka Streams do, with a hyphen.
   *
   * @param application must end with a number that no other application has
   */
  public GenerationResources(
      String application,
      List<TopicSpec> topics,
      List<NamespaceSettings> state,
      Collection<String> results) {
    this(
        name -> isOf(application, name) || name.startsWith(application + "-"),
        topics,
        state,
        results);
  }

  /** Whether a name is {@code application}, or continues it with a dot. */
  public static boolean isOf(String application, String name) {
    return name.equals(application) || name.startsWith(application + ".");
  }

  /** Creates what is missing, and returns the partitions of each topic. */
  public Map<String, List<TopicPartition>> create(Topics kafka, ByssusClient client) {
    state.forEach(settings -> createNamespace(client, settings));
    return kafka.create(topics);
  }

  /** Creates a namespace, unless it exists. */
  public static void createNamespace(ByssusClient client, NamespaceSettings settings) {
    try {
      client.admin().createNamespace(settings);
    } catch (AlreadyExistsException e) {
      // Another replayer or an earlier start created it.
    }
  }

  /** Deletes the namespaces, and every group, topic and local state that is {@link #owned}. */
  public void remove(ReplayerContext context) {
    for (String namespace :
        Stream.concat(results.stream(), state.stream().map(NamespaceSettings::name)).toList()) {
      try {
        context.client().admin().deleteNamespace(namespace);
      } catch (NamespaceNotFoundException e) {
        // Another replayer deleted it, or it was never created.
      }
    }
    try (Topics kafka = context.kafka().topics(context.clusterName())) {
      kafka.deleteGroups(owned);
      kafka.delete(owned);
    }
    try {
      LocalState.delete(context, owned);
    } catch (IOException e) {
      throw new UncheckedIOException("Failed to delete the local state of a generation: " + e, e);
    }
  }
}
