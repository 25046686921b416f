package io.byssus.server.loads;

import com.google.protobuf.ByteString;
import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.Replacements;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.parts.BlockHeader;
import io.byssus.model.parts.InvalidPartException;
import io.byssus.model.parts.PartRules;
import io.byssus.proto.admin.v1.PartHeader;
import io.byssus.proto.admin.v1.UploadPartRequest;
import io.byssus.proto.admin.v1.UploadPartResponse;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.internal.v1.PartServiceGrpc;
import io.byssus.runtime.Rpcs;
import io.byssus.snapshots.LoadStore;
import io.byssus.snapshots.ObjectStore;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Receives parts into temporary files, and stores those with the right hash. Handlers block. */
public final class PartService implements BindableService {
  private static final Logger log = LoggerFactory.getLogger(PartService.class);

  /** Each upload holds up to one part on the disk. */
  static final int MAX_UPLOADS = 32;

  private final Supplier<ClusterImage> map;
  private final Optional<ObjectStore> store;
  private final Path work;
  private final LoadRoom room;
  private final Semaphore uploads = new Semaphore(MAX_UPLOADS);

  /** A service whose temporary files are in {@code work}, which a restart must clear. */
  public PartService(
      Supplier<ClusterImage> map, Optional<ObjectStore> store, Path work, LoadRoom room) {
    this.map = map;
    this.store = store;
    this.work = work;
    this.room = room;
  }

  @Override
  public ServerServiceDefinition bindService() {
    return Rpcs.of(PartServiceGrpc.getServiceDescriptor())
        .bidiStream(PartServiceGrpc.getStorePartMethod(), Upload::new)
        .build();
  }

  private LoadStore loadOf(PartHeader part) {
    ClusterImage image = map.get();
    String id = Integer.toUnsignedString(part.getStagingId());
    NamespaceEntry staging =
        image
            .namespace(part.getStagingId())
            .orElseThrow(() -> overloaded("its cluster map does not have load " + id + " yet"));
    if (!Replacements.acceptsParts(staging)) {
      throw new ByssusException(
          ErrorCode.NAMESPACE_CHANGED,
          "load %s does not accept parts: it was committed or aborted".formatted(id));
    }
    int shards = image.cluster().orElseThrow().getShardCount();
    if (Integer.compareUnsigned(part.getShard(), shards) >= 0) {
      throw ByssusException.invalid("header.shard", "must be below " + shards);
    }
    if (store.isEmpty()) {
      throw new ByssusException(
          ErrorCode.NO_STORE, "a server has no object store; set store.url and restart it");
    }
    return new LoadStore(store.get(), image.clusterId(), part.getStagingId());
  }

  private static ByssusException overloaded(String why) {
    return new ByssusException(ErrorCode.OVERLOADED, "a server cannot store a part now: " + why);
  }

  private interface Step {
    void run() throws IOException;
  }

  /** One call. gRPC runs its methods one at a time. */
  private final class Upload implements StreamObserver<UploadPartRequest> {
    private final StreamObserver<UploadPartResponse> caller;
    private PartHeader header;
    private Path file;
    private DigestOutputStream out;
    private long rawBytes;
    private long storedBytes;
    private boolean ended;

    Upload(StreamObserver<UploadPartResponse> caller) {
      this.caller = caller;
    }

    @Override
    public void onNext(UploadPartRequest request) {
      attempt(header == null ? () -> begin(request) : () -> append(request.getBlock()));
    }

    private void begin(UploadPartRequest request) throws IOException {
      if (request.getHeader().getSha256().size() != PartRules.HASH_BYTES) {
        throw ByssusException.invalid(
            "header.sha256", "must have " + PartRules.HASH_BYTES + " bytes in the first message");
      }
      loadOf(request.getHeader());
      if (!uploads.tryAcquire()) {
        throw overloaded("it is receiving " + MAX_UPLOADS + " others");
      }
      header = request.getHeader();
      file = Files.createTempFile(Files.createDirectories(work), "part-", "");
      out = new DigestOutputStream(Files.newOutputStream(file), PartRules.digest());
    }

    private void append(ByteString block) throws IOException {
      rawBytes += BlockHeader.of(block).rawBytes();
      storedBytes += block.size();
      if (rawBytes > PartRules.MAX_PART_BYTES || storedBytes > PartRules.MAX_STORED_BYTES) {
        throw ByssusException.invalid(
            "block", "makes the part larger than " + PartRules.MAX_PART_BYTES + " bytes");
      }
      if (room.bytes() < block.size()) {
        throw overloaded("its disk is nearly full");
      }
      block.writeTo(out);
    }

    @Override
    public void onCompleted() {
      attempt(this::finish);
    }

    private void finish() throws IOException {
      if (header == null) {
        throw ByssusException.invalid("header", "must be sent");
      }
      out.close();
      if (!header.getSha256().equals(ByteString.copyFrom(out.getMessageDigest().digest()))) {
        throw ByssusException.invalid("header.sha256", "is not the hash of the blocks");
      }
      try {
        loadOf(header).putPart(header.getShard(), header.getSha256(), file);
      } catch (IOException e) {
        throw new ByssusException(ErrorCode.STORE_UNAVAILABLE, e.getMessage(), e);
      }
      end();
      caller.onNext(UploadPartResponse.getDefaultInstance());
      caller.onCompleted();
    }

    @Override
    public void onError(Throwable cancelled) {
      end();
    }

    private void attempt(Step step) {
      try {
        if (!ended) {
          step.run();
        }
      } catch (InvalidPartException e) {
        fail(ByssusException.invalid("block", "is invalid: " + e.getMessage()));
      } catch (IOException e) {
        fail(overloaded("its disk has failed: " + e));
      } catch (RuntimeException e) {
        fail(e);
      }
    }

    private void fail(RuntimeException failure) {
      end();
      caller.onError(Rpcs.toGrpc(failure));
    }

    private void end() {
      if (!ended && header != null) {
        uploads.release();
        try (var unused = out) {
          if (file != null) {
            Files.delete(file);
          }
        } catch (IOException e) {
          log.warn("Failed to delete the temporary file of a part: file={}", file, e);
        }
      }
      ended = true;
    }
  }
}
