package io.byssus.controlplane.raft;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.option.RpcOptions;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.InvokeContext;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseFactory;
import com.alipay.sofa.jraft.util.Endpoint;
import com.alipay.sofa.jraft.util.ThreadPoolsFactory;
import com.google.common.util.concurrent.FutureCallback;
import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.byssus.clustermap.PeerChannel;
import io.byssus.clustermap.PeerCredentials;
import io.byssus.runtime.config.HostPort;
import io.grpc.CallOptions;
import io.grpc.ConnectivityState;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Sends JRaft's RPCs in the wire format of JRaft's own gRPC client. That client has no TLS, and no
 * keep-alive that would detect a member whose name has moved to another address.
 */
final class RaftClient implements RpcClient {
  private static final long RECONNECT_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Map<Endpoint, Long> reconnectNanos = new ConcurrentHashMap<>();
  private final Map<Endpoint, PeerChannel> channels = new ConcurrentHashMap<>();
  private final PeerCredentials credentials;
  private final Function<Message, MethodDescriptor<Message, Message>> methods;
  private final FollowerResponses responses;
  private volatile ReplicatorGroup replicators;

  /**
   * @param methods returns the method that serves a request
   */
  RaftClient(
      PeerCredentials credentials,
      Function<Message, MethodDescriptor<Message, Message>> methods,
      FollowerResponses responses) {
    this.credentials = credentials;
    this.methods = methods;
    this.responses = responses;
  }

  @Override
  public void invokeAsync(
      Endpoint to, Object request, InvokeContext context, InvokeCallback callback, long timeoutMs) {
    Futures.addCallback(
        call(to, (Message) request, timeoutMs),
        new FutureCallback<>() {
          @Override
          public void onSuccess(Message response) {
            reconnectIfMisdirected(to, response);
            responses.record((Message) request, response);
            callback.complete(response, null);
          }

          @Override
          public void onFailure(Throwable failure) {
            callback.complete(null, failure);
          }
        },
        callback.executor() == null ? Runnable::run : callback.executor());
  }

  /**
   * A connection that was made with an outdated lookup can lead to another member, and stay
   * healthy. That member responds that it does not have the peer.
   */
  private void reconnectIfMisdirected(Endpoint to, Message response) {
    FieldDescriptor field =
        response.getDescriptorForType().findFieldByNumber(RpcResponseFactory.ERROR_RESPONSE_NUM);
    PeerChannel channel = channels.get(to);
    if (field == null
        || channel == null
        || !(response.getField(field) instanceof ErrorResponse error)
        || error.getErrorCode() != RaftError.ENOENT.getNumber()) {
      return;
    }
    long now = System.nanoTime();
    if (now - reconnectNanos.getOrDefault(to, now) >= 0) {
      reconnectNanos.put(to, now + RECONNECT_INTERVAL_NANOS);
      channel.enterIdle();
    }
  }

  @Override
  public Object invokeSync(Endpoint to, Object request, InvokeContext context, long timeoutMs)
      throws InterruptedException, RemotingException {
    try {
      return call(to, (Message) request, timeoutMs).get();
    } catch (ExecutionException e) {
      throw new RemotingException(e.getCause());
    }
  }

  private ListenableFuture<Message> call(Endpoint to, Message request, long timeoutMs) {
    CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(timeoutMs, TimeUnit.MILLISECONDS);
    return ClientCalls.futureUnaryCall(
        channel(to).newCall(methods.apply(request), options), request);
  }

  private PeerChannel channel(Endpoint to) {
    return channels.computeIfAbsent(to, this::open);
  }

  private PeerChannel open(Endpoint to) {
    PeerChannel channel =
        PeerChannel.open(
            new HostPort(to.getIp(), to.getPort()).toString(),
            credentials,
            settings ->
                settings.directExecutor().maxInboundMessageSize(RaftTransport.MAX_MESSAGE_BYTES));
    follow(to, channel);
    return channel;
  }

  /**
   * Makes a leader resume replication as soon as a founder is reachable again. JRaft's own check
   * finds other members within half an election timeout.
   */
  private void follow(Endpoint to, PeerChannel channel) {
    ConnectivityState state = channel.getState(false);
    ReplicatorGroup group = replicators;
    if (state == ConnectivityState.READY && group != null) {
      // The check takes the Raft node's lock, so it must not run on an event loop.
      var unused =
          ThreadPoolsFactory.runInThread(
              RaftGroup.GROUP, () -> group.checkReplicator(new PeerId(to, 0), true));
    }
    if (state != ConnectivityState.SHUTDOWN) {
      channel.notifyWhenStateChanged(state, () -> follow(to, channel));
    }
  }

  @Override
  public boolean checkConnection(Endpoint to) {
    return checkConnection(to, false);
  }

  @Override
  public boolean checkConnection(Endpoint to, boolean createIfAbsent) {
    PeerChannel channel = createIfAbsent ? channel(to) : channels.get(to);
    if (channel == null) {
      return false;
    }
    channel.lookForPeer();
    return channel.getState(true) != ConnectivityState.TRANSIENT_FAILURE;
  }

  @Override
  public void closeConnection(Endpoint to) {
    PeerChannel channel = channels.remove(to);
    if (channel != null) {
      // Calls in flight, such as a departing leader's handover, end by their deadlines.
      channel.shutdown();
    }
  }

  @Override
  public void registerConnectEventListener(ReplicatorGroup group) {
    replicators = group;
  }

  @Override
  public boolean init(RpcOptions options) {
    return true;
  }

  @Override
  public void shutdown() {
    replicators = null;
    channels.keySet().forEach(this::closeConnection);
  }
}
