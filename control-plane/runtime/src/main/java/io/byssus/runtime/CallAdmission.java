package io.byssus.runtime;

import io.byssus.clustermap.Threads;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.GrpcErrors;
import io.byssus.proto.kv.v1.Criticality;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallExecutorSupplier;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.health.v1.HealthGrpc;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;

/**
 * Decides for each new call whether it is let in, and which thread works for it.
 *
 * <p>A pool that refuses a task in the middle of a call would leave that call hanging, so the bound
 * is on calls, at the door: gRPC asks {@link #getExecutor} once per call, on its event loop, before
 * anything runs. A call over the limit stays on the event loop and is marked there; the interceptor
 * sees the mark and answers OVERLOADED at once. A call let in has at most one task in the pool at a
 * time, so the pool's queue is bounded by the calls, those just cancelled included.
 *
 * <p>The nearer the bound, the more critical a call must be to be let in: see {@link #mostCalls}. A
 * caller with few open calls is admitted beyond it: see {@link BusyCallers}.
 *
 * <p>Services and methods named as running on the event loop must never block. The health service
 * is one of them and is never refused: being asked how it is must not make a busy process look
 * dead.
 */
final class CallAdmission implements ServerCallExecutorSupplier, ServerInterceptor, AutoCloseable {
  private static final Metadata.Key<String> REFUSED =
      Metadata.Key.of("byssus-refused", Metadata.ASCII_STRING_MARSHALLER);

  final BusyCallers busyCallers;

  private final int mostCalls;
  private final int mostEndlessCalls;
  private final CallMetrics metrics;
  private final Set<String> eventLoopServices;
  private final Set<String> eventLoopMethods;
  private final ThreadPoolExecutor pool;
  private final Map<String, ThreadPoolExecutor> ownPools = new HashMap<>();

  /**
   * @param mostCalls how many calls that end by themselves may be open
   * @param mostEndlessCalls how many others may
   * @param metrics knows how many calls are open now, the new one included
   */
  CallAdmission(
      String name,
      int threads,
      int mostCalls,
      int mostEndlessCalls,
      CallMetrics metrics,
      Set<String> eventLoopServices,
      Set<String> eventLoopMethods,
      Set<String> ownPoolServices) {
    this.busyCallers = new BusyCallers(mostCalls);
    this.mostCalls = mostCalls;
    this.mostEndlessCalls = mostEndlessCalls;
    this.metrics = metrics;
    this.eventLoopServices = Set.copyOf(eventLoopServices);
    this.eventLoopMethods = Set.copyOf(eventLoopMethods);
    int maxQueued = 2 * (mostCalls + mostEndlessCalls);
    this.pool = Threads.pool(name, threads, maxQueued);
    for (String service : ownPoolServices) {
      String simpleName = service.substring(service.lastIndexOf('.') + 1);
      ownPools.put(service, Threads.pool(name + "-" + simpleName, threads, maxQueued));
    }
  }

  /** Null leaves the call on the event loop. */
  @Override
  public <Q, R> Executor getExecutor(ServerCall<Q, R> call, Metadata headers) {
    String service = call.getMethodDescriptor().getServiceName();
    headers.removeAll(REFUSED);
    boolean endless = isEndless(call);
    ThreadPoolExecutor executor = ownPools.getOrDefault(service, pool);
    if (isFull(executor, endless, call, headers) && !HealthGrpc.SERVICE_NAME.equals(service)) {
      headers.put(REFUSED, "true");
      return null;
    }
    return runsOnEventLoop(call) ? null : executor;
  }

  private boolean runsOnEventLoop(ServerCall<?, ?> call) {
    return eventLoopServices.contains(call.getMethodDescriptor().getServiceName())
        || eventLoopMethods.contains(call.getMethodDescriptor().getFullMethodName());
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    var criticality = CallCriticality.of(headers);
    if (!headers.containsKey(REFUSED)) {
      ServerCallHandler<Q, R> handler =
          busyCallers.counts(metrics.openFinite()) && !isEndless(call) ? counted(next) : next;
      return criticality == Criticality.DEFAULT
          ? handler.startCall(call, headers)
          : Contexts.interceptCall(CallCriticality.in(criticality), call, headers, handler);
    }
    String limit =
        mostCalls(isEndless(call), criticality)
            + (isEndless(call) ? " long-lived streaming calls" : " calls");
    var refusal = GrpcErrors.toGrpc(overloaded(limit, criticality));
    call.close(refusal.getStatus(), refusal.getTrailers());
    return new ServerCall.Listener<>() {};
  }

  private <Q, R> ServerCallHandler<Q, R> counted(ServerCallHandler<Q, R> next) {
    return (call, headers) -> {
      boolean beyond = metrics.openFinite() > mostCalls(false, CallCriticality.of(headers));
      Runnable ended = busyCallers.add(BusyCallers.claimedBy(call, headers), beyond);
      // gRPC cancels a call's context when the call ends in any way.
      Context.current().addListener(context -> ended.run(), Runnable::run);
      return next.startCall(call, headers);
    };
  }

  static ByssusException overloaded(String limit, Criticality criticality) {
    return new ByssusException(
        ErrorCode.OVERLOADED,
        "this process is already handling "
            + limit
            + ", the limit for admitting a call with criticality (priority) '"
            + CallCriticality.text(criticality)
            + "'; retry later");
  }

  /**
   * How many calls may be open, the new one included, for a new one to be let in: see {@link
   * CallCriticality#share}. Endless calls count by themselves, or those who only listen would keep
   * out all who ask.
   */
  private int mostCalls(boolean endless, Criticality criticality) {
    return CallCriticality.share(criticality, endless ? mostEndlessCalls : mostCalls);
  }

  private boolean isEndless(ServerCall<?, ?> call) {
    return metrics.isEndless(call.getMethodDescriptor().getFullMethodName());
  }

  int queuedTasks() {
    return pool.getQueue().size()
        + ownPools.values().stream().mapToInt(own -> own.getQueue().size()).sum();
  }

  /** To be closed after the server: calls need the pool to end in good order. */
  @Override
  public void close() {
    pool.shutdown();
    ownPools.values().forEach(ThreadPoolExecutor::shutdown);
  }

  private boolean isFull(
      ThreadPoolExecutor executor, boolean endless, ServerCall<?, ?> call, Metadata headers) {
    Criticality criticality = CallCriticality.of(headers);
    int most = mostCalls(endless, criticality);
    if (executor.getQueue().size() >= most) {
      return true;
    }
    if (endless) {
      return metrics.openEndless() > most;
    }
    if (metrics.openFinite() <= most) {
      return false;
    }
    // Calls are counted by caller only when they get a thread, so a long queue hides a busy caller.
    return (!runsOnEventLoop(call) && executor.getQueue().size() >= busyCallers.fewCalls())
        || !busyCallers.spares(BusyCallers.claimedBy(call, headers), criticality);
  }
}
