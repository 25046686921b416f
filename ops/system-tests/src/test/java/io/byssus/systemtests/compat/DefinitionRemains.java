package io.byssus.systemtests.compat;

import static io.byssus.systemtests.compat.ClusterSnapshot.assertSameLines;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import com.google.common.collect.Sets;
import io.byssus.client.ByssusClient;
import io.byssus.client.Key;
import io.byssus.client.MergeQueueClient;
import io.byssus.client.RefusedException;
import io.byssus.client.admin.Quota;
import io.byssus.client.definitions.AppliedDefinition;
import io.byssus.client.definitions.DefinitionChange;
import io.byssus.client.definitions.DefinitionDescription;
import io.byssus.client.mergequeue.QueueStatus;
import io.byssus.client.operations.OperationDescription;
import io.byssus.client.operations.OperationState;
import io.byssus.cluster.ClusterProcesses;
import io.byssus.model.ErrorCode;
import io.byssus.model.Formats;
import io.byssus.systemtests.ReleasedBuild;
import io.byssus.systemtests.Retryable;
import io.byssus.systemtests.TestCluster;
import io.byssus.testkit.TestJvm;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Deletes a cluster's definitions, and finds what they have left. */
final class DefinitionRemains {
  /** Matches the names of the families' topics, groups and state folders. */
  private static final Pattern OWNED = Pattern.compile("test\\.(changes|sink|signals|views|merge-queue)\\.|^generation ");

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
