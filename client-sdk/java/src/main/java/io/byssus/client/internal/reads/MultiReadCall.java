package io.byssus.client.internal.reads;

import com.google.protobuf.ByteString;
import io.byssus.client.calls.CallBackoff;
import io.byssus.client.calls.CallFailure;
import io.byssus.client.calls.LiveCalls;
import io.byssus.client.calls.RetriedCall;
import io.byssus.client.internal.Failures;
import io.byssus.client.internal.ReadTerms;
import io.byssus.client.internal.reads.MultiReads.Taken;
import io.byssus.model.ErrorCode;
import io.byssus.model.Limits;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * The read of many records, or many scans: asks for up to 1,000 at a time, one request after the
 * other, and again for those that were left over or could not be read, until each has its result or
 * the deadline has come.
 */
final class MultiReadCall<Q, A, T> implements LiveCalls.Call {
  /** What a request may ask for, in bytes; a message may have twice as many. */
  private static final int MAX_ASKED_BYTES = Limits.MAX_GRPC_MESSAGE_BYTES / 2;

  private final ReadPath path;
  private final String namespace;
  private final ReadTerms terms;
  private final CallBackoff backoff;
  private final CompletableFuture<T> result = new CompletableFuture<>();

  // Only ever changed by the one step that runs.
  private final MultiReads<Q, A, T> reads;

  /** The places to ask for, or to ask for again. */
  private final ArrayDeque<Integer> open = new ArrayDeque<>();

  private int restarts;

  /** How much time the current request had. */
  private long allowedNanos;

  /** The namespace that the results so far come from; 0 before the first request. */
  private int namespaceId;

  MultiReadCall(ReadPath path, String namespace, MultiReads<Q, A, T> reads, ReadTerms terms) {
    this.path = path;
    this.namespace = namespace;
    this.reads = reads;
    this.terms = terms;
    this.backoff = path.calls().backoff();
    openAll();
  }

  private void openAll() {
    open.clear();
    for (int place = 0; place < reads.size(); place++) {
      open.add(place);
    }
  }

  /** The name leads to another namespace now: what was read of the earlier one does not count. */
  private void restart() {
    namespaceId = 0;
    reads.restart();
    openAll();
    ask();
  }

  /** Begins the call. The result is completed on a thread that must not block. */
  CompletableFuture<T> start() {
    path.calls().live().begin(this);
    result.whenComplete((value, failure) -> path.calls().live().end(this));
    ask();
    return result;
  }

  @Override
  public void abort(CallFailure failure) {
    result.completeExceptionally(Failures.read(failure, terms.requestId()));
  }

  private void ask() {
    if (result.isDone()) {
      return;
    }
    if (open.isEmpty()) {
      result.complete(reads.result());
      return;
    }
    allowedNanos = terms.deadline() - path.calls().now();
    List<Integer> asked = new ArrayList<>();
    long bytes = 0;
    while (asked.size() < Limits.MAX_MULTI_GET_KEYS && bytes < MAX_ASKED_BYTES && !open.isEmpty()) {
      bytes += reads.bytes(open.element());
      asked.add(open.remove());
    }
    List<ByteString> partitionKeys = new ArrayList<>(asked.size());
    asked.forEach(place -> partitionKeys.add(reads.partitionKey(place)));
    path.resolvedView(
        namespace,
        terms,
        partitionKeys,
        view -> send(asked, view),
        failure -> callFailed(asked, failure));
  }

  private void send(List<Integer> asked, SessionView view) {
    if (namespaceId != 0 && namespaceId != view.namespace().id()) {
      // Another call of this client has resolved the name again.
      restart();
      return;
    }
    namespaceId = view.namespace().id();
    Q request = reads.request(asked, view.options(terms));
    path.send(
        reads.method(),
        request,
        namespace,
        view,
        terms,
        result,
        new RetriedCall.Outcome<>(
            answer -> answered(asked, view, answer),
            failure -> requestFailed(asked, view, failure)));
  }

  private void requestFailed(List<Integer> asked, SessionView view, CallFailure failure) {
    if (failure.code() == ErrorCode.NAMESPACE_CHANGED && restarts < ReadPath.MAX_STARTS) {
      path.idRefused(namespace, view, restarts++);
      restart();
    } else {
      callFailed(asked, failure);
    }
  }

  private void answered(List<Integer> asked, SessionView view, A answer) {
    List<Taken> taken = reads.take(asked, answer, view);
    if (taken.size() != asked.size()) {
      callFailed(
          asked,
          CallFailure.local(
              ErrorCode.INTERNAL_FAULT,
              asked.size()
                  + " results were requested, but the response has "
                  + taken.size()
                  + " results"));
      return;
    }
    // Shards whose position this answer was the first to refuse: what is read there fails, once.
    Set<Integer> lost = new HashSet<>();
    CallFailure again = null;
    boolean progressed = false;
    boolean namespaceIsStale = false;
    for (int i = 0; i < asked.size(); i++) {
      int place = asked.get(i);
      Taken one = taken.get(i);
      switch (one.kind()) {
        case WHOLE -> progressed = true;
        case UNFINISHED -> {
          progressed = true;
          open.add(place);
        }
        case FROM_ANOTHER_SHARD, FAILED -> {
          namespaceIsStale |= one.kind() == Taken.Kind.FROM_ANOTHER_SHARD;
          if (failed(place, one.failure(), view, lost)) {
            again = one.failure();
            open.add(place);
          }
        }
      }
    }
    if (namespaceIsStale) {
      path.directory().drop(namespace, view.namespace());
      restarts++;
    }
    if (again == null || progressed) {
      ask();
    } else {
      askLater(again);
    }
  }

  /** Notes a failure; answers whether the place is to be asked for again. */
  private boolean failed(int place, CallFailure failure, SessionView view, Set<Integer> lost) {
    if (failure.code() != ErrorCode.SESSION_LOST) {
      if (!keepsEarlierFailure(place, failure)) {
        reads.failed(place, Failures.read(failure, terms.requestId()));
      }
      return failure.retryable();
    }
    int shard = view.namespace().shard(reads.partitionKey(place));
    boolean first = lost.contains(shard) || view.drop(terms.session(), shard);
    if (first) {
      lost.add(shard);
    }
    reads.failed(place, Failures.sessionLost(shard, failure, terms.requestId()));
    // Where another call has raised the position, this one goes on without that which it had sent.
    return !first && view.positions().containsKey(shard);
  }

  private boolean keepsEarlierFailure(int place, CallFailure failure) {
    return reads.hasFailed(place) && failure.mayHaveLackedTime(allowedNanos);
  }

  /** Asks again after a wait, or ends with what there is where that would be too late. */
  private void askLater(CallFailure failure) {
    long delay = backoff.next(failure);
    if (path.calls().now() + delay - terms.deadline() < 0 && restarts < ReadPath.MAX_STARTS) {
      path.calls().later(this::ask, delay);
    } else {
      open.clear();
      ask();
    }
  }

  /** A request failed as a whole: so does the call, unless some have their results. */
  private void callFailed(List<Integer> asked, CallFailure failure) {
    open.addAll(asked);
    boolean whole =
        open.size() == reads.size()
            && open.stream().noneMatch(place -> keepsEarlierFailure(place, failure));
    if (whole || failure.code() == ErrorCode.NAMESPACE_NOT_FOUND) {
      result.completeExceptionally(Failures.read(failure, terms.requestId()));
      return;
    }
    for (int place : open) {
      // What has failed by itself before keeps that failure: it is more specific.
      if (!reads.hasFailed(place)) {
        reads.failed(place, Failures.read(failure, terms.requestId()));
      }
    }
    open.clear();
    ask();
  }
}
