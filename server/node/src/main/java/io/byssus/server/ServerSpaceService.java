package io.byssus.server;

import com.google.common.collect.Sets;
import io.byssus.clustermap.ClusterImage;
import io.byssus.model.ByssusException;
import io.byssus.model.ByteCount;
import io.byssus.proto.admin.v1.ServerSpace;
import io.byssus.proto.internal.v1.CompactReplicasRequest;
import io.byssus.proto.internal.v1.CompactReplicasResponse;
import io.byssus.proto.internal.v1.MeasureSpaceResponse;
import io.byssus.proto.internal.v1.ServerSpaceServiceGrpc;
import io.byssus.runtime.DiskMeter;
import io.byssus.runtime.Rpcs;
import io.byssus.storage.NodeStorage;
import io.byssus.storage.Shard;
import io.byssus.storage.ShardCopy;
import io.byssus.storage.ShardSpace;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Reports what uses this server's disk, and starts compactions. Both work on halted replicas. */
final class ServerSpaceService implements BindableService {
  private static final int MAX_PROBLEMS = 10;

  private static final String REMOVAL_WAITS =
      "the removal of purged records waits for %s of free space, to rewrite the records that share"
          + " their files; delete other files or enlarge the disk";

  private final Path data;
  private final Supplier<ClusterImage> map;
  private final ReplicaHost host;
  private final NodeStorage storage;
  private final SpaceLoop compactions;

  ServerSpaceService(
      Path data,
      Supplier<ClusterImage> map,
      ReplicaHost host,
      NodeStorage storage,
      SpaceLoop compactions) {
    this.data = data;
    this.map = map;
    this.host = host;
    this.storage = storage;
    this.compactions = compactions;
  }

  @Override
  public ServerServiceDefinition bindService() {
    return Rpcs.of(ServerSpaceServiceGrpc.getServiceDescriptor())
        .unary(ServerSpaceServiceGrpc.getMeasureSpaceMethod(), request -> measure())
        .unary(ServerSpaceServiceGrpc.getCompactReplicasMethod(), this::compact)
        .build();
  }

  private CompactReplicasResponse compact(CompactReplicasRequest request) {
    compactions.compact(request.getNamespaceId());
    return CompactReplicasResponse.getDefaultInstance();
  }

  MeasureSpaceResponse measure() {
    ClusterImage image = map.get();
    ServerSpace.Builder server =
        ServerSpace.newBuilder().setPendingCompactions(compactions.pending());
    server.setCompactionRequested(compactions.wasRequested());
    server.setFreeBytes(
        new DiskMeter(data.resolve("shards"), System::nanoTime).measure().getFreeBytes());
    compactions.failures().stream().limit(MAX_PROBLEMS).forEach(server::addFailedCompactions);
    Map<Integer, Long> bytes = new HashMap<>();
    Set<Integer> doomed = Set.copyOf(image.namespacesToDrop());
    List<String> obstacles = new ArrayList<>();
    for (Replica replica : host.replicas()) {
      Path directory = data.resolve("shards").resolve(Integer.toString(replica.shard()));
      long files = size(directory.toFile());
      server.setReplicaBytes(server.getReplicaBytes() + files);
      try {
        Map<Integer, Long> held = new HashMap<>(bytes(replica, directory, image, doomed));
        held.entrySet()
            .removeIf(
                each ->
                    each.getValue()
                        <= (doomed.contains(each.getKey()) ? ShardSpace.ESTIMATE_ERROR_BYTES : 0));
        held.forEach((id, size) -> bytes.merge(id, size, Long::sum));
        long purged = doomed.stream().mapToLong(id -> held.getOrDefault(id, 0L)).sum();
        obstacle(replica, purged, server.getFreeBytes(), files)
            .ifPresent(why -> obstacles.add("shard " + replica.shard() + ": " + why));
      } catch (IOException | ByssusException e) {
        server.setProblem("shard " + replica.shard() + " was not measured: " + e.getMessage());
      }
    }
    obstacles.stream().limit(MAX_PROBLEMS).forEach(server::addObstacles);
    server.setReserveBytes(host.rescues.reserve().bytes());
    long known = server.getReplicaBytes() + server.getReserveBytes();
    server.setOtherBytes(Math.max(0, size(data.toFile()) - known));
    return MeasureSpaceResponse.newBuilder().setServer(server).putAllNamespaceBytes(bytes).build();
  }

  /** Why a replica does not free space now. */
  private Optional<String> obstacle(
      Replica replica, long purgedBytes, long freeBytes, long fileBytes) {
    Optional<ShardSpace> space = replica.shardIfOpen().map(Shard::space);
    if (space.filter(ShardSpace::waitsForReader).isPresent()) {
      return Optional.of(
          "freeing space waits for an export or a comparison that began earlier; let it finish, or"
              + " cancel it");
    }
    boolean stopped =
        StorageRetries.hasFailed(replica)
            ? !Rescues.isPlaceholder(replica)
            : space.filter(open -> open.unremovedBytes() > 0).isPresent();
    long needed = compactions.neededBytes(replica.shard(), fileBytes - purgedBytes);
    return stopped && purgedBytes > 0 && freeBytes < needed
        ? Optional.of(REMOVAL_WAITS.formatted(ByteCount.show(needed)))
        : compactions.obstacle(replica);
  }

  private Map<Integer, Long> bytes(
      Replica replica, Path directory, ClusterImage image, Set<Integer> doomed) throws IOException {
    Optional<Shard> open = replica.shardIfOpen();
    if (open.isPresent()) {
      return open.get().space().bytes(Sets.union(open.get().namespaces(), doomed));
    }
    Set<Integer> all =
        image.namespaces().stream()
            .map(entry -> entry.getRules().getNamespaceId())
            .collect(Collectors.toSet());
    return ShardCopy.exists(directory) ? ShardSpace.bytes(directory, storage, all) : Map.of();
  }

  /** Unlike {@link Files#walk}, this tolerates files that a compaction deletes meanwhile. */
  static long size(File file) {
    File[] children = Files.isSymbolicLink(file.toPath()) ? null : file.listFiles();
    return children == null
        ? file.length()
        : Arrays.stream(children).mapToLong(ServerSpaceService::size).sum();
  }
}
