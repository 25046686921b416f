package io.byssus.sinks.webhook;

import com.google.protobuf.ByteString;
import io.byssus.expressions.JsonValues;
import io.byssus.model.Limits;
import io.byssus.runtime.net.HttpCalls;
import io.byssus.sinks.delivery.Outcome;
import io.byssus.sinks.delivery.Outcome.Kind;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;

/**
 * Sends signed requests to a webhook's URL, and classifies the responses. Its messages contain
 * neither the URL's path nor a response's body, which may hold secrets. Thread-safe.
 */
final class Receiver {
  /** With the value {@code true} and a 4xx status, makes the change a dead letter at once. */
  static final String DEAD_LETTER_HEADER = "Byssus-Dead-Letter";

  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final URI url;
  private final ReceiverAddress address;
  private final String name;
  private final boolean store;
  private final WebhookSecrets secrets;
  private final Clock clock;
  private final HttpClient http;

  Receiver(WebhookSpec spec, UnaryOperator<String> files, Clock clock, Executor executor) {
    this(spec, ReceiverAddress.of(URI.create(spec.url())), files, clock, executor);
  }

  Receiver(
      WebhookSpec spec,
      ReceiverAddress address,
      UnaryOperator<String> files,
      Clock clock,
      Executor executor) {
    this.url = URI.create(spec.url());
    this.address = address;
    this.name = "the receiver at " + spec.address();
    this.store = spec.store();
    this.clock = clock;
    this.secrets = new WebhookSecrets(spec, files);
    HttpClient.Builder builder =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .followRedirects(HttpClient.Redirect.NEVER)
            .proxy(address.route())
            .connectTimeout(CONNECT_TIMEOUT)
            .executor(executor);
    secrets.sslContext().ifPresent(builder::sslContext);
    this.http = builder.build();
  }

  /** Sends one request. May block to resolve the host's name; the future never fails. */
  CompletableFuture<Outcome> send(Message message) {
    try {
      Optional<String> refusal = address.refusal();
      if (refusal.isPresent()) {
        return CompletableFuture.completedFuture(failed(refusal.get()));
      }
      var head = new AtomicReference<HttpResponse.ResponseInfo>();
      HttpResponse.BodyHandler<Optional<ByteString>> body =
          info -> {
            head.set(info);
            return new LimitedBody(Limits.MAX_VALUE_BYTES);
          };
      return HttpCalls.send(http, request(message), body, TIMEOUT)
          .handle(
              (response, failure) ->
                  byStatus(head.get())
                      .orElseGet(
                          () -> failure == null ? stored(response.body()) : unreachable(failure)));
    } catch (UnknownHostException e) {
      return CompletableFuture.completedFuture(unreachable(e));
    } catch (RuntimeException e) {
      return CompletableFuture.completedFuture(failed("was not called: " + e.getMessage()));
    }
  }

  private HttpRequest request(Message message) {
    long second = clock.instant().getEpochSecond();
    return HttpRequest.newBuilder(url)
        .header("Content-Type", "application/json")
        .header("User-Agent", "Byssus")
        .header("webhook-id", message.id())
        .header("webhook-timestamp", Long.toString(second))
        .header("webhook-signature", secrets.signer().sign(message, second))
        .POST(HttpRequest.BodyPublishers.ofByteArray(message.payload().toByteArray()))
        .build();
  }

  /** Empty if no status arrived, or the body is needed. Otherwise a broken body does not matter. */
  private Optional<Outcome> byStatus(HttpResponse.ResponseInfo response) {
    if (response == null) {
      return Optional.empty();
    } else if (response.statusCode() / 100 == 2) {
      return store ? Optional.empty() : Optional.of(Outcome.DONE);
    }
    return Optional.of(unsuccessful(response));
  }

  private Outcome unsuccessful(HttpResponse.ResponseInfo response) {
    int status = response.statusCode();
    String reason = name + " returned status " + status;
    Optional<String> deadLetter = response.headers().firstValue(DEAD_LETTER_HEADER);
    if (status / 100 == 4 && deadLetter.filter("true"::equalsIgnoreCase).isPresent()) {
      return new Outcome.Rejected(reason + " with the header " + DEAD_LETTER_HEADER);
    }
    Optional<Long> delayMs = HttpCalls.retryAfterMs(response.headers(), clock);
    Kind kind =
        switch (status) {
          case 400, 413, 422 -> Kind.REJECTED;
          case 410 -> Kind.GONE;
          case 429 -> Kind.THROTTLED;
          case 502, 504 -> delayMs.isPresent() ? Kind.THROTTLED : Kind.OVERLOADED;
          case 503 -> delayMs.isPresent() ? Kind.THROTTLED : Kind.ERROR;
          default -> Kind.ERROR;
        };
    return new Outcome.Failed(
        status / 100 == 3 ? reason + ", but redirects are not followed" : reason,
        delayMs.orElse(0L),
        kind);
  }

  private Outcome stored(Optional<ByteString> body) {
    if (body.isEmpty()) {
      return invalid("more than " + Limits.MAX_VALUE_BYTES + " bytes");
    }
    return isObject(body.get())
        ? new Outcome.Accepted(body.get())
        : invalid("a body that is not a JSON object in UTF-8");
  }

  private Outcome invalid(String body) {
    return new Outcome.Failed(name + " returned " + body, 0, Kind.REJECTED);
  }

  /** The body is embedded in a record as it is, so it may have no byte order mark either. */
  private static boolean isObject(ByteString body) {
    String text = body.toStringUtf8();
    try {
      JsonValues.readObject(body.toByteArray());
      return body.isValidUtf8() && text.strip().startsWith("{") && text.indexOf('\0') < 0;
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  private Outcome unreachable(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    return failed("cannot be reached: " + cause);
  }

  private Outcome failed(String what) {
    return new Outcome.Failed(name + " " + what, 0, Kind.ERROR);
  }
}
