package io.byssus.mergequeue.service;

import com.google.protobuf.Message;
import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.ControlPlaneClient;
import io.byssus.clustermap.PeerChannel;
import io.byssus.clustermap.PeerCredentials;
import io.byssus.definitions.family.ServedGenerations;
import io.byssus.definitions.family.StoredGenerations;
import io.byssus.mergequeue.spec.MergeQueueSpec;
import io.byssus.mergequeue.spec.RepositoryUrls;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.GrpcErrors;
import io.byssus.model.Permission;
import io.byssus.proto.access.v1.Level;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.mergequeue.v1.GetQueueResponse;
import io.byssus.proto.mergequeue.v1.ListEventsResponse;
import io.byssus.proto.mergequeue.v1.MergeQueueServiceGrpc;
import io.byssus.proto.mergequeue.v1.QueueEvent;
import io.byssus.proto.mergequeue.v1.QueueSettings;
import io.byssus.proto.mergequeue.v1.RecordedEvent;
import io.byssus.runtime.Rpcs;
import io.byssus.runtime.access.Caller;
import io.grpc.BindableService;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Context;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Serves {@code MergeQueueService} in a dispatcher: passes each call on to the replayer that runs
 * the queue, which it finds by asking, and remembers. Blocks no thread.
 */
public final class MergeQueueRouter implements BindableService, AutoCloseable {
  private static final long LIMIT_SECONDS = 30;

  private final Supplier<ClusterImage> map;
  private final ServedGenerations queues;
  private final PeerCredentials credentials;
  private final Map<String, PeerChannel> channels = new ConcurrentHashMap<>();
  private final Map<String, String> owners = new ConcurrentHashMap<>();

  /**
   * A router without connections.
   *
   * @param map the latest cluster map
   * @param controlPlane knows which queues there are
   */
  public MergeQueueRouter(Supplier<ClusterImage> map, ControlPlaneClient controlPlane) {
    this.map = map;
    this.credentials = controlPlane.credentials();
    this.queues = new StoredGenerations(controlPlane, MergeQueueSpec.NAME, System::nanoTime);
  }

  @Override
  public ServerServiceDefinition bindService() {
    return Rpcs.of(MergeQueueServiceGrpc.getServiceDescriptor()).forwardRest(this::route);
  }

  private CompletableFuture<Message> route(
      MethodDescriptor<Message, Message> method, Message request) {
    String queue =
        (String) request.getField(request.getDescriptorForType().findFieldByName("queue"));
    if (queue.isEmpty()) {
      throw ByssusException.invalid("queue", "is missing; set it to the name of a merge queue");
    }
    queues.running(queue);
    List<String> replayers = new ArrayList<>();
    for (Node node : map.get().nodes()) {
      if (node.getRole() == NodeRole.REPLAYER && node.getUp()) {
        replayers.add(node.getAddress());
      }
    }
    Collections.shuffle(replayers);
    String owner = owners.get(queue);
    if (replayers.remove(owner)) {
      replayers.add(0, owner);
    }
    Attempt attempt = new Attempt(method, request, queue, replayers.iterator());
    attempt.next();
    return attempt.result;
  }

  /** A stored definition can have credentials in its repository, which only workers need. */
  static Message withoutCredentials(Message answer) {
    if (answer instanceof GetQueueResponse queue && queue.hasSettings()) {
      return queue.toBuilder().setSettings(redacted(queue.getSettings())).build();
    }
    if (answer instanceof ListEventsResponse events) {
      ListEventsResponse.Builder shown = events.toBuilder();
      shown.getEventsBuilderList().stream()
          .map(RecordedEvent.Builder::getEventBuilder)
          .filter(QueueEvent.Builder::hasConfigured)
          .forEach(event -> event.setConfigured(redacted(event.getConfigured())));
      return shown.build();
    }
    return answer;
  }

  private static QueueSettings redacted(QueueSettings settings) {
    return settings.toBuilder()
        .setRepository(RepositoryUrls.redact(settings.getRepository()))
        .build();
  }

  /** One call, tried with one replayer after another. */
  private final class Attempt implements StreamObserver<Message> {
    private final MethodDescriptor<Message, Message> method;
    private final Message request;
    private final String queue;
    private final Iterator<String> left;
    private final CompletableFuture<Message> result = new CompletableFuture<>();
    private final Context context = Context.current();
    private final Caller principal = Caller.current();
    private String asked = "";
    private Message response;

    Attempt(
        MethodDescriptor<Message, Message> method,
        Message request,
        String queue,
        Iterator<String> left) {
      this.method = method;
      this.request = request;
      this.queue = queue;
      this.left = left;
    }

    void next() {
      if (!left.hasNext()) {
        result.completeExceptionally(
            new ByssusException(
                ErrorCode.NOT_LEADER,
                "no replayer is running the merge queue "
                    + queue
                    + "; see 'byssus describe MergeQueue "
                    + queue
                    + "'"));
        return;
      }
      asked = left.next();
      PeerChannel channel =
          channels.computeIfAbsent(
              asked, address -> PeerChannel.open(address, credentials, settings -> {}));
      Channel forwarding = ClientInterceptors.intercept(channel, principal.forwarding());
      context.run(
          () ->
              ClientCalls.asyncUnaryCall(
                  forwarding.newCall(
                      method,
                      CallOptions.DEFAULT.withDeadlineAfter(LIMIT_SECONDS, TimeUnit.SECONDS)),
                  request,
                  this));
    }

    @Override
    public void onNext(Message answer) {
      owners.put(queue, asked);
      boolean worker = principal.may(new Permission(Level.WRITE, "worker", queue));
      response = worker ? answer : withoutCredentials(answer);
    }

    @Override
    public void onError(Throwable failure) {
      ByssusException reason = GrpcErrors.fromGrpc(failure, ErrorCode.NOT_LEADER);
      if (reason.code() == ErrorCode.NOT_LEADER || reason.code() == ErrorCode.SHUTTING_DOWN) {
        // Whatever it may have done: every call can be repeated.
        next();
      } else {
        result.completeExceptionally(reason);
      }
    }

    @Override
    public void onCompleted() {
      result.complete(response);
    }
  }

  @Override
  public void close() {
    channels.values().forEach(PeerChannel::shutdownNow);
  }
}
