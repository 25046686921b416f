package io.byssus.controlplane.namespaces;

import com.google.protobuf.ByteString;
import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.Lineage;
import io.byssus.clustermap.Replacements;
import io.byssus.controlplane.leader.LeaderTerm;
import io.byssus.controlplane.leader.Leadership;
import io.byssus.controlplane.state.FileLoadPlanner;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.parts.PartRules;
import io.byssus.proto.admin.v1.CommitFileLoadRequest;
import io.byssus.proto.admin.v1.CommitFileLoadResponse;
import io.byssus.proto.admin.v1.FileLoadServiceGrpc;
import io.byssus.proto.admin.v1.ShardParts;
import io.byssus.proto.admin.v1.StartFileLoadRequest;
import io.byssus.proto.admin.v1.StartFileLoadResponse;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.LoadManifest;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.internal.v1.ReplaceCommand.Step;
import io.byssus.proto.internal.v1.Replacement;
import io.byssus.runtime.Rpcs;
import io.byssus.snapshots.LoadStore;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The leader's side of a load from files. As in {@link ReplaceService}, the seal and the switch
 * happen only while the loader repeats its commit.
 */
public final class FileLoadService implements BindableService {
  /** A build can take hours, and each poll reads the reports of all replicas. */
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private final Leadership leadership;
  private final ReplaceService replace;

  /** A service that shares the steps of a load through the log. */
  public FileLoadService(Leadership leadership, ReplaceService replace) {
    this.leadership = leadership;
    this.replace = replace;
  }

  @Override
  public ServerServiceDefinition bindService() {
    return Rpcs.of(FileLoadServiceGrpc.getServiceDescriptor())
        .unary(FileLoadServiceGrpc.getStartFileLoadMethod(), this::start)
        .bidiStream(
            FileLoadServiceGrpc.getUploadPartMethod(),
            caller -> {
              throw new ByssusException(ErrorCode.NOT_SUPPORTED, "upload parts to a dispatcher");
            })
        .unary(FileLoadServiceGrpc.getCommitFileLoadMethod(), this::commit)
        .build();
  }

  private FileLoadTask task() {
    return leadership.term().task(FileLoadTask.class);
  }

  private StartFileLoadResponse start(StartFileLoadRequest request) {
    task().requireStore();
    if (Lineage.of(leadership.require().image()).fenced()) {
      throw new ByssusException(
          ErrorCode.NO_STORE,
          "the cluster is fenced, so its store belongs to another cluster; load through the log");
    }
    NamespaceEntry staging =
        request.getStagingId() == 0
            ? replace.start(Step.START_FILES, request.getNamespace())
            : renew(request);
    ClusterImage image = leadership.require().image();
    StartFileLoadResponse.Builder response =
        StartFileLoadResponse.newBuilder()
            .setStaging(NamespaceAdmin.described(staging))
            .setKeepMs(replace.keepMillis())
            .setShardCount(image.cluster().orElseThrow().getShardCount())
            .setOperation(staging.getReplacement().getFiles().getOperation());
    task().progress(image, staging).ifPresent(response::setWork);
    if (request.getListParts()) {
      list(task().objects(image, staging)).keySet().stream()
          .filter(name -> name.matches("[0-9]+/[0-9a-f]{64}"))
          .limit(PartRules.MAX_PARTS)
          .map(name -> HexFormat.of().parseHex(name, name.indexOf('/') + 1, name.length()))
          .forEach(hash -> response.addStoredParts(ByteString.copyFrom(hash)));
    }
    return response.build();
  }

  private NamespaceEntry renew(StartFileLoadRequest request) {
    double fraction = request.getUploadedFraction();
    if (!(fraction >= 0 && fraction <= 1)) {
      throw ByssusException.invalid("uploaded_fraction", "must be 0 to 1, got " + fraction);
    }
    int id = request.getStagingId();
    NamespaceEntry staging =
        replace.submit(Step.RENEW, request.getNamespace(), id).namespace(id).orElseThrow();
    if (!Replacements.isFromFiles(staging)) {
      throw ByssusException.invalid(
          "staging_id", "names a load through the log; continue it with RenewLoad");
    }
    if (fraction > 0) {
      task().progressOf(staging).uploaded(fraction, leadership.term().nanos());
    }
    return staging;
  }

  private CommitFileLoadResponse commit(CommitFileLoadRequest request) {
    String name = request.getNamespace();
    int id = request.getStagingId();
    if (!request.getWaitOnly()) {
      commitParts(request);
    }
    Optional<String> obstacle =
        ReplaceService.await(POLL_INTERVAL, () -> advance(name, id, request.getDiscardWrites()));
    CommitFileLoadResponse.Builder response =
        CommitFileLoadResponse.newBuilder().setProgress(replace.progress(name, obstacle));
    ClusterImage image = leadership.require().image();
    image
        .namespace(id)
        .flatMap(entry -> task().progress(image, entry))
        .ifPresent(response::setWork);
    return response.build();
  }

  private void commitParts(CommitFileLoadRequest request) {
    LeaderTerm term = leadership.term();
    ControlCommand.Builder command =
        replace.command(Step.LIST_FILES, request.getNamespace(), request.getStagingId());
    ClusterImage image = term.state().image();
    Optional<NamespaceEntry> staging = image.namespace(request.getStagingId());
    // The store is touched only for an open load of the name whose permission was checked.
    staging.ifPresent(
        entry ->
            command
                .getReplaceBuilder()
                .setManifestSha256(entry.getReplacement().getFiles().getManifestSha256()));
    term.requireAccepted(command);
    LoadStore objects = task().objects(image, staging.orElseThrow());
    LoadManifest manifest = manifest(request, image, list(objects));
    try {
      command.getReplaceBuilder().setManifestSha256(objects.putManifest(manifest));
    } catch (IOException e) {
      throw new ByssusException(ErrorCode.STORE_UNAVAILABLE, e.getMessage(), e);
    }
    term.submit(command);
  }

  private static LoadManifest manifest(
      CommitFileLoadRequest request, ClusterImage image, Map<String, Long> stored) {
    int shardCount = image.cluster().orElseThrow().getShardCount();
    List<ShardParts> shards =
        request.getShardsList().stream()
            .sorted(Comparator.comparingInt(ShardParts::getShard))
            .toList();
    long parts = shards.stream().mapToLong(ShardParts::getSha256Count).sum();
    if (parts > PartRules.MAX_PARTS) {
      throw ByssusException.invalid(
          "shards", "list %d parts; the limit is %d".formatted(parts, PartRules.MAX_PARTS));
    }
    LoadManifest.Builder manifest =
        LoadManifest.newBuilder().setNamespaceId(request.getStagingId()).setShardCount(shardCount);
    for (ShardParts shard : shards) {
      for (ByteString sha256 : shard.getSha256List()) {
        if (sha256.size() != PartRules.HASH_BYTES) {
          throw ByssusException.invalid(
              "shards.sha256",
              "must be %d bytes, got %d".formatted(PartRules.HASH_BYTES, sha256.size()));
        }
        String name = LoadStore.partName(shard.getShard(), sha256);
        long size = stored.getOrDefault(name, 0L);
        if (size <= 0) {
          throw ByssusException.invalid(
              "shards",
              ("list the part %s, which is missing from the store; upload it again, and check that"
                      + " the servers and the control plane use the same store")
                  .formatted(name));
        }
        manifest.addPartsBuilder().setShard(shard.getShard()).setSha256(sha256).setSize(size);
      }
    }
    return manifest.build();
  }

  /** Takes the steps that are possible now, and returns what the next one waits for. */
  private Optional<String> advance(String name, int id, boolean discardWrites) {
    LeaderTerm term = leadership.term();
    term.requireAccepted(replace.command(Step.SEAL_FILES, name, id));
    ClusterImage image = term.state().image();
    NamespaceEntry staging = image.namespace(id).orElseThrow();
    if (staging.getReplacement().getRole() == Replacement.Role.LOADING) {
      if (!discardWrites) {
        // Without waiting for the build, which can take hours.
        replace.requireNoWrites(staging);
      }
      FileLoadPlanner planner = task().planner(image, staging);
      Optional<String> obstacle = planner.obstacle();
      // After a failure, the seal is rejected with its reason.
      if (!task().failIfDue(staging, planner) && obstacle.isPresent()) {
        return obstacle;
      }
    }
    return replace.commit(Step.SEAL_FILES, name, id, discardWrites);
  }

  private static Map<String, Long> list(LoadStore objects) {
    try {
      return objects.list();
    } catch (IOException e) {
      throw new ByssusException(ErrorCode.STORE_UNAVAILABLE, e.getMessage(), e);
    }
  }
}
