package io.byssus.systemtests.compat;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.client.ByssusClient;
import io.byssus.client.RefusedException;
import io.byssus.client.definitions.DefinitionDescription;
import io.byssus.model.ErrorCode;
import io.byssus.systemtests.TestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Deletes a cluster's definitions, and finds what they have left. */
final class DefinitionRemains {
  /** Matches the names of the families' topics, groups and state folders. */
  private static final Pattern OWNED =
      Pattern.compile("test\\.(changes|sink|signals|views|merge-queue)\\.|^generation ");

  private DefinitionRemains() {}

  /** Deletes the definitions that no other one reads from. */
  static void deleteUnread(ByssusClient client) {
    for (DefinitionDescription definition : client.definitions().list()) {
      try {
        if (definition.current().isPresent()) {
          client.definitions().delete(definition.kind(), definition.name());
        }
      } catch (RefusedException e) {
        assertEquals(ErrorCode.DEFINITION_IN_USE, e.code());
      }
    }
  }

  /** The generations, topics, groups, namespaces and state folders of definitions. */
  static Set<String> find(TestCluster cluster, ByssusClient client) throws Exception {
    Set<String> found = new TreeSet<>(ClusterSnapshot.identities(cluster, client));
    found.removeIf(OWNED.asPredicate().negate());
    client.admin().listNamespaces().stream()
        .map(namespace -> namespace.settings().name())
        .filter(name -> name.startsWith("_"))
        .forEach(found::add);
    // The replayer deletes files meanwhile, which would fail a walk of its folder.
    Path states = cluster.directory().resolve("replayer-1/data/caches/streams");
    try (Stream<Path> folders = Files.list(states)) {
      folders.map(Path::toString).filter(OWNED.asPredicate()).forEach(found::add);
    }
    return found;
  }
}
