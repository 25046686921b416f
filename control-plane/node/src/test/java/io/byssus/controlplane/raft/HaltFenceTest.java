package io.byssus.controlplane.raft;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.ProtobufMsgFactory;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.common.base.Throwables;
import io.byssus.clustermap.PeerCredentials;
import io.byssus.ports.FreePorts;
import io.byssus.runtime.access.NodeSecurity;
import io.byssus.runtime.config.HostPort;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
final class HaltFenceTest {
  private static final long FAILING_TERM = 2;

  private final HaltSwitch halt = new HaltSwitch();

  /** Grants every vote from memory, as JRaft does after another thread has failed to store it. */
  private final class Granting implements RpcProcessor<RequestVoteRequest> {
    @Override
    public void handleRequest(RpcContext call, RequestVoteRequest request) {
      if (request.getTerm() == FAILING_TERM) {
        halt.halt(HaltReason.VOTE_NOT_STORED, "planted by the test", null);
      }
      call.sendResponse(
          RequestVoteResponse.newBuilder().setTerm(request.getTerm()).setGranted(true).build());
    }

    @Override
    public String interest() {
      return RequestVoteRequest.class.getName();
    }
  }

  @Test
  void aResponseThatWasInFlightAtTheHaltIsNotSent() throws Exception {
    ProtobufMsgFactory.load();
    var endpoint = new Endpoint("127.0.0.1", FreePorts.nextUntilExit());
    var factory = RaftTransport.instance();
    RpcServer server =
        factory.server(new HostPort(endpoint.getIp(), endpoint.getPort()), NodeSecurity.OFF, halt);
    server.registerProcessor(new Granting());
    server.init(null);
    RpcClient client = factory.client(PeerCredentials.PLAINTEXT);
    try {
      assertTrue(request(client, endpoint, 1).getGranted());
      Exception refused =
          assertThrows(Exception.class, () -> request(client, endpoint, FAILING_TERM));
      assertTrue(Throwables.getStackTraceAsString(refused).contains("VOTE_NOT_STORED"));
    } finally {
      client.shutdown();
      server.shutdown();
    }
  }

  private static RequestVoteResponse request(RpcClient client, Endpoint endpoint, long term)
      throws InterruptedException, RemotingException {
    var request =
        RequestVoteRequest.newBuilder()
            .setGroupId(RaftGroup.GROUP)
            .setServerId("127.0.0.1:1")
            .setPeerId(endpoint.toString())
            .setTerm(term)
            .setLastLogTerm(0)
            .setLastLogIndex(0)
            .setPreVote(false);
    return (RequestVoteResponse) client.invokeSync(endpoint, request.build(), null, 30_000);
  }
}
