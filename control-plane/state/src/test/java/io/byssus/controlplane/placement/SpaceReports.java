package io.byssus.controlplane.placement;

import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.ReplicaReport;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/** Reports that a test fills in. By default, servers have unlimited space and no replicas. */
final class SpaceReports implements NodeReports {
  final Map<String, Long> writable = new HashMap<>();
  final Map<Integer, Long> sizes = new HashMap<>();
  final Map<String, ReplicaReport> replicas = new HashMap<>();
  final Set<String> silent = new HashSet<>();

  @Override
  public Optional<Long> mapRevision(Node node) {
    return silent.contains(node.getNodeId()) ? Optional.empty() : Optional.of(1L);
  }

  @Override
  public Optional<ReplicaReport> replica(Node node, int shard) {
    return Optional.ofNullable(replicas.get(node.getNodeId() + "/" + shard));
  }

  @Override
  public boolean keepsWholeCopy(Node node, int shard) {
    return false;
  }

  @Override
  public OptionalLong writableBytes(Node node) {
    return silent.contains(node.getNodeId())
        ? OptionalLong.empty()
        : OptionalLong.of(writable.getOrDefault(node.getNodeId(), Long.MAX_VALUE));
  }

  @Override
  public long shardBytes(int shard) {
    return sizes.getOrDefault(shard, 0L);
  }
}
