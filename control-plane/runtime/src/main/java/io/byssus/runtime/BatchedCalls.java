package io.byssus.runtime;

import io.byssus.proto.kv.v1.Criticality;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StreamTracer;

/**
 * Counts each request of a batch as a call of a unary method, in the metrics and towards the limit
 * on concurrent calls.
 */
public final class BatchedCalls implements ServerInterceptor {
  private static final Context.Key<BatchedCalls> CURRENT = Context.key("byssus-batched-calls");

  private final String batchMethod;
  private final String unaryMethod;
  private final CallMetrics metrics;
  private final int maxCalls;
  private final BusyCallers callers;

  BatchedCalls(
      String batchMethod,
      String unaryMethod,
      CallMetrics metrics,
      int maxCalls,
      BusyCallers callers) {
    this.batchMethod = batchMethod;
    this.unaryMethod = unaryMethod;
    this.metrics = metrics;
    this.maxCalls = maxCalls;
    this.callers = callers;
  }

  /** For the handler of a method that was passed to {@link GrpcListener.Builder#batches}. */
  public static BatchedCalls current() {
    return CURRENT.get();
  }

  /**
   * Counts a call as open until the first {@link StreamTracer#streamClosed} of the result.
   *
   * @param caller the name under which quotas count the call
   */
  public StreamTracer open(String caller) {
    StreamTracer call = metrics.begin(unaryMethod);
    int open = metrics.openFinite();
    if (!callers.counts(open)) {
      return call;
    }
    Criticality criticality = CallCriticality.current();
    boolean beyond = open > CallCriticality.share(criticality, maxCalls);
    boolean refused = beyond && !callers.spares(caller, criticality);
    return new BusyCall(call, refused, refused ? () -> {} : callers.add(caller, beyond));
  }

  /** Throws OVERLOADED if too many calls were open for this result of {@link #open}. */
  public void checkLimit(StreamTracer call) {
    if (call instanceof BusyCall busy && busy.refused) {
      int limit = CallCriticality.share(CallCriticality.current(), maxCalls);
      throw CallAdmission.overloaded(limit + " calls", CallCriticality.current());
    }
  }

  /** A call that was opened while {@link BusyCallers} was counting. */
  private static final class BusyCall extends StreamTracer {
    private final StreamTracer call;
    private final boolean refused;
    private final Runnable ended;

    BusyCall(StreamTracer call, boolean refused, Runnable ended) {
      this.call = call;
      this.refused = refused;
      this.ended = ended;
    }

    @Override
    public void streamClosed(Status status) {
      ended.run();
      call.streamClosed(status);
    }
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    return call.getMethodDescriptor().getFullMethodName().equals(batchMethod)
        ? Contexts.interceptCall(Context.current().withValue(CURRENT, this), call, headers, next)
        : next.startCall(call, headers);
  }
}
