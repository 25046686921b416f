package io.byssus.changes.commits;

import com.google.protobuf.ByteString;
import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.Threads;
import io.byssus.definitions.family.DispatcherContext;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.ResultConditions;
import io.byssus.proto.changes.v1.AwaitCommitRequest;
import io.byssus.proto.changes.v1.AwaitCommitResponse;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.kv.v1.GetRequest;
import io.byssus.proto.kv.v1.Key;
import io.byssus.runtime.access.Caller;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.flow.FlowContext;
import io.byssus.tables.flow.HeldException;
import io.byssus.tables.flow.StopCheck;
import io.grpc.Context;
import io.grpc.Deadline;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.producer.Producer;

/**
 * Serves {@code AwaitCommit}, with one {@link WaitLoop} for each namespace that callers wait for.
 */
public final class CommitWaitHost implements AutoCloseable {

  /** While capture is down, its callers must not take the places of all other calls. */
  private static final int MAX_CALLERS = 1_024;

  private static final int MAX_LOOPS = 256;
  private static final long DEFAULT_TIMEOUT_MILLIS = 10_000;

  /** Leaves time for the error to reach the caller. */
  private static final long MARGIN_MILLIS = 300;

  private static final Duration KAFKA_TIMEOUT = Duration.ofSeconds(8);

  private final DispatcherContext context;
  private final AtomicInteger callers = new AtomicInteger();
  private final ExecutorService threads = Threads.perTask("commit-waits");

  // Guarded by this. The Kafka clients are created on first use.
  private final Map<Target, WaitLoop> loops = new HashMap<>();
  private Topics topics;
  private Producer<byte[], byte[]> producer;

  private record Target(int namespaceId, Set<String> sources) {}

  /** Creates the host of a dispatcher. */
  public CommitWaitHost(DispatcherContext context) {
    this.context = context;
  }

  /** Starts a wait, which ends with the current gRPC call. */
  public CompletableFuture<AwaitCommitResponse> await(AwaitCommitRequest request) {
    Caller caller = Caller.current();
    String name = request.getNamespace();
    Commits commits = Commits.of(request, HeldException.visible(caller, name));
    NamespaceEntry namespace = namespace(name);
    var response =
        AwaitCommitResponse.newBuilder()
            .setNamespaceId(namespace.getRules().getNamespaceId())
            .build();
    long start = System.nanoTime();
    var result = new CompletableFuture<Void>();
    WaitLoop loop = add(namespace, commits, result);
    Context.current().addListener(call -> result.cancel(false), Runnable::run);
    return result
        .orTimeout(timeoutMillis(), TimeUnit.MILLISECONDS)
        .exceptionallyCompose(
            failure ->
                CompletableFuture.failedFuture(
                    failure instanceof TimeoutException || failure instanceof CancellationException
                        ? WaitErrors.timedOut(caller, name, loop.obstacle(commits, start))
                        : WaitErrors.failed(caller, name, failure)))
        .thenApply(done -> response);
  }

  private NamespaceEntry namespace(String name) {
    ClusterImage map = context.map().get();
    NamespaceEntry namespace = map.namespace(name).orElseThrow(() -> map.namespaceNotFound(name));
    if (ClusterImage.isOwnName(namespace, name)) {
      throw WaitPlan.notDerived();
    }
    return namespace;
  }

  private static long timeoutMillis() {
    Deadline deadline = Context.current().getDeadline();
    if (deadline == null) {
      return DEFAULT_TIMEOUT_MILLIS;
    }
    long left = deadline.timeRemaining(TimeUnit.MILLISECONDS);
    return left - Math.min(MARGIN_MILLIS, left / 5);
  }

  private synchronized WaitLoop add(
      NamespaceEntry namespace, Commits commits, CompletableFuture<Void> result) {
    if (threads.isShutdown()) {
      throw new ByssusException(ErrorCode.SHUTTING_DOWN, "this dispatcher is stopping");
    }
    if (callers.get() >= MAX_CALLERS) {
      throw new ByssusException(
          ErrorCode.OVERLOADED,
          "%d callers are waiting for commits on this dispatcher, which is the limit; check 'byssus status' for a change source that is behind"
              .formatted(MAX_CALLERS));
    }
    var target = new Target(namespace.getRules().getNamespaceId(), commits.sources());
    WaitLoop loop = loops.computeIfAbsent(target, absent -> start(target, namespace));
    loop.add(commits, result);
    callers.incrementAndGet();
    var _ = result.whenComplete((done, failure) -> callers.decrementAndGet());
    return loop;
  }

  private WaitLoop start(Target target, NamespaceEntry namespace) {
    if (loops.size() >= MAX_LOOPS) {
      throw new ByssusException(
          ErrorCode.OVERLOADED,
          "this dispatcher is waiting for commits in %d namespaces, which is the limit; use another one"
              .formatted(MAX_LOOPS));
    }
    KafkaClients kafka = context.kafka();
    if (topics == null) {
      topics = kafka.topics(context.clusterName(), KAFKA_TIMEOUT);
    }
    if (producer == null) {
      // Repeated probes are harmless.
      producer =
          kafka.producer(
              "byssus-commit-waits",
              KAFKA_TIMEOUT,
              Map.of("linger.ms", 0, "enable.idempotence", false));
    }
    var flows = FlowContext.of(context, topics);
    var loop =
        new WaitLoop(
            () ->
                new WaitRounds(
                    WaitPlan.of(namespace, target.sources, context, flows),
                    flows,
                    producer,
                    () -> new StopCheck(context.controlPlane(), threads, false),
                    () -> isMarked(namespace)));
    threads.execute(
        () -> {
          do {
            loop.run();
          } while (!removeIfIdle(target, loop));
        });
    return loop;
  }

  private boolean isMarked(NamespaceEntry namespace) {
    GetRequest any =
        GetRequest.newBuilder()
            .setNamespace(namespace.getRules().getName())
            .setKey(Key.newBuilder().setPartitionKey(ByteString.copyFromUtf8("0")))
            .build();
    return ResultConditions.isSet(
        context.reads().get(any).join().getContext().getResultCondition());
  }

  private synchronized boolean removeIfIdle(Target target, WaitLoop loop) {
    return loop.isIdle() && loops.remove(target, loop);
  }

  @Override
  public synchronized void close() {
    threads.shutdownNow();
    if (topics != null) {
      topics.close();
    }
    if (producer != null) {
      producer.close(Duration.ZERO);
    }
  }
}
