package io.byssus.replayer.streams;

import io.byssus.client.NamespaceNotFoundException;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.replayer.LocalState;
import io.byssus.runtime.DataDirectory;
import io.byssus.runtime.kafka.Topics;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * Removes what a generation has left: namespaces, consumer groups, topics, and the local state of a
 * {@link StreamsLoop} if it had one.
 */
public final class StreamsRemoval {
  private StreamsRemoval() {}

  /**
   * Removes them. Repeated and concurrent calls are harmless.
   *
   * @param application every topic that begins with it and a dot is deleted
   * @param internalTopics what follows {@code application} and a hyphen in the names of Streams'
   *     own topics. A prefix would not do: {@code main-} also begins the topics of {@code main-2}
   */
  public static void remove(
      ReplayerContext context,
      String application,
      List<String> groups,
      Collection<String> namespaces,
      String... internalTopics) {
    for (String namespace : namespaces) {
      try {
        context.client().admin().deleteNamespace(namespace);
      } catch (NamespaceNotFoundException e) {
        // Another replayer deleted it, or it was never created.
      }
    }
    List<String> internal = Stream.of(internalTopics).map(t -> application + "-" + t).toList();
    try (Topics topics = context.kafka().topics(context.clusterName())) {
      topics.deleteGroups(groups);
      topics.delete(topic -> topic.startsWith(application + ".") || internal.contains(topic));
    }
    Path state = LocalState.folder(context).resolve(application);
    try {
      DataDirectory.deleteTree(state);
    } catch (IOException e) {
      throw new UncheckedIOException("Failed to delete the local state in " + state + ": " + e, e);
    }
  }
}
