package io.byssus.clustermap;

import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.GrpcErrors;
import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * The id of the cluster that a process is of, which goes with its calls to the control plane. Where
 * a control plane of another cluster has come to stand at a member's address, it must neither
 * answer for ours nor be changed in its place: that a namespace is not there, or that it has been
 * created, is true of that cluster only. With it goes the revision of the map that the process has,
 * by which a control plane of ours notices that it has lost changes.
 */
public final class ClusterIdHeader {
  private static final Metadata.Key<String> KEY =
      Metadata.Key.of("x-byssus-cluster-id", Metadata.ASCII_STRING_MARSHALLER);

  private static final Metadata.Key<String> REVISION =
      Metadata.Key.of("x-byssus-map-revision", Metadata.ASCII_STRING_MARSHALLER);

  private ClusterIdHeader() {}

  /**
   * Sends both with every call.
   *
   * @param clusterId the cluster; empty: not known yet, and nothing is sent
   * @param mapRevision 0 where there is no map of the cluster yet
   */
  static ClientInterceptor sending(String clusterId, long mapRevision) {
    Metadata headers = new Metadata();
    if (!clusterId.isEmpty()) {
      headers.put(KEY, clusterId);
      headers.put(REVISION, Long.toString(mapRevision));
    }
    return MetadataUtils.newAttachHeadersInterceptor(headers);
  }

  /**
   * Refuses, as {@link ErrorCode#WRONG_CLUSTER}, the calls of processes that are of another cluster
   * than the one asked. A control plane that was never told of a cluster is not theirs either.
   *
   * @param clusterId the cluster of the one asked, "" where there is none yet; empty while it
   *     cannot know, as after its start: then nobody is refused here
   * @param mapRevision takes the map revision of each caller of this cluster, before it is served
   */
  public static ServerInterceptor refusingOthers(
      Supplier<Optional<String>> clusterId, LongConsumer mapRevision) {
    return new Guard(clusterId, mapRevision);
  }

  private record Guard(Supplier<Optional<String>> clusterId, LongConsumer mapRevision)
      implements ServerInterceptor {
    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
      String callers = headers.get(KEY);
      Optional<String> known = clusterId.get();
      String revision = headers.get(REVISION);
      if (revision != null && known.equals(Optional.ofNullable(callers))) {
        mapRevision.accept(parsed(revision));
      }
      if (callers == null || known.isEmpty() || callers.equals(known.get())) {
        return next.startCall(call, headers);
      }
      String own = known.get();
      StatusRuntimeException refusal =
          GrpcErrors.toGrpc(
              new ByssusException(
                  ErrorCode.WRONG_CLUSTER,
                  "the caller belongs to cluster "
                      + callers
                      + ", but this control plane "
                      + (own.isEmpty()
                          ? "has not been initialised"
                          : "belongs to cluster " + own)));
      call.close(refusal.getStatus(), refusal.getTrailers());
      return new ServerCall.Listener<>() {};
    }

    private static long parsed(String revision) {
      try {
        return Long.parseLong(revision);
      } catch (NumberFormatException e) {
        return 0;
      }
    }
  }
}
