package io.byssus.controlplane.state;

import io.byssus.clustermap.ClusterImage;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.internal.v1.Node;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds dispatchers that are down while another one that is up advertises the same address. The
 * pods of a Kubernetes Deployment never reuse a node id, so each crashed pod would otherwise stay
 * in the cluster map and in {@code byssus status} forever.
 */
public final class ReplacedDispatchers {
  private ReplacedDispatchers() {}

  /**
   * The dispatchers to deregister. One that is still running registers again.
   *
   * @param downBeforeMs spares dispatchers that went down later. They may be cut off but still
   *     serving, and a revocation must report that they have not confirmed it.
   */
  public static List<Node> in(ClusterImage image, long downBeforeMs) {
    List<Node> dispatchers =
        image.nodes().stream().filter(node -> node.getRole() == NodeRole.DISPATCHER).toList();
    Set<String> served =
        dispatchers.stream().filter(Node::getUp).map(Node::getAddress).collect(Collectors.toSet());
    return dispatchers.stream()
        .filter(node -> !node.getUp() && node.getSinceMs() < downBeforeMs)
        .filter(node -> served.contains(node.getAddress()))
        .toList();
  }
}
