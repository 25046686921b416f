package io.byssus.runtime.net;

import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.time.Clock;
import java.time.Duration;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Bounds whole HTTP exchanges. The timeout of a request does not cover the response's body. */
public final class HttpCalls {
  private HttpCalls() {}

  /** Sends a request. After the timeout, it is aborted with an {@link HttpTimeoutException}. */
  public static <T> CompletableFuture<HttpResponse<T>> send(
      HttpClient http, HttpRequest request, HttpResponse.BodyHandler<T> body, Duration timeout) {
    CompletableFuture<HttpResponse<T>> call = http.sendAsync(request, body);
    return call.copy()
        .orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS)
        .exceptionallyCompose(
            failure -> {
              if (!(failure instanceof TimeoutException)) {
                return CompletableFuture.failedFuture(failure);
              }
              call.cancel(true);
              return CompletableFuture.failedFuture(
                  new HttpTimeoutException(
                      "the server did not respond within " + timeout.toMillis() + " ms"));
            });
  }

  /** The delay that a response's {@code Retry-After} requests; 0 if its value is invalid. */
  public static Optional<Long> retryAfterMs(HttpHeaders headers, Clock clock) {
    return headers.firstValue("Retry-After").map(value -> delayMs(value, clock));
  }

  private static long delayMs(String value, Clock clock) {
    if (value.matches("[0-9]+")) {
      return (long) (1_000 * Double.parseDouble(value));
    }
    try {
      var time = ZonedDateTime.parse(value, DateTimeFormatter.RFC_1123_DATE_TIME);
      return Math.max(0, time.toInstant().toEpochMilli() - clock.millis());
    } catch (DateTimeParseException e) {
      return 0;
    }
  }
}
