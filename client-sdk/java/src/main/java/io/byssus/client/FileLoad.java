package io.byssus.client;

import com.google.protobuf.ByteString;
import io.byssus.client.internal.loads.LoadCalls;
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
import java.util.function.DoubleSupplier;

/** The state that a {@link NamespaceLoad} has only if it loads from files. */
final class FileLoad {
  final UploadTarget target;
  final LoadOptions options;
  volatile DoubleSupplier inputFraction = () -> 0;

  private final LoadCalls calls;
  private final Set<ByteString> stored;
  private final List<UploadedPart> added = new ArrayList<>();
  private volatile PartUploader uploader;
  private volatile boolean committed;

  FileLoad(LoadCalls calls, String namespace, StartFileLoadResponse started, LoadOptions options) {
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

  PartUploader uploader() {
    requireOpen();
    if (uploader == null) {
      uploader = new PartUploader(calls, target, options.spoolDirectory(), stored);
    }
    return uploader;
  }

  void add(List<UploadedPart> parts) {
    requireOpen();
    added.addAll(parts);
  }

  private void requireOpen() {
    if (committed) {
      throw new IllegalStateException("the load has been committed");
    }
  }

  boolean isUploading() {
    return !committed;
  }

  /** Reading a record and uploading it count as half of its work each. */
  StartFileLoadRequest renewal() {
    double read = Math.max(0, Math.min(1, inputFraction.getAsDouble()));
    return StartFileLoadRequest.newBuilder()
        .setNamespace(target.namespace())
        .setStagingId(target.stagingId())
        .setUploadedFraction(uploader == null ? read : read * (1 + uploader.uploadedFraction()) / 2)
        .build();
  }

  /** Uploads the spooled records, and returns the parts of this process. */
  List<UploadedPart> flush() {
    return uploader == null ? List.of() : uploader.finish();
  }

  /** Commits the list of parts unless an earlier call has, and waits for a few seconds. */
  CommitFileLoadResponse commit() {
    CommitFileLoadRequest.Builder request =
        CommitFileLoadRequest.newBuilder()
            .setNamespace(target.namespace())
            .setStagingId(target.stagingId())
            .setWaitOnly(committed);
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

  void close() {
    if (uploader != null) {
      uploader.close();
    }
  }
}
