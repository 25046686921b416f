package io.byssus.runtime.node;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.ClusterMapWatcher;
import io.byssus.clustermap.ControlPlaneClient;
import io.byssus.proto.internal.v1.GroupMember;
import io.byssus.proto.internal.v1.GroupServiceGrpc;
import io.byssus.proto.internal.v1.OfferStateRequest;
import io.byssus.runtime.access.NodeSecurity;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A node's part in changes and recoveries of the control plane's group. */
final class MemberFollower {
  private static final Logger log = LoggerFactory.getLogger(MemberFollower.class);
  private static final long OFFER_TIMEOUT_SECONDS = 10;

  private MemberFollower() {}

  /** Points the client to the members in each new map, beginning with the cached one. */
  static AutoCloseable follow(ClusterMapWatcher map, ControlPlaneClient client) {
    List<String> configured = client.members();
    return map.listen(
        image -> {
          List<String> current = addresses(image);
          if (current.isEmpty() || !client.follow(current)) {
            return;
          }
          if (Collections.disjoint(current, configured)) {
            log.warn(
                "The control-plane setting lists no current member. Update it: this node cannot"
                    + " find the control plane if it starts without its cached map: members={}",
                current);
          } else {
            log.info("Following the control plane's members: members={}", current);
          }
        });
  }

  private static List<String> addresses(ClusterImage image) {
    return image.cluster().stream()
        .flatMap(cluster -> cluster.getGroup().getMembersList().stream())
        .map(GroupMember::getAddress)
        .toList();
  }

  /** Makes the node offer its map and access policy to a member that requests them. */
  static void offerState(ClusterMapWatcher map, NodeSecurity security, String nodeId) {
    map.offerWith(
        member -> {
          OfferStateRequest.Builder offer =
              OfferStateRequest.newBuilder().setNodeId(nodeId).setMap(map.current().toMap());
          security.policy().ifPresent(offer::setPolicy);
          GroupServiceGrpc.newBlockingStub(member)
              .withDeadlineAfter(OFFER_TIMEOUT_SECONDS, TimeUnit.SECONDS)
              .offerState(offer.build());
        });
  }
}
