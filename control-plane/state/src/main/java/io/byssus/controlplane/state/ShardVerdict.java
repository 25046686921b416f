package io.byssus.controlplane.state;

import io.byssus.model.Position;
import io.byssus.proto.admin.v1.ShardMismatch;
import io.byssus.proto.internal.v1.DigestReport;
import io.byssus.proto.internal.v1.ShardAssignment;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The result of comparing one shard's replicas. Pure.
 *
 * @param mismatch the difference, if one was found
 * @param difference describes it; empty if none was found
 * @param skipped why each replica that was not compared has no digest
 * @param compared the number of replicas whose digests were compared
 */
public record ShardVerdict(
    Optional<ShardMismatch> mismatch, String difference, List<String> skipped, int compared) {
  /** Copies the list. */
  public ShardVerdict {
    skipped = List.copyOf(skipped);
  }

  /**
   * Judges the reports. A replica is identified as wrong only by more than half of all listed
   * replicas, at least one of which serves: a replica that was not compared could tie the vote.
   *
   * @param reports the final report of every replica that the shard had when the comparison began
   */
  public static ShardVerdict of(ShardAssignment shard, Map<String, DigestReport> reports) {
    Map<Long, List<String>> byDigest = new LinkedHashMap<>();
    List<String> corrupt = new ArrayList<>();
    List<String> skipped = new ArrayList<>();
    List<String> findings = new ArrayList<>();
    long position = Position.NONE;
    for (Map.Entry<String, DigestReport> entry : new TreeMap<>(reports).entrySet()) {
      String server = entry.getKey();
      DigestReport report = entry.getValue();
      if (report.hasCorruption()) {
        corrupt.add(server);
        findings.add("%s has a corrupt file (%s)".formatted(server, report.getCorruption()));
      } else if (!report.hasDigest()) {
        skipped.add(server + " " + report.getError());
      } else if (position != Position.NONE && position != report.getPosition()) {
        skipped.add(server + " computed its digest at another position");
      } else {
        position = report.getPosition();
        byDigest.computeIfAbsent(report.getDigest(), digest -> new ArrayList<>()).add(server);
      }
    }
    List<String> compared = byDigest.values().stream().flatMap(List::stream).sorted().toList();
    Optional<List<String>> majority =
        byDigest.values().stream()
            .filter(group -> byDigest.size() == 1 || isMajority(shard, group, reports.size()))
            .findAny();
    List<String> suspects = new ArrayList<>(compared);
    majority.ifPresent(suspects::removeAll);
    if (!suspects.isEmpty()) {
      findings.add(describe(byDigest.values(), majority, suspects, position));
    }
    ShardMismatch mismatch =
        ShardMismatch.newBuilder()
            .addAllServers(suspects)
            .addAllServers(corrupt)
            .setIdentified(suspects.isEmpty() || majority.isPresent())
            .build();
    return new ShardVerdict(
        Optional.of(mismatch).filter(found -> found.getServersCount() > 0),
        String.join("; ", findings),
        skipped,
        compared.size());
  }

  private static boolean isMajority(ShardAssignment shard, List<String> group, int replicas) {
    return 2 * group.size() > replicas
        && group.stream().anyMatch(shard.getReplicasList()::contains);
  }

  private static String describe(
      Collection<List<String>> groups,
      Optional<List<String>> majority,
      List<String> suspects,
      long position) {
    if (majority.isPresent()) {
      return "%s %s from the majority (%s) at position %s"
          .formatted(
              String.join(", ", suspects),
              suspects.size() == 1 ? "differs" : "differ",
              String.join(", ", majority.get()),
              Position.of(position));
    }
    return "%s differ at position %s; there is no majority, so the digests do not show which is wrong"
        .formatted(
            groups.stream().map(List::toString).collect(Collectors.joining(" and ")),
            Position.of(position));
  }

  /** Whether every replica has a result. */
  public boolean isComplete() {
    return skipped.isEmpty();
  }

  /**
   * What to record of a shard; empty if the record stays as it is. An incomplete comparison neither
   * clears a mismatch nor withdraws an identification.
   */
  public Optional<ShardMismatch> update(ShardAssignment shard) {
    ShardMismatch known = shard.getMismatch();
    ShardMismatch found = mismatch.orElse(ShardMismatch.getDefaultInstance());
    if (!isComplete() && known.getIdentified() && found.getIdentified()) {
      Set<String> servers = new LinkedHashSet<>(known.getServersList());
      servers.addAll(found.getServersList());
      found = found.toBuilder().clearServers().addAllServers(servers).build();
    }
    boolean conclusive = isComplete() || found.getIdentified() || !shard.hasMismatch();
    return Optional.of(found).filter(next -> conclusive && !next.equals(known));
  }
}
