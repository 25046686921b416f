package io.byssus.client;

import static io.byssus.client.internal.Access.access;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.byssus.client.internal.loads.LoadCalls;
import io.byssus.client.internal.loads.ShardSpool;
import io.byssus.model.parts.PartRules;
import io.byssus.model.parts.PartWriter;
import io.byssus.proto.admin.v1.LoadRecord;
import io.byssus.proto.admin.v1.PartHeader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Uploads records for a load from files. It spools them on disk by shard, and sorts and uploads a
 * shard's records when they fill a part. It needs about 100 MiB of heap for any number of records.
 * Nothing is loaded unless its parts are {@linkplain NamespaceLoad#addParts added} to the load. Not
 * thread-safe.
 */
public final class PartUploader implements AutoCloseable {
  private final LoadCalls calls;
  private final UploadTarget target;
  private final PartRules rules;
  private final Path directory;
  private final Set<ByteString> stored;
  private final ShardSpool spool;
  private final List<UploadedPart> parts = new ArrayList<>();
  private Optional<RuntimeException> failure = Optional.empty();
  private volatile long spooledBytes;
  private volatile long uploadedBytes;

  /**
   * @param stored the hashes of parts that an earlier run has uploaded
   */
  PartUploader(LoadCalls calls, UploadTarget target, Path directory, Set<ByteString> stored) {
    this.calls = calls;
    this.target = target;
    this.rules = new PartRules(target.stagingId(), target.shardCount(), target.versioned());
    this.directory = directory;
    this.stored = stored;
    try {
      this.spool = new ShardSpool(directory, target.shardCount(), PartRules.MAX_PART_BYTES);
    } catch (IOException e) {
      throw spoolFailure(e);
    }
  }

  /**
   * Adds a record, and may block for an upload. Among records with the same key, the namespace's
   * conflict rule decides.
   *
   * @param options the version and the lifetime; a condition is refused
   * @throws InvalidRequestException if the record breaks a limit; the uploader can still be used
   * @throws ByssusClientException if an upload has failed; all later calls fail too
   * @throws UncheckedIOException if the spool directory cannot be written
   */
  public void put(Key key, byte[] value, OperationOptions options) {
    LoadRecord.Builder builder =
        LoadRecord.newBuilder()
            .setPartitionKey(key.partition())
            .setSortKey(key.sort())
            .setValue(UnsafeByteOperations.unsafeWrap(value))
            .setVersion(options.version().orElse(0));
    options.lifetime().ifPresent(lifetime -> builder.setLifetime(lifetime.toProto()));
    LoadRecord record = builder.build();
    Optional<String> problem =
        options.condition().isPresent()
            ? Optional.of("a load from files accepts no condition")
            : rules.problem(record);
    if (problem.isPresent()) {
      throw access().invalid(problem.get(), List.of(), null);
    }
    int shard = rules.shard(record);
    guarded(
        () -> {
          if (!spool.fits(shard, record)) {
            upload(shard);
          }
          spool.add(shard, record);
        });
    spooledBytes = spooledBytes + PartWriter.sizeOf(record);
  }

  /** Uploads the remaining records, and returns all parts so far. Throws as {@link #put} does. */
  public List<UploadedPart> finish() {
    guarded(
        () -> {
          for (int shard = 0; shard < target.shardCount(); shard++) {
            if (!spool.isEmpty(shard)) {
              upload(shard);
            }
          }
        });
    return List.copyOf(parts);
  }

  private void upload(int shard) throws IOException {
    ShardSpool.Part part = spool.encode(shard);
    if (!stored.contains(part.sha256())) {
      PartHeader header =
          PartHeader.newBuilder()
              .setNamespace(target.namespace())
              .setStagingId(target.stagingId())
              .setShard(shard)
              .setSha256(part.sha256())
              .build();
      calls.upload(header, spool, part.storedBytes());
    }
    parts.add(new UploadedPart(shard, HexFormat.of().formatHex(part.sha256().toByteArray())));
    uploadedBytes = uploadedBytes + part.rawBytes();
  }

  /** The share of the spooled records that has been uploaded. May be called on any thread. */
  public double uploadedFraction() {
    return Math.min(1, (double) uploadedBytes / Math.max(1, spooledBytes));
  }

  private interface Step {
    void run() throws IOException;
  }

  /** A failed step has lost records, so no later one may succeed. */
  private void guarded(Step step) {
    if (failure.isEmpty()) {
      try {
        step.run();
        return;
      } catch (IOException e) {
        failure = Optional.of(spoolFailure(e));
      } catch (RuntimeException e) {
        failure = Optional.of(e);
      }
    }
    throw failure.get();
  }

  static long maxSpoolBytes(UploadTarget target) {
    return (target.shardCount() + 1L) * PartRules.MAX_PART_BYTES;
  }

  private UncheckedIOException spoolFailure(IOException cause) {
    return new UncheckedIOException(
        "cannot spool records in %s, which needs up to %d MiB: %s"
            .formatted(directory, maxSpoolBytes(target) >> 20, cause),
        cause);
  }

  /** Deletes the spool file. */
  @Override
  public void close() {
    try {
      spool.close();
    } catch (IOException e) {
      throw spoolFailure(e);
    }
  }
}
