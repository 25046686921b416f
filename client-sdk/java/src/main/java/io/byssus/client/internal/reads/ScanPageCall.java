package io.byssus.client.internal.reads;

import io.byssus.client.Scan;
import io.byssus.client.ScanPage;
import io.byssus.client.StoredRecord;
import io.byssus.client.calls.CallBackoff;
import io.byssus.client.calls.CallFailure;
import io.byssus.client.calls.LiveCalls;
import io.byssus.client.internal.Failures;
import io.byssus.client.internal.ReadTerms;
import io.byssus.model.Limits;
import io.byssus.proto.kv.v1.ScanRequest;
import io.byssus.proto.kv.v1.ScanResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/**
 * The read of one page: up to the scan's limit, or until the page holds 4 MiB of values. A page
 * ends with a whole piece, because only pieces tell where to go on.
 */
final class ScanPageCall implements LiveCalls.Call {
  private final ReadPath path;
  private final ReadTerms terms;
  private final ScanProgress progress;
  private final ScanFailures failures;
  private final CallBackoff backoff;
  private final ScanRoute<ScanRequest, ScanResponse> route;
  private final CompletableFuture<ScanPage> result = new CompletableFuture<>();

  // Only ever changed by the one step that runs.
  private final List<StoredRecord> records = new ArrayList<>();
  private long bytes;

  private volatile ScanStream<ScanResponse> stream;

  ScanPageCall(ReadPath path, String namespace, Scan scan, ReadTerms terms) {
    this.path = path;
    this.terms = terms;
    this.progress = new ScanProgress(namespace, scan, terms);
    this.failures = new ScanFailures(path, progress, terms);
    this.route = ScanRoute.ofPartition(path, namespace);
    this.backoff = path.calls().backoff();
  }

  /** Begins the call. The result is completed on a thread that must not block. */
  CompletableFuture<ScanPage> start() {
    path.calls().live().begin(this);
    result.whenComplete(
        (page, failure) -> {
          path.calls().live().end(this);
          ScanStream<ScanResponse> running = stream;
          if (running != null) {
            running.stop();
          }
        });
    begin();
    return result;
  }

  @Override
  public void abort(CallFailure failure) {
    result.completeExceptionally(Failures.read(failure, terms.requestId()));
  }

  private void begin() {
    if (!result.isDone()) {
      failures.attempt(terms.deadline() - path.calls().now());
      path.view(
          progress.namespace(),
          terms,
          List.of(progress.partitionKey()),
          this::open,
          failure -> failed(SessionView.NONE, failure));
    }
  }

  private void open(SessionView view) {
    ScanStream<ScanResponse> next =
        route.next(
            progress.request(view),
            view,
            terms.tag(),
            OptionalLong.of(terms.deadline()),
            event -> arrived(view, event));
    stream = next;
    next.open();
  }

  private void arrived(SessionView view, ScanStream.Event<ScanResponse> event) {
    if (result.isDone() || event.stream() != stream) {
      return;
    }
    if (event.piece() == null) {
      stream = null;
      failed(view, event.failure() == null ? CallFailure.endedEarly() : event.failure());
    } else if (failures.fromAnotherShard(view, event.piece())) {
      stream = null;
      event.stream().stop();
      begin();
    } else {
      Optional<CallFailure> tooOld = terms.results().accept(event.piece().getContext());
      if (tooOld.isPresent()) {
        abort(tooOld.get());
        return;
      }
      for (StoredRecord record : progress.take(event.piece())) {
        records.add(record);
        bytes += record.valueBytes();
      }
      if (progress.isDone() || bytes >= Limits.MAX_RESPONSE_BYTES) {
        complete();
      } else {
        event.stream().took();
      }
    }
  }

  private void complete() {
    result.complete(new ScanPage(records, progress.nextPage()));
  }

  private void failed(SessionView view, CallFailure failure) {
    long delay = route.delay(backoff, failure);
    if (!failures.retryable(view, failure) || path.calls().now() + delay - terms.deadline() >= 0) {
      result.completeExceptionally(failures.exception(view, failure));
    } else {
      path.calls().later(this::begin, delay);
    }
  }
}
