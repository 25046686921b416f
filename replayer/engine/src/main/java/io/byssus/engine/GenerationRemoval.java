package io.byssus.engine;

import io.byssus.client.NamespaceNotFoundException;
import io.byssus.definitions.family.LocalState;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.runtime.kafka.Topics;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.function.Predicate;

/**
 * Removes what a generation has left: namespaces, consumer groups, topics and local state. All but
 * the namespaces are found by name, so a new stage needs no change here. Repeated and concurrent
 * calls are harmless.
 */
public final class GenerationRemoval {
  private GenerationRemoval() {}

  /**
   * Removes everything whose name is {@code application}, or continues it with a dot or, as the
   * topics of Kafka Streams do, with a hyphen.
   *
   * @param application must end with a number that no other application has
   */
  public static void remove(
      ReplayerContext context, String application, Collection<String> namespaces) {
    remove(
        context, name -> isOf(application, name) || name.startsWith(application + "-"), namespaces);
  }

  /** Removes the groups, topics and local state whose names match. */
  public static void remove(
      ReplayerContext context, Predicate<String> owned, Collection<String> namespaces) {
    for (String namespace : namespaces) {
      try {
        context.client().admin().deleteNamespace(namespace);
      } catch (NamespaceNotFoundException e) {
        // Another replayer deleted it, or it was never created.
      }
    }
    try (Topics topics = context.kafka().topics(context.clusterName())) {
      topics.deleteGroups(owned);
      topics.delete(owned);
    }
    try {
      LocalState.delete(context, owned);
    } catch (IOException e) {
      throw new UncheckedIOException("Failed to delete the local state of a generation: " + e, e);
    }
  }

  /** Whether a name is {@code application}, or continues it with a dot. */
  public static boolean isOf(String application, String name) {
    return name.equals(application) || name.startsWith(application + ".");
  }
}
