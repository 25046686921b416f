package io.byssus.clustermap.tls;

import io.byssus.clustermap.Threads;
import io.byssus.model.ByssusException;
import io.byssus.model.CallHeaders;
import io.byssus.model.ErrorCode;
import io.grpc.CallCredentials;
import io.grpc.Metadata;
import io.grpc.Status;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Adds a cached token to calls. The supplier may block or throw, so it runs on a thread of its own.
 * Calls wait for it only if there is no token yet, or if the cluster has rejected the last one.
 */
public final class BearerToken extends CallCredentials implements AutoCloseable {
  /** The maximum length of a token, which must fit into the headers of a call. */
  public static final int MAX_CHARACTERS = 12 * 1024;

  /** The age at which a call causes the token to be fetched again, in the background. */
  public static final Duration REFRESH_AGE = Duration.ofSeconds(30);

  /** Protects the supplier from a busy client whose token is rejected. */
  private static final long MIN_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** Limits the calls that can accumulate behind a supplier that hangs. */
  private static final Duration FETCH_TIMEOUT = Duration.ofSeconds(30);

  private final Supplier<String> supplier;
  private final LongSupplier nanoTime;
  private final ScheduledExecutorService thread = Threads.scheduler("byssus-client-token", 1);

  /** The value of the header for new calls. If it has failed, the next call fetches again. */
  private volatile CompletableFuture<String> current =
      CompletableFuture.failedFuture(failure("the token has not been fetched"));

  private volatile long fetchedAt;

  // Guarded by this.
  private CompletableFuture<String> scheduled;
  private CompletableFuture<String> running = current;

  /**
   * Creates the cache. The first call fetches the token.
   *
   * @param supplier of its exceptions, only the message of a {@link ByssusException} is reported,
   *     because any other might contain a token
   * @param nanoTime a monotonic clock
   */
  public BearerToken(Supplier<String> supplier, LongSupplier nanoTime) {
    this.supplier = supplier;
    this.nanoTime = nanoTime;
    this.fetchedAt = nanoTime.getAsLong() - MIN_INTERVAL_NANOS;
  }

  /**
   * Removes surrounding white space from a token.
   *
   * @throws ByssusException UNAUTHENTICATED if the rest is empty or cannot be sent in a header
   */
  public static String stripped(String text) {
    String token = text == null ? "" : text.strip();
    if (token.isEmpty()) {
      throw failure("the token is empty");
    }
    if (token.length() > MAX_CHARACTERS) {
      throw failure(
          "the token has %d characters, and the limit is %d; have its issuer include fewer claims, such as groups"
              .formatted(token.length(), MAX_CHARACTERS));
    }
    if (!token.chars().allMatch(c -> c > ' ' && c <= '~')) {
      throw failure(
          "the token contains a space, a line break or a character outside ASCII; supply only the"
              + " token itself");
    }
    return token;
  }

  @Override
  public void applyRequestMetadata(RequestInfo call, Executor executor, MetadataApplier applier) {
    header()
        .whenComplete(
            (header, failure) -> {
              if (failure == null) {
                Metadata headers = new Metadata();
                headers.put(CallHeaders.AUTHORIZATION, header);
                applier.apply(headers);
              } else {
                String reason =
                    failure instanceof ByssusException
                        ? failure.getMessage()
                        : "the supplier has not returned for " + FETCH_TIMEOUT.toSeconds() + " s";
                applier.fail(
                    Status.UNAUTHENTICATED.withDescription("cannot obtain a token: " + reason));
              }
            });
  }

  /** Makes new calls wait for a token that is fetched after this call. */
  public synchronized void rejected() {
    current = schedule();
  }

  CompletableFuture<String> header() {
    CompletableFuture<String> header = current;
    return header.isCompletedExceptionally() || isOld() ? renew() : header;
  }

  private boolean isOld() {
    return nanoTime.getAsLong() - fetchedAt >= REFRESH_AGE.toNanos();
  }

  private synchronized CompletableFuture<String> renew() {
    if (current.isCompletedExceptionally()) {
      current = schedule();
    } else if (isOld()) {
      schedule();
    }
    return current;
  }

  /** Returns the result of a fetch that has not started yet. */
  private synchronized CompletableFuture<String> schedule() {
    if (thread.isShutdown()) {
      return CompletableFuture.failedFuture(failure("the client is closed"));
    }
    if (scheduled == null) {
      scheduled =
          new CompletableFuture<String>().orTimeout(FETCH_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
      long delay = fetchedAt + MIN_INTERVAL_NANOS - nanoTime.getAsLong();
      thread.schedule(this::fetch, delay, TimeUnit.NANOSECONDS);
    }
    return scheduled;
  }

  private void fetch() {
    CompletableFuture<String> result;
    synchronized (this) {
      result = scheduled;
      running = result;
      scheduled = null;
      fetchedAt = nanoTime.getAsLong();
    }
    try {
      String header = "Bearer " + stripped(supplier.get());
      synchronized (this) {
        // Otherwise calls wait for this fetch, or for a later one.
        if (current.isDone()) {
          current = CompletableFuture.completedFuture(header);
        }
      }
      result.complete(header);
    } catch (ByssusException e) {
      result.completeExceptionally(e);
    } catch (Throwable e) {
      result.completeExceptionally(failure("the supplier threw " + e.getClass().getName()));
    }
  }

  private static ByssusException failure(String reason) {
    return new ByssusException(ErrorCode.UNAUTHENTICATED, reason);
  }

  /** Interrupts the supplier, and fails the calls that wait for it. */
  @Override
  public void close() {
    CompletableFuture<String> first;
    CompletableFuture<String> second;
    synchronized (this) {
      thread.shutdownNow();
      first = running;
      second = scheduled == null ? running : scheduled;
    }
    first.completeExceptionally(failure("the client is closed"));
    second.completeExceptionally(failure("the client is closed"));
  }
}
