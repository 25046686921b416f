package io.byssus.clustermap.replicas;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.PeerChannel;
import io.byssus.clustermap.PeerCredentials;
import io.byssus.model.ErrorCode;
import io.byssus.model.GrpcErrors;
import io.byssus.model.Limits;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.ShardGetRequest;
import io.byssus.proto.internal.v1.ShardMultiScanRequest;
import io.byssus.proto.internal.v1.ShardServiceGrpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The connections to servers: one per address and event loop, and another for scans, opened at
 * first use, closed when no node of the map has the address any more. Who calls on an event loop
 * uses its connection: what came in there goes out there, and its answer comes back there.
 *
 * <p>Answers are handled on event loops, so nothing that follows on an answer may block.
 */
public final class ServerChannels implements ServerCalls, AutoCloseable {
  private static final int SCAN_WINDOW_BYTES = 256 * 1024;

  private final EventLoops loops;
  private final PeerCredentials credentials;
  private final Supplier<String> requestId;
  private final List<ClientInterceptor> interceptors;
  private final Map<Place, Connection> connections = new ConcurrentHashMap<>();
  private volatile Map<String, String> addresses = Map.of();
  private volatile int servers;
  private volatile boolean closed;

  private record Place(String address, EventLoop loop, boolean forScans) {}

  private record Connection(PeerChannel channel, GetLine gets) {}

  /**
   * No connection yet.
   *
   * @param loops where connections live; to be closed after this
   * @param requestId the id of the request at hand, for the servers' log lines; empty for none
   * @param interceptors what every call of its own passes through; reads of single records share
   *     one
   */
  public ServerChannels(
      EventLoops loops,
      PeerCredentials credentials,
      Supplier<String> requestId,
      ClientInterceptor... interceptors) {
    this.credentials = credentials;
    this.loops = loops;
    this.requestId = requestId;
    this.interceptors =
        Stream.concat(Stream.of(new EarlyEndTolerance()), Stream.of(interceptors)).toList();
  }

  /** The connection to an address, host:port. */
  public Channel to(String address) {
    return connection(address, false).channel;
  }

  /**
   * The connection for scans at an address. A server sends ahead of what is asked of it, as far as
   * the window goes; gRPC's own grows to 8 MiB for each call, and that much would lie here for each
   * scan whose reader rests.
   */
  public Channel forScans(String address) {
    return connection(address, true).channel;
  }

  private Connection connection(String address, boolean forScans) {
    var place = new Place(address, loops.here(), forScans);
    // computeIfAbsent can take a lock even if the entry exists.
    Connection connection = connections.get(place);
    if (connection == null) {
      connection = connections.computeIfAbsent(place, this::open);
    }
    if (closed) {
      connection.channel.shutdownNow();
    }
    return connection;
  }

  private Connection open(Place place) {
    PeerChannel channel =
        EventLoops.open(
            place.address,
            credentials,
            place.loop,
            settings -> {
              settings
                  .directExecutor()
                  // Who calls knows which other server to ask.
                  .disableRetry()
                  .maxInboundMessageSize(Limits.MAX_GRPC_MESSAGE_BYTES)
                  .intercept(interceptors);
              if (place.forScans) {
                settings.flowControlWindow(SCAN_WINDOW_BYTES);
              }
            });
    return new Connection(channel, new GetLine(channel, place.loop, () -> servers));
  }

  /**
   * Point reads and short scans share a call; see {@link GetLine}. All others have one of their
   * own.
   */
  @Override
  @SuppressWarnings("unchecked")
  public <Q, A> CompletableFuture<A> ask(
      Replica replica, MethodDescriptor<Q, A> method, Q question, long timeoutNanos) {
    if (question instanceof ShardGetRequest get
        && method == (MethodDescriptor<?, ?>) ShardServiceGrpc.getGetMethod()) {
      return (CompletableFuture<A>)
          connection(replica.address(), false).gets.ask(get, timeoutNanos, requestId.get());
    }
    if (question instanceof ShardMultiScanRequest scan && ShortScans.isShort(scan)) {
      return (CompletableFuture<A>)
          connection(replica.address(), false).gets.ask(scan, timeoutNanos, requestId.get());
    }
    CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(timeoutNanos, TimeUnit.NANOSECONDS);
    ClientCall<Q, A> call = to(replica.address()).newCall(method, options);
    CompletableFuture<A> answer =
        new CompletableFuture<>() {
          @Override
          public boolean cancel(boolean mayInterrupt) {
            if (!isDone() && super.cancel(mayInterrupt)) {
              call.cancel("the response is no longer needed", null);
            }
            return isCancelled();
          }
        };
    ClientCalls.asyncUnaryCall(
        call,
        question,
        new StreamObserver<>() {
          private A received;

          @Override
          public void onNext(A value) {
            received = value;
          }

          @Override
          public void onError(Throwable failure) {
            answer.completeExceptionally(GrpcErrors.fromGrpc(failure, ErrorCode.NO_REPLICA));
          }

          // Not before: who has the answer is done with the call, and to cancel one that has not
          // ended costs a reset of its stream, at both ends.
          @Override
          public void onCompleted() {
            answer.complete(received);
          }
        });
    return answer;
  }

  /**
   * Has the connections to an address that wait before they look for their server again look at
   * once, also those that no call would make look.
   */
  void lookFor(String address) {
    connections.forEach(
        (place, connection) -> {
          if (place.address.equals(address)) {
            connection.channel.lookForPeer();
          }
        });
  }

  /** Closes connections to addresses that no node has any more; calls on them fail. */
  public void follow(ClusterImage map) {
    servers = (int) map.nodes().stream().filter(node -> node.getRole() == NodeRole.SERVER).count();
    addresses = map.nodes().stream().collect(Collectors.toMap(Node::getNodeId, Node::getAddress));
    Set<String> wanted = Set.copyOf(addresses.values());
    closeIf(address -> !wanted.contains(address));
  }

  /**
   * Closes the connections to an address that has led to a node, unless it is that node's address.
   * The next call looks the name up again.
   */
  void reconnectUnlessAt(String address, String nodeId) {
    if (!address.equals(addresses.get(nodeId))) {
      closeIf(address::equals);
    }
  }

  private void closeIf(Predicate<String> isUnwanted) {
    connections
        .entrySet()
        .removeIf(
            entry -> {
              boolean unwanted = isUnwanted.test(entry.getKey().address);
              if (unwanted) {
                entry.getValue().channel.shutdownNow();
              }
              return unwanted;
            });
  }

  /** Closes all connections; calls on them fail. */
  @Override
  public void close() {
    closed = true;
    connections.values().forEach(connection -> connection.channel.shutdownNow());
  }
}
