package io.byssus.dispatcher.writes;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.Replacements;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.parts.PartRules;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.admin.v1.PartHeader;
import io.byssus.proto.admin.v1.UploadPartRequest;
import io.byssus.proto.admin.v1.UploadPartResponse;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.internal.v1.Node;
import io.byssus.runtime.quotas.QuotaGate;
import io.grpc.Channel;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;

/** Admits the uploads of parts, and selects the server that stores each. Thread-safe. */
public final class PartUploads {
  /** Each upload can hold a flow-control window of direct memory. */
  private static final int MAX_UPLOADS = 32;

  private final Supplier<ClusterImage> map;
  private final QuotaGate quotas;
  private final Function<String, Channel> servers;
  private final ScheduledExecutorService timer;
  private final Semaphore places = new Semaphore(MAX_UPLOADS);
  private final AtomicInteger turn = new AtomicInteger();

  /**
   * Creates the host of a dispatcher's uploads.
   *
   * @param servers returns the channel to a server's address
   */
  public PartUploads(
      Supplier<ClusterImage> map,
      QuotaGate quotas,
      Function<String, Channel> servers,
      ScheduledExecutorService timer) {
    this.map = map;
    this.quotas = quotas;
    this.servers = servers;
    this.timer = timer;
  }

  /** Serves one {@code UploadPart} call. */
  public StreamObserver<UploadPartRequest> open(
      ServerCallStreamObserver<UploadPartResponse> loader) {
    return new PartRelay(this, quotas, loader).start(timer);
  }

  /** Takes a place for an upload whose permission has been checked. */
  void admit() {
    if (!places.tryAcquire()) {
      throw new ByssusException(
          ErrorCode.OVERLOADED,
          "this dispatcher is forwarding " + MAX_UPLOADS + " parts, which is the limit");
    }
  }

  void release() {
    places.release();
  }

  /** The staging namespace of a part. The caller's permission was checked on the name alone. */
  NamespaceEntry staging(PartHeader header) {
    ClusterImage image = map.get();
    int id = header.getStagingId();
    NamespaceEntry staging =
        image
            .namespace(id)
            .orElseThrow(
                () ->
                    new ByssusException(
                        ErrorCode.CONTROL_PLANE_UNAVAILABLE,
                        "this dispatcher's copy of the cluster map has no load with id "
                            + Integer.toUnsignedString(id)));
    if (!Replacements.name(staging).equals(header.getNamespace())
        || !Replacements.acceptsParts(staging)) {
      throw new ByssusException(
          ErrorCode.NAMESPACE_CHANGED,
          "namespace '%s' has no load with id %d that accepts parts; start the load again"
              .formatted(header.getNamespace(), id));
    }
    int shardCount = WriteRouter.shardCount(image);
    if (Integer.compareUnsigned(header.getShard(), shardCount) >= 0) {
      throw ByssusException.invalid("header.shard", "must be less than " + shardCount);
    }
    if (header.getSha256().size() != PartRules.HASH_BYTES) {
      throw ByssusException.invalid("header.sha256", "must be " + PartRules.HASH_BYTES + " bytes");
    }
    return staging;
  }

  /** Any server can store any part. They take turns, so that a retry reaches another one. */
  Channel nextServer() {
    List<Node> up =
        map.get().nodes().stream()
            .filter(node -> node.getRole() == NodeRole.SERVER && node.getUp())
            .toList();
    if (up.isEmpty()) {
      throw new ByssusException(ErrorCode.NO_REPLICA, "no server is up to store the part");
    }
    return servers.apply(up.get(Math.floorMod(turn.getAndIncrement(), up.size())).getAddress());
  }
}
