package io.byssus.simulation;

import io.byssus.fakes.FakeCall;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.kv.v1.LoggedWrites;
import io.byssus.proto.kv.v1.MultiWriteRequest;
import io.byssus.proto.kv.v1.Remove;
import io.byssus.proto.kv.v1.StreamedWrite;
import io.byssus.proto.kv.v1.WriteOperation;
import io.byssus.proto.kv.v1.WriteOptions;
import io.byssus.proto.kv.v1.WriteResponse;
import io.byssus.proto.kv.v1.WriteResult;
import io.byssus.proto.kv.v1.WriteStreamResponse;
import io.byssus.proto.log.v1.Operation;
import io.byssus.proto.log.v1.Write;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Stamped writes that reach a dispatcher in one message of a {@code MultiWrite} call. */
final class WriteMessage extends FakeCall<WriteStreamResponse> {
  private final MultiWriteRequest.Builder message = MultiWriteRequest.newBuilder();
  private final List<CompletableFuture<WriteResponse>> results = new ArrayList<>();

  CompletableFuture<WriteResponse> add(
      String namespace, Write write, WriteOptions options, Duration allowed) {
    StreamedWrite.Builder streamed =
        StreamedWrite.newBuilder()
            .setNumber(results.size())
            .setPartitionKey(write.getPartitionKey())
            .setSequence(options.getStamp().getSequence())
            .setLowestOpen(options.getStamp().getLowestOpen())
            .setAcceptUntilMs(options.getStamp().getAcceptUntilMs());
    write.getOperationsList().forEach(operation -> streamed.addOperations(sent(operation)));
    message
        .addEntriesBuilder()
        .setNamespace(namespace)
        .setNamespaceId(options.getNamespaceId())
        .setWriterId(options.getStamp().getWriterId())
        .setAcknowledgement(options.getAcknowledgement())
        .setTimeoutMs((int) allowed.toMillis())
        .addWrites(streamed);
    CompletableFuture<WriteResponse> result = new CompletableFuture<>();
    results.add(result);
    return result;
  }

  private static WriteOperation.Builder sent(Operation operation) {
    WriteOperation.Builder sent =
        WriteOperation.newBuilder()
            .setSortKey(operation.getSortKey())
            .setVersion(operation.getVersion());
    if (operation.hasCondition()) {
      sent.setCondition(operation.getCondition());
    }
    if (operation.hasLifetime()) {
      sent.setLifetime(operation.getLifetime());
    }
    if (operation.hasIncrement()) {
      return sent.setIncrement(operation.getIncrement());
    }
    return operation.hasPut()
        ? sent.setPut(operation.getPut())
        : sent.setRemove(Remove.getDefaultInstance());
  }

  void send(DispatcherSeat dispatcher) {
    StreamObserver<MultiWriteRequest> stream = dispatcher.multiWrite(this);
    stream.onNext(message.build());
    stream.onCompleted();
  }

  @Override
  public void onNext(WriteStreamResponse response) {
    LoggedWrites logged = response.getLogged();
    for (int i = 0; i < logged.getNumbersCount(); i++) {
      results
          .get((int) logged.getNumbers(i))
          .complete(
              WriteResponse.newBuilder()
                  .setShard(logged.getShards(i))
                  .setPosition(logged.getPositions(i))
                  .setDispatcherTimeMs(logged.getDispatcherTimeMs())
                  .build());
    }
    for (WriteResult result : response.getResultsList()) {
      CompletableFuture<WriteResponse> future = results.get((int) result.getNumber());
      if (result.hasError()) {
        future.completeExceptionally(
            new ByssusException(
                ErrorCode.valueOf(result.getError().getReason()), result.getError().getMessage()));
      } else {
        future.complete(result.getResponse());
      }
    }
  }
}
