package io.byssus.controlplane.placement;

import io.byssus.clustermap.ClusterImage;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.ShardAssignment;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * What each server holds while a plan is made, and which one is best for the next replica. Only
 * servers that are up and are not being emptied are candidates.
 */
final class ServerLoads {
  /** So many replicas a server builds at a time, other than at the first placement. */
  static final int MOST_BUILDS = 4;

  private final Map<String, Server> candidates = new TreeMap<>();
  private final Map<String, Server> all = new HashMap<>();
  private final Map<String, Zone> zones = new HashMap<>();
  private final Supplier<Stream<String>> building;
  private boolean buildsCounted;

  private ServerLoads(Supplier<Stream<String>> building) {
    this.building = building;
  }

  /** The candidates of a zone, and what they hold together. */
  private static final class Zone {
    private int servers;
    private int replicas;

    /** Replicas per server, in millionths. */
    long average() {
      return servers == 0 ? 0 : replicas * 1_000_000L / servers;
    }
  }

  private static final class Server {
    private final String id;
    private final boolean candidate;
    private final String zone;
    private final String rack;
    private final long hash;
    private int replicas;
    private int builds;

    Server(Node node) {
      id = node.getNodeId();
      candidate = node.getUp() && !node.getDraining();
      zone = node.getLabelsOrDefault("zone", "");
      // Racks of the same name in two zones are two racks.
      rack = zone + "/" + node.getLabelsOrDefault("rack", "");
      hash = mix(id.hashCode());
    }
  }

  /**
   * What servers hold by a map.
   *
   * @param building names a server for each of its replicas that is not ready; asked when somebody
   *     wants to know, as it takes a look at every replica
   */
  static ServerLoads of(ClusterImage image, Supplier<Stream<String>> building) {
    ServerLoads loads = new ServerLoads(building);
    for (Node node : image.nodes()) {
      if (node.getRole() == NodeRole.SERVER) {
        Server server = new Server(node);
        loads.all.put(server.id, server);
        if (server.candidate) {
          loads.candidates.put(server.id, server);
          loads.zones.computeIfAbsent(server.zone, name -> new Zone()).servers++;
        }
      }
    }
    for (ShardAssignment shard : image.shards()) {
      shard.getReplicasList().forEach(loads::holds);
    }
    return loads;
  }

  /** How many servers can be given replicas. */
  int servers() {
    return candidates.size();
  }

  /**
   * The server for one more replica of a shard, of those that build fewer than {@link
   * #MOST_BUILDS}; see {@link #best}.
   *
   * @param excluded servers that must not be chosen
   */
  Optional<String> next(int shard, Collection<String> holders, Predicate<String> excluded) {
    return best(shard, holders, server -> isBusy(server.id) || excluded.test(server.id));
  }

  /** The server for one more replica of a shard that is placed for the first time. */
  Optional<String> first(int shard, Collection<String> holders, Predicate<String> excluded) {
    return best(shard, holders, server -> excluded.test(server.id));
  }

  /**
   * The server for one more replica of a shard: in a zone, then in a rack, that holds the fewest of
   * the shard's replicas; among those in the zone that is least loaded as a whole, and there the
   * server with the fewest replicas. (By servers alone, zones would drift apart: the least loaded
   * servers may all stand in one zone, which takes but one replica of each shard.) Equal ones are
   * told apart by shard, so that the shards of one server are spread over many others.
   */
  private Optional<String> best(int shard, Collection<String> holders, Predicate<Server> excluded) {
    Server best = null;
    long[] bestRank = null;
    for (Server server : candidates.values()) {
      if (holders.contains(server.id) || excluded.test(server)) {
        continue;
      }
      long[] rank = rank(server, shard, holders);
      if (best == null || Arrays.compare(rank, bestRank) < 0) {
        best = server;
        bestRank = rank;
      }
    }
    return Optional.ofNullable(best).map(server -> server.id);
  }

  private long[] rank(Server server, int shard, Collection<String> holders) {
    int sameZone = 0;
    int sameRack = 0;
    for (String holder : holders) {
      Server other = all.get(holder);
      sameZone += other != null && other.zone.equals(server.zone) ? 1 : 0;
      sameRack += other != null && other.rack.equals(server.rack) ? 1 : 0;
    }
    return new long[] {
      sameZone,
      sameRack,
      zones.get(server.zone).average(),
      server.replicas,
      mix(server.hash + shard)
    };
  }

  /** A server holds one more replica. */
  void holds(String id) {
    Server server = all.get(id);
    if (server != null) {
      server.replicas++;
      if (server.candidate) {
        zones.get(server.zone).replicas++;
      }
    }
  }

  /** A server begins to build a replica. */
  void builds(String id) {
    holds(id);
    countBuilds();
    Optional.ofNullable(all.get(id)).ifPresent(server -> server.builds++);
  }

  /** Whether a server builds as many replicas as it may. */
  boolean isBusy(String id) {
    countBuilds();
    return Optional.ofNullable(all.get(id)).map(s -> s.builds >= MOST_BUILDS).orElse(true);
  }

  private void countBuilds() {
    if (!buildsCounted) {
      buildsCounted = true;
      building
          .get()
          .forEach(id -> Optional.ofNullable(all.get(id)).ifPresent(server -> server.builds++));
    }
  }

  /** Spreads the bits of a number (the finaliser of SplitMix64). */
  private static long mix(long number) {
    long z = number + 0x9E3779B97F4A7C15L;
    z = (z ^ (z >>> 30)) * 0xBF58476D1CE4E5B9L;
    z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
    return z ^ (z >>> 31);
  }
}
