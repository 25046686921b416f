package io.byssus.controlplane.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.internal.v1.Node;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ReplacedDispatchersTest {
  private final LiveState live = LiveState.ready(1, 1, 1);

  @Test
  void aDownDispatcherIsReplacedOnlyByARunningDispatcherAtItsAddress() {
    start("old", NodeRole.DISPATCHER, "service:7400");
    start("elsewhere", NodeRole.DISPATCHER, "other:7400");
    start("server", NodeRole.SERVER, "service:7400");
    markDown("old");
    assertEquals(List.of(), replaced());

    start("new", NodeRole.DISPATCHER, "service:7400");
    markDown("server");
    markDown("elsewhere");
    assertEquals(List.of("old"), replaced());
    long downSince = live.image().node("old").orElseThrow().getSinceMs();
    assertEquals(List.of(), ReplacedDispatchers.in(live.image(), downSince));

    markDown("new");
    assertEquals(List.of(), replaced());
  }

  private void start(String id, NodeRole role, String address) {
    Node.Builder node = Commands.server(id, "i-" + id, Map.of()).toBuilder();
    live.granted(Commands.register(node.setRole(role).setAddress(address).build(), "", 1));
  }

  private void markDown(String id) {
    live.granted(Commands.change(id, false, 2));
  }

  private List<String> replaced() {
    return ReplacedDispatchers.in(live.image(), Long.MAX_VALUE).stream()
        .map(Node::getNodeId)
        .toList();
  }
}
