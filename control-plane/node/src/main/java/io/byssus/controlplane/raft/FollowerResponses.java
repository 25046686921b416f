package io.byssus.controlplane.raft;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.google.protobuf.Message;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The last term in which each follower has accepted this member as its leader. Thread-safe. */
final class FollowerResponses {
  private final Map<String, Long> terms = new ConcurrentHashMap<>();

  void record(Message request, Message response) {
    // An error response has term 0.
    if (request instanceof AppendEntriesRequest sent
        && response instanceof AppendEntriesResponse received
        && received.getTerm() == sent.getTerm()) {
      terms.merge(sent.getPeerId(), sent.getTerm(), Math::max);
    }
  }

  boolean hasResponded(PeerId follower, long term) {
    return terms.getOrDefault(follower.toString(), -1L) == term;
  }
}
