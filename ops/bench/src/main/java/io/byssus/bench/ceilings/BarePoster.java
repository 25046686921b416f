package io.byssus.bench.ceilings;

import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;

/** The JDK's HTTP client with a fixed number of requests in flight. */
public final class BarePoster {
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final Semaphore room;

  /** Opens no connection yet. */
  public BarePoster(int concurrency) {
    this.room = new Semaphore(concurrency);
  }

  /** Sends each request once, and waits for the responses. */
  public void send(List<HttpRequest> requests) throws ExecutionException, InterruptedException {
    List<CompletableFuture<?>> responses = new ArrayList<>();
    for (HttpRequest request : requests) {
      room.acquire();
      responses.add(
          http.sendAsync(request, HttpResponse.BodyHandlers.discarding())
              .whenComplete((response, failure) -> room.release()));
    }
    CompletableFuture.allOf(responses.toArray(CompletableFuture<?>[]::new)).get();
  }
}
