package io.byssus.client.internal.writes;

import static io.byssus.client.internal.Access.access;

import com.google.protobuf.ByteString;
import io.byssus.client.InvalidRequestException;
import io.byssus.client.Key;
import io.byssus.client.OperationOptions;
import io.byssus.client.internal.Operations;
import io.byssus.client.internal.RequestChecks;
import io.byssus.proto.kv.v1.DeleteRequest;
import io.byssus.proto.kv.v1.IncrementRequest;
import io.byssus.proto.kv.v1.KvServiceGrpc;
import io.byssus.proto.kv.v1.PutRequest;
import io.byssus.proto.kv.v1.WriteBatchRequest;
import io.byssus.proto.kv.v1.WriteOperation;
import io.byssus.proto.kv.v1.WriteOptions;
import io.byssus.proto.kv.v1.WriteResponse;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.function.Function;

/**
 * What a write asks for, before it has a stamp.
 *
 * @param namespace the namespace's name
 * @param partitionKey of every record of the write
 * @param records the records, none twice
 * @param bytes of keys and values
 * @param hasOutcome whether it has conditions or increments, and so is answered when applied
 * @param method the RPC
 * @param message the RPC's message under a stamp
 */
public record WriteRequest<Q>(
    String namespace,
    ByteString partitionKey,
    List<Key> records,
    int bytes,
    boolean hasOutcome,
    MethodDescriptor<Q, WriteResponse> method,
    Function<WriteOptions, Q> message) {

  /**
   * @throws InvalidRequestException where it is past a limit
   */
  public static WriteRequest<PutRequest> put(String namespace, Key key, WriteOperation operation) {
    RequestChecks.operation(key, operation);
    return of(
        namespace,
        key,
        operation,
        KvServiceGrpc.getPutMethod(),
        options -> {
          PutRequest.Builder request =
              PutRequest.newBuilder()
                  .setNamespace(namespace)
                  .setKey(access().toProto(key))
                  .setValue(operation.getPut())
                  .setVersion(operation.getVersion())
                  .setOptions(options);
          if (operation.hasCondition()) {
            request.setCondition(operation.getCondition());
          }
          if (operation.hasLifetime()) {
            request.setLifetime(operation.getLifetime());
          }
          return request.build();
        });
  }

  /**
   * @throws InvalidRequestException where it is past a limit
   */
  public static WriteRequest<DeleteRequest> delete(
      String namespace, Key key, WriteOperation operation) {
    RequestChecks.operation(key, operation);
    return of(
        namespace,
        key,
        operation,
        KvServiceGrpc.getDeleteMethod(),
        options -> {
          DeleteRequest.Builder request =
              DeleteRequest.newBuilder()
                  .setNamespace(namespace)
                  .setKey(access().toProto(key))
                  .setVersion(operation.getVersion())
                  .setOptions(options);
          if (operation.hasCondition()) {
            request.setCondition(operation.getCondition());
          }
          return request.build();
        });
  }

  /**
   * @throws InvalidRequestException where it is past a limit
   */
  public static WriteRequest<IncrementRequest> increment(
      String namespace, Key key, WriteOperation operation) {
    RequestChecks.operation(key, operation);
    return of(
        namespace,
        key,
        operation,
        KvServiceGrpc.getIncrementMethod(),
        options -> {
          IncrementRequest.Builder request =
              IncrementRequest.newBuilder()
                  .setNamespace(namespace)
                  .setKey(access().toProto(key))
                  .setDelta(operation.getIncrement().getDelta())
                  .setOptions(options);
          if (operation.hasCondition()) {
            request.setCondition(operation.getCondition());
          }
          if (operation.hasLifetime()) {
            request.setLifetime(operation.getLifetime());
          }
          return request.build();
        });
  }

  private static <Q> WriteRequest<Q> of(
      String namespace,
      Key key,
      WriteOperation operation,
      MethodDescriptor<Q, WriteResponse> method,
      Function<WriteOptions, Q> message) {
    return new WriteRequest<>(
        namespace,
        access().partitionKey(key),
        List.of(key),
        access().partitionKey(key).size() + Operations.bytes(operation),
        Operations.hasOutcome(operation),
        method,
        message);
  }

  /**
   * @throws InvalidRequestException where it is past a limit
   */
  public static WriteRequest<WriteBatchRequest> batch(
      String namespace,
      ByteString partitionKey,
      List<WriteOperation> operations,
      OperationOptions asked) {
    RequestChecks.batch(partitionKey, operations, asked);
    return new WriteRequest<>(
        namespace,
        partitionKey,
        Operations.keys(partitionKey, operations),
        Operations.bytes(partitionKey, operations),
        operations.stream().anyMatch(Operations::hasOutcome),
        KvServiceGrpc.getWriteBatchMethod(),
        options ->
            WriteBatchRequest.newBuilder()
                .setNamespace(namespace)
                .setPartitionKey(partitionKey)
                .addAllOperations(operations)
                .setOptions(options)
                .build());
  }
}
