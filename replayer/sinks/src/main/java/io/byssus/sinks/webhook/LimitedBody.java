package io.byssus.sinks.webhook;

import com.google.protobuf.ByteString;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;

/** Reads a response's body. If it exceeds a limit, closes the connection and returns nothing. */
final class LimitedBody implements HttpResponse.BodySubscriber<Optional<ByteString>> {
  private final int maxBytes;
  private final CompletableFuture<Optional<ByteString>> result = new CompletableFuture<>();
  private ByteString read = ByteString.EMPTY;
  private Flow.Subscription subscription;

  LimitedBody(int maxBytes) {
    this.maxBytes = maxBytes;
  }

  @Override
  public CompletionStage<Optional<ByteString>> getBody() {
    return result;
  }

  @Override
  public void onSubscribe(Flow.Subscription opened) {
    subscription = opened;
    opened.request(Long.MAX_VALUE);
  }

  @Override
  public void onNext(List<ByteBuffer> chunks) {
    if (result.isDone()) {
      return;
    }
    chunks.forEach(chunk -> read = read.concat(ByteString.copyFrom(chunk)));
    if (read.size() > maxBytes) {
      result.complete(Optional.empty());
      subscription.cancel();
    }
  }

  @Override
  public void onError(Throwable failure) {
    result.completeExceptionally(failure);
  }

  @Override
  public void onComplete() {
    result.complete(Optional.of(read));
  }
}
