package io.byssus.controlplane.placement;

import io.byssus.clustermap.ClusterImage;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.ShardAssignment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntToDoubleFunction;

/**
 * Which replicas would stand better on another server, the most urgent first. Pure.
 *
 * <p>Of the most loaded server that has one, the move is taken that leaves the higher of its two
 * servers lowest. It compares the two servers of a move, never one server with the average: where
 * zones are uneven, or one shard is hotter than a server's fair share, some servers stay above the
 * average whatever one does, and replicas would move for ever.
 */
public final class Rebalancer {
  /** So many shards move at a time. */
  static final int MOST_MOVES = 16;

  /** Nothing moves by itself unless two servers are apart by this part of the average. */
  static final double START = 0.20;

  /** Once begun, or asked for, it goes on until they are nearer than this. */
  static final double STOP = 0.10;

  /** A replica counts this part of the average one on top of its load: idle ones are spread too. */
  private static final double LEAST_PART = 0.25;

  /** But at least this, in calls a second: noise in an idle cluster moves nothing. */
  private static final double LEAST_LOAD = 10;

  /** Less than any real gain: rounding must not send a replica back and forth. */
  private static final double LEAST_GAIN = 1e-6;

  private final List<Node> servers;
  private final Map<String, Integer> numbers = new HashMap<>();
  private final double[] used;
  private final List<Replicas> movable = new ArrayList<>();
  private final int underWay;
  private final GivenUpBuilds givenUp;
  private final ServerSpace space;

  /** A replica goes from one server to another. */
  public record Move(int shard, String from, String to) {}

  /** A shard that is not on its way already: what one replica weighs, and the servers. */
  private record Replicas(int shard, double weight, int[] servers) {
    boolean standOn(int server) {
      return Arrays.stream(servers).anyMatch(s -> s == server);
    }
  }

  private record Step(Replicas replicas, int from, int to) {}

  private Rebalancer(
      ClusterImage image, IntToDoubleFunction load, GivenUpBuilds givenUp, NodeReports reports) {
    this.givenUp = givenUp;
    this.space = new ServerSpace(image, reports);
    servers =
        image.nodes().stream()
            .filter(node -> node.getRole() == NodeRole.SERVER)
            .filter(node -> node.getUp() && !node.getDraining())
            .toList();
    servers.forEach(server -> numbers.put(server.getNodeId(), numbers.size()));
    used = new double[servers.size()];
    double average =
        image.shards().stream()
            .mapToDouble(shard -> load.applyAsDouble(shard.getShard()))
            .average()
            .orElse(0);
    double least = Math.max(LEAST_LOAD, LEAST_PART * average);
    int moving = 0;
    for (ShardAssignment shard : image.shards()) {
      double weight = load.applyAsDouble(shard.getShard()) + least;
      // A move that is under way counts as done.
      int[] staying =
          shard.getReplicasList().stream()
              .filter(id -> !shard.getLeavingList().contains(id))
              .mapToInt(id -> numbers.getOrDefault(id, -1))
              .filter(server -> server >= 0)
              .toArray();
      Arrays.stream(staying).forEach(server -> used[server] += weight);
      if (shard.getLeavingCount() > 0) {
        moving++;
      } else if (staying.length == image.replicasWanted()) {
        movable.add(new Replicas(shard.getShard(), weight, staying));
      }
    }
    underWay = moving;
  }

  /**
   * The moves to begin now, while others may be under way.
   *
   * @param load how much one replica of a shard has to do, in calls a second
   * @param givenUp where a replica would go and come back for ever
   * @param asked whether somebody asked for it; else it begins only where there is much to gain
   */
  static List<Move> next(
      ClusterImage image,
      IntToDoubleFunction load,
      GivenUpBuilds givenUp,
      NodeReports reports,
      boolean asked) {
    Rebalancer rebalancer = new Rebalancer(image, load, givenUp, reports);
    return rebalancer.moves(asked || rebalancer.underWay > 0, MOST_MOVES - rebalancer.underWay);
  }

  /** All moves that it takes until nothing is left to be gained, at most so many. */
  public static List<Move> plan(
      ClusterImage image,
      IntToDoubleFunction load,
      GivenUpBuilds givenUp,
      NodeReports reports,
      int atMost) {
    return new Rebalancer(image, load, givenUp, reports).moves(true, atMost);
  }

  private List<Move> moves(boolean begun, int atMost) {
    List<Move> moves = new ArrayList<>();
    double average = Arrays.stream(used).average().orElse(0);
    while (moves.size() < atMost) {
      Optional<Step> best = best((begun || !moves.isEmpty() ? STOP : START) * average);
      if (best.isEmpty()) {
        return moves;
      }
      Step step = best.get();
      used[step.from] -= step.replicas.weight;
      used[step.to] += step.replicas.weight;
      space.take(step.replicas.shard, id(step.to));
      movable.remove(step.replicas);
      moves.add(new Move(step.replicas.shard, id(step.from), id(step.to)));
    }
    return moves;
  }

  private String id(int server) {
    return servers.get(server).getNodeId();
  }

  private Optional<Step> best(double apart) {
    double least = Arrays.stream(used).min().orElse(0);
    List<Integer> mostUsedFirst = new ArrayList<>(numbers.values());
    mostUsedFirst.sort(Comparator.comparingDouble((Integer s) -> -used[s]).thenComparing(s -> s));
    for (int from : mostUsedFirst) {
      if (used[from] - least < apart) {
        return Optional.empty();
      }
      Optional<Step> best = best(from, apart);
      if (best.isPresent()) {
        return best;
      }
    }
    return Optional.empty();
  }

  private Optional<Step> best(int from, double apart) {
    Step best = null;
    double lowest = used[from] * (1 - LEAST_GAIN);
    for (Replicas replicas : movable) {
      double left = used[from] - replicas.weight;
      if (left >= lowest || !replicas.standOn(from)) {
        continue;
      }
      for (int to = 0; to < used.length; to++) {
        double higher = Math.max(left, used[to] + replicas.weight);
        if (higher < lowest && used[from] - used[to] >= apart && allowed(replicas, from, to)) {
          lowest = higher;
          best = new Step(replicas, from, to);
        }
      }
    }
    return Optional.ofNullable(best);
  }

  /** Never two replicas on a server, never fewer zones, and never fewer racks in as many zones. */
  private boolean allowed(Replicas replicas, int from, int to) {
    if (replicas.standOn(to)
        || givenUp.contains(replicas.shard, id(to))
        || !space.fits(replicas.shard, id(to))) {
      return false;
    }
    int zones = crowd(replicas, from, to, "zone") - crowd(replicas, from, from, "zone");
    return zones < 0
        || zones == 0 && crowd(replicas, from, to, "rack") <= crowd(replicas, from, from, "rack");
  }

  /** How many replicas but one stand in the zone or rack of a server. */
  private int crowd(Replicas replicas, int butFor, int server, String label) {
    int crowd = 0;
    for (int holder : replicas.servers()) {
      crowd += holder != butFor && place(holder, label).equals(place(server, label)) ? 1 : 0;
    }
    return crowd;
  }

  /** Racks of the same name in two zones are two racks. */
  private String place(int server, String label) {
    Node node = servers.get(server);
    String zone = node.getLabelsOrDefault("zone", "");
    return label.equals("zone") ? zone : zone + "/" + node.getLabelsOrDefault("rack", "");
  }
}
