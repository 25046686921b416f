package io.byssus.sinks.opensearch;

import io.byssus.expressions.JsonValues;
import io.byssus.runtime.certs.TrustedCertificates;
import io.byssus.runtime.net.HttpCalls;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** An OpenSearch, asked over HTTP; connects when it is first used. Thread-safe. */
final class OpenSearchServer {
  static final int TOO_MANY_REQUESTS = 429;

  private static final Duration CONNECT_LIMIT = Duration.ofSeconds(5);
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private final String url;
  private final Supplier<Optional<String>> login;
  private final HttpClient http;
  private final SearchThrottle throttle = new SearchThrottle();

  /** OpenSearch, or a proxy, has responded with an unexpected status. */
  static final class StatusException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    final int status;

    StatusException(int status, String message) {
      super(message);
      this.status = status;
    }
  }

  /** What it answers: a status of HTTP, and a JSON object. */
  record Answer(int status, Map<String, Object> body) {
    boolean found() {
      return status != 404;
    }
  }

  /**
   * @param secrets reads a file of the folder for secrets
   * @throws IllegalArgumentException where the certificate is none
   */
  OpenSearchServer(OpenSearchSpec spec, UnaryOperator<String> secrets) {
    this.url = spec.url();
    // Each request reads the file, whose content may have changed.
    this.login =
        () ->
            spec.user()
                .map(user -> user + ":" + secrets.apply(spec.passwordFile().orElseThrow()))
                .map(text -> text.getBytes(StandardCharsets.UTF_8))
                .map(text -> "Basic " + Base64.getEncoder().encodeToString(text));
    HttpClient.Builder builder =
        HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(CONNECT_LIMIT);
    spec.certificateFile()
        .map(secrets)
        .map(TrustedCertificates::sslContext)
        .ifPresent(builder::sslContext);
    this.http = builder.build();
  }

  SearchThrottle throttle() {
    return throttle;
  }

  /**
   * Makes a call.
   *
   * @param allowed which statuses are an answer beside 200 and those after it; others fail with
   *     OpenSearch's reason
   */
  CompletableFuture<Answer> call(String method, String path, byte[] json, Set<Integer> allowed) {
    return send(method, path, json).thenApply(answer -> read(answer, allowed));
  }

  /** Makes a POST request, and returns the bytes of its successful response. */
  byte[] post(String path, Map<String, ?> json) {
    HttpResponse<byte[]> answer = send("POST", path, JsonValues.write(json)).join();
    if (answer.statusCode() / 100 != 2) {
      read(answer, Set.of());
    }
    return answer.body();
  }

  private CompletableFuture<HttpResponse<byte[]>> send(String method, String path, byte[] json) {
    Optional<String> pause = throttle.pause();
    // These deletions release scrolls and indexes, and so reduce the load.
    if (pause.isPresent() && !method.equals("DELETE")) {
      return CompletableFuture.failedFuture(new IllegalStateException(pause.get()));
    }
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(url + path))
            .header("Content-Type", "application/json")
            .method(
                method,
                json.length == 0
                    ? HttpRequest.BodyPublishers.noBody()
                    : HttpRequest.BodyPublishers.ofByteArray(json));
    login.get().ifPresent(header -> request.header("Authorization", header));
    return HttpCalls.send(http, request.build(), HttpResponse.BodyHandlers.ofByteArray(), LIMIT)
        .handle(
            (answer, failure) -> {
              if (failure != null) {
                Throwable cause = failure.getCause() == null ? failure : failure.getCause();
                throw new IllegalStateException(
                    "OpenSearch at " + url + " cannot be reached: " + cause, cause);
              }
              return answer;
            });
  }

  /** As {@link #call}, and waits for it. */
  Answer ask(String method, String path, Map<String, ?> json, Integer... allowed) {
    byte[] body = json.isEmpty() ? new byte[0] : JsonValues.write(json);
    return call(method, path, body, Set.of(allowed)).join();
  }

  private Answer read(HttpResponse<byte[]> answer, Set<Integer> allowed) {
    int status = answer.statusCode();
    Map<String, Object> body;
    try {
      body = JsonValues.readObject(answer.body());
    } catch (IllegalArgumentException e) {
      // Such as the page of a proxy.
      throw failure(answer, " without JSON");
    }
    if (status / 100 != 2 && !allowed.contains(status)) {
      throw failure(answer, ": " + reason(body.get("error")));
    }
    return new Answer(status, body);
  }

  private StatusException failure(HttpResponse<byte[]> answer, String detail) {
    String message = "OpenSearch at " + url + " returned " + answer.statusCode() + detail;
    long retryAfterMs = HttpCalls.retryAfterMs(answer.headers(), Clock.systemUTC()).orElse(0L);
    if (answer.statusCode() == TOO_MANY_REQUESTS || retryAfterMs > 0) {
      throttle.slowDown(retryAfterMs, message);
    }
    return new StatusException(answer.statusCode(), message);
  }

  /** Why something failed, in OpenSearch's words. */
  static String reason(Object error) {
    if (!(error instanceof Map<?, ?> fields)) {
      return error == null ? "no reason is given" : error.toString();
    }
    String own = fields.get("reason") == null ? "" + fields.get("type") : "" + fields.get("reason");
    return fields.get("caused_by") == null ? own : own + ": " + reason(fields.get("caused_by"));
  }
}
