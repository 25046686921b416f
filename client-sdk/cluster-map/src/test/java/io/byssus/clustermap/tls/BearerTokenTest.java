package io.byssus.clustermap.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class BearerTokenTest {
  private final AtomicLong nanos = new AtomicLong();
  private final Semaphore started = new Semaphore(0);

  /** The supplier blocks until the test provides its next result. */
  private final BlockingQueue<Supplier<String>> results = new LinkedBlockingQueue<>();

  @AutoClose private final BearerToken token = new BearerToken(this::fetch, nanos::get);

  private String fetch() {
    started.release();
    try {
      return results.take().get();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private String fetched(String text) throws InterruptedException {
    results.add(() -> text);
    String header = token.header().join();
    started.acquire();
    return header;
  }

  private String problem(CompletableFuture<String> header) {
    return assertThrows(CompletionException.class, header::join).getCause().getMessage();
  }

  @Test
  void callsShareOneFetchAndDoNotRunTheSupplier() throws Exception {
    CompletableFuture<String> first = token.header();
    started.acquire();
    CompletableFuture<String> second = token.header();
    assertFalse(first.isDone());

    results.add(() -> " one\r\n");

    assertEquals("Bearer one", first.join());
    assertEquals("Bearer one", second.join());
    assertEquals("Bearer one", token.header().getNow(""));
    assertEquals(0, started.availablePermits());
  }

  @Test
  void anOldTokenStaysInUseWhileItsRefreshBlocksOrFails() throws Exception {
    fetched("one");
    nanos.addAndGet(BearerToken.REFRESH_AGE.toNanos());
    assertEquals("Bearer one", token.header().getNow(""));
    started.acquire();
    assertEquals("Bearer one", token.header().getNow(""));

    results.add(
        () -> {
          throw new IllegalStateException("the provider is down");
        });
    nanos.addAndGet(BearerToken.REFRESH_AGE.toNanos());
    assertEquals("Bearer one", token.header().getNow(""));
    started.acquire();
    assertEquals("Bearer one", token.header().getNow(""));

    results.add(() -> "two");
    Awaitility.await().until(() -> token.header().join().equals("Bearer two"));
  }

  @Test
  void afterARejectionCallsIgnoreAFetchThatBeganBeforeIt() throws Exception {
    fetched("one");
    nanos.addAndGet(BearerToken.REFRESH_AGE.toNanos());
    assertEquals("Bearer one", token.header().join());
    started.acquire();

    token.rejected();
    results.add(() -> "one");
    started.acquire();

    assertEquals("Bearer two", joinAfter("two"));
  }

  private String joinAfter(String text) {
    CompletableFuture<String> header = token.header();
    results.add(() -> text);
    return header.join();
  }

  @Test
  void failuresDoNotRevealTheTokenAndTheNextCallFetchesAgain() throws Exception {
    results.add(
        () -> {
          throw new IllegalStateException("cannot parse {token: secret}");
        });
    assertEquals("the supplier threw java.lang.IllegalStateException", problem(token.header()));
    results.add(() -> "secret\nX-Other: header");
    assertFalse(problem(token.header()).contains("secret"));
    results.add(() -> "x".repeat(20_000));
    assertTrue(problem(token.header()).contains("has 20000 characters, and the limit is 12288"));
    results.add(() -> null);
    assertEquals("the token is empty", problem(token.header()));

    assertEquals("Bearer one", fetched("one"));
  }

  @Test
  void closingFailsTheCallsThatWaitForTheSupplier() throws Exception {
    CompletableFuture<String> waiting = token.header();
    started.acquire();

    token.close();

    assertTrue(waiting.isCompletedExceptionally());
    assertEquals("the client is closed", problem(token.header()));
  }
}
