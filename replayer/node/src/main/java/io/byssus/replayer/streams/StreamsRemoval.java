package io.byssus.replayer.streams;

import io.byssus.client.NamespaceNotFoundException;
import io.byssus.definitions.family.ReplayerContext;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;

/**
 * Removes what a generation has left: namespaces, consumer groups, topics, and the state of a
 * {@link StreamsLoop} where it had one.
 */
public final class StreamsRemoval {
  private StreamsRemoval() {}

  /**
   * Removes it; may be repeated, and done by several replayers at once.
   *
   * @param application what all of its topics begin with, before a dot or a hyphen
   * @param groups its consumer groups
   * @param namespaces those that it has filled
   */
  public static void remove(
      ReplayerContext context,
      String application,
      List<String> groups,
      Collection<String> namespaces) {
    for (String namespace : namespaces) {
      try {
        context.client().admin().deleteNamespace(namespace);
      } catch (NamespaceNotFoundException e) {
        // Another replayer was first, or it was never made.
      }
    }
    try (Admin admin = Admin.create(context.kafka().with(Map.of("client.id", "byssus-removal")))) {
      new StreamsTopics(admin).remove(application, groups);
      delete(StreamsSettings.state(context).resolve(application));
    } catch (ExecutionException e) {
      throw new IllegalStateException("Kafka: " + e.getCause().getMessage(), e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    } catch (IOException e) {
      throw new UncheckedIOException("its state stays on this disk: " + e, e);
    }
  }

  private static void delete(Path state) throws IOException {
    if (!Files.exists(state)) {
      return;
    }
    List<Path> all;
    try (Stream<Path> files = Files.walk(state)) {
      all = files.sorted(Comparator.reverseOrder()).toList();
    }
    for (Path file : all) {
      Files.deleteIfExists(file);
    }
  }
}
