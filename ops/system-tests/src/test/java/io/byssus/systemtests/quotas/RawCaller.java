package io.byssus.systemtests.quotas;

import com.google.protobuf.ByteString;
import io.byssus.model.CallHeaders;
import io.byssus.proto.internal.v1.ShardGetRequest;
import io.byssus.proto.internal.v1.ShardServiceGrpc;
import io.byssus.proto.kv.v1.Consistency;
import io.byssus.proto.kv.v1.GetRequest;
import io.byssus.proto.kv.v1.KvServiceGrpc;
import io.byssus.proto.kv.v1.PutRequest;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** A named caller without the SDK, whose retries would hide refusals. */
final class RawCaller implements AutoCloseable {
  private static final ByteString KEY = ByteString.copyFromUtf8("key");

  final AtomicLong sent = new AtomicLong();
  final AtomicLong admitted = new AtomicLong();
  final Queue<Status> failures = new ConcurrentLinkedQueue<>();

  private final Metadata headers = new Metadata();
  private final String namespace;
  private final int namespaceId;
  private final Map<String, ManagedChannel> channels = new ConcurrentHashMap<>();
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

  RawCaller(String name, String namespace, int namespaceId) {
    this.namespace = namespace;
    this.namespaceId = namespaceId;
    headers.put(CallHeaders.CALLER_NAME, name);
  }

  Channel channel(String address) {
    return channels.computeIfAbsent(
        address,
        absent ->
            Grpc.newChannelBuilder(address, InsecureChannelCredentials.create())
                .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
                .directExecutor()
                .build());
  }

  Runnable get(String dispatcher) {
    var request = GetRequest.newBuilder().setNamespace(namespace);
    request.getKeyBuilder().setPartitionKey(KEY);
    return call(dispatcher, KvServiceGrpc.getGetMethod(), request.build());
  }

  /** A read of a cluster with one shard. */
  Runnable getDirectly(String server) {
    var request = ShardGetRequest.newBuilder().setNamespaceId(namespaceId);
    request.getKeyBuilder().setPartitionKey(KEY);
    request.getViewBuilder().setConsistency(Consistency.EVENTUAL);
    return call(server, ShardServiceGrpc.getGetMethod(), request.build());
  }

  Runnable put(String dispatcher, int bytes) {
    var request =
        PutRequest.newBuilder()
            .setNamespace(namespace)
            .setValue(ByteString.copyFrom(new byte[bytes]));
    request.getKeyBuilder().setPartitionKey(ByteString.copyFromUtf8("written"));
    return call(dispatcher, KvServiceGrpc.getPutMethod(), request.build());
  }

  /** Makes the calls in turn, at a rate, until the result is cancelled. */
  Future<?> send(int perSecond, List<Runnable> calls) {
    return timer.scheduleAtFixedRate(
        () -> calls.get((int) (sent.get() % calls.size())).run(),
        0,
        1_000_000 / perSecond,
        TimeUnit.MICROSECONDS);
  }

  boolean isIdle() {
    return sent.get() == admitted.get() + failures.size();
  }

  private <Q, R> Runnable call(String address, MethodDescriptor<Q, R> method, Q request) {
    StreamObserver<R> result =
        new StreamObserver<>() {
          @Override
          public void onNext(R response) {}

          @Override
          public void onError(Throwable failure) {
            failures.add(Status.fromThrowable(failure).withCause(null));
          }

          @Override
          public void onCompleted() {
            admitted.incrementAndGet();
          }
        };
    return () -> {
      sent.incrementAndGet();
      CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(30, TimeUnit.SECONDS);
      ClientCalls.asyncUnaryCall(channel(address).newCall(method, options), request, result);
    };
  }

  @Override
  public void close() {
    timer.shutdownNow();
    channels.values().forEach(ManagedChannel::shutdownNow);
  }
}
