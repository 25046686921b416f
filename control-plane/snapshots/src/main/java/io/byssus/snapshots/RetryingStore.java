package io.byssus.snapshots;

import com.google.common.base.Throwables;
import com.google.common.io.ByteStreams;
import io.byssus.clustermap.Backoff;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import software.amazon.awssdk.core.exception.SdkServiceException;

/**
 * Repeats the failed calls of a store with back-off and without a time limit, for a transfer that
 * is too long to start again. It does not close that store.
 */
public final class RetryingStore implements ObjectStore {
  private static final Duration FIRST_DELAY = Duration.ofMillis(100);
  private static final Duration MAX_DELAY = Duration.ofSeconds(5);
  private static final Set<Integer> BUSY_STATUSES = Set.of(408, 429, 500, 502, 503, 504);

  /** The JDK reports ENOSPC and EDQUOT only by the operating system's message. */
  private static final Pattern DISK_FULL =
      Pattern.compile("No space left on device|[Qq]uota exceeded");

  private final ObjectStore store;
  private final Predicate<IOException> retried;
  private final Listener listener;

  /** Observes the retries on the calling thread. */
  @FunctionalInterface
  public interface Listener {
    /**
     * Called before each retry, with the number of failed attempts of this call. An exception ends
     * the call.
     */
    void retrying(IOException cause, int attempts) throws IOException;
  }

  interface Call<T> {
    T run() throws IOException;
  }

  private RetryingStore(ObjectStore store, Predicate<IOException> retried, Listener listener) {
    this.store = store;
    this.retried = retried;
    this.listener = listener;
  }

  /** Retries while the store responds that it is overloaded. */
  public static ObjectStore whileThrottled(ObjectStore store, Listener listener) {
    return new RetryingStore(store, RetryingStore::isThrottled, listener);
  }

  /**
   * As {@link #whileThrottled}, and also while the store is unreachable. A wrong address has the
   * same effect, so use this only for a store that has responded before. A full disk ends the call.
   */
  public static ObjectStore whileUnavailable(ObjectStore store, Listener listener) {
    return new RetryingStore(store, RetryingStore::isTransient, listener);
  }

  /** As {@link #whileUnavailable}, with a limit on the attempts of each call. */
  static RetryingStore limited(ObjectStore store, int maxAttempts) {
    return new RetryingStore(
        store,
        RetryingStore::isTransient,
        (cause, attempts) -> {
          if (attempts == maxAttempts) {
            throw cause;
          }
        });
  }

  private static boolean isTransient(IOException failure) {
    return isThrottled(failure) || !isRejected(failure);
  }

  private static boolean isThrottled(IOException failure) {
    return Throwables.getCausalChain(failure).stream()
        .anyMatch(
            cause ->
                cause instanceof SdkServiceException response
                    && (response.isThrottlingException()
                        || BUSY_STATUSES.contains(response.statusCode())));
  }

  private static boolean isRejected(IOException failure) {
    return failure instanceof NoSuchFileException
        || Throwables.getCausalChain(failure).stream()
            .anyMatch(
                cause ->
                    cause instanceof SdkServiceException
                        || cause instanceof AccessDeniedException
                        || DISK_FULL.matcher(String.valueOf(cause.getMessage())).find());
  }

  @Override
  public String url() {
    return store.url();
  }

  @Override
  public void put(String key, Path file) throws IOException {
    retry(
        () -> {
          store.put(key, file);
          return null;
        });
  }

  @Override
  public void put(String key, byte[] content) throws IOException {
    retry(
        () -> {
          store.put(key, content);
          return null;
        });
  }

  @Override
  public InputStream get(String key) throws IOException {
    return new Download(key, retry(() -> store.get(key)));
  }

  @Override
  public SortedMap<String, Long> list(String folder) throws IOException {
    return retry(() -> store.list(folder));
  }

  @Override
  public SortedSet<String> folders() throws IOException {
    return retry(store::folders);
  }

  @Override
  public void delete(String key) throws IOException {
    retry(
        () -> {
          store.delete(key);
          return null;
        });
  }

  @Override
  public void close() {}

  <T> T retry(Call<T> call) throws IOException {
    Backoff backoff = new Backoff(FIRST_DELAY, MAX_DELAY);
    for (int attempts = 1; ; attempts++) {
      try {
        return call.run();
      } catch (IOException e) {
        if (Thread.currentThread().isInterrupted() || !retried.test(e)) {
          throw e;
        }
        listener.retrying(e, attempts);
      }
      try {
        backoff.sleep();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw StoreFailure.of(url(), "repeat a call", "interrupted", e);
      }
    }
  }

  /** After a failed read, opens the object again and skips the bytes that it has returned. */
  private final class Download extends InputStream {
    private final String key;
    private InputStream in;
    private long position;
    private boolean broken;

    Download(String key, InputStream in) {
      this.key = key;
      this.in = in;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      return retry(
          () -> {
            if (broken) {
              in.close();
              in = store.get(key);
              ByteStreams.exhaust(ByteStreams.limit(in, position));
            }
            broken = true;
            int count = in.read(bytes, offset, length);
            broken = false;
            position += Math.max(0, count);
            return count;
          });
    }

    @Override
    public void close() throws IOException {
      in.close();
    }
  }
}
