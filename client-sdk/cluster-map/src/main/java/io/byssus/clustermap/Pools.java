package io.byssus.clustermap;

import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.internal.v1.Cluster;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.ShardAssignment;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads the pools of servers from the cluster map. A shard has one list of replicas in the serving
 * pool, and a second one while there is a standby pool.
 */
public final class Pools {
  /** The pool of a server without the setting {@code pool}. */
  public static final String DEFAULT = "default";

  /** Describes valid names in error messages. */
  public static final String NAME_RULE =
      "1 to 40 characters of a-z, 0-9 and -, starting with a letter";

  private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9-]{0,39}");

  private Pools() {}

  /** Whether a text can name a pool. */
  public static boolean isName(String text) {
    return NAME.matcher(text).matches();
  }

  /** A server's pool. */
  public static String of(Node server) {
    return server.getPool().isEmpty() ? DEFAULT : server.getPool();
  }

  /** The pool that serves reads. */
  public static String serving(ClusterImage image) {
    return image.cluster().map(Cluster::getServingPool).filter(p -> !p.isEmpty()).orElse(DEFAULT);
  }

  /** The standby pool, if there is one. */
  public static Optional<String> standby(ClusterImage image) {
    return image.cluster().map(Cluster::getStandbyPool).filter(pool -> !pool.isEmpty());
  }

  /** Whether a pool is the standby pool. */
  public static boolean isStandby(ClusterImage image, String pool) {
    return standby(image).filter(pool::equals).isPresent();
  }

  /** The servers of a pool, by id. */
  public static List<Node> servers(ClusterImage image, String pool) {
    return image.nodes().stream()
        .filter(node -> node.getRole() == NodeRole.SERVER && of(node).equals(pool))
        .toList();
  }

  /** The servers that hold a shard in either pool, the serving ones first. */
  public static List<String> holders(ShardAssignment shard) {
    return shard.getStandbyCount() == 0
        ? shard.getReplicasList()
        : Stream.concat(shard.getReplicasList().stream(), shard.getStandbyList().stream()).toList();
  }

  /** Whether a comparison has identified a server's replica as the one that differs. */
  public static boolean isOutvoted(ShardAssignment shard, String server) {
    return shard.getMismatch().getIdentified()
        && shard.getMismatch().getServersList().contains(server);
  }
}
