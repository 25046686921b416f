package io.byssus.sinks;

import io.byssus.expressions.JsonValues;
import io.byssus.runtime.certs.TrustedCertificates;
import io.byssus.runtime.net.HttpCalls;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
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
  private static final Duration CONNECT_LIMIT = Duration.ofSeconds(5);
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private final String url;
  private final Supplier<Optional<String>> login;
  private final HttpClient http;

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
  OpenSearchServer(SinkSpec.OpenSearch spec, UnaryOperator<String> secrets) {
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
      throw new IllegalStateException(
          "OpenSearch at " + url + " returned " + status + " without JSON", e);
    }
    if (status / 100 != 2 && !allowed.contains(status)) {
      throw new IllegalStateException(
          "OpenSearch at " + url + " returned " + status + ": " + reason(body.get("error")));
    }
    return new Answer(status, body);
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
