package io.byssus.changes.database;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class AddressCheckTest {
  private final AtomicInteger logins = new AtomicInteger();
  private final Semaphore responses = new Semaphore(0);
  private final long created = System.nanoTime();
  private final AddressCheck check = new AddressCheck("localhost", this::login);
  private volatile boolean refused;

  private void login() throws SQLException {
    logins.incrementAndGet();
    responses.acquireUninterruptibly();
    if (refused) {
      throw new SQLException("refused");
    }
  }

  @AfterEach
  void stop() {
    check.close();
    responses.release();
  }

  @Test
  void requestsShareTheFirstCheckThatStartsAfterThem() {
    check.start();
    Supplier<Optional<String>> first = check.request(false);
    until(() -> logins.get() == 1);
    Supplier<Optional<String>> second = check.request(false);
    Supplier<Optional<String>> third = check.request(true);
    assertTrue(first.get().isPresent());

    responses.release();
    until(() -> logins.get() == 2);
    assertEquals(Optional.empty(), first.get());
    assertTrue(second.get().isPresent() && third.get().isPresent());

    responses.release();
    until(() -> second.get().isEmpty() && third.get().isEmpty());
    assertEquals(2, logins.get());
  }

  @Test
  void aFailedCheckConfirmsNothingAndIsRepeatedAfterAPause() {
    refused = true;
    responses.release();
    Supplier<Optional<String>> request = check.request(false);
    check.start();
    until(() -> check.failure().isPresent());
    assertTrue(request.get().orElseThrow().contains("has failed"));

    refused = false;
    responses.release();
    until(() -> request.get().isEmpty());
    assertEquals(Optional.empty(), check.failure());
    assertTrue(System.nanoTime() - created >= Duration.ofSeconds(1).toNanos());
  }

  private static void until(Callable<Boolean> condition) {
    await().pollInterval(Duration.ofMillis(2)).atMost(Duration.ofSeconds(30)).until(condition);
  }
}
