package io.byssus.client.internal.loads;

import com.google.protobuf.ByteString;
import io.byssus.client.LoadOptions;
import io.byssus.client.PartUploader;
import io.byssus.client.UploadTarget;
import io.byssus.client.UploadedPart;
import io.byssus.proto.admin.v1.CommitFileLoadRequest;
import io.byssus.proto.admin.v1.CommitFileLoadResponse;
import io.byssus.proto.admin.v1.ShardParts;
import io.byssus.proto.admin.v1.StartFileLoadRequest;
import io.byssus.proto.admin.v1.StartFileLoadResponse;
import io.byssus.proto.log.v1.ConflictRule;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.DoubleSupplier;

/** The state that a {@code NamespaceLoad} has only if it loads from files. */
public final class FileLoad {
  private final UploadTarget target;
  private final LoadOptions options;
  private final BiFunction<UploadTarget, Set<ByteString>, PartUploader> uploaders;
  private volatile DoubleSupplier inputFraction = () -> 0;
  private final LoadCalls calls;
  private final Set<ByteString> stored;
  private final List<UploadedPart> added = new ArrayList<>();
  private volatile PartUploader uploader;
  private volatile boolean committed;

  /**
   * The function {@code uploaders} creates an uploader that skips the parts with the given hashes.
   */
  public FileLoad(
      LoadCalls calls,
      String namespace,
      StartFileLoadResponse started,
      LoadOptions options,
      BiFunction<UploadTarget, Set<ByteString>, PartUploader> uploaders) {
    this.uploaders = uploaders;
    this.calls = calls;
    this.options = options;
    this.stored = Set.copyOf(started.getStoredPartsList());
    this.target =
        new UploadTarget(
            namespace,
            started.getStaging().getNamespaceId(),
            started.getShardCount(),
            started.getStaging().getSpec().getConflictRule() == ConflictRule.VERSION);
  }

  public UploadTarget target() {
    return target;
  }

  public LoadOptions options() {
    return options;
  }

  public void trackInput(DoubleSupplier fraction) {
    inputFraction = fraction;
  }

  public PartUploader uploader() {
    requireOpen();
    if (uploader == null) {
      uploader = uploaders.apply(target, stored);
    }
    return uploader;
  }

  public void add(List<UploadedPart> parts) {
    requireOpen();
    added.addAll(parts);
  }

  private void requireOpen() {
    if (committed) {
      throw new IllegalStateException("the load has been committed");
    }
  }

  public boolean isUploading() {
    return !committed;
  }

  /** Reading a record and uploading it count as half of its work each. */
  public StartFileLoadRequest renewal() {
    double read = Math.max(0, Math.min(1, inputFraction.getAsDouble()));
    return StartFileLoadRequest.newBuilder()
        .setNamespace(target.namespace())
        .setStagingId(target.stagingId())
        .setUploadedFraction(uploader == null ? read : read * (1 + uploader.uploadedFraction()) / 2)
        .build();
  }

  /** Uploads the spooled records, and returns the parts of this process. */
  public List<UploadedPart> flush() {
    return uploader == null ? List.of() : uploader.finish();
  }

  /** Commits the list of parts unless an earlier call has, and waits for a few seconds. */
  public CommitFileLoadResponse commit(boolean discardWrites) {
    CommitFileLoadRequest.Builder request =
        CommitFileLoadRequest.newBuilder()
            .setNamespace(target.namespace())
            .setStagingId(target.stagingId())
            .setWaitOnly(committed)
            .setDiscardWrites(discardWrites);
    if (!committed) {
      List<UploadedPart> parts = new ArrayList<>(added);
      parts.addAll(flush());
      Map<Integer, ShardParts.Builder> shards = new TreeMap<>();
      for (UploadedPart part : parts) {
        shards
            .computeIfAbsent(part.shard(), shard -> ShardParts.newBuilder().setShard(shard))
            .addSha256(ByteString.fromHex(part.sha256()));
      }
      shards.values().forEach(request::addShards);
    }
    CommitFileLoadResponse response = calls.commit(request.build());
    committed = true;
    close();
    return response;
  }

  public void close() {
    if (uploader != null) {
      uploader.close();
    }
  }
}
