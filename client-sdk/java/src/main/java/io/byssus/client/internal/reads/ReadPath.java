package io.byssus.client.internal.reads;

import com.google.protobuf.ByteString;
import io.byssus.client.Key;
import io.byssus.client.MultiGetResult;
import io.byssus.client.MultiScanResult;
import io.byssus.client.ReadOptions;
import io.byssus.client.Scan;
import io.byssus.client.ScanPage;
import io.byssus.client.StoredRecord;
import io.byssus.client.VersionPage;
import io.byssus.client.VersionQuery;
import io.byssus.client.calls.CallFailure;
import io.byssus.client.calls.Calls;
import io.byssus.client.calls.Cancellations;
import io.byssus.client.calls.NamespaceDirectory;
import io.byssus.client.calls.ResolvedNamespace;
import io.byssus.client.calls.RetriedCall;
import io.byssus.client.internal.CallDefaults;
import io.byssus.client.internal.Failures;
import io.byssus.client.internal.ReadTerms;
import io.byssus.client.internal.RequestChecks;
import io.byssus.model.ErrorCode;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * Validates and starts the reads of a client, and resolves their namespaces.
 *
 * @param calls how attempts are made
 * @param directory finds namespaces
 * @param defaults completes the options of a read
 * @param direct where reads go first; empty: to the dispatchers
 */
public record ReadPath(
    Calls calls,
    NamespaceDirectory directory,
    CallDefaults defaults,
    Optional<DirectReads> direct) {
  /** How often a read begins anew because what the client knew turned out to be old. */
  static final int MAX_STARTS = 4;

  public CompletableFuture<Optional<StoredRecord>> get(
      String namespace, Key key, ReadOptions options) {
    RequestChecks.key(key);
    var request = RecordCall.Question.content(namespace, key, options.atVersion().orElse(0));
    return new RecordCall<>(this, namespace, key, request, terms(options)).start();
  }

  public CompletableFuture<VersionPage> versions(
      String namespace, Key key, VersionQuery query, ReadOptions options) {
    RequestChecks.newest(options.atVersion());
    RequestChecks.versions(key, query);
    var request = RecordCall.Question.versions(namespace, key, query);
    return new RecordCall<>(this, namespace, key, request, terms(options)).start();
  }

  public CompletableFuture<MultiGetResult> multiGet(
      String namespace, Collection<Key> keys, ReadOptions options) {
    List<Key> copy = List.copyOf(keys);
    RequestChecks.newest(options.atVersion());
    RequestChecks.keys(copy);
    ReadTerms terms = terms(options);
    var reads = new KeyReads(namespace, copy, terms);
    return new MultiReadCall<>(this, namespace, reads, terms).start();
  }

  public CompletableFuture<MultiScanResult> multiScan(
      String namespace, Collection<Scan> scans, ReadOptions options) {
    List<Scan> copy = List.copyOf(scans);
    RequestChecks.newest(options.atVersion());
    RequestChecks.scans(copy);
    ReadTerms terms = terms(options);
    var reads = new ScanReads(namespace, copy, terms);
    return new MultiReadCall<>(this, namespace, reads, terms).start();
  }

  public CompletableFuture<ScanPage> page(String namespace, Scan scan, ReadOptions options) {
    RequestChecks.newest(options.atVersion());
    RequestChecks.scan(scan);
    return new ScanPageCall(this, namespace, scan, terms(options)).start();
  }

  /** Resolves the namespace again, so that a deleted one is reported. */
  public CompletableFuture<ResolvedNamespace> resolve(String namespace) {
    ReadTerms terms = terms(ReadOptions.defaults());
    CompletableFuture<ResolvedNamespace> resolved = new CompletableFuture<>();
    directory.forget(namespace);
    resolvedView(
        namespace,
        terms,
        List.of(),
        view -> resolved.complete(view.namespace()),
        failure -> resolved.completeExceptionally(Failures.read(failure, terms.requestId())));
    return resolved;
  }

  /**
   * Forgets a name's id after a read has failed with it. Every second time the id is kept: while
   * two dispatchers disagree about a name, the one that resolves it and the one that gets the read
   * could otherwise differ on every attempt.
   *
   * @param restarts how often the read has been restarted before
   */
  void idRefused(String namespace, SessionView view, int restarts) {
    if (restarts % 2 == 0) {
      directory.drop(namespace, view.namespace());
    }
  }

  /** The terms of a read that starts now. */
  public ReadTerms terms(ReadOptions options) {
    return defaults.read(options, calls.now());
  }

  /**
   * Sends a request to the servers in direct mode, and otherwise, or if that fails, to dispatchers.
   *
   * @param result cancelling it ends the request
   */
  <Q, R> void send(
      ReadMethod<Q, R> method,
      Q request,
      String namespace,
      SessionView view,
      ReadTerms terms,
      CompletableFuture<?> result,
      RetriedCall.Outcome<R> outcome) {
    if (!readsDirectly(namespace)) {
      dispatch(method, request, terms, result, outcome);
      return;
    }
    long nanos = directNanos(calls.now(), terms.deadline());
    CompletableFuture<R> read =
        direct.get().read(method.direct(), request, namespace, view, terms.tag(), nanos);
    result.exceptionally(
        failure -> {
          read.cancel(false);
          return null;
        });
    read.whenComplete(
        (response, failure) -> {
          if (failure == null) {
            outcome.onAnswer().accept(response);
          } else if (!result.isDone()) {
            direct.get().failed(namespace, failure);
            dispatch(method, request, terms, result, outcome);
          }
        });
  }

  boolean readsDirectly(String namespace) {
    return direct.isPresent() && direct.get().isWorthTrying(namespace);
  }

  /** The timeout of a direct attempt, which leaves as much time for a dispatcher. */
  long directNanos(long now, long callDeadline) {
    return (calls.attemptDeadline(now, callDeadline) - now) / 2;
  }

  private <Q, R> void dispatch(
      ReadMethod<Q, R> method,
      Q request,
      ReadTerms terms,
      CompletableFuture<?> result,
      RetriedCall.Outcome<R> outcome) {
    RetriedCall<Q, R> call =
        new RetriedCall<>(
            calls,
            method.rpc(),
            () -> request,
            terms.tag(),
            terms.deadline(),
            CallFailure::retryable,
            outcome);
    Cancellations.passOn(result, call);
    call.start();
  }

  /**
   * Finds what a read of these partition keys must have seen, asking the cluster only where the
   * session has something; one of the two is called, once.
   */
  void view(
      String namespace,
      ReadTerms terms,
      Collection<ByteString> partitionKeys,
      Consumer<SessionView> found,
      Consumer<CallFailure> failed) {
    if (terms.needsNamespace()) {
      resolvedView(namespace, terms, partitionKeys, found, failed);
    } else {
      found.accept(SessionView.NONE);
    }
  }

  /** As {@link #view}; the view always has its namespace. */
  void resolvedView(
      String namespace,
      ReadTerms terms,
      Collection<ByteString> partitionKeys,
      Consumer<SessionView> found,
      Consumer<CallFailure> failed) {
    directory.resolve(
        namespace,
        terms.requestId(),
        terms.deadline(),
        new RetriedCall.Outcome<>(
            resolved -> {
              ResolvedNamespace wanted =
                  terms.namespaceId() == 0 ? resolved : resolved.withId(terms.namespaceId());
              found.accept(SessionView.of(terms, wanted, partitionKeys));
            },
            failed));
  }

  /**
   * A view that was waited for.
   *
   * @param view null where it could not be found
   * @param failure why; null where it was
   */
  public record Awaited(SessionView view, CallFailure failure) {}

  /** Waits for {@link #view}, this long at the most. */
  public Awaited awaitView(
      String namespace, ReadTerms terms, Collection<ByteString> partitionKeys, long nanos)
      throws InterruptedException {
    return terms.needsNamespace()
        ? awaitResolvedView(namespace, terms, partitionKeys, nanos)
        : new Awaited(SessionView.NONE, null);
  }

  /** Waits for {@link #resolvedView}, this long at the most. */
  public Awaited awaitResolvedView(
      String namespace, ReadTerms terms, Collection<ByteString> partitionKeys, long nanos)
      throws InterruptedException {
    CompletableFuture<Awaited> found = new CompletableFuture<>();
    resolvedView(
        namespace,
        terms,
        partitionKeys,
        view -> found.complete(new Awaited(view, null)),
        failure -> found.complete(new Awaited(null, failure)));
    try {
      return found.get(nanos, TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      return new Awaited(
          null, CallFailure.local(ErrorCode.DEADLINE_PASSED, "timed out looking up the namespace"));
    } catch (ExecutionException e) {
      throw new IllegalStateException("unexpected failure while looking up the namespace", e);
    }
  }
}
