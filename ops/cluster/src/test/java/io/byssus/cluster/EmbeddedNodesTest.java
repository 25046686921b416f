package io.byssus.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class EmbeddedNodesTest {
  private static final List<ClusterNode> NODES =
      List.of(node(NodeRole.KAFKA), node(NodeRole.SERVER), node(NodeRole.DISPATCHER));

  private final List<String> owned = new ArrayList<>();

  @Test
  void rolesStartInParallelAndReachTheirOwnerInOrder() throws IOException {
    var lastHasBegun = new CompletableFuture<AutoCloseable>().orTimeout(1, TimeUnit.MINUTES);
    EmbeddedNodes.openAll(
        NODES,
        node -> {
          if (node.role() == NodeRole.DISPATCHER) {
            lastHasBegun.complete(() -> {});
          }
          return lastHasBegun.join();
        },
        (name, started) -> owned.add(name));
    assertEquals(List.of("kafka", "server", "dispatcher"), owned);
  }

  @Test
  void theFirstFailureIsThrownAfterTheOtherNodesHaveAnOwner() {
    EmbeddedNodes.Opener onlyTheServer =
        node -> {
          if (node.role() != NodeRole.SERVER) {
            throw new IOException(node.name());
          }
          return () -> {};
        };
    IOException failure =
        assertThrows(
            IOException.class,
            () -> EmbeddedNodes.openAll(NODES, onlyTheServer, (name, started) -> owned.add(name)));
    assertEquals("kafka", failure.getMessage());
    assertEquals("dispatcher", failure.getSuppressed()[0].getMessage());
    assertEquals(List.of("server"), owned);
  }

  private static ClusterNode node(NodeRole role) {
    return new ClusterNode(role.command(), role, 0, 0, 0, Path.of(role.command()));
  }
}
