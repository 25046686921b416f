package io.byssus.definitions.family;

import io.byssus.clustermap.PeerChannel;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.GrpcErrors;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.internal.v1.Node;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/** Makes an occasional call from a dispatcher to any replayer that accepts it. */
public final class ReplayerCalls {
  private ReplayerCalls() {}

  /**
   * Calls the replayers that are up and have these labels, in random order.
   *
   * @param triesNext whether another replayer may succeed after a failure
   * @return empty if there is no such replayer
   */
  public static <T> Optional<T> any(
      DispatcherContext context,
      Map<String, String> labels,
      Function<Channel, T> call,
      Predicate<ByssusException> triesNext) {
    List<Node> replayers = new ArrayList<>(context.map().get().nodes());
    replayers.removeIf(node -> node.getRole() != NodeRole.REPLAYER || !node.getUp());
    replayers.removeIf(node -> !node.getLabelsMap().entrySet().containsAll(labels.entrySet()));
    Collections.shuffle(replayers);
    for (int i = 0; i < replayers.size(); i++) {
      PeerChannel channel =
          PeerChannel.open(
              replayers.get(i).getAddress(), context.controlPlane().credentials(), settings -> {});
      try {
        return Optional.of(call.apply(channel));
      } catch (StatusRuntimeException e) {
        ByssusException failure = GrpcErrors.fromGrpc(e, ErrorCode.NO_REPLICA);
        if (i == replayers.size() - 1 || !triesNext.test(failure)) {
          throw failure;
        }
      } finally {
        channel.shutdownNow();
      }
    }
    return Optional.empty();
  }
}
